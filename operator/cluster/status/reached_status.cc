#include "operator/cluster/status/reached_status.h"

#include <algorithm>

#include "operator/api/reached.h"
#include "operator/cluster/plan/growth.h"
#include "operator/cluster/plan/last_members.h"
#include "operator/cluster/plan/update.h"
#include "operator/model/volume_record.h"

namespace quorate::op::status {
namespace {

constexpr std::size_t kVersionBytesMax = 64;  // as in the CRD

// A PVC that somebody has expanded by hand counts only up to the spec's size, or the others would
// grow too. An adopted PVC counts in full, because its spec is unknown.
api::Quantity ReachedSize(const plan::View& view) {
  const api::ClusterStatus& before = view.desired().cluster.status;
  api::Quantity reached = before.reached.storage_size;
  const auto raise_to = [&](const api::Quantity& size) {
    if (size.Units() > reached.Units()) reached = size;
  };
  if (view.formed()) {
    raise_to(std::ranges::min(view.spec().storage.size, plan::LargestGrantedSize(view), {},
                              &api::Quantity::Units));
  }
  if (!before.cluster_id.empty()) return reached;
  for (const plan::VolumeFacts* volume : plan::OwnVolumes(view)) {
    if (!volume->retained && !volume->member_id.empty()) raise_to(plan::GrantedSize(*volume));
  }
  return reached;
}

bool RunsWantedVersion(const plan::View& view) {
  return std::ranges::any_of(view.members(), [&](const plan::MemberView& member) {
    return member.pod() != nullptr && !member.pod()->other_image &&
           member.pod()->server == api::ServerKind::kQuorate && member.server() != nullptr &&
           !plan::IsOlderMinor(member.server()->version, view.spec().version);
  });
}

void RecordVersion(const api::ClusterSpec& spec, api::ReachedStatus& reached) {
  reached.version = spec.version;
  reached.image_repository = spec.image.repository;
  reached.image_tag = spec.image.tag;
  reached.image_digest = spec.image.digest;
}

}  // namespace

api::ReachedStatus NextReached(const plan::View& view) {
  const api::ClusterSpec& spec = view.spec();
  api::ReachedStatus reached = view.desired().cluster.status.reached;
  reached.storage_size = ReachedSize(view);
  if (!view.formed()) return reached;
  if (reached.version.empty()) {
    reached.version = model::ReadVolumeRecord(view.desired().cluster.meta.annotations)
                          .version.substr(0, kVersionBytesMax);
    if (!reached.version.empty()) reached.image_repository = spec.image.repository;
  }
  if (spec.server == api::ServerKind::kEtcd) {
    RecordVersion({}, reached);  // etcd has a downgrade of its own
  } else if (RunsWantedVersion(view) && !api::IsBehind(spec.version, reached)) {
    RecordVersion(spec, reached);
  }
  // After an in-place restore, spec.bootstrap has that restore's source.
  const bool is_original = view.desired().history.last_restore.restore.empty();
  if (reached.restore_source.empty() && is_original && spec.bootstrap && spec.bootstrap->restore) {
    reached.restore_source = api::SourceNameOf(*spec.bootstrap->restore);
  }
  return reached;
}

std::vector<api::Violation> KeptValues(const plan::Desired& desired) {
  const api::ClusterStatus& status = desired.cluster.status;
  std::vector<api::Violation> kept;
  const api::Quantity& size = status.reached.storage_size;
  if (size.Units() > std::max(desired.written_size.Units(), status.growth.size.Units()) &&
      !desired.spec().storage.auto_grow) {
    kept.push_back({"spec.storage.size", "stays " + size.text +
                                             ", because volumes cannot shrink; set that size, or "
                                             "restore a backup into a new cluster"});
  }
  if (api::IsBehind(desired.written_version, status.reached)) {
    kept.push_back(
        {"spec.version",
         "stays " + status.reached.version +
             ", because members cannot return to an earlier minor version; set that version"});
  }
  return kept;
}

}  // namespace quorate::op::status
