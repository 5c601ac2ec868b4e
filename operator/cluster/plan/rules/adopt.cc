// Adopt: a new EtcdCluster has earlier data, on PVCs or in a backup store. That is the same
// decision as after a loss, with the same choices (operator/cluster/plan/choices.h). The first one
// is taken without an approval if spec.bootstrap asks for its kind and nothing known is newer.
//
// To adopt PVCs, the cluster takes over their identity, so that the remaining Secrets and Services
// become its own too. If it already has objects of its own, the PVCs are relabelled instead. Then
// the old cluster ID is recorded, and the cluster counts as bootstrapped: FinishInFlight and
// RecreatePod restart its members under their old names. If they are too few, that is an ordinary
// loss of quorum.
#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/api/cluster_defaults.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/other_copies.h"
#include "operator/cluster/plan/ranking.h"
#include "operator/cluster/plan/removed_members.h"
#include "operator/cluster/plan/rules/compare_copies.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kAdopt{"adopt volumes", api::Operation::kBootstrap};

bool NeedsAdoption(const View& view, const VolumeFacts& volume) {
  return volume.retained || std::ranges::count(KeptVolumes(view), &volume) > 0;
}

// Returns why no member can start on these volumes, or "" if they can.
std::string ObstacleToAdoption(const View& view, const Volumes& volumes) {
  const bool encrypted = api::IsEncrypted(view.spec());
  for (const VolumeFacts* volume : volumes) {
    if (!volume->origin.empty() && volume->origin != view.desired().ns()) {
      return "spec.bootstrap.restore with a backup, and adopt: false, because PVC " + volume->name +
             " comes from namespace " + volume->origin +
             " and its member would contact its peers there";
    }
    if (volume->encrypted != encrypted) {
      return std::string("spec.tls.mode to be ") + (volume->encrypted ? "SelfSigned" : "None") +
             ", as before, because the members' peer URLs depend on it";
    }
  }
  return "";
}

// With the identity, every PVC that has it and is not retained would get a member.
bool MayTakeIdentityOf(const View& view, const VolumeFacts& volume) {
  const IdentityFacts& identity = view.observed().identity;
  if (identity.state != api::IdentityState::kUnrecorded || identity.has_objects) return false;
  return std::ranges::none_of(view.observed().kept_volumes, [&](const VolumeFacts& other) {
    return other.identity == volume.identity && !other.retained &&
           other.cluster_id != volume.cluster_id;
  });
}

Verdict TakeOver(const View& view, const Volumes& volumes) {
  if (const std::string obstacle = ObstacleToAdoption(view, volumes); !obstacle.empty()) {
    return kAdopt.Stop("the cluster is to adopt the PVCs of an earlier one", obstacle);
  }
  const VolumeFacts& first = *volumes.front();
  std::string why = "the cluster is adopting the data of an earlier cluster with this name";
  if (!first.position && AsksForNewestState(view))
    why += "; its PVCs have no position, so they cannot be compared with spec.bootstrap.restore";
  const std::vector<std::string> then = {"LatchClusterId " + first.cluster_id};
  if (MayTakeIdentityOf(view, first))
    return kAdopt.Act(RecordIdentity{first.identity}, "", why, then);
  for (const VolumeFacts* volume : volumes) {
    if (!NeedsAdoption(view, *volume)) continue;
    return kAdopt.Act(AdoptVolume{volume->name, volume->uid}, volume->member, why, then);
  }
  const ClusterId id = ParseClusterId(first.cluster_id);
  return kAdopt.Act(LatchClusterId{id}, "",
                    "the volumes are adopted; the cluster ID is " + ToHex(id.value) + " again");
}

// The manifest that names the newest state does not ask to give up current PVCs that were in use.
bool IsAskedFor(const View& view, const std::vector<VolumeSet>& sets, const api::Choice& first) {
  if (first.action == api::ChoiceAction::kAdopt) return AsksForAdoption(view);
  if (Continues(view)) return true;
  if (!sets.empty() && sets.front().recency == Recency::kCurrent &&
      !DataOf(view, sets.front()).is_unused_copy)
    return false;
  return AsksForNewestState(view) && first.store == view.observed().restore.store_name;
}

std::string DescribeRemovedMembers(const std::vector<VolumeSet>& sets) {
  Volumes removed;
  for (const VolumeSet& set : sets) {
    if (HasRemovedMember(set))
      removed.insert(removed.end(), set.volumes.begin(), set.volumes.end());
  }
  if (removed.empty()) return "";
  return "; no cluster can resume on the PVCs of removed members (" + NamesOf(removed) +
         "), but you can restore a snapshot of one: see docs/troubleshoot/recover-from-volumes.md";
}

// REQUIRES: the spec has bootstrap.continueFrom, and there are no PVCs.
Plan AwaitStoredCopy(const View& view) {
  const std::string why = "the cluster continues the data in its backup store";
  if (IsAskingStores(view)) return OfferChoices(view, kAdopt.Wait<WaitingExclusively>("", why, ""));
  if (!LossChoices(view).empty())
    return OfferChoices(view, kAdopt.Stop("no copy of the data is known to be the newest", ""));
  const std::string warnings = StoreWarnings(view);
  Plan stop = kAdopt.Stop(
      "the backup stores are not known to be empty, and offer nothing to restore" +
          (warnings.empty() ? "" : ". " + warnings.substr(0, warnings.size() - 1)),
      "the cause to be fixed, or another source in spec.bootstrap.continueFrom; to start empty, "
      "remove that field");
  stop.look_again = view.now() + std::chrono::seconds(10);
  return stop;
}

Plan AwaitChoice(const View& view, const std::vector<VolumeSet>& sets) {
  if (sets.empty() && Continues(view) && !AreStoresEmpty(view)) return AwaitStoredCopy(view);
  if (sets.empty() && NamedHandover(view)) {
    return OfferChoices(view,
                        kAdopt.Stop("an earlier cluster with this name has left data that the "
                                    "handover lacks (spec.bootstrap.adopt: false ignores it)",
                                    ""));
  }
  if (sets.empty()) {
    Plan stop = kAdopt.Stop("spec.bootstrap.adopt is true, but no PVC of an earlier cluster exists",
                            "such a PVC, or spec.bootstrap.adopt to be false");
    if (IsAskingStores(view)) stop.look_again = view.now() + std::chrono::seconds(1);
    return LossChoices(view).empty() ? stop : OfferChoices(view, stop);
  }
  const std::string names = " (" + NamesOf(sets.front().volumes) + ")";
  const bool restores = view.spec().bootstrap && view.spec().bootstrap->restore;
  const std::string decline = Continues(view)  ? "false, without continueFrom, starts empty"
                              : restores       ? "false uses spec.bootstrap.restore"
                              : view.MovesIn() ? "false migrates"
                                               : "false starts empty";
  if (!AsksForAdoption(view) && !sets.front().IsOutdated()) {
    return OfferChoices(
        view, kAdopt.Stop("the data of an earlier cluster with this name still exists" + names +
                              "; spec.bootstrap.adopt: true uses it, and " + decline,
                          ""));
  }
  const std::string why = "the remaining PVCs may lack the newest data" + names;
  // The answers may make an approval unnecessary, so the cluster is not stalled yet.
  if (IsAskingStores(view)) return OfferChoices(view, kAdopt.Wait<WaitingExclusively>("", why, ""));
  const std::string advice =
      LossChoices(view).empty() ? "" : "; approve a choice to get the data back";
  return OfferChoices(view, kAdopt.Stop(why + DescribeRemovedMembers(sets) + advice +
                                            " (spec.bootstrap.adopt: " + decline + ")",
                                        ""));
}

// The first member keeps trying meanwhile, so fixing the cause works too.
Verdict OfferOtherSources(const View& view) {
  if (Verdict chosen = TotalLoss(view)) return chosen;
  if (!IsAskingStores(view) && LossChoices(view).empty()) return std::nullopt;  // see FailedRestore
  constexpr PlanMaker kPlans{"choose the data", api::Operation::kRestore};
  const std::string why =
      "the newest state cannot be restored (" + FailureOfSeed(view).value_or("") + ")";
  return OfferChoices(view, IsAskingStores(view) ? kPlans.Wait("", why, "")
                                                 : kPlans.Wait<WaitingForUser>("", why, ""));
}

}  // namespace

Verdict Adopt(const View& view) {
  if (view.formed()) return std::nullopt;
  if (LossOf(view) == Loss::kFailedBootstrap) return OfferOtherSources(view);
  if (!HasEarlierData(view)) return std::nullopt;
  const std::vector<VolumeSet> sets = EarlierVolumeSets(view);
  if (const VolumeSet* const approved = FindApprovedSet(view, sets))
    return TakeOver(view, approved->volumes);
  if (const auto& order = view.desired().history.order)
    return kAdopt.Wait<WaitingExclusively>("", "a restore is approved",
                                           "EtcdRestore " + order->name + " to start");
  if (Verdict restore = TotalLoss(view)) return Exclusively(std::move(restore));
  const std::vector<api::Choice> choices = LossChoices(view);
  if (!choices.empty() && !NeedsApproval(view, choices.front()) &&
      IsAskedFor(view, sets, choices.front())) {
    for (const VolumeSet& set : sets) {
      if (AdoptionIdOf(view, set) == choices.front().id) return TakeOver(view, set.volumes);
    }
    if (!Continues(view)) return std::nullopt;  // Bootstrap restores it
    constexpr PlanMaker kContinue{kAdopt.rule, api::Operation::kRestore};
    if (Verdict restore = ContinueWith(view, kContinue, choices.front()))
      return Exclusively(std::move(restore));
  }
  if (sets.empty() && Continues(view) && view.spec().bootstrap->adopt != true &&
      AreStoresEmpty(view))
    return std::nullopt;  // Bootstrap starts it empty
  return AwaitChoice(view, sets);
}

}  // namespace quorate::op::plan
