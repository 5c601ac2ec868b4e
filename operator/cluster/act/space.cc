// Steps that limit and reclaim space in the database.
#include "foundation/base/prefix_quotas.h"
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

Status Do(const Context& context, const plan::SetQuotas& step) {
  etcdserverpb::TxnRequest txn;
  if (step.settings.empty()) {
    txn.add_success()->mutable_request_delete_range()->set_key(kQuotasKey);
  } else {
    etcdserverpb::PutRequest& put = *txn.add_success()->mutable_request_put();
    put.set_key(kQuotasKey);
    put.set_value(step.settings);
  }
  const auto written = TRY(context.Etcd())->Txn(txn, context.Call());
  return written.ok() ? Status() : Annotate(written.error(), "set the quotas");
}

}  // namespace quorate::op::act
