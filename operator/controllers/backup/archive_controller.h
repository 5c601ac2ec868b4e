// ArchiveController: keeps the pod that sends a cluster's changes to a backup store.
//
// An EtcdCluster with spec.archive has one such pod while it runs. The pod is made again when it
// ends or when its settings change, and deleted when the field is removed. About once a minute the
// controller asks the pod how far it is. archive_reports.h says where the answer is kept, and
// archive_summary.h what it means.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "operator/api/enums.h"
#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_cluster.h"
#include "operator/controllers/backup/archive_reports.h"
#include "operator/kube/client.h"
#include "operator/runtime/controller.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers::backup {

// Returns the page /status of the archiver in the pod with this address; "": no answer.
using PollArchiver = std::function<std::string(const std::string& pod_ip)>;

class ArchiveController : public runtime::Reconciler {
 public:
  // If `ask` is empty, no pod is ever asked.
  ArchiveController(kube::Client& live, kube::Reader& cached, io::Clock& clock,
                    runtime::EventRecorder& events, std::string default_repository,
                    api::UserIds default_ids, PollArchiver ask = {});

  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;
  const ArchiveReports& answers() const { return reports_; }

 private:
  // For a cluster without spec.archive.
  Result<runtime::Requeue> DeletePodOf(const api::EtcdCluster& cluster);
  // The pod as it should be now; nullopt: there should be none. `exists`: there is one already, so
  // its Secrets need not be read again. `missing`: what it waits for. REQUIRES: spec.archive is
  // set.
  Result<std::optional<kube::Json>> WantedPod(const api::EtcdCluster& cluster, bool exists,
                                              std::string& missing);
  // The store for the copy of the archive; nullopt: there is none, or an event says why it cannot
  // be used. The archive itself does not wait for it.
  Result<std::optional<api::EtcdBackupStore>> FindSecondStore(const api::EtcdCluster& cluster,
                                                              const api::EtcdBackupStore& first);
  Result<runtime::Requeue> Create(const api::EtcdCluster& cluster, const kube::Json& pod);
  Result<runtime::Requeue> Delete(const kube::Json& pod);
  // Asks the pod, if it is time again, and returns when the next time is.
  Result<runtime::Requeue> Poll(const kube::Json& pod, std::chrono::seconds interval);

  kube::Client& live_;
  kube::Reader& cached_;
  io::Clock& clock_;
  runtime::EventRecorder& events_;
  const std::string default_repository_;
  const api::UserIds default_ids_;
  const PollArchiver poll_;
  ArchiveReports reports_;
};

}  // namespace quorate::op::controllers::backup
