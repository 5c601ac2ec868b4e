// Expired, Surplus: the backups of a cluster that may be deleted.
//
// A backup stays if at least one rule keeps it; without such rules all stay. maxTotalSize then
// takes the oldest away until the others fit. Backups are compared by revision; the time decides
// only between equal revisions, and for the rules by age, day, week, month and year. Revisions fall
// back when a return to an earlier state is taken back, and when a recovery loses changes. So what
// the cluster gave up counts as older than all that it has now, and among the backups from before
// the last recovery only the time decides. The backups of the current timeline are newer than all
// others, whenever they were completed, so its newest base backup always stays.
//
// Whatever the rules say, these stay: the newest `minKeep` good backups, so that a wrong clock
// cannot cost the last good one; the newest one that passed a trial restore; and, as long as the
// schedule goes on proving backups, everything newer than that one; and the oldest one whose proof
// is awaited, because a slow trial would never come out otherwise. A damaged backup counts for no
// rule. It stays until a newer one is proven, and at least as long as the rules would keep a good
// one: part of it may still be of use, and quoratectl 0.2.0 took some store errors for damage.
//
// A backup is in two places if it is to be copied to a second store. Until its copy is there, the
// rules also count without it, so that nothing leaves the second store before its successor has
// come. While that store is out of reach, at most twice as many backups stay as the rules ask for.
//
// Thread: pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/schedule/time_zone.h"

namespace quorate::op::backup_plan {

enum class Proof {
  kNone,
  kAwaited,  // it is asked for, and has not come out
  kRestored,
  kDamaged,
};

// One completed backup.
struct Artifact {
  std::string name;  // of its EtcdBackup object
  std::int64_t revision = 0;
  Time time;  // when the backup was complete
  std::int64_t stored_bytes = 0;
  Proof proof = Proof::kNone;
  std::ptrdiff_t era = 0;  // a higher one is newer, whatever the revisions are
  bool copied = true;      // it is in its second store, or is to have none

  bool operator==(const Artifact&) const = default;
};

// Returns names, oldest first. `artifacts` are the good backups in a complete list of one cluster.
// `proving`: newer backups will be proven.
std::vector<std::string> Expired(const api::RetentionSpec& retention,
                                 std::vector<Artifact> artifacts, const schedule::TimeZone& zone,
                                 Time now, bool proving = false);

// Returns the failed runs beyond the newest `limit`, oldest first.
std::vector<std::string> ExpiredFailures(std::vector<Artifact> failed, std::int32_t limit);

struct LetGo {
  std::string name;  // of an EtcdBackup object
  std::string why;

  bool operator==(const LetGo&) const = default;
};

// The runs of a schedule for this cluster that may go; `runs` is their complete list. Nothing goes
// while the cluster is not available, and nothing that an earlier cluster of this name left.
std::vector<LetGo> Surplus(const api::EtcdBackupSchedule& schedule, const api::EtcdCluster& cluster,
                           const std::vector<api::EtcdBackup>& runs, const schedule::TimeZone& zone,
                           Time now);

}  // namespace quorate::op::backup_plan
