#include "operator/cluster/status/reached_status.h"

#include <algorithm>

#include "operator/api/cluster_defaults.h"
#include "operator/api/reached.h"
#include "operator/api/release.h"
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

// Within the version that was reached, an image of an earlier one is a rollback, and counts too.
bool RunsWantedVersion(const plan::View& view, const api::ReachedStatus& reached) {
  const std::string& version = view.spec().version;
  return std::ranges::any_of(view.members(), [&](const plan::MemberView& member) {
    return member.pod() != nullptr && !member.pod()->other_image &&
           member.pod()->server == api::ServerKind::kQuorate && member.server() != nullptr &&
           (version == reached.version || !plan::IsOlderMinor(member.server()->version, version));
  });
}

void RecordVersion(const api::ClusterSpec& spec, api::ReachedStatus& reached) {
  reached.version = spec.version;
  reached.image_repository = spec.image.repository;
  reached.image_tag = spec.image.tag;
  reached.image_digest = spec.image.digest;
}

// An admission webhook may have changed the pod's repository, and would do so again.
std::string RunningReference(const std::string& name, const plan::PodFacts& pod) {
  std::string reference =
      api::RepositoryOf(name) + pod.image.substr(api::RepositoryOf(pod.image).size());
  if (!pod.pull.digest.empty() && reference.find('@') == std::string::npos)
    reference += "@" + pod.pull.digest;
  return reference;
}

api::Release ReleaseOfImage(const std::string& name) {
  return api::ReleaseOf(name.substr(name.rfind(':') + 1));
}

// The first reference that a version has run with stays. Earlier versions are kept too, for the
// members that an update has not reached, and for a rollback.
void RecordImages(const plan::View& view, api::Labels& images) {
  constexpr std::size_t kImagesMax = 8;
  const plan::Desired& desired = view.desired();
  const bool is_hibernated =
      view.spec().replicas == 0 && desired.cluster.status.update.served == desired.revision;
  for (const plan::Slot& slot : view.observed().slots) {
    const auto& ran = slot.object.status.server;
    if (slot.pod && slot.server) {
      const plan::PodFacts& pod = *slot.pod;
      if (!pod.pull.alias.empty()) {
        // A node may have cached an earlier release under a tag that has moved since.
        const bool stale = !pod.pull.digest.empty() &&
                           api::ReleaseOf(slot.server->version) < ReleaseOfImage(pod.pull.alias);
        if (!stale) images.emplace(pod.pull.alias, RunningReference(pod.pull.alias, pod));
      } else if (model::IsOperatorRelease(desired.operator_image, pod.image)) {
        images.emplace(pod.image, pod.image);
      }
    } else if (is_hibernated && !slot.pod && !slot.object.spec.leave && ran &&
               ran->image != desired.image &&
               desired.image == api::RepositoryOf(ran->image) + ":" + ran->version) {
      images.emplace(desired.image, ran->image);  // it was hibernated by release 0.4
    }
  }
  const auto rank = [&](const auto& entry) {
    return std::pair(entry.first == desired.image, ReleaseOfImage(entry.first));
  };
  while (images.size() > kImagesMax) images.erase(std::ranges::min_element(images, {}, rank));
}

}  // namespace

api::ReachedStatus NextReached(const plan::View& view) {
  const api::ClusterSpec& spec = view.spec();
  api::ReachedStatus reached = view.desired().cluster.status.reached;
  reached.storage_size = ReachedSize(view);
  if (!view.formed()) return reached;
  RecordImages(view, reached.images);
  if (reached.version.empty()) {
    reached.version = model::ReadVolumeRecord(view.desired().cluster.meta.annotations)
                          .version.substr(0, kVersionBytesMax);
    if (!reached.version.empty()) reached.image_repository = spec.image.repository;
  }
  if (spec.server == api::ServerKind::kEtcd) {
    RecordVersion({}, reached);  // etcd has a downgrade of its own
  } else if (RunsWantedVersion(view, reached) && !api::IsBehind(spec.version, reached)) {
    RecordVersion(spec, reached);
  }
  // After an in-place restore, spec.bootstrap has that restore's source.
  const bool is_original = view.desired().history.last_restore.restore.empty();
  // The CRD always accepts newest, so that needs no record.
  if (reached.restore_source.empty() && is_original && spec.bootstrap && spec.bootstrap->restore &&
      !spec.bootstrap->restore->newest.value_or(false)) {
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
    kept.push_back({"spec.version",
                    "stays " + status.reached.version +
                        " with its image, because it cannot go back to an earlier minor version; "
                        "set " +
                        status.reached.version +
                        " again, and roll members back with spec.image.tag"});
  }
  return kept;
}

}  // namespace quorate::op::status
