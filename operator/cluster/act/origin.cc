// Steps that record where the cluster's data came from, and what else the stores have.
#include "operator/model/origin.h"

#include "operator/api/names.h"
#include "operator/cluster/act/annotate_cluster.h"
#include "operator/cluster/act/steps.h"
#include "operator/model/restore_record.h"

namespace quorate::op::act {
namespace {

// A member has applied every committed entry once it has answered a linearizable call.
Result<std::int64_t> ReadCommittedRevision(const Context& context) {
  const auto etcd = TRY(context.Etcd());
  const std::string endpoint = etcd->endpoints().front();
  etcd->SetEndpoints({endpoint});
  TRY(context.LiveMembers(*etcd));
  const auto status = TRY(etcd->StatusOf(endpoint, context.Call()));
  return std::max<std::int64_t>(status.header().revision(), 1);
}

}  // namespace

Status Do(const Context& context, const plan::RecordRevision& step) {
  model::History history = context.desired.history;
  model::RecordRevision(history,
                        step.revision != 0 ? step.revision : TRY(ReadCommittedRevision(context)));
  TRY(AnnotateCluster(context.kube, context.desired.cluster, model::WriteHistory(history)));
  return {};
}

Status Do(const Context& context, const plan::RecordComparison& step) {
  const api::EtcdCluster& cluster = context.desired.cluster;
  model::History history = context.desired.history;
  history.position.comparison = step.comparison;
  if (step.gives_up) model::GiveUpOtherCopies(history);
  if (step.forks) model::ForkAtOrigin(history, cluster.meta.uid, model::RecordedClusterId(cluster));
  model::AnnotationChanges changes = model::WriteHistory(history);
  if (!context.desired.history.position.comparison.offer.empty())
    changes.emplace(api::kAnnotationNewerBackup, std::nullopt);
  TRY(AnnotateCluster(context.kube, cluster, changes));
  return {};
}

}  // namespace quorate::op::act
