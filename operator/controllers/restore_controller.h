// RestoreController: returns a cluster to an earlier state, as an EtcdRestore asks.
//
// DecideReturn() decides, and this class reads and writes. It never touches a member: it writes an
// order onto the EtcdCluster, which the planner carries out (plan/rules/restore_in_place.cc).
// Trials and keys are the work of a pod (return_pod.h). KeptVolumes looks after a return that is
// complete.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <string>

#include "api/store_kinds.h"
#include "controllers/restore_volumes.h"
#include "controllers/return_decision.h"
#include "kube/client.h"
#include "runtime/controller.h"
#include "runtime/events.h"

namespace quorate::controllers {

class RestoreController : public runtime::Reconciler {
 public:
  // default_repository, default_ids: for its pods, where the cluster sets none.
  RestoreController(kube::Client& live, kube::Reader& cached, io::Clock& clock,
                    runtime::EventRecorder& events, std::string default_repository = {},
                    api::UserIds default_ids = api::UserIds::kFixed);

  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  Result<runtime::Requeue> LookAfterFinished(const api::EtcdRestore& restore);
  Result<ReturnInput> Look(const api::EtcdRestore& restore);
  Result<ReturnSource> FindSource(const api::EtcdRestore& restore,
                                  const std::optional<api::EtcdCluster>& cluster);
  Result<std::string> FindBlocker(const api::EtcdRestore& restore, const api::EtcdCluster& cluster);
  Status Act(const ReturnInput& input, const ReturnDecision& decision);
  // The pod of return_pod.h. If it cannot be made, MakePod says why in the input.
  Result<std::optional<kube::Json>> FindPod(const api::EtcdRestore& restore);
  Status MakePod(ReturnInput& input);
  Status OfferCopy(const ReturnInput& input, const api::EtcdBackupStore& first, kube::Json& pod);
  Status DeletePod(const api::EtcdRestore& restore);
  Status MakeSafetyBackup(const ReturnInput& input);
  Status HandOver(const ReturnInput& input, const api::ReturnStatus& planned);
  // Writes these annotations and the record that the restore has started.
  Status RecordStart(const ReturnInput& input, kube::Json annotations);
  Status MakeSideCluster(const ReturnInput& input);
  Status WriteStatus(const api::EtcdRestore& restore, const api::ReturnStatus& status);

  kube::Client& live_;
  kube::Reader& cached_;
  io::Clock& clock_;
  runtime::EventRecorder& events_;
  const std::string default_repository_;
  const api::UserIds default_ids_;
  KeptVolumes volumes_;
};

}  // namespace quorate::controllers
