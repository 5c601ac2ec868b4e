#include "operator/access/connection.h"

#include <array>
#include <cstddef>
#include <string_view>
#include <vector>

#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/kube/resource.h"
#include "operator/kube/secret.h"

namespace quorate::op::access {
namespace {

using kube::Json;
namespace resources = kube::resources;

constexpr int kPasswordLetters = 32;

// Returns the index in `bundle` of the CA that signed the certificate, or nullopt. A new CA comes
// before the old ones (pki/renewal.cc).
std::optional<std::size_t> SignerOf(const std::string& certificate, const std::string& bundle) {
  const std::vector<std::string> authorities = tls::SplitCertificates(bundle);
  for (std::size_t index = 0; index < authorities.size(); ++index) {
    const auto is_signer = tls::IsSignedBy({.name = "", .bytes = certificate},
                                           {.name = "", .bytes = authorities[index]});
    if (is_signer.ok() && *is_signer) return index;
  }
  return std::nullopt;
}

}  // namespace

bool Connection::operator==(const Connection& other) const {
  return endpoints == other.endpoints && trusted == other.trusted && username == other.username &&
         pair.certificate == other.pair.certificate && pair.key == other.pair.key &&
         password == other.password && generated == other.generated;
}

std::string ConnectionSecretName(const api::EtcdUser& user) {
  return api::ConnectionSecretName(user.meta.name);
}

Connection ReadConnection(const Json& secret) {
  return {.endpoints = kube::SecretValue(secret, "endpoints"),
          .trusted = kube::SecretValue(secret, "ca.crt"),
          .pair = {.certificate = kube::SecretValue(secret, "tls.crt"),
                   .key = kube::SecretValue(secret, "tls.key")},
          .username = kube::SecretValue(secret, "username"),
          .password = kube::SecretValue(secret, "password"),
          .generated = api::ParseTime(kube::Annotation(secret, kAnnotationGenerated))};
}

Json WriteConnection(const api::EtcdUser& user, const Connection& connection) {
  Json secret =
      kube::MakeObject(resources::kSecrets, {user.meta.namespace_name, ConnectionSecretName(user)});
  secret["metadata"]["labels"][std::string(api::kLabelManagedBy)] = std::string(api::kManagedBy);
  secret["metadata"]["ownerReferences"] =
      Json::array({kube::OwnerReference(resources::kEtcdUsers, api::ToJson(user))});
  if (connection.generated) {
    secret["metadata"]["annotations"][kAnnotationGenerated] =
        api::FormatTime(*connection.generated);
  }
  Json& values = secret["stringData"];
  const auto put = [&](const char* key, const std::string& value) {
    if (!value.empty()) values[key] = value;
  };
  put("endpoints", connection.endpoints);
  put("ca.crt", connection.trusted);
  put("tls.crt", connection.pair.certificate);
  put("tls.key", connection.pair.key);
  put("username", connection.username);
  put("password", connection.password);
  return secret;
}

std::string NewPassword(io::Random& random) {
  static constexpr std::string_view kLetters =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
  std::string password;
  for (int i = 0; i < kPasswordLetters; ++i) password += kLetters[random.Below(kLetters.size())];
  return password;
}

std::string CommonNameOf(const std::string& pem) {
  const auto facts = tls::ReadCertificateFacts({.name = "", .bytes = pem});
  return facts.ok() && !facts->empty() ? facts->front().dates.common_name : std::string();
}

std::string ReissueReason(const tls::PemPair& pair, const std::string& common_name,
                          const etcdclient::TlsOptions& access, api::Time now) {
  if (pair.certificate.empty() || pair.key.empty()) return "there is none yet";
  const auto facts = tls::ReadCertificateFacts({.name = "", .bytes = pair.certificate});
  if (!facts.ok() || facts->empty()) return "it is damaged";
  const tls::CertificateDates& dates = facts->front().dates;
  if (dates.common_name != common_name) return "it has a different common name";
  if (now < dates.not_before) return "it is not valid yet";
  const auto issued = dates.not_before + tls::kBackdated;
  if (now - issued >= (dates.not_after - issued) / 3 * 2)
    return "two thirds of its lifetime have passed";
  const auto signer = SignerOf(pair.certificate, access.ca);
  const auto signs_now = SignerOf(access.certificate, access.ca);
  if (!signer || (signs_now && *signer > *signs_now)) return "the CA was rotated";
  return "";
}

}  // namespace quorate::op::access
