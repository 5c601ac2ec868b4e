#include "operator/cluster/status/other_data.h"

#include "operator/api/names.h"
#include "operator/cluster/plan/last_members.h"
#include "operator/cluster/plan/other_copies.h"

namespace quorate::op::status {
namespace {

using plan::View;

constexpr const char* kOtherData = "OtherDataExists";
constexpr const char* kEarlierCluster = "EarlierClusterFound";

std::string DescribeOtherCopies(const View& view, const model::Comparison& comparison) {
  const backup_contract::FolderPosition& first = comparison.others.front();
  const std::string cluster = "-n " + view.desired().ns() + " ";
  return "the cluster lacks writes that a backup store has in " + first.folder +
         ", up to revision " + std::to_string(first.position.revision()) +
         ". To restore them, see kubectl quorate approve " + cluster + view.desired().name() +
         ". To give that data up for good, run kubectl annotate etcdcluster " + cluster +
         view.desired().name() + " " + std::string(api::kAnnotationNewerBackup) + "-";
}

// Retained PVCs are not reported, because the user has already decided to keep them.
void WarnOfOtherVolumesOrBackup(const View& view, bool has_others, Conditions& out) {
  plan::Volumes volumes = plan::KeptVolumes(view);
  std::erase_if(volumes, [&](const plan::VolumeFacts* volume) {
    // A continued cluster has compared them before it went on without them.
    return volume->retained || (volume->superseded && plan::Continues(view));
  });
  const bool declined = view.spec().bootstrap && view.spec().bootstrap->adopt == false;
  if (view.formed() && !volumes.empty() && !declined) {
    return out.Set(kOtherData, true, "VolumesOfEarlierCluster",
                   "the PVCs " + plan::NamesOf(volumes) +
                       " hold data of another cluster with this name; to use that data, delete "
                       "this EtcdCluster and its own PVCs, and re-create it with "
                       "spec.bootstrap.adopt: true; otherwise set spec.bootstrap.adopt to false");
  }
  if (has_others)
    return out.Set(kOtherData, true, "NewerBackup",
                   DescribeOtherCopies(view, view.desired().history.position.comparison));
  const api::Labels& annotations = view.desired().cluster.meta.annotations;
  const auto newer = annotations.find(std::string(api::kAnnotationNewerBackup));
  if (newer == annotations.end() || !view.desired().history.position.comparison.offer.empty())
    return out.Remove(kOtherData);
  out.Set(kOtherData, true, "NewerBackup",
          "the backup store has newer data for this cluster name than spec.bootstrap.restore "
          "restored. To restore it, create an EtcdRestore with spec.source: " +
              newer->second +
              " (set both path and revision: without the revision, the archived writes are left "
              "out). To dismiss this warning, remove the annotation " +
              newer->first);
}

}  // namespace

void WarnOfOtherData(const View& view, const std::string& found_by_backup, Conditions& out) {
  const model::PositionRecord& record = view.desired().history.position;
  const bool has_others = !record.comparison.others.empty();
  const bool began_empty = record.origin.kind == backup_contract::kOriginEmpty &&
                           view.desired().history.timelines.empty();
  const std::string earlier =
      has_others && began_empty ? DescribeOtherCopies(view, record.comparison) : found_by_backup;
  if (earlier.empty()) {
    out.Remove(kEarlierCluster);
  } else {
    out.Set(kEarlierCluster, true, "BackupsOfEarlierCluster", earlier);
  }
  if (view.desired().deleted() || view.spec().replicas == 0) return out.Remove(kOtherData);
  WarnOfOtherVolumesOrBackup(view, has_others && !began_empty, out);
}

}  // namespace quorate::op::status
