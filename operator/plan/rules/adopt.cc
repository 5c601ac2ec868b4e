// Asked before IdentityConflict: a cluster that is to be formed finds volumes which an earlier
// cluster of this name has left, because its storage.reclaim.onDelete was Retain. To begin empty
// beside them would look like a loss of all data, so spec.bootstrap.adopt has to say what is meant.
//
// To adopt them, each claim gets this cluster's UID. Then the old cluster's id is put on record,
// and the cluster counts as formed: RecordLostSlot (FinishInFlight) and RecreatePod bring its
// members back under their old names.
//
// Volumes of members that were replaced long before the cluster was deleted stay as they are.
#include <algorithm>
#include <chrono>

#include "api/cluster_defaults.h"
#include "base/bytes.h"
#include "plan/rules/verdicts.h"

namespace quorate::plan {
namespace {

constexpr PlanMaker kAdopt{"adopt volumes", api::Operation::kBootstrap};
constexpr auto kOneDeletion = std::chrono::minutes(10);

using Volumes = std::vector<const VolumeFacts*>;

// The volumes that were kept last: the cluster had their members at its end. Claims without a time
// belong to them too: the operator had no chance to mark them. Those that gave way to an earlier
// state shortly before count only if there are no others.
Volumes OfTheLastMembers(const View& view) {
  std::optional<Time> last;
  for (const auto* all : {&view.observed().kept_volumes, &view.observed().stray_volumes}) {
    for (const VolumeFacts& volume : *all) last = std::max(last, volume.kept_since);
  }
  Volumes volumes;
  for (const VolumeFacts& volume : view.observed().kept_volumes) {
    if (!volume.kept_since || *volume.kept_since + kOneDeletion >= *last) {
      volumes.push_back(&volume);
    }
  }
  const auto gave_way = [](const VolumeFacts* volume) { return !volume->kept_for.empty(); };
  if (!std::ranges::all_of(volumes, gave_way)) std::erase_if(volumes, gave_way);
  return volumes;
}

std::string NamesOf(const Volumes& volumes) {
  std::string names;
  for (const VolumeFacts* volume : volumes) names += (names.empty() ? "" : ", ") + volume->name;
  return names;
}

// Why these volumes cannot become one cluster again; "": they can.
std::string ObstacleToAdoption(const View& view, const Volumes& volumes) {
  const bool encrypted = api::IsEncrypted(view.spec());
  for (const VolumeFacts* volume : volumes) {
    if (volume->cluster_id != volumes.front()->cluster_id) {
      return "the volume claims of one cluster only to be left: " + NamesOf(volumes) +
             " belong to several";
    }
    if (volume->encrypted != encrypted) {
      return std::string("spec.tls.mode to be ") + (volume->encrypted ? "SelfSigned" : "None") +
             ", as it was: the members know each other by such addresses";
    }
    if (volume->asked.Units() > view.spec().storage.size.Units()) {
      return "spec.storage.size to be at least " + volume->asked.text + ", the size of " +
             volume->name;
    }
  }
  return "";
}

Verdict TakeOver(const View& view, const Volumes& volumes) {
  if (const std::string obstacle = ObstacleToAdoption(view, volumes); !obstacle.empty()) {
    return kAdopt.Stop("spec.bootstrap.adopt is true", obstacle);
  }
  if (!volumes.empty()) {
    return kAdopt.Act(AdoptVolume{volumes.front()->name, volumes.front()->uid},
                      volumes.front()->member,
                      "the cluster goes on with the data of its predecessor",
                      {"LatchClusterId " + volumes.front()->cluster_id});
  }
  for (const VolumeFacts& volume : view.observed().stray_volumes) {
    const ClusterId id = ParseClusterId(volume.cluster_id);
    if (id.value == 0) continue;
    return kAdopt.Act(LatchClusterId{id}, "",
                      "the volumes are adopted: this is cluster " + ToHex(id.value) + " again");
  }
  return kAdopt.Stop("spec.bootstrap.adopt is true, but no volume of an earlier cluster is here",
                     "such a volume, or bootstrap.adopt to be false");
}

}  // namespace

Verdict Adopt(const View& view) {
  const bool begins = !view.formed() && view.observed().slots.empty();
  if (!begins || view.desired().deleted()) return std::nullopt;
  const auto& bootstrap = view.spec().bootstrap;
  const std::optional<bool> answer = bootstrap ? bootstrap->adopt : std::nullopt;
  if (answer) return *answer ? TakeOver(view, OfTheLastMembers(view)) : std::nullopt;
  const bool with_other_data = bootstrap && (bootstrap->restore || bootstrap->migrate_from);
  if (with_other_data) return std::nullopt;
  const Volumes volumes = OfTheLastMembers(view);
  if (volumes.empty()) return std::nullopt;
  return kAdopt.Stop("an earlier cluster of this name has left its data (" + NamesOf(volumes) + ")",
                     "spec.bootstrap.adopt to be true, to go on with it, or false, to begin empty");
}

}  // namespace quorate::plan
