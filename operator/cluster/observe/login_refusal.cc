#include "operator/cluster/observe/login_refusal.h"

#include <string>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "operator/model/encryption.h"
#include "operator/model/trust.h"
#include "operator/pki/root_secret.h"

namespace quorate::op::observe {

std::optional<plan::LoginRefusal> LoginRefusalOf(const api::EtcdCluster& cluster,
                                                 const Error& error) {
  if (error.message.ends_with(errors::kNotSupportedForLearner))
    return plan::LoginRefusal{plan::LoginRefusal::Cause::kLearner};
  if (error.message.ends_with(errors::AuthFailed().message) ||
      error.message.ends_with(errors::NoPasswordUser().message) ||
      error.message.ends_with(errors::kUserNameEmpty))
    return RefusedCredentials(cluster);
  return std::nullopt;
}

plan::LoginRefusal RefusedCredentials(const api::EtcdCluster& cluster) {
  if (model::UsesTls(cluster)) return {.remedy = "a client certificate with the common name root"};
  if (cluster.spec.server == api::ServerKind::kEtcd && !model::LogsInAsRoot(cluster))
    return {.remedy = "etcdctl auth disable, because spec.auth needs TLS with server Etcd"};
  std::string remedy = "the password that root has in the cluster's data, in Secret " +
                       pki::RootSecretName(cluster.meta.name) + " under the key password";
  if (!model::LogsInAsRoot(cluster))
    remedy += "; also set spec.auth.enabled and spec.auth.useRootPassword";
  return {.remedy = std::move(remedy)};
}

}  // namespace quorate::op::observe
