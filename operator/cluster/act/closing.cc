// Steps that end and resume the cluster's writes.
#include <utility>

#include "foundation/base/closed_alarm.h"
#include "operator/cluster/act/annotate_cluster.h"
#include "operator/cluster/act/steps.h"
#include "operator/cluster/act/volume_positions.h"

namespace quorate::op::act {
namespace {

// The entry goes through the log, so the returned revision is exact.
Result<std::int64_t> SetClosedAlarm(const Context& context,
                                    etcdserverpb::AlarmRequest::AlarmAction action) {
  etcdserverpb::AlarmRequest request;
  request.set_action(action);
  request.set_memberid(kClosedAlarmMember);
  request.set_alarm(etcdserverpb::CORRUPT);
  const auto etcd = TRY(context.Etcd());
  const auto response =
      TRY(etcd->Call<etcdserverpb::AlarmResponse>(etcdclient::kAlarm, request, context.Call()));
  return response.header().revision();
}

Status CheckClusterUnchanged(const Context& context) {
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  if (cluster.meta.resource_version == context.desired.cluster.meta.resource_version) return {};
  return OutOfDate("the EtcdCluster has changed");
}

}  // namespace

Status Do(const Context& context, const plan::CloseTimeline& step) {
  TRY(CheckClusterUnchanged(context));
  model::Closing closing = step.closing;
  closing.revision = TRY(SetClosedAlarm(context, etcdserverpb::AlarmRequest::ACTIVATE));
  if (step.closing.revision != 0 && step.closing.revision != closing.revision)
    return OutOfDate("the cluster has accepted writes after its final backup");
  return Do(context, plan::RecordClosing{closing});
}

// If this fails halfway, the EtcdCluster has the closing. So the members stay closed while any PVC
// says that they are.
Status Do(const Context& context, const plan::RecordClosing& step) {
  const api::EtcdCluster& cluster = context.desired.cluster;
  model::History history = context.desired.history;
  const std::optional<model::Closing> ended = std::exchange(history.position.closing, step.closing);
  if (ended && !step.closing && history.position.origin.known())
    history.position.origin.reopened = api::FormatTime(ended->time);
  if (!step.closing) {
    TRY(CheckClusterUnchanged(context));
    TRY(WriteVolumePositions(context.kube, cluster, history));
  }
  TRY(AnnotateCluster(context.kube, cluster, model::WriteHistory(history)));
  return step.closing ? WriteVolumePositions(context.kube, cluster, history) : Status();
}

Status Do(const Context& context, const plan::AllowWrites& /*step*/) {
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  const model::History history = TRY(model::ReadHistory(cluster));
  if (history.position.closing) return OutOfDate("the timeline is recorded as closed");
  // The PVCs of an undo or of a re-created EtcdCluster may have a closing of their own.
  TRY(WriteVolumePositions(context.kube, cluster, history));
  TRY(SetClosedAlarm(context, etcdserverpb::AlarmRequest::DEACTIVATE));
  return {};
}

}  // namespace quorate::op::act
