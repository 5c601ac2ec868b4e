#include "tests/sim/cluster/closing_checks.h"

#include <string>

#include "foundation/base/closed_alarm.h"
#include "proto/rpc.pb.h"
#include "server/apply/request.h"
#include "tests/sim/cluster/cluster.h"

namespace quorate::sim::cluster {

void ClosingChecks::NoteApplied(Member& member, const server::raft::Entry& entry) {
  server::statemachine::Machine& machine = member.machine();
  const Content content{machine.store().revision(), machine.store().compact_revision(),
                        machine.lessor().size()};
  NoteAlarm(entry, content);
  const std::optional<Content> closed = ClosedAt(entry.index);
  if (!closed || *closed == content) return;
  cluster_.world().Fail("closing: " + member.self().name + " changed its data at index " +
                        std::to_string(entry.index.value) + ", after the closing at revision " +
                        std::to_string(closed->revision.value));
}

std::optional<ClosingChecks::Content> ClosingChecks::ClosedAt(LogIndex index) const {
  const auto after = changes_.upper_bound(index);
  return after == changes_.begin() ? std::nullopt : std::prev(after)->second;
}

void ClosingChecks::NoteAlarm(const server::raft::Entry& entry, const Content& content) {
  using etcdserverpb::AlarmRequest;
  const auto bytes =
      server::apply::MessageOf(entry.data.view(), server::apply::RequestField::kAlarm);
  AlarmRequest alarm;
  if (!bytes || !alarm.ParseFromString(std::string(*bytes))) return;
  if (alarm.memberid() != kClosedAlarmMember || alarm.alarm() != etcdserverpb::CORRUPT) return;
  if (alarm.action() == AlarmRequest::DEACTIVATE) changes_.try_emplace(entry.index);
  if (alarm.action() != AlarmRequest::ACTIVATE) return;
  if (!ClosedAt(entry.index)) changes_.try_emplace(entry.index, content);
  revisions_.try_emplace(server::apply::HeaderOf(entry.data.view()).id, content.revision);
}

void ClosingChecks::NoteAnswer(std::uint64_t request_id, Revision revision) {
  ++cluster_.counts().closings;
  const auto found = revisions_.find(request_id);
  if (found != revisions_.end() && found->second == revision) return;
  cluster_.world().Fail("closing: the response names revision " + std::to_string(revision.value) +
                        ", at which the cluster was not closed");
}

}  // namespace quorate::sim::cluster
