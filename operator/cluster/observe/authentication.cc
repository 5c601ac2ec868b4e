#include "operator/cluster/observe/authentication.h"

#include "operator/model/restore_record.h"
#include "operator/pki/root_secret.h"

namespace quorate::op::observe {
namespace {

constexpr auto kConfirmationLife = std::chrono::minutes(1);

std::string WhyAuthenticationIsOff(const api::EtcdCluster& cluster, const std::string& certificate,
                                   kube::Reader& reader) {
  std::string obstacle = pki::AuthenticationObstacle(cluster, certificate);
  if (!obstacle.empty()) return obstacle;
  const auto root = pki::ReadRootSecret(reader, cluster);
  if (!root.ok()) return root.error().message;
  return root->problem.empty() ? "the operator is enabling it" : root->problem;
}

}  // namespace

std::string AuthenticationCheck::Observe(const plan::Desired& desired, etcdclient::Client& etcd,
                                         const etcdclient::CallOptions& options,
                                         const std::string& certificate, kube::Reader& reader,
                                         plan::Time now) {
  if (!desired.spec().auth.enabled) {
    Forget(desired.uid());
    return "";
  }
  const std::string cluster_id = model::RecordedClusterId(desired.cluster);
  bool was_on = false;
  {
    MutexLock lock(mutex_);
    const auto found = confirmed_.find(desired.uid());
    was_on = found != confirmed_.end() && found->second.cluster_id == cluster_id;
    if (was_on && now - found->second.when < kConfirmationLife) return "";
  }
  const auto status = etcd.Call<etcdserverpb::AuthStatusResponse>(
      etcdclient::kAuthStatus, etcdserverpb::AuthStatusRequest(), options);
  if (status.ok() ? status->enabled() : status.error().code == Code::kPermissionDenied) {
    MutexLock lock(mutex_);
    confirmed_[desired.uid()] = {cluster_id, now};
    return "";
  }
  if (!status.ok()) {
    if (was_on) return "";
    return "the members have not confirmed that authentication is enabled: " +
           status.error().message;
  }
  Forget(desired.uid());
  return "spec.auth.enabled is true, but authentication is disabled: " +
         WhyAuthenticationIsOff(desired.cluster, certificate, reader);
}

void AuthenticationCheck::Forget(const std::string& cluster_uid) {
  MutexLock lock(mutex_);
  confirmed_.erase(cluster_uid);
}

}  // namespace quorate::op::observe
