// No member has data left: every voter's volume is gone. Nothing brings that data back, so the
// cluster can only return to a backup. The status lists the backups, and a person names one of them
// in an annotation. With spec.repair.totalLoss Auto the operator takes the newest that was proven,
// and goes on to the end of the archive if there is one.
//
// This rule makes an approved EtcdRestore, so that the return is on record and can be seen like any
// other (RestoreInPlace). Without a person that happens once: as long as the EtcdRestore exists, or
// the cluster lives on what it brought back.
//
// If the store that has the newest changes does not answer, the operator waits: it may come back. A
// person may do without these changes, and take the copy in the second store.
//
// Silent members, unreadable data and volumes on nodes whose Node object is gone are no total loss
// for which the operator acts by itself: another image or a machine that is switched on may bring
// the data back.
#include <algorithm>
#include <chrono>

#include "api/names.h"
#include "plan/evidence.h"
#include "plan/rules/bootstrap.h"
#include "plan/rules/recovery.h"
#include "plan/rules/verdicts.h"

namespace quorate::plan {
namespace {

constexpr const char* kLossRule = "total loss";
constexpr PlanMaker kTotalLoss{kLossRule, api::Operation::kBlocked};

// The EtcdBackup that a person has named.
std::string NamedBackup(const View& view) {
  const api::Labels& annotations = view.desired().cluster.meta.annotations;
  const auto found = annotations.find(std::string(api::kAnnotationRecover));
  return found == annotations.end() ? "" : found->second;
}

// Whether the volume of every voter is gone, and no other volume has data of the cluster as it was.
bool IsTotal(const View& view) {
  int voters = 0;
  for (const MemberView& member : view.members()) {
    if (!view.IsVoter(member)) continue;
    const Cause cause = FindEvidence(view, member).cause;
    if (cause != Cause::kDataGone && cause != Cause::kNodeGone) return false;
    if (!HasLostItsData(view, member)) return false;
    ++voters;
  }
  return voters > 0 && std::ranges::none_of(view.observed().stray_volumes, [](const auto& volume) {
           return !volume.retained && !volume.never_bound && !volume.lost && !volume.terminating;
         });
}

bool IsLastingLoss(const View& view) {
  constexpr auto kElections = std::chrono::seconds(30);  // as Recover
  const api::PlanStatus& plan = view.desired().cluster.status.plan;
  return plan.operation == api::Operation::kBlocked && plan.since &&
         view.now() - *plan.since >= kElections;
}

// Whether the EtcdRestore has ended, well or not.
bool IsOver(const ComebackFacts& comeback) {
  return comeback.phase == api::ReturnPhase::kCompleted ||
         comeback.phase == api::ReturnPhase::kFailed;
}

// Whether the operator may choose a backup by itself, which it does once.
bool AgreesToRestore(const View& view) {
  if (view.spec().repair.total_loss != api::Automation::kAuto) return false;
  const ComebackFacts& comeback = view.observed().comeback;
  if (IsOver(comeback) || view.desired().incarnation.name == comeback.restore) return false;
  return std::ranges::all_of(view.members(), [&](const MemberView& member) {
    if (!view.IsVoter(member)) return true;
    return FindEvidence(view, member).cause == Cause::kDataGone && member.unhealthy_since &&
           view.now() - *member.unhealthy_since >= view.spec().repair.grace_period;
  });
}

// nullptr: nobody has chosen one.
const UsableBackup* Chosen(const View& view) {
  const auto& backups = view.observed().comeback.backups;
  const std::string named = NamedBackup(view);
  const auto by_name = std::ranges::find(backups, named, &UsableBackup::name);
  if (by_name != backups.end()) return &*by_name;
  if (!AgreesToRestore(view)) return nullptr;
  const auto proven = std::ranges::find_if(
      backups, [](const UsableBackup& backup) { return backup.proven && !backup.given_up; });
  return proven == backups.end() || !proven->doubt.empty() ? nullptr : &*proven;
}

std::string TextOfBackup(const UsableBackup& backup) {
  std::string text = backup.name + " of " + api::FormatTime(backup.time) + ", revision " +
                     std::to_string(backup.revision) + (backup.proven ? ", proven" : "");
  if (backup.leads_on_to) {
    text += ", and with the archive up to " + api::FormatPreciseTime(*backup.leads_on_to);
  }
  if (!backup.doubt.empty()) text += ", but " + backup.doubt;
  if (backup.given_up) text += ", of a state that gave way to an earlier one";
  return text;
}

// What a person can do.
std::string WaysOutOf(const View& view) {
  const auto& backups = view.observed().comeback.backups;
  if (backups.empty()) {
    return "a backup, and there is none; if volumes were kept, look at them: kubectl -n " +
           view.desired().ns() + " get pvc -l " + std::string(api::kLabelCluster) + "=" +
           view.desired().name();
  }
  std::string list;
  for (const UsableBackup& backup : backups)
    list += (list.empty() ? "" : "; ") + TextOfBackup(backup);
  const std::string machines = OutlookOf(view).machines;
  return "a person to choose a backup (" + list + "). " +
         (machines.empty()
              ? ""
              : "First make sure that the machines of " + machines + " are switched off. ") +
         "To return to the first: kubectl -n " + view.desired().ns() +
         " annotate --overwrite etcdcluster " + view.desired().name() + " " +
         std::string(api::kAnnotationRecover) + "=" + backups.front().name;
}

}  // namespace

Verdict TotalLoss(const View& view) {
  if (!view.formed() || view.list_known() || Sealing(view) || GoesOnAlone(view))
    return std::nullopt;
  const ComebackFacts& comeback = view.observed().comeback;
  if (comeback.restore.empty() || !IsTotal(view)) return std::nullopt;
  const std::string why = "the volumes of all members are gone, and their data with them";
  const UsableBackup* backup = Chosen(view);
  if (backup != nullptr && !comeback.phase) {
    if (!IsLastingLoss(view)) {
      Plan wait = kTotalLoss.WaitBriefly(view, "", why, "this to last for half a minute");
      return wait;
    }
    constexpr PlanMaker kReturn{kLossRule, api::Operation::kRestore};
    return WaitIfRefused(
        view, kReturn.Act(StartRestore{comeback.restore, backup->name, backup->leads_on_to}, "",
                          why + "; the cluster returns to EtcdBackup " + TextOfBackup(*backup),
                          {"BeginAnew", "CreateSlot for the first member"}));
  }
  if (comeback.phase && !IsOver(comeback)) {
    const std::string how = comeback.message.empty() ? "" : ": " + comeback.message;
    return kTotalLoss.WaitBriefly(view, "", why,
                                  "EtcdRestore " + comeback.restore + " to be carried out" + how);
  }
  Plan wait = kTotalLoss.Wait("", why, WaysOutOf(view));
  if (backup != nullptr) {
    wait.waiting_for = "EtcdRestore " + comeback.restore + " to be deleted, because it is over (" +
                       comeback.message + "); then the cluster returns to this backup";
  }
  wait.hopeless = true;
  return wait;
}

}  // namespace quorate::plan
