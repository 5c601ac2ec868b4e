// Closed timelines in the Model: the alarm, its records, and that the two agree.
#include "tests/operator/cluster/plan/model.h"

namespace quorate::op::plan {

bool Model::IsClosed() const {
  const MemberState* best = nullptr;
  for (const MemberState& member : state) {
    if (!IsMember(member) || !IsUp(member)) continue;
    if (best == nullptr || member.volume.lag < best->volume.lag) best = &member;
  }
  return best != nullptr && best->volume.closed;
}

// The alarm is a log entry, so a member that is down gets it later.
bool Model::SetClosedAlarm(bool closed) {
  if (!HasQuorum()) return false;
  Replicate();
  for (MemberState& member : state) {
    if (IsMember(member) && IsUp(member)) member.volume.closed = closed;
  }
  return true;
}

void Model::SetHistory(const model::History& history) {
  if (history == variant().desired.history) return;
  state.variant = symbols_.WithHistory(state.variant, history);
}

bool Model::SetClosing(const std::optional<model::Closing>& closing) {
  model::History history = variant().desired.history;
  history.position.closing = closing;
  SetHistory(history);
  WritePositions();
  return true;
}

void Model::CheckClosing() {
  if (!HasQuorum() || IsClosed()) return;
  if (variant().desired.history.position.closing)
    Violate("the cluster records a closing while its members accept writes", state.leader);
  for (const MemberState& member : state) {
    const auto& position = symbols_.PositionAt(member.volume.position);
    if (IsMember(member) && position && position->record.closing)
      Violate("a PVC records a closing while its member accepts writes", member.name);
  }
}

}  // namespace quorate::op::plan
