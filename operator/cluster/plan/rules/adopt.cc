// Adopt: a new EtcdCluster finds PVCs that an earlier cluster with this name left behind. Starting
// empty or from a backup would ignore newer data, so spec.bootstrap.adopt must say what the user
// wants. This rule runs before IdentityConflict.
//
// To adopt the PVCs, the cluster takes over their identity, so that the remaining Secrets and
// Services become its own too. If it already has objects of its own, the PVCs are relabelled
// instead. Then the old cluster ID is recorded, and the cluster counts as bootstrapped:
// RecordLostSlot (FinishInFlight) and RecreatePod restart its members under their old names.
//
// PVCs of members that were removed before the cluster was deleted are not touched. PVCs that a
// restore kept for its undo hold the data that the user replaced, so they are not adopted either.
#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/last_members.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kAdopt{"adopt volumes", api::Operation::kBootstrap};

// PVCs that are already adopted stay among the candidates, so that every pass chooses the same set.
Volumes VolumesToAdopt(const View& view) {
  Volumes candidates = KeptVolumes(view);
  for (const VolumeFacts* volume : OwnVolumes(view)) {
    if (!IsPast(view.desired().history.last_restore, volume->cluster_id))
      candidates.push_back(volume);
  }
  return VolumesOfLastMembers(std::move(candidates));
}

bool NeedsAdoption(const View& view, const VolumeFacts& volume) {
  return volume.retained || std::ranges::count(KeptVolumes(view), &volume) > 0;
}

// An approved undo that has lost the record of its cluster ID does want such volumes.
bool HoldReplacedData(const View& view, const Volumes& volumes) {
  const bool undoing = !view.desired().history.last_restore.restore.empty();
  return !undoing && std::ranges::any_of(volumes, [](const VolumeFacts* volume) {
    return !volume->kept_for.empty();
  });
}

// Returns why these volumes cannot be adopted as one cluster, or "" if they can.
std::string ObstacleToAdoption(const View& view, const Volumes& volumes) {
  const bool encrypted = api::IsEncrypted(view.spec());
  for (const VolumeFacts* volume : volumes) {
    if (!volume->origin.empty() && volume->origin != view.desired().ns()) {
      return "spec.bootstrap.restore with a backup, and adopt: false, because PVC " + volume->name +
             " comes from namespace " + volume->origin +
             " and its member would contact its peers there";
    }
    if (volume->cluster_id != volumes.front()->cluster_id) {
      return "the PVCs of only one cluster to remain: " + NamesOf(volumes) +
             " belong to several clusters";
    }
    if (volume->encrypted != encrypted) {
      return std::string("spec.tls.mode to be ") + (volume->encrypted ? "SelfSigned" : "None") +
             ", as before, because the members' peer URLs depend on it";
    }
  }
  return "";
}

Verdict TakeOver(const View& view, const Volumes& volumes) {
  if (const std::string obstacle = ObstacleToAdoption(view, volumes); !obstacle.empty()) {
    return kAdopt.Stop("the cluster is to adopt the PVCs of an earlier one", obstacle);
  }
  const VolumeFacts& first = *volumes.front();
  const std::string why = "the cluster is adopting the data of an earlier cluster with this name";
  const std::vector<std::string> then = {"LatchClusterId " + first.cluster_id};
  const IdentityFacts& identity = view.observed().identity;
  if (identity.state == api::IdentityState::kUnrecorded && !identity.has_objects) {
    return kAdopt.Act(RecordIdentity{first.identity}, "", why, then);
  }
  for (const VolumeFacts* volume : volumes) {
    if (!NeedsAdoption(view, *volume)) continue;
    return kAdopt.Act(AdoptVolume{volume->name, volume->uid}, volume->member, why, then);
  }
  const ClusterId id = ParseClusterId(first.cluster_id);
  return kAdopt.Act(LatchClusterId{id}, "",
                    "the volumes are adopted; the cluster ID is " + ToHex(id.value) + " again");
}

}  // namespace

Verdict Adopt(const View& view) {
  const bool is_new = !view.formed() && view.observed().slots.empty();
  if (!is_new || view.desired().deleted()) return std::nullopt;
  if (view.desired().history.last_restore.source) return std::nullopt;  // an approved EtcdRestore
  const api::BootstrapSpec bootstrap = view.spec().bootstrap.value_or(api::BootstrapSpec());
  if (bootstrap.migrate_from || bootstrap.adopt == false) return std::nullopt;
  const Volumes volumes = VolumesToAdopt(view);
  if (volumes.empty()) {
    if (!bootstrap.adopt || bootstrap.restore) return std::nullopt;
    return kAdopt.Stop("spec.bootstrap.adopt is true, but no PVC of an earlier cluster exists",
                       "such a PVC, or spec.bootstrap.adopt to be false");
  }
  if (HoldReplacedData(view, volumes)) {
    if (bootstrap.restore) return std::nullopt;
    return kAdopt.Stop(
        "the remaining PVCs hold data that a restore has replaced (" + NamesOf(volumes) + ")",
        "spec.bootstrap.restore, to restore a backup; or the annotation " +
            std::string(api::kAnnotationKeptFor) +
            " to be removed from these PVCs, to adopt their old data; or spec.bootstrap.adopt to "
            "be false, to start empty");
  }
  if (bootstrap.adopt || bootstrap.adopt_if_present == true) return TakeOver(view, volumes);
  const auto is_left = [&](const VolumeFacts* volume) { return NeedsAdoption(view, *volume); };
  if (std::ranges::none_of(volumes, is_left)) return std::nullopt;  // left to IdentityConflict
  return kAdopt.Stop(
      "the data of an earlier cluster with this name still exists (" + NamesOf(volumes) + ")",
      std::string("spec.bootstrap.adopt to be true, to use that data, or false, to ") +
          (bootstrap.restore ? "restore the backup, which may be older" : "start empty"));
}

}  // namespace quorate::op::plan
