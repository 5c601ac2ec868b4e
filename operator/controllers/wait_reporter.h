// WaitReporter: exports which objects need attention. One controller serves all kinds.
//
// An object that is not ready counts, unless its reason is known to pass by itself or to have
// another alert. ClusterController reports the EtcdClusters (cluster/status/attention.h).
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <array>
#include <optional>
#include <string>

#include "operator/kube/reader.h"
#include "operator/runtime/controller.h"
#include "operator/runtime/metrics.h"

namespace quorate::op::controllers {

// Returns the reason in CamelCase.
std::optional<std::string> FindObjectWait(kube::Reader& cached, const kube::Resource& resource,
                                          const kube::Json& object);

inline constexpr auto kWaitingKinds = std::to_array<kube::Resource>(
    {kube::resources::kEtcdBackups, kube::resources::kEtcdBackupSchedules,
     kube::resources::kEtcdBackupStores, kube::resources::kEtcdRestores,
     kube::resources::kEtcdTasks, kube::resources::kEtcdUsers, kube::resources::kEtcdRoles,
     kube::resources::kEtcdFleets, kube::resources::kPods});

class WaitReporter : public runtime::Reconciler {
 public:
  WaitReporter(kube::Reader& cached, runtime::Metrics& metrics)
      : cached_(cached), metrics_(metrics) {}

  static kube::ObjectRef KeyOf(const kube::Resource& resource, const kube::Json& object);
  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& key) override;

 private:
  kube::Reader& cached_;
  runtime::Metrics& metrics_;
};

}  // namespace quorate::op::controllers
