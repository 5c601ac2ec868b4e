#include "operator/cluster/plan/undo.h"

#include <algorithm>

#include "operator/api/names.h"
#include "operator/cluster/plan/approval.h"
#include "operator/model/encryption.h"

namespace quorate::op::plan {
namespace {

// Returns the PVC with this UID, or nullptr if it no longer exists.
const VolumeFacts* FindVolume(const View& view, const std::string& uid) {
  if (uid.empty()) return nullptr;
  for (const MemberView& member : view.members()) {
    if (member.volume() != nullptr && member.volume()->uid == uid) return member.volume();
  }
  const auto& strays = view.observed().stray_volumes;
  const auto found = std::ranges::find(strays, uid, &VolumeFacts::uid);
  return found == strays.end() ? nullptr : &*found;
}

bool CanBeUsed(const View& view, const VolumeFacts& volume) {
  return !volume.terminating && !volume.lost && !volume.node_gone &&
         ParseClusterId(volume.cluster_id) == view.cluster_id();
}

// The former members still have the peer URLs (http or https) from before the recovery.
bool HasCompatibleTlsMode(const View& view, const VolumeFacts& volume) {
  const api::Encryption phase = model::EncryptionOf(view.desired().cluster);
  return model::AcceptsBoth(phase) || volume.encrypted == model::Prefers(phase, true);
}

struct FormerQuorum {
  int votes = 0;
  std::string names;    // "b, c": the members whose volumes are usable
  std::string missing;  // the others
  std::string changed;  // the spec change that these members need; empty if none
};

FormerQuorum FindFormerQuorum(const View& view) {
  FormerQuorum quorum;
  const auto add = [](std::string& names, const std::string& name) {
    names += (names.empty() ? "" : ", ") + name;
  };
  for (const model::FormerVolume& former : view.desired().history.old_members.volumes) {
    const VolumeFacts* volume = FindVolume(view, former.uid);
    if (!former.votes || volume == nullptr || !CanBeUsed(view, *volume)) {
      add(quorum.missing, former.member);
      continue;
    }
    ++quorum.votes;
    add(quorum.names, former.member);
    if (volume->server != view.spec().server) {
      quorum.changed = "spec.server to be " + std::string(api::Word(volume->server)) + " again";
    } else if (!HasCompatibleTlsMode(view, *volume)) {
      quorum.changed = "spec.tls.mode to be set back to its value before the recovery";
    }
  }
  return quorum;
}

// Returns a member whose data would be lost if its pod stopped, or nullptr.
const MemberView* RunsOnLostVolume(const View& view) {
  const auto found = std::ranges::find_if(view.members(), [](const MemberView& member) {
    const VolumeFacts* volume = member.volume();
    const bool is_lost = member.doomed || (volume != nullptr && volume->terminating);
    return is_lost && member.pod() != nullptr && !member.pod()->terminating;
  });
  return found == view.members().end() ? nullptr : &*found;
}

}  // namespace

std::string UndoBlocker(const View& view) {
  if (view.spec().replicas == 0) return "spec.replicas to be raised above 0";
  if (view.MovesIn()) return "the members of the source cluster to be removed";
  const int needed = View::Quorum(view.desired().history.old_members.voters);
  const FormerQuorum quorum = FindFormerQuorum(view);
  if (quorum.votes < needed) {
    return "the volumes of " + std::to_string(needed) + " old members; those of " + quorum.missing +
           " are missing, damaged or on nodes that no longer exist";
  }
  if (!quorum.changed.empty()) return quorum.changed;
  const MemberView* risky = RunsOnLostVolume(view);
  if (risky == nullptr) return "";
  return "a new member to replace " + risky->name +
         ", because its PVC is being deleted and its data would be lost with its pod";
}

std::optional<api::Choice> UndoRecoveryChoice(const View& view) {
  const model::FormerMembers& former = view.desired().history.old_members;
  const bool may_ask = view.formed() && former.voters > 0 &&
                       (former.returning.empty() || !view.HasQuorum()) &&
                       !view.desired().history.order;
  if (!may_ask || !UndoBlocker(view).empty()) return std::nullopt;
  const std::string since = former.since ? api::FormatTime(*former.since) : "then";
  api::Choice choice{.action = api::ChoiceAction::kUndoRecovery,
                     .member = FindFormerQuorum(view).names,
                     .time = former.since,
                     .undoable = true};
  choice.description =
      "Revert to the members that a quorum recovery or its undo set aside: the volumes of " +
      choice.member + " form a quorum of the " + std::to_string(former.voters) +
      " voters at that time.";
  choice.warning = "Clients lose everything written since " + since +
                   "; the volumes of the current members are retained.";
  choice.id = PlanIdOf(view, choice);
  choice.member.clear();  // the ID covers all of them
  return choice;
}

bool CanServeAgain(const VolumeFacts& volume, const std::string& cluster_id) {
  return volume.retained && !volume.kept_for.empty() && volume.cluster_id == cluster_id &&
         !volume.terminating && !volume.lost;
}

std::int64_t CountUndoVolumes(const View& view) {
  const std::vector<std::string>& past = view.desired().history.last_restore.past;
  return std::ranges::count_if(view.observed().stray_volumes, [&](const VolumeFacts& volume) {
    return !past.empty() && CanServeAgain(volume, past.back()) && !volume.node_gone;
  });
}

std::optional<std::string> ObstacleToUndoRestore(const View& view) {
  return model::ObstacleToUndo(view.desired().history.last_restore, CountUndoVolumes(view));
}

}  // namespace quorate::op::plan
