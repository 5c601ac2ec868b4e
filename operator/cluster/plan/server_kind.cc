#include "operator/cluster/plan/server_kind.h"

#include "operator/api/cluster_defaults.h"

namespace quorate::op::plan {
namespace {

// The etcd version that Quorate's server is compatible with, so it can join Quorate members.
constexpr const char* kCompatibleEtcdVersion = "3.6.14";

// Returns the server that the member ran last. That record can be lost with the slot; then any
// image that can read the data will do.
api::MemberServer RecordOf(const Desired& desired, const Slot& slot, api::ServerKind kind) {
  const auto& known = slot.object.status.server;
  if (known && known->kind == kind && !known->image.empty()) return *known;
  api::ClusterSpec fallback;
  fallback.server = kind;
  fallback.version = kCompatibleEtcdVersion;
  const bool in_pod = slot.pod && slot.pod->server == kind && !slot.pod->image.empty();
  if (in_pod) return {kind, fallback.version, slot.pod->image};
  if (kind == api::ServerKind::kQuorate) return {kind, "", desired.tools_image};
  return {kind, fallback.version, api::ImageOf(fallback, "")};
}

}  // namespace

api::ServerKind ServerOf(const Desired& desired, const Slot& slot) {
  const bool has_data = slot.volume && !slot.volume->member_id.empty();
  return has_data ? slot.volume->server : desired.spec().server;
}

bool HasOtherServer(const View& view, const MemberView& member) {
  return member.slot && ServerOf(view.desired(), *member.slot) != view.spec().server;
}

Desired DesiredFor(const Desired& desired, const Slot& slot) {
  const api::ServerKind kind = ServerOf(desired, slot);
  if (kind == desired.spec().server) return desired;
  return WithServer(desired, RecordOf(desired, slot, kind));
}

}  // namespace quorate::op::plan
