#include "server/api/admission/space.h"

#include "foundation/base/etcd_errors.h"
#include "proto/rpc.pb.h"
#include "server/api/audit.h"
#include "server/apply/request.h"

namespace quorate::server::api {

bool HasSpace(const Context& context, std::uint64_t cost) {
  return cost == 0 || (context.quota().Admits(cost) && !context.quota().disk_scarce());
}

Error RefuseForSpace(const Context& context, std::uint64_t cost) {
  if (!context.quota().Admits(cost)) RaiseNoSpace(context);
  return errors::NoSpace();
}

void RaiseNoSpace(const Context& context) {
  if (context.Raised(apply::AlarmKind::kNoSpace)) return;
  etcdserverpb::AlarmRequest alarm;
  alarm.set_action(etcdserverpb::AlarmRequest::ACTIVATE);
  alarm.set_memberid(context.identity.member.value);
  alarm.set_alarm(etcdserverpb::NOSPACE);
  const std::uint64_t id = context.node->NextRequestId();
  context.node->Propose(
      id,
      apply::MakeRequest(apply::RequestField::kAlarm, alarm.SerializeAsString(), id,
                         context.tokens->Root()),
      AuditOwnRequest(context, "/etcdserverpb.Maintenance/Alarm", alarm.SerializeAsString(),
                      [](const Result<std::string>&) {}));
}

void ProposeCompaction(const Context& context, Revision at, node::Node::Answer done) {
  etcdserverpb::CompactionRequest request;
  request.set_revision(at.value);
  const std::uint64_t id = context.node->NextRequestId();
  context.node->Propose(id,
                        apply::MakeRequest(apply::RequestField::kCompaction,
                                           request.SerializeAsString(), id, context.tokens->Root()),
                        AuditOwnRequest(context, "/etcdserverpb.KV/Compact",
                                        request.SerializeAsString(), std::move(done)));
}

}  // namespace quorate::server::api
