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
constexpr int kJoinsQuorate = 6;

bool IsEtcd(std::string_view version, int oldest) {
  const Release release = ReleaseOf(version);
  return release.major == 3 && release.minor >= oldest && release.minor <= kNewestEtcd;
}

bool IsNeighbour(const std::string& before, const std::string& after) {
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
  check.That(spec.server != ServerKind::kEtcd || IsEtcd(spec.version, kOldestEtcd), "spec.version",
             "with server Etcd, version must be one of etcd 3.5, 3.6 or 3.7, such as 3.6.5; "
             "correct the one or the other");
  check.That(spec.server != ServerKind::kEtcd || !spec.config.read_only, "spec.config",
             "config.readOnly needs server Quorate, because etcd itself takes every write; remove "
             "the one or change the other");
}

void CheckServerChange(Check& check, const EtcdCluster& before, const EtcdCluster& after) {
  const ClusterSpec& spec = after.spec;
  const bool same = before.spec.version == spec.version;
  if (before.spec.server != spec.server) {
    const bool joins = spec.server == ServerKind::kQuorate || IsEtcd(spec.version, kJoinsQuorate) ||
                       RunsEtcd35(before);
    check.That(!same && joins, "spec.version",
               "another server needs a version of its own, and only etcd 3.6 and 3.7 can join "
               "members of Quorate; change version, too");
    return;
  }
  if (spec.server != ServerKind::kEtcd || same) return;
  const ClusterStatus& status = before.status;
  const auto known = [&](const std::string& version) {
    return version.empty() ? before.spec.version : version;
  };
  check.That(IsNeighbour(known(status.current_version), spec.version) &&
                 IsNeighbour(known(status.newest_version), spec.version),
             "spec.version",
             "etcd goes up or down by one minor version at a time, from the one that all its "
             "members run; go there in steps");
}

}  // namespace quorate::op::api
