#include "operator/cluster/act/certificate_access.h"

#include <utility>

#include "operator/api/names.h"

namespace quorate::op::act {
namespace {

using kube::Json;

constexpr const char* kFolder = "/etc/quorate/tls";
constexpr int kReadableByTheGroup = 0440;

}  // namespace

std::string CertificateFile(std::string_view name) {
  return std::string(kFolder) + "/" + std::string(name);
}

void AddCertificates(const std::string& cluster, const std::vector<std::string>& pairs,
                     Json& pod_spec, Json& container) {
  Json items = Json::array({{{"key", "ca.crt"}, {"path", "ca.crt"}}});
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

}  // namespace quorate::op::act
