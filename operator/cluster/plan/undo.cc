#include "operator/cluster/plan/undo.h"

#include <algorithm>

#include "operator/api/names.h"
#include "operator/model/encryption.h"

namespace quorate::op::plan {
namespace {

// The volume claim with this UID; nullptr: it is gone.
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

// The members know each other by the addresses of their time.
bool SpeaksAsBefore(const View& view, const VolumeFacts& volume) {
  const api::Encryption phase = model::EncryptionOf(view.desired().cluster);
  return model::AcceptsBoth(phase) || volume.encrypted == model::Prefers(phase, true);
}

struct Comeback {
  int votes = 0;
  std::string names;    // "b, c": those whose volumes can be used
  std::string missing;  // the others
  std::string changed;  // sentence: what the spec has to be for them; "": as it is
};

Comeback FindComebackOf(const View& view) {
  Comeback comeback;
  const auto add = [](std::string& names, const std::string& name) {
    names += (names.empty() ? "" : ", ") + name;
  };
  for (const model::FormerVolume& former : view.desired().former.volumes) {
    const VolumeFacts* volume = FindVolume(view, former.uid);
    if (!former.votes || volume == nullptr || !CanBeUsed(view, *volume)) {
      add(comeback.missing, former.member);
      continue;
    }
    ++comeback.votes;
    add(comeback.names, former.member);
    if (volume->server != view.spec().server) {
      comeback.changed = "spec.server to be " + std::string(api::Word(volume->server)) + " again";
    } else if (!SpeaksAsBefore(view, *volume)) {
      comeback.changed = "spec.tls.mode to be as it was then";
    }
  }
  return comeback;
}

// A member whose data would go with its pod; nullptr: none.
const MemberView* RunsOnLostVolume(const View& view) {
  const auto found = std::ranges::find_if(view.members(), [](const MemberView& member) {
    const VolumeFacts* volume = member.volume();
    const bool goes = member.doomed || (volume != nullptr && volume->terminating);
    return goes && member.pod() != nullptr && !member.pod()->terminating;
  });
  return found == view.members().end() ? nullptr : &*found;
}

}  // namespace

std::string UndoBlocker(const View& view) {
  if (view.spec().replicas == 0) return "spec.replicas to rise";
  if (view.MovesIn()) return "the members of the old etcd cluster to have left";
  const int needed = View::Quorum(view.desired().former.voters);
  const Comeback comeback = FindComebackOf(view);
  if (comeback.votes < needed) {
    return "the volumes of " + std::to_string(needed) + " former members; those of " +
           comeback.missing + " are gone, damaged or on machines that are gone";
  }
  if (!comeback.changed.empty()) return comeback.changed;
  const MemberView* risky = RunsOnLostVolume(view);
  if (risky == nullptr) return "";
  return "a fresh member to take the place of " + risky->name +
         ", because its volume claim is being deleted and its data would go with its pod";
}

std::string DescribeUndo(const View& view) {
  const model::FormerMembers& former = view.desired().former;
  const bool may_ask = view.formed() && former.voters > 0 &&
                       (former.returning.empty() || !view.HasQuorum()) && !view.desired().order &&
                       !IsUndoApproved(view);
  if (!may_ask || !UndoBlocker(view).empty()) return "";
  const std::string since = former.since ? " at " + api::FormatTime(*former.since) : "";
  return "the cluster left members behind" + since + ", and the volumes of " +
         FindComebackOf(view).names + " are a quorum of the " + std::to_string(former.voters) +
         " voters of that time. It can go back to them. Everything that was written" +
         (former.since ? " since " + api::FormatTime(*former.since) : " since") +
         " is then lost to its clients; the volumes of the present members are kept. To agree: " +
         UndoCommand(view);
}

std::string UndoCommand(const View& view) {
  return "kubectl -n " + view.desired().ns() + " annotate --overwrite etcdcluster " +
         view.desired().name() + " " + std::string(model::kAnnotationUndoRecovery) + "=" +
         view.desired().uid();
}

bool IsUndoApproved(const View& view) {
  const api::Labels& annotations = view.desired().cluster.meta.annotations;
  const auto found = annotations.find(std::string(model::kAnnotationUndoRecovery));
  return found != annotations.end() && found->second == view.desired().uid();
}

}  // namespace quorate::op::plan
