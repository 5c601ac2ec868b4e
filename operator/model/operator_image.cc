#include "operator/model/operator_image.h"

#include "operator/api/cluster_defaults.h"

namespace quorate::op::model {

bool IsOperatorRelease(const OperatorImage& own, const std::string& image) {
  return !own.reference.empty() &&
         image == api::RepositoryOf(own.reference) + ":" + QUORATE_VERSION;
}

std::string ReferenceOf(const OperatorImage& own, const api::EtcdCluster& cluster,
                        const std::string& image) {
  const api::ClusterSpec& spec = cluster.spec;
  const bool pinned = !spec.image.tag.empty() || !spec.image.digest.empty();
  if (pinned && image == api::ImageOf(spec, own.repository)) return image;
  const bool is_own = IsOperatorRelease(own, image);
  const auto recorded = cluster.status.reached.images.find(image);
  if (recorded == cluster.status.reached.images.end()) return is_own ? own.reference : image;
  const std::string& ran = recorded->second;
  // A registry may delete untagged digests, so the tag is used while it stands for this release.
  if (is_own) return ran.starts_with(own.reference + "@") ? own.reference : ran;
  // A tag that has moved to another release would upgrade the member without a canary.
  return ran == own.reference ? image : ran;
}

}  // namespace quorate::op::model
