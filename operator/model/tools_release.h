// HasToolsOf: whether a cluster's own image has the quoratectl of a release, or a later one.
//
// Thread: pure.
#pragma once

#include <string_view>

#include "operator/api/etcd_cluster.h"
#include "operator/api/release.h"

namespace quorate::op::model {

// The first release that can close a timeline and hand it over.
inline constexpr api::Release kClosingRelease{0, 6, 0};
// The first release that stores and reads the origin of a folder.
inline constexpr api::Release kOriginRelease{0, 7, 0};
// The first release whose restore can check and set root's password.
inline constexpr api::Release kRootPasswordRelease{0, 7, 0};

// A downgrade keeps spec.version and sets an older tag. A tag that is no version says nothing.
inline bool HasToolsOf(const api::ClusterSpec& spec, api::Release release) {
  std::string_view tag = spec.image.tag;
  if (tag.starts_with('v')) tag.remove_prefix(1);
  const api::Release tagged = api::ReleaseOf(tag);
  return spec.server == api::ServerKind::kQuorate && api::ReleaseOf(spec.version) >= release &&
         (tagged == api::Release{} || tagged >= release);
}

}  // namespace quorate::op::model
