#include "operator/pki/root_secret.h"

#include <algorithm>
#include <cstddef>

#include "operator/api/cluster_defaults.h"
#include "operator/kube/find_object.h"
#include "operator/kube/secret.h"
#include "operator/model/encryption.h"
#include "operator/model/trust.h"
#include "operator/pki/chains.h"
#include "operator/pki/secret_store.h"

namespace quorate::op::pki {

std::string RootSecretName(const std::string& cluster) {
  return cluster + "-root";
}

Result<RootSecret> ReadRootSecret(kube::Reader& reader, const api::EtcdCluster& cluster) {
  const std::string name = RootSecretName(cluster.meta.name);
  RootSecret root;
  root.stored =
      TRY(kube::FindObject(reader, kube::resources::kSecrets, {cluster.meta.namespace_name, name}));
  if (!root.stored) return root;
  root.supplied = !IsMadeFor(*root.stored, cluster);
  root.password = kube::SecretValue(*root.stored, "password");
  if (root.supplied || root.password.empty()) {
    root.problem = PasswordProblem(root.password, "password");
  }
  const std::string user = kube::SecretValue(*root.stored, "username");
  if (root.supplied && !user.empty() && user != "root") {
    root.problem = "has a username other than root; correct it, or rename the Secret";
  }
  if (!root.problem.empty()) root.problem.insert(0, "Secret " + name + " ");
  return root;
}

kube::Json MakeRootSecret(const api::EtcdCluster& cluster, const std::string& password) {
  return MakeRetainedSecret(cluster, RootSecretName(cluster.meta.name),
                            {{"username", "root"}, {"password", password}});
}

std::string PasswordProblem(const std::string& password, const std::string& key) {
  constexpr std::size_t kBytesMax = 72;  // etcd refuses longer ones
  if (password.empty()) return "has no value for the key " + key + "; add it";
  if (std::ranges::any_of(password, [](char c) { return static_cast<unsigned char>(c) < ' '; })) {
    return "has a line break or another control character under the key " + key +
           "; write the password without it";
  }
  if (password.size() <= kBytesMax) return "";
  return "has more than 72 bytes under the key " + key + "; shorten the password";
}

std::string AuthenticationObstacle(const api::EtcdCluster& cluster,
                                   const std::string& operator_certificate) {
  if (model::LogsInAsRoot(cluster) && !api::IsEncrypted(cluster.spec)) return "";
  if (model::EncryptionOf(cluster) != api::Encryption::kTls) {
    return "clients may still connect without TLS, which would expose their passwords; "
           "authentication is enabled when status.encryption.phase is TLS";
  }
  const auto facts = FactsOf(operator_certificate);
  const std::string name = facts.empty() ? "" : facts.front().dates.common_name;
  if (name == "root") return "";
  return "the operator's certificate must have the common name root, and has \"" + name +
         "\"; replace it in the Secret that tls.secrets.client names";
}

}  // namespace quorate::op::pki
