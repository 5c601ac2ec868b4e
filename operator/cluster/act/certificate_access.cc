#include "operator/cluster/act/certificate_access.h"

#include <utility>
#include <vector>

#include "operator/api/names.h"
#include "operator/model/encryption.h"
#include "operator/model/trust.h"
#include "operator/pki/root_secret.h"

namespace quorate::op::act {
namespace {

using kube::Json;

constexpr const char* kFolder = "/etc/quorate/tls";
constexpr int kReadableByTheGroup = 0440;

// etcdctl and quoratectl use the first of `pairs`.
void AddCertificates(const std::string& cluster, const std::vector<std::string>& pairs,
                     const std::vector<std::string>& bundles, Json& pod_spec, Json& container) {
  Json items = Json::array();
  for (const std::string& bundle : bundles) items.push_back({{"key", bundle}, {"path", bundle}});
  for (const std::string& pair : pairs) {
    for (const char* part : {".crt", ".key"}) {
      items.push_back({{"key", pair + part}, {"path", pair + part}});
    }
  }
  pod_spec["volumes"].push_back({{"name", "tls"},
                                 {"secret",
                                  {{"secretName", api::MembersSecretName(cluster)},
                                   {"defaultMode", kReadableByTheGroup},
                                   {"items", std::move(items)}}}});
  container["volumeMounts"].push_back(
      {{"name", "tls"}, {"mountPath", kFolder}, {"readOnly", true}});
  const auto set = [&](const char* name, const std::string& file) {
    container["env"].push_back({{"name", name}, {"value", CertificateFile(file)}});
  };
  set("ETCDCTL_CACERT", "ca.crt");
  set("ETCDCTL_CERT", pairs.front() + ".crt");
  set("ETCDCTL_KEY", pairs.front() + ".key");
}

}  // namespace

std::string CertificateFile(std::string_view name) {
  return std::string(kFolder) + "/" + std::string(name);
}

void AddMemberCertificates(const api::EtcdCluster& cluster, Json& pod_spec, Json& container) {
  std::vector<std::string> pairs = {"server", "peer"};
  std::vector<std::string> bundles = {"ca.crt"};
  if (model::IssuerSignsOnlyServer(cluster)) std::swap(pairs.front(), pairs.back());
  if (model::HasSeparateTrust(cluster)) {
    bundles.insert(bundles.end(), {api::kClientCasKey, api::kPeerCasKey});
  }
  AddCertificates(cluster.meta.name, pairs, bundles, pod_spec, container);
}

void AddRootAccess(const api::EtcdCluster& cluster, Json& pod_spec, Json& container) {
  if (model::UsesTls(cluster)) {
    AddCertificates(cluster.meta.name, {"operator"}, {"ca.crt"}, pod_spec, container);
  }
  if (!model::LogsInAsRoot(cluster)) return;
  const Json secret = {{"name", pki::RootSecretName(cluster.meta.name)}, {"key", "password"}};
  container["env"].push_back({{"name", "ETCDCTL_USER"}, {"value", "root"}});
  container["env"].push_back(
      {{"name", "ETCDCTL_PASSWORD"}, {"valueFrom", {{"secretKeyRef", secret}}}});
}

}  // namespace quorate::op::act
