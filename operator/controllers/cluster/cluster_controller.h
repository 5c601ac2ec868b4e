// ClusterController: the loop of every EtcdCluster: upkeep, observe, plan, act, write the status.
//
// A pass first plans from cached objects. Only if the plan has a step are all objects read from the
// API server and the step planned again. So a quiet cluster costs the API server nothing, and no
// step relies on old facts. A pass takes at most one step; the next pass sees its result.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one cluster.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "foundation/base/mutex.h"
#include "operator/cluster/status/cluster_status.h"
#include "operator/controllers/backup/archive_reports.h"
#include "operator/controllers/backup/backup_index.h"
#include "operator/controllers/cluster/closing_observer.h"
#include "operator/controllers/cluster/cluster_world.h"
#include "operator/controllers/cluster/loss_observer.h"
#include "operator/controllers/context.h"
#include "operator/runtime/controller.h"
#include "operator/runtime/metrics.h"

namespace quorate::io {}  // namespace quorate::io

namespace quorate::op::controllers::cluster {

class ClusterController : public runtime::Reconciler {
 public:
  struct Options {
    std::chrono::milliseconds poll_period{10'000};  // no watch reports the members' state
    backup::ArchiveReports* archives = nullptr;     // nullptr: those on the pods count
  };

  ClusterController(const Context& context, ClusterWorld& world, runtime::Metrics& metrics,
                    Options options);

  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  // One pass: the requested state, the present state, and the plan.
  struct Pass {
    api::EtcdCluster cluster;
    plan::Desired desired;
    plan::Observed observed;
    plan::Plan plan;
    status::Outcome outcome;
    bool from_cache = true;  // `cluster` may be older than the last status that was written
  };

  // Reads from the cache, unless a live read has shown that the cache is behind. The observers
  // start and delete pods, and would otherwise undo what they did for the newer object.
  Result<kube::Json> ReadCluster(const kube::ObjectRef& ref);
  // What is requested. An error tells why that cannot be kept.
  Result<Pass> Begin(api::EtcdCluster cluster);
  // Adds the present state and the plan.
  Status Look(Pass& pass, kube::Reader& reader);
  Result<runtime::Requeue> Refused(const api::EtcdCluster& cluster, const Error& error);
  Result<runtime::Requeue> Unreadable(const api::EtcdCluster& cluster, const Error& error);
  // Reads everything again from the API server, plans again, and takes the step, if there still is
  // one. If the API server refuses it, the next best step is planned, so that a refusal holds up
  // nothing else.
  Status TakeStep(Pass& pass);
  bool PlanAround(Pass& pass, const plan::Step& step, const Error& refusal);
  void NoteFailure(Pass& pass, const plan::Step& step, const Error& error,
                   const kube::Json& object);
  Status Tell(const Pass& pass);
  Status WriteClusterStatus(const api::EtcdCluster& cluster, const api::ClusterStatus& status,
                            bool from_cache);
  Status WriteMemberStatuses(const Pass& pass, const api::ClusterStatus& cluster);
  void Export(const api::EtcdCluster& cluster, const api::ClusterStatus& status,
              const std::optional<std::string>& attention);
  runtime::Requeue NextLook(const Pass& pass) const;
  Result<status::BackupSummary> Backups(const api::EtcdCluster& cluster);

  const Context context_;
  ClusterWorld& world_;
  runtime::Metrics& metrics_;
  const Options options_;
  backup::BackupIndex backups_;
  LossObserver losses_;
  ClosingObserver closings_;
  Mutex mutex_;
  std::map<kube::ObjectRef, std::string> outdated_versions_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::op::controllers::cluster
