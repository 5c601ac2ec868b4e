// Steps that reclaim space in a full database. operator/cluster/plan/rules/reclaim_space.cc decides
// when to take them.
#include "operator/cluster/act/steps.h"

namespace quorate::op::act {

// Also succeeds if the history was already compacted by another client.
Status Do(const Context& context, const plan::CompactHistory& step) {
  const auto etcd = TRY(context.Etcd());
  const auto compacted = etcd->Compact(Revision{step.revision}, /*physical=*/false, context.Call());
  if (compacted.ok() || compacted.error().code == Code::kOutOfRange) return {};
  return Annotate(compacted.error(), "compact the history");
}

// Other alarms stay raised.
Status Do(const Context& context, const plan::DisarmSpaceAlarm&) {
  const auto etcd = TRY(context.Etcd());
  const auto alarms = etcd->AlarmList(context.Call());
  if (!alarms.ok()) return Annotate(alarms.error(), "list alarms");
  for (const etcdserverpb::AlarmMember& alarm : alarms->alarms()) {
    if (alarm.alarm() != etcdserverpb::NOSPACE) continue;
    const auto disarmed =
        etcd->AlarmDisarm(MemberId{alarm.memberid()}, etcdserverpb::NOSPACE, context.Call());
    if (!disarmed.ok()) return Annotate(disarmed.error(), "disarm the alarm NOSPACE");
  }
  return {};
}

}  // namespace quorate::op::act
