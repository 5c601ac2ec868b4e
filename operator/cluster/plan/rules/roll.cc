// Roll: replace pods that were made from an older spec, for example from another spec.version. Such
// a pod has another revision than the spec (desired.h). This rule ends it, and RecreatePod makes
// the next one on the same volume.
//
// A pod is also replaced if the file system of its volume grows only in this way (growth.h).
//
// One pod at a time: each must be ready for a while (kSettle) before the next one goes. The leader
// goes last, after it has handed over its leadership. A pod that does not run anyway goes at once,
// because the new spec may be its cure.
//
// No member is restarted unless as many voters run as spec.replicas asks for. While a failed member
// of three is being replaced, both others are needed. No member is restarted either while the
// volume claim of one is being deleted: a restart of that pod would delete its data, so the member
// is replaced first (ReplaceFailed).
//
// A pod is ended only if Kubernetes would accept the next one. If it refuses that (a wrong label, a
// quota, a security policy), every member keeps running, and the status says why.
//
// Every restart of a healthy member passes the gate (gate.h). The step records on the member that
// its next pod is made from the current spec (member_spec.h), so a restart that was begun is
// finished even if the gate closes.
//
// If the first member fails with a changed spec, the operator gives that spec up (rollback.h). Then
// this rule makes the member's pod again from the former spec, and tells how to go on.
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/growth.h"
#include "operator/cluster/plan/member_spec.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/rollback.h"
#include "operator/cluster/plan/rules/await_gate.h"
#include "operator/cluster/plan/rules/etcd_version.h"
#include "operator/cluster/plan/space.h"
#include "operator/cluster/plan/update.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kRollRule = "roll";
constexpr PlanMaker kRoll{kRollRule, api::Operation::kRoll};
constexpr PlanMaker kRollLater{kRollRule, api::Operation::kNone};  // nothing is under way
constexpr auto kSettle = std::chrono::seconds(10);       // from one ready pod to the next restart
constexpr auto kStartsWithin = std::chrono::minutes(1);  // for a new pod to become ready
constexpr auto kFairTime = std::chrono::minutes(5);      // then the new spec may keep it from that

// Whether the pod has not been ready for so long that a new spec may be its cure.
bool IsStuck(const View& view, const PodFacts& pod) {
  return !pod.ready && pod.created && view.now() - *pod.created >= kStartsWithin;
}

// The voter that must be ready before the next restart; nullptr: none.
const MemberView* NotReadyYet(const View& view) {
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (!member.voter() || member.leaving || pod == nullptr || pod->ready) continue;
    if (!PendingRestart(view, member) || !IsStuck(view, *pod)) return &member;
  }
  return nullptr;
}

// When the pod that became ready last has been ready long enough; nullopt: no pod is ready.
std::optional<Time> SettledAt(const View& view) {
  std::optional<Time> latest;
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (pod && pod->ready && pod->ready_changed && (!latest || *pod->ready_changed > *latest)) {
      latest = pod->ready_changed;
    }
  }
  if (latest) *latest += kSettle;
  return latest;
}

Verdict EndPod(const View& view, const MemberView& member, PodSource source,
               const std::string& why) {
  DeletePod step{member.pod()->name, member.pod()->uid};
  if (view.formed()) {
    step.successor = PodOf(view, member);
    step.successor->source = source;
  }
  Verdict verdict =
      WaitIfRefused(view, kRoll.Act(step, member.name, why, {"CreatePod " + member.name}));
  if (verdict->IsRefused()) {
    verdict->reason += "; the current pod of " + member.name + " is not deleted";
  }
  return verdict;
}

Verdict CureByNewSpec(const View& view) {
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (pod == nullptr || member.leaving || member.healthy || member.server() != nullptr) continue;
    if (pod->ready || pod->terminating || pod->revision == view.desired().revision) continue;
    if (member.doomed) continue;  // its data would end with the pod
    if (!MayRepairByUpdate(view, member) || !UpgradePrerequisite(view).empty()) continue;
    const bool goes_back = pod->revision == view.desired().given_up;
    return EndPod(
        view, member, PodSource::kCurrent,
        member.name + " is not running (" + Symptom(member) + ") and its pod has " +
            (goes_back
                 ? "the failed spec, so it is rolled back to the previous one and keeps its data"
                 : "an outdated spec"));
  }
  return std::nullopt;
}

// Said of an updated member that has not become ready for long.
std::string HowToTakeBack(const View& view, const MemberView& late) {
  const auto& created = late.pod()->created;
  if (!created || view.now() - *created < kFairTime) return "";
  const std::string way = VersionRollbackCommand(view, late);
  return way.empty() ? "" : ". To roll back the version: " + way;
}

// Up to 0.4, a second member could join before the first was sealed. ScaleUp then waits for the
// seal, but a restart interrupts a cluster of two, so the user chooses the time.
Verdict AskToSeal(const View& view) {
  for (const MemberView& member : view.members()) {
    if (!PendingRestart(view, member) || !member.pod()->starts_new) continue;
    return kRoll.Wait<WaitingForUser>(
        member.name,
        "the pod of " + member.name + " still has its bootstrap flags, so no member is added",
        "its restart, which interrupts a cluster of two members; check that no quota or admission "
        "policy would reject a new pod, then run: kubectl -n " +
            view.desired().ns() + " delete pod " + member.name);
  }
  return std::nullopt;
}

// What has to happen before any member is restarted; nullopt: nothing.
Verdict Obstacle(const View& view, const MemberView& member, const std::string& why) {
  if (!view.AllQuiet()) {
    return kRoll.Wait(member.name, why, "all members to be healthy and other changes to finish");
  }
  if (HasAlarm(view, "CORRUPT")) {
    return kRoll.Wait(member.name, why,
                      "the alarm CORRUPT to be cleared, because members hold different data");
  }
  if (const MemberView* doomed = view.Doomed()) {
    return kRoll.Wait(member.name, why,
                      doomed->name + " to be replaced, because " + PendingDataLoss(*doomed));
  }
  if (const MemberView* late = NotReadyYet(view)) {
    return kRoll.Wait(member.name, why,
                      "pod " + late->name + " to be ready" + HowToTakeBack(view, *late));
  }
  if (view.healthy_voters() < view.spec().replicas) {
    if (Verdict ask = AskToSeal(view)) return ask;
    return kRoll.Wait(member.name, why,
                      Count(view.spec().replicas, "voter") +
                          " to be running, as spec.replicas requests (currently " +
                          std::to_string(view.healthy_voters()) + ")");
  }
  const auto settled = SettledAt(view);
  if (!settled || *settled <= view.now()) return std::nullopt;
  Plan wait =
      kRoll.Wait(member.name, why, "the last restarted member to stay ready for 10 seconds");
  wait.look_again = settled;
  return wait;
}

// What keeps the member from the current spec, whatever the gate says; nullopt: nothing.
Verdict UpdateObstacle(const View& view, const MemberView& member, const std::string& why) {
  if (std::string first = UpgradePrerequisite(view); !first.empty()) {
    return kRoll.Wait<WaitingForUser>(member.name, why, std::move(first));
  }
  if (!member.pod()->ready || !QuotaOutgrowsVolume(view, member)) return std::nullopt;
  // GrowVolumes reports the operation, or that it is paused.
  return kRollLater.Wait(member.name, why,
                         "the volume of " + member.name +
                             " to reach storage.size, which determines the new quota; if it "
                             "cannot, lower storage.size or set config.quotaBackend");
}

Verdict Restart(const View& view, const MemberView& member, Disruption disruption) {
  std::string why = RollingUpdateProgress(view);
  if (NeedsNewPod(view, member)) {
    why += "; the volume of " + member.name +
           " was expanded, and resizing its file system requires a pod restart";
  }
  const bool updates = disruption == Disruption::kUpdate;
  if (Verdict wait = updates ? UpdateObstacle(view, member, why) : std::nullopt) return wait;
  // A pod that does not get ready is no healthy member: the restart may be its fix.
  const bool repairs = IsStuck(view, *member.pod()) && MayRepairByUpdate(view, member);
  const auto hold = CheckGate(view, repairs ? Disruption::kRepair : disruption, &member);
  const bool paused = hold && !hold->in_progress();
  if (Verdict wait = paused ? std::nullopt : Obstacle(view, member, why)) return wait;
  const auto restart = [&] {
    return std::vector<std::string>{"DeletePod " + member.name, "CreatePod " + member.name};
  };
  if (hold) return AwaitGate(view, kRoll, *hold, member, why, restart());
  if (Verdict wait = updates ? PrepareVersion(view, member, kRoll, why) : std::nullopt) return wait;
  if (member.leader) {
    if (const MemberView* next_leader = view.BestVoterBut(member)) {
      return kRoll.Act(MoveLeader{member.name, next_leader->name, next_leader->listed->id},
                       member.name, why + "; " + member.name + " transfers its leadership first",
                       restart());
    }
  }
  return EndPod(view, member, updates ? PodSource::kCurrent : PodSource::kRecorded, why);
}

// The backup before an update that was reverted, or no longer asks for one, would wait for ever.
Verdict CancelUnneededBackup(const View& view) {
  const auto& backup = view.observed().unneeded_backup;
  if (!backup) return std::nullopt;
  return WaitIfRefused(view,
                       kRollLater.Act(CancelBackup{backup->name, backup->uid}, "",
                                      "EtcdBackup " + backup->name +
                                          " has not started, and no update needs it any more"));
}

// The order of restarts: the member with the highest number goes first.
int EaseOfRestart(const View& view, const MemberView& member) {
  if (IsStuck(view, *member.pod())) return 2;
  return member.leader ? 0 : 1;
}

// The changed spec was given up, and all members have the former one.
Verdict TellOfFailure(const View& view) {
  if (view.desired().given_up.empty()) return std::nullopt;
  const api::UpdateStatus& update = MemoryOf(view.desired()).update;
  return kRollLater.Wait<WaitingForUser>(
      update.member,
      update.member + " failed with the new spec (" + update.reason +
          ") and was rolled back to the previous one; the other members were not updated",
      RollbackAdvice(view));
}

}  // namespace

Verdict Roll(const View& view) {
  if (Verdict remedy = CureByNewSpec(view)) return remedy;
  if (!view.formed() || !view.list_known()) return std::nullopt;
  if (Verdict cancel = CancelUnneededBackup(view); cancel && cancel->step()) return cancel;
  const MemberView* next = nullptr;
  for (const MemberView& member : view.members()) {
    if (!PendingRestart(view, member)) continue;
    if (next == nullptr || EaseOfRestart(view, member) > EaseOfRestart(view, *next)) next = &member;
  }
  return next ? Restart(view, *next, *PendingRestart(view, *next)) : TellOfFailure(view);
}

}  // namespace quorate::op::plan
