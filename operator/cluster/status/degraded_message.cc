#include "operator/cluster/status/degraded_message.h"

#include <cstdint>
#include <map>

#include "operator/api/cluster_defaults.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/space.h"

namespace quorate::op::status {

using plan::MemberView;
using plan::View;

namespace {

// "410Mi": bytes in the form that the spec uses.
std::string Mebibytes(std::int64_t bytes) {
  return std::to_string(bytes >> 20) + "Mi";
}

// Why the alarm NOSPACE was raised, and what to do. Either the store's quota is reached or a volume
// is full. If no member reported its free space, the text names both.
std::string SpaceText(const View& view) {
  const bool automatic = view.spec().maintenance.no_space == api::Automation::kAuto;
  if (const std::string full = plan::FullVolumes(view); !full.empty()) {
    return "no room is left on the volume of " + full +
           "; raise storage.size, or compact and defragment" +
           (automatic ? "" : ", then etcdctl alarm disarm");
  }
  return "the store has reached its quota of " + Mebibytes(api::QuotaBytesOf(view.spec())) +
         (plan::KnowsFreeSpace(view) ? "" : ", or its volume is full") +
         (automatic
              ? "; the operator compacts the history, and if the keys themselves need the room, "
                "delete some, or"
              : "; compact, then etcdctl alarm disarm, or") +
         " raise storage.size or config.quotaBackend";
}

// An alarm concerns the whole cluster; `members` are those that report it.
std::string AlarmText(const View& view, const std::string& alarm, const std::string& members) {
  if (alarm != "NOSPACE") return members + " raised the alarm " + alarm;
  return "no writes are taken (alarm NOSPACE): " + SpaceText(view);
}

}  // namespace

std::string DegradedMessage(const View& view, const PlannedDowntime& downtime, bool adopts) {
  std::string text;
  std::map<std::string, std::string> alarms;
  const auto add = [&](const std::string& complaint) {
    text += (text.empty() ? "" : "; ") + complaint;
  };
  for (const MemberView& member : view.members()) {
    if (view.IsVoter(member) && member.slot && !downtime.Explains(member)) {
      if (!member.healthy || member.doomed) {
        const std::string evidence = FailureEvidence(view, member);
        add(member.name + ": " + (evidence.empty() ? Symptom(member) : evidence));
      } else if (!member.leaving && !member.pod()->ready) {
        add(member.name + ": its pod is not ready");
      }
    }
    if (member.slot == nullptr && !view.MovesIn() && !adopts) {
      add(member.name + ": this operator did not add this member");
    }
    if (member.server() == nullptr) continue;
    for (const std::string& alarm : member.server()->alarms) {
      std::string& members = alarms[alarm];
      members += (members.empty() ? "" : ", ") + member.name;
    }
  }
  for (const auto& [alarm, members] : alarms) add(AlarmText(view, alarm, members));
  return text;
}

}  // namespace quorate::op::status
