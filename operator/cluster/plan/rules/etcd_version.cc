#include "operator/cluster/plan/rules/etcd_version.h"

#include <algorithm>
#include <array>
#include <optional>

#include "operator/api/release.h"
#include "operator/cluster/plan/server_kind.h"

namespace quorate::op::plan {
namespace {

// The oldest patch releases from which etcd supports an upgrade to the next minor version.
constexpr std::array kUpgradesFrom = {api::Release{3, 5, 26}, api::Release{3, 6, 11}};

// Returns nullopt if the member does not run etcd, is not responding, or will be replaced by
// another server.
std::optional<api::Release> EtcdReleaseOf(const View& view, const MemberView& member) {
  const bool has_etcd = member.pod() && member.pod()->server == api::ServerKind::kEtcd;
  if (!has_etcd || HasOtherServer(view, member) || !member.server()) return std::nullopt;
  const api::Release release = api::ReleaseOf(member.server()->version);
  return release.major == 0 ? std::nullopt : std::optional(release);
}

std::string TextOfMinor(const api::Release& version) {
  return std::to_string(version.major) + "." + std::to_string(version.minor);
}

// The members migrate their data one by one, a few seconds after the downgrade is enabled.
Verdict PrepareDowngrade(const View& view, const MemberView& member, const PlanMaker& plans,
                         const std::string& why) {
  const api::Release target = api::ReleaseOf(view.spec().version).Minor();
  for (const MemberView& other : view.members()) {
    const ServerFacts* server = other.server();
    if (!other.voter() || server == nullptr || api::ReleaseOf(server->version).Minor() <= target)
      continue;
    const std::string reason =
        why + "; etcd " + TextOfMinor(target) + " must be able to read its data";
    if (server->storage_version.empty()) {
      return plans.WaitBriefly(view, member.name, reason,
                               other.name + " to downgrade its storage version");
    }
    if (api::ReleaseOf(server->storage_version).Minor() <= target) continue;
    return WaitIfRefused(view, plans.Act(AllowDowngrade{TextOfMinor(target)}, member.name, reason,
                                         {"DeletePod " + member.name}));
  }
  return std::nullopt;
}

}  // namespace

std::string UpgradePrerequisite(const View& view) {
  std::optional<api::Release> oldest;
  api::Release newest;
  for (const MemberView& member : view.members()) {
    const auto release = member.leaving ? std::nullopt : EtcdReleaseOf(view, member);
    if (!release) continue;
    oldest = std::min(oldest.value_or(*release), *release);
    newest = std::max(newest, *release);
  }
  const api::Release to = api::ReleaseOf(view.spec().version).Minor();
  if (!oldest || to <= oldest->Minor()) return "";
  if (oldest->major != to.major || oldest->minor + 1 < to.minor) {
    return "spec.version to be a release of etcd " +
           TextOfMinor({oldest->major, oldest->minor + 1}) +
           " first, because etcd can only be upgraded one minor version at a time";
  }
  const auto minimum = std::ranges::find(kUpgradesFrom, oldest->Minor(), &api::Release::Minor);
  // An upgrade that has started is completed, because its members cannot be rolled back.
  if (minimum == kUpgradesFrom.end() || *oldest >= *minimum || newest >= to) return "";
  const std::string from = TextOfMinor(*oldest) + ".";
  return "spec.version to be " + from + std::to_string(minimum->patch) + " or a later " + from +
         "x first, because etcd does not support an upgrade from " + from +
         std::to_string(oldest->patch) + " to " + TextOfMinor(to);
}

Verdict PrepareVersion(const View& view, const MemberView& member, const PlanMaker& plans,
                       const std::string& why) {
  const auto from = EtcdReleaseOf(view, member);
  if (!from || from->Minor() <= api::ReleaseOf(view.spec().version).Minor()) return std::nullopt;
  return PrepareDowngrade(view, member, plans, why);
}

}  // namespace quorate::op::plan
