#include "operator/api/server_validate.h"

#include <algorithm>
#include <cstdlib>
#include <string>
#include <string_view>

#include "operator/api/release.h"

namespace quorate::op::api {
namespace {

constexpr int kOldestEtcd = 5;  // 3.5
constexpr int kNewestEtcd = 7;
constexpr int kOldestEtcdToJoinQuorate = 6;

bool IsEtcdVersion(std::string_view version, int oldest) {
  const Release release = ReleaseOf(version);
  return release.major == 3 && release.minor >= oldest && release.minor <= kNewestEtcd;
}

bool IsWithinOneMinor(const std::string& before, const std::string& after) {
  const Release from = ReleaseOf(before);
  const Release to = ReleaseOf(after);
  return from.major == to.major && std::abs(from.minor - to.minor) <= 1;
}

bool RunsEtcd35(const EtcdCluster& cluster) {
  return std::ranges::any_of(cluster.status.members, [](const MemberSummary& member) {
    return member.version.starts_with("3.5.");
  });
}

}  // namespace

void CheckServer(Check& check, const ClusterSpec& spec) {
  check.That(spec.server != ServerKind::kEtcd || IsEtcdVersion(spec.version, kOldestEtcd),
             "spec.version",
             "with server Etcd, version must be an etcd 3.5, 3.6 or 3.7 release, such as 3.6.5; "
             "correct version or server");
  check.That(spec.server != ServerKind::kEtcd || !spec.config.read_only, "spec.config",
             "config.readOnly requires server Quorate, because etcd has no read-only mode; remove "
             "readOnly or change server");
}

void CheckServerChange(Check& check, const EtcdCluster& before, const EtcdCluster& after) {
  const ClusterSpec& spec = after.spec;
  const bool same = before.spec.version == spec.version;
  if (before.spec.server != spec.server) {
    const bool joins = spec.server == ServerKind::kQuorate ||
                       IsEtcdVersion(spec.version, kOldestEtcdToJoinQuorate) || RunsEtcd35(before);
    check.That(!same && joins, "spec.version",
               "changing server also requires a new version, and only etcd 3.6 and 3.7 can join "
               "Quorate members; change both fields together");
    return;
  }
  if (spec.server != ServerKind::kEtcd || same) return;
  const ClusterStatus& status = before.status;
  const auto known = [&](const std::string& version) {
    return version.empty() ? before.spec.version : version;
  };
  check.That(IsWithinOneMinor(known(status.current_version), spec.version) &&
                 IsWithinOneMinor(known(status.newest_version), spec.version),
             "spec.version",
             "etcd can be upgraded or downgraded by only one minor version at a time, from the "
             "version that all members run; change the version in steps");
}

}  // namespace quorate::op::api
