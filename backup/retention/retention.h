// Retention: decides which backups of one cluster may be deleted.
//
// Both the operator (EtcdBackupSchedule) and `quoratectl backup retain` use it. They differ only in
// how they can tell that one backup is newer than another; see Ordering.
//
// A backup is kept if at least one rule keeps it; without any such rule, all are kept. The size
// limit then removes the oldest until the rest fit. These are kept regardless of the rules:
//   - the newest min_keep intact backups, so that a wrong clock cannot cost the last one;
//   - the newest one that passed a test restore, and all newer ones while verification continues;
//   - the oldest one that awaits verification, because a slow test restore might never finish.
//
// A damaged backup counts toward no rule. It is kept until a newer one has passed a test restore,
// and at least as long as an intact one would be: part of it may still be useful, and quoratectl
// 0.2.0 reported some store errors as damage.
//
// While some backups await their copy to a second store, the rules also apply to the copied ones
// alone, so that nothing leaves the second store before its successor arrives. During an outage of
// that store, at most twice as many backups are kept as the rules ask for.
//
// Thread: pure.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace quorate::backup::retention {

using Time = std::chrono::sys_seconds;

// A backup that is dated further in the future than this has its time from a wrong clock.
inline constexpr std::chrono::minutes kClockTolerance{5};

enum class Verification : std::uint8_t {
  kNone,
  kPending,   // requested, without a result yet
  kRestored,  // it passed a test restore
  kDamaged,
};

// Backup: one completed backup.
struct Backup {
  std::string name;  // unique
  std::int64_t revision = 0;
  Time time;
  std::int64_t stored_bytes = 0;
  Verification verification = Verification::kNone;
  std::ptrdiff_t era = 0;    // for kByRevision: a higher era is newer, whatever the revisions are
  bool copied = true;        // it is in its second store, or needs no copy
  std::string cluster_id{};  // for kByTimeAndRevision
};

enum class Ordering : std::uint8_t {
  // By era, then revision, then time. For a caller that knows the cluster's restores and
  // recoveries, and can assign the eras.
  kByRevision,
  // For a caller that has only the manifests, whose times may be wrong. Within one cluster ID, a
  // newer backup has a later time and no lower revision. An in-place restore changes the ID, and
  // then only times can be compared: the newest backup of an ID is superseded once two other IDs
  // have later ones, so that no single clock decides. A backup from the future supersedes nothing.
  kByTimeAndRevision,
};

// Policy: 0 and nullopt turn a rule off.
struct Policy {
  Ordering ordering = Ordering::kByRevision;
  std::size_t keep_last = 0;
  std::optional<std::chrono::seconds> max_age{};  // keeps strictly younger backups
  // These keep the newest backup of each of that many calendar periods. Weeks start on Monday.
  std::size_t daily = 0;
  std::size_t weekly = 0;
  std::size_t monthly = 0;
  std::size_t yearly = 0;
  std::function<std::chrono::local_days(Time)> local_day{};  // required by the calendar rules
  std::size_t min_keep = 1;                                  // 0 counts as 1
  std::optional<std::int64_t> max_total_bytes{};
  bool verifying = false;  // newer backups will get a test restore
};

// Returns the names of the backups that may be deleted, oldest first. `backups` must be the
// complete list of one cluster.
std::vector<std::string> Expired(const Policy& policy, std::vector<Backup> backups, Time now);

}  // namespace quorate::backup::retention
