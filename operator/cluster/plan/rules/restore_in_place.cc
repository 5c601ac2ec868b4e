// Asked before every rule that is about members: a person has approved an EtcdRestore, and the
// cluster returns to an earlier state under its own name (operator/model/restore_record.h).
//
// The order keeps two clusters from running at once, and keeps the way back. First all pods end,
// then the slots go. Up to here the old cluster comes back by itself if the return cannot go on.
// BeginAnew is the one write that ends it. Then its volumes are kept, and Bootstrap forms the
// cluster from the backup. No data is deleted.
//
// A return is taken back the same way, but the volumes that were kept for it serve again: each is
// adopted, and RecordLostSlot (FinishInFlight) and RecreatePod bring the members back.
#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/migration.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/model/encryption.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kReturnRule = "return to an earlier state";
constexpr PlanMaker kReturn{kReturnRule, api::Operation::kRestore};

// Waits while no other rule may start or remove a member.
Plan WaitAlone(const std::string& member, const std::string& reason, std::string waiting_for) {
  Plan wait = kReturn.Wait(member, reason, std::move(waiting_for));
  wait.exclusive = true;
  return wait;
}

// Whether the volume was kept when this cluster gave way, and can serve again.
bool CanServeAgain(const VolumeFacts& volume, const std::string& cluster_id) {
  return volume.retained && !volume.kept_for.empty() && volume.cluster_id == cluster_id &&
         !volume.terminating && !volume.lost;
}

// ---- before BeginAnew

std::string ObstacleToUndoReturn(const View& view) {
  const auto& past = view.desired().incarnation.past;
  const bool possible =
      !past.empty() && std::ranges::any_of(view.observed().stray_volumes, [&](const auto& volume) {
        return CanServeAgain(volume, past.back());
      });
  return possible ? "" : "volumes that were kept; there are none, so return to a backup instead";
}

// Out of the member list: the others have all its data.
bool IsRemoved(const View& view, const MemberView& member) {
  return view.list_known() && member.listed == nullptr;
}

// A member whose data would go with its pod, although the cluster may still need it; nullptr: none.
const MemberView* WithDataAtRisk(const View& view) {
  for (const MemberView& member : view.members()) {
    const VolumeFacts* volume = member.volume();
    if (member.pod() == nullptr || member.pod()->terminating || IsRemoved(view, member)) continue;
    if (member.doomed || (volume != nullptr && volume->terminating)) return &member;
  }
  return nullptr;
}

// The obstacle to ending the first pod, as something to wait for; "": none.
std::string ObstacleToReturn(const View& view, const model::RestoreOrder& order) {
  if (view.spec().replicas == 0) return "spec.replicas to rise";
  if (view.MovesIn()) {
    return "spec.repair.foreignMembers to have removed the members of the old cluster, which need "
           "ours for their quorum";
  }
  if (!order.source) {
    if (std::string undo = ObstacleToUndoReturn(view); !undo.empty()) return undo;
  } else if (const std::string& problem = view.observed().restore.problem; !problem.empty()) {
    return "a backup that can be restored: " + problem;
  }
  const MemberView* risky = WithDataAtRisk(view);
  if (risky == nullptr) return "";
  return "a fresh member to take the place of " + risky->name +
         ", because its volume claim is gone or being deleted, and its data would go with its pod; "
         "to give that data up, delete the pod";
}

// The member whose pod ends next; nullptr: none runs. Removed members are first, because only a
// quorum knows that their data is not needed.
const MemberView* NextToStop(const View& view) {
  const MemberView* next = nullptr;
  for (const MemberView& member : view.members()) {
    if (member.pod() == nullptr || member.pod()->terminating) continue;
    if (IsRemoved(view, member)) return &member;
    if (next == nullptr) next = &member;
  }
  return next;
}

// A pod that is ending; nullptr: none is.
const PodFacts* AnyEndingPod(const View& view) {
  for (const MemberView& member : view.members()) {
    if (member.pod() != nullptr) return member.pod();
  }
  return view.observed().stray_pods.empty() ? nullptr : &view.observed().stray_pods.front();
}

Verdict EndPods(const View& view, const std::string& why) {
  const std::string stops = why + ": its members stop first";
  if (const MemberView* member = NextToStop(view)) {
    DeletePod step{member->pod()->name, member->pod()->uid};
    // A cluster must not end if Kubernetes would refuse its next pods.
    if (view.formed()) step.successor = PodOf(view, *member);
    return WaitIfRefused(view, kReturn.Act(step, member->name, stops,
                                           {"BeginAnew", "CreateSlot for the first member"}));
  }
  for (const PodFacts& pod : view.observed().stray_pods) {
    if (!pod.terminating) return kReturn.Act(DeletePod{pod.name, pod.uid}, pod.name, stops);
  }
  const PodFacts* pod = AnyEndingPod(view);
  return pod == nullptr ? Verdict() : WaitAlone(pod->name, stops, PodDeletionWait(*pod));
}

Verdict EndSlot(const MemberView& member, const std::string& why) {
  if (!member.leaving) {
    return kReturn.Act(MarkLeaving{member.name, api::SlotReason::kRestore, why, {}}, member.name,
                       why, {"DeleteSlot " + member.name});
  }
  return kReturn.Act(DeleteSlot{member.name}, member.name, why + "; the volume is kept");
}

// A return was withdrawn, or cannot go on, after it had marked members. Their slots go, so that
// Bootstrap or RecordLostSlot makes new ones for the same volumes.
Verdict Reinstate(const View& view, const std::string& why) {
  for (const MemberView& member : view.members()) {
    if (!member.leaving || member.volume() == nullptr) continue;
    if (member.volume()->terminating && !view.list_known()) continue;  // as RecordLostSlot
    if (member.slot->object.spec.leave->reason != api::SlotReason::kRestore) continue;
    if (view.formed() && !member.joined) continue;  // FinishInFlight removes it
    return kReturn.Act(DeleteSlot{member.name}, member.name,
                       why + ": " + member.name + " stays, with a new record",
                       {"CreateSlot " + member.name});
  }
  return std::nullopt;
}

Verdict CarryOut(const View& view, const model::RestoreOrder& order) {
  const std::string why =
      "EtcdRestore " + order.name +
      (order.source ? " returns the cluster to a backup" : " takes the last return back");
  const std::string obstacle = ObstacleToReturn(view, order);
  if (!obstacle.empty()) {
    if (Verdict back = Reinstate(view, "the return cannot go on")) return back;
    constexpr PlanMaker kIdle{kReturnRule, api::Operation::kNone};
    return kIdle.Wait("", why,
                      obstacle + "; to withdraw the return: kubectl -n " + view.desired().ns() +
                          " annotate etcdcluster " + view.desired().name() + " " +
                          std::string(api::kAnnotationRestore) + "-");
  }
  if (view.formed() && ParseClusterId(view.observed().annotated_cluster_id) != view.cluster_id()) {
    return std::nullopt;  // Surroundings puts the id on record first
  }
  if (IdentityConflict(view)) return std::nullopt;  // a person has to look first
  if (Verdict wait = AwaitAnswer(view, kReturn, why)) return wait;
  if (Verdict ended = EndPods(view, why)) return ended;
  for (const MemberView& member : view.members()) {
    if (member.slot != nullptr) return EndSlot(member, why);
  }
  return kReturn.Act(BeginAnew{order.restore}, "", why + ": no member is left",
                     {order.source ? "CreateSlot for the first member" : "AdoptVolume"});
}

// ---- after BeginAnew

// Ends members that another operator made at the last moment, for a cluster that is over.
Verdict EndLeftovers(const View& view) {
  const std::string why = "it belongs to a cluster that gave way to an earlier state";
  const std::string seed = view.formed() ? "" : SeedName(view);
  for (const MemberView& member : view.members()) {
    const VolumeFacts* volume = member.volume();
    const bool past = volume != nullptr && IsPast(view.desired().incarnation, volume->cluster_id);
    const bool over = view.formed() ? past && member.listed == nullptr : member.name != seed;
    if (member.slot == nullptr || !over) continue;
    const PodFacts* pod = member.pod();
    if (pod == nullptr) return EndSlot(member, why);
    if (pod->terminating) return WaitAlone(member.name, why, PodDeletionWait(*pod));
    return kReturn.Act(DeletePod{pod->name, pod->uid}, member.name, why);
  }
  if (view.formed()) return std::nullopt;  // RecordLostSlot does it
  for (const PodFacts& pod : view.observed().stray_pods) {
    if (pod.name == seed) continue;
    if (pod.terminating) return WaitAlone(pod.name, why, PodDeletionWait(pod));
    return kReturn.Act(DeletePod{pod.name, pod.uid}, pod.name, why);
  }
  return std::nullopt;
}

// Members that come back know each other by the addresses of their time. If spec.tls.mode was
// changed since, their pods must accept both kinds until these addresses are right (Encrypt).
Verdict AcceptFormerAddresses(const View& view, const VolumeFacts& volume) {
  const api::Encryption phase = model::EncryptionOf(view.desired().cluster);
  const bool speaks_tls = model::Prefers(phase, true);
  const bool reached = model::AcceptsBoth(phase) || volume.encrypted == speaks_tls;
  if (reached || view.spec().server == api::ServerKind::kEtcd) return std::nullopt;
  return kReturn.Act(
      SetEncryption{speaks_tls ? api::Encryption::kPreferTls : api::Encryption::kPreferPlaintext},
      volume.member,
      "the members that come back know each other by addresses with " +
          std::string(volume.encrypted ? "https" : "http") +
          "; they are made to accept both TLS and plaintext",
      {"AdoptVolume"});
}

// Keeps the volumes of the cluster that gave way, then takes those back that serve again.
Verdict SettleVolumes(const View& view) {
  const model::Incarnation& present = view.desired().incarnation;
  const std::string id = ToHex(view.cluster_id().value);
  const auto& volumes = view.observed().stray_volumes;
  const auto serves_again = [&](const VolumeFacts& volume) { return CanServeAgain(volume, id); };
  const auto next = std::ranges::find_if(volumes, serves_again);
  const bool begins = !view.formed() && view.observed().slots.empty();
  for (const VolumeFacts& volume : volumes) {
    if (volume.retained || volume.terminating) continue;
    const bool first = begins && volume.member != SeedName(view);
    const bool other = next != volumes.end() && volume.cluster_id != id;
    if (!first && !other && !IsPast(present, volume.cluster_id)) continue;
    if (volume.never_bound) {
      return kReturn.Act(DeleteVolume{volume.name, volume.uid}, volume.member,
                         "this claim never had a volume, and its member is gone");
    }
    return kReturn.Act(RetainVolume{volume.name, volume.uid, present.restore}, volume.member,
                       "its cluster gave way to an earlier state; the volume is kept, so that "
                       "EtcdRestore " +
                           present.name + " can be taken back");
  }
  if (next == volumes.end()) return std::nullopt;
  for (const VolumeFacts& volume : volumes) {
    if (!serves_again(volume)) continue;
    if (Verdict both = AcceptFormerAddresses(view, volume)) return both;
  }
  return kReturn.Act(AdoptVolume{next->name, next->uid}, next->member,
                     "the cluster goes on with the data it had before its last return",
                     {"CreateSlot " + next->member, "CreatePod " + next->member});
}

// The name of the slot that a listed member had; "": it never had one.
std::string OwnNameOf(const View& view, const ListedMember& listed) {
  for (const std::string& url : listed.peer_urls) {
    const std::size_t scheme = url.find("://");
    if (scheme == std::string::npos) continue;
    const std::size_t begin = scheme + 3;
    const std::string name = url.substr(begin, url.find('.', begin) - begin);
    if (api::HasPeerUrl({url}, view.desired().cluster, name)) return name;
  }
  return "";
}

// A member whose volume is gone gets its slot back too, so that ReplaceFailed replaces it.
Verdict RecordMembers(const View& view) {
  if (view.desired().incarnation.source || !view.list_known()) return std::nullopt;
  for (const MemberView& member : view.members()) {
    if (member.slot != nullptr) continue;
    const std::string name = OwnNameOf(view, *member.listed);
    if (name.empty()) continue;
    return kReturn.Act(CreateSlot{name, api::JoinMode::kLearner, api::SlotReason::kScaleUp, ""},
                       name, name + " was a member before the last return, and its volume is gone");
  }
  return std::nullopt;
}

}  // namespace

Verdict RestoreInPlace(const View& view) {
  const Desired& desired = view.desired();
  const bool returned = !desired.incarnation.restore.empty();
  if (Verdict left = returned ? EndLeftovers(view) : std::nullopt) return left;
  if (desired.order) return CarryOut(view, *desired.order);
  if (Verdict back = Reinstate(view, "the return was withdrawn")) return back;
  if (!returned) return std::nullopt;
  if (Verdict volumes = SettleVolumes(view)) return volumes;
  return RecordMembers(view);
}

}  // namespace quorate::op::plan
