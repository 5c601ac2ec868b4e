#include "operator/cluster/act/volume_positions.h"

#include <vector>

#include "operator/api/cluster_identity.h"
#include "operator/api/names.h"
#include "operator/model/restore_record.h"

namespace quorate::op::act {
namespace {

using Claims = std::vector<kube::ObjectPtr>;

std::optional<model::VolumePosition> PositionOnClaim(const kube::Json& claim) {
  return model::ParseVolumePosition(kube::Annotation(claim, model::kAnnotationPosition));
}

Result<Claims> FindClaimsToUpdate(kube::Reader& reader, const api::EtcdCluster& cluster,
                                  const model::History& history) {
  Claims claims =
      TRY(reader.List(kube::resources::kPersistentVolumeClaims, cluster.meta.namespace_name,
                      api::MemberSelector(api::IdentityOf(cluster))));
  const model::VolumePosition position = CurrentPosition(history);
  std::erase_if(claims, [&](const kube::ObjectPtr& claim) {
    return !kube::Annotation(*claim, api::kAnnotationRetained).empty() ||
           PositionOnClaim(*claim) == position ||
           !FollowsCluster(cluster, history, kube::Uid(*claim),
                           kube::Annotation(*claim, api::kAnnotationClusterId));
  });
  return claims;
}

Status UpdateClaims(kube::Client& live, const Claims& claims, const model::History& history) {
  for (const kube::ObjectPtr& claim : claims) {
    kube::Json patch;
    patch["metadata"]["resourceVersion"] = kube::ResourceVersion(*claim);
    patch["metadata"]["annotations"][model::kAnnotationPosition] =
        model::FormatVolumePosition(CurrentPosition(history));
    TRY(live.Patch(kube::resources::kPersistentVolumeClaims, kube::RefOf(*claim),
                   kube::PatchType::kMerge, patch, {}));
  }
  return {};
}

}  // namespace

model::VolumePosition CurrentPosition(const model::History& history) {
  model::VolumePosition position{history.timelines, history.position};
  position.record.comparison = {};
  return position;
}

bool FollowsCluster(const api::EtcdCluster& cluster, const model::History& history,
                    const std::string& uid, const std::string& cluster_id) {
  // The annotation is written together with the position that a new cluster inherits.
  const auto latched = cluster.meta.annotations.find(std::string(api::kAnnotationClusterId));
  return latched != cluster.meta.annotations.end() && latched->second == cluster_id &&
         !model::IsPast(history.last_restore, cluster_id) && !history.old_members.Has(uid) &&
         !api::AwaitsAdoption(cluster);
}

Status WriteVolumePositions(kube::Client& live, const api::EtcdCluster& cluster,
                            const model::History& history) {
  return UpdateClaims(live, TRY(FindClaimsToUpdate(live, cluster, history)), history);
}

Status RepairVolumePositions(kube::Client& live, kube::Reader& cached,
                             const api::EtcdCluster& cluster) {
  // Until the members have had a quorum, the PVCs may know more than a re-created EtcdCluster.
  const auto history = model::ReadHistory(cluster);
  if (!history.ok() || cluster.status.voters == 0) return {};
  Claims claims = TRY(FindClaimsToUpdate(cached, cluster, *history));
  std::erase_if(claims, [](const kube::ObjectPtr& claim) {
    const auto position = PositionOnClaim(*claim);
    return position && position->record.IsHandedOver();
  });
  if (claims.empty()) return {};
  const kube::Json current = TRY(
      live.Get(kube::resources::kEtcdClusters, {cluster.meta.namespace_name, cluster.meta.name}));
  if (kube::ResourceVersion(current) != cluster.meta.resource_version) return {};
  return UpdateClaims(live, claims, *history);
}

}  // namespace quorate::op::act
