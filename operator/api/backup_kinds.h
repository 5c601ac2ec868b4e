// EtcdBackup, EtcdBackupSchedule: one backup, and when to make backups.
//
// An EtcdBackup stands for one stored backup; its spec never changes. Retention deletes EtcdBackup
// objects whose deletionPolicy is Delete, and their finalizer then removes the stored backup. So
// these objects are the only list of backups.
//
// Data only. The member initialisers are the defaults, equal to those of the CRDs.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "operator/api/meta.h"

namespace quorate::op::api {

struct BackupSpec {
  LocalRef cluster_ref;
  LocalRef store_ref;
  std::optional<LocalRef> copy_store_ref;        // a second store; may be added later
  Duration deadline = std::chrono::minutes(30);  // of one attempt; 10s..24h
  std::int32_t retries = 3;                      // attempts after the first, 0..10
  VerifyMode verify = VerifyMode::kNone;         // once it is complete; may change at any time
  Reclaim deletion_policy = Reclaim::kRetain;  // for the stored backup when this object is deleted

  bool operator==(const BackupSpec&) const = default;
};

// How the proof of a backup came out. An attempt that could not run (no node, no access) says
// nothing about the backup: the phase is Pending again, and `message` says why.
struct VerificationStatus {
  VerificationPhase phase = VerificationPhase::kPending;
  VerifyMode mode = VerifyMode::kNone;  // what is proven, or was
  std::int32_t attempt = 0;             // 1: the first
  std::optional<Time> time;             // when the last attempt ended
  std::string hash;                     // HashKV of the restored data; "": it was not compared
  std::string reason;                   // CamelCase
  std::string message;
  std::string content_hash{};  // of the restored keys (offline/hash_kv.h); "": not known

  bool operator==(const VerificationStatus&) const = default;
};

// The copy in the second store. It is tried until it is complete; kFailed means that the backup
// itself is damaged or missing.
struct CopyStatus {
  BackupPhase phase = BackupPhase::kPending;
  std::int32_t attempt = 0;  // 1: the first
  std::optional<Time> time;  // when the last attempt ended
  std::string reason;        // CamelCase class of the last failure
  std::string message;

  bool operator==(const CopyStatus&) const = default;
};

struct BackupStatus {
  std::int64_t observed_generation = -1;  // -1: not looked at yet
  BackupPhase phase = BackupPhase::kPending;
  std::optional<Time> start_time;
  std::optional<Time> completion_time;
  std::int32_t attempt = 0;  // 1: the first
  std::string pod_name;
  std::string member;
  std::string cluster_id;
  std::string cluster_uid;
  std::int64_t revision = 0;
  std::int64_t size_bytes = 0;    // of the snapshot
  std::int64_t stored_bytes = 0;  // compressed
  std::string sha256;             // of the stored snapshot, hex
  std::string server_version;     // of etcd, whose API the member speaks
  std::string quorate_version;    // that the member ran, comparable to spec.version of a cluster
  std::string location;           // the backup's folder below the store's prefix
  std::string timeline;           // of the cluster's history; "": made before 0.3.0
  // Location of the newest backup of an earlier cluster with this name, whose data this cluster
  // does not continue; "": the store has none.
  std::string earlier_cluster_backup;
  std::string reason;  // CamelCase class of the last failure
  std::string message;
  std::optional<VerificationStatus> verification;  // nullopt: never asked for
  std::optional<CopyStatus> copy;                  // "
  std::vector<Condition> conditions;

  bool operator==(const BackupStatus&) const = default;
};

struct EtcdBackup {
  ObjectMeta meta;
  BackupSpec spec;
  BackupStatus status;

  bool operator==(const EtcdBackup&) const = default;
};

// Which backups of a cluster to keep: those that at least one rule keeps, and without any rule all.
// max_total_size then takes the oldest of these away.
struct RetentionSpec {
  std::int32_t keep_last = 0;       // the newest n; 0: no such rule
  std::optional<Duration> max_age;  // keeps backups younger than this
  std::int32_t daily = 0;   // keeps the newest backup of each of the last n days that have one
  std::int32_t weekly = 0;  // the same for ISO weeks
  std::int32_t monthly = 0;
  std::int32_t yearly = 0;
  Quantity max_total_size;    // of all stored backups of a cluster; "": no limit
  std::int32_t min_keep = 1;  // at least so many good backups stay, whatever the rules say

  bool operator==(const RetentionSpec&) const = default;
};

// Which runs of a schedule are proven: the first good one, then every nth. After a failed proof the
// next run is proven too.
struct VerificationSpec {
  VerifyMode mode = VerifyMode::kRestore;
  std::int32_t every = 7;  // 1..1000

  bool operator==(const VerificationSpec&) const = default;
};

// The clusters of the same namespace that have all these labels; without labels: every cluster.
struct ClusterSelector {
  Labels match_labels;

  bool operator==(const ClusterSelector&) const = default;
};

struct BackupScheduleSpec {  // exactly one of cluster_ref and cluster_selector
  LocalRef cluster_ref;      // its name is "" where there is a selector
  std::optional<ClusterSelector> cluster_selector;
  LocalRef store_ref;
  std::optional<LocalRef> copy_store_ref;  // a second store for each backup
  std::string schedule;           // five cron fields, a name such as @daily, or "@every 6h"
  std::string time_zone = "UTC";  // IANA name
  Duration jitter{0};             // each cluster's runs begin this much later at most, 0s..24h
  bool suspend = false;
  ConcurrencyPolicy concurrency_policy = ConcurrencyPolicy::kForbid;
  std::int64_t starting_deadline_seconds = 600;  // a run that is later is skipped, 10..86400
  Duration deadline = std::chrono::minutes(30);
  std::int32_t retries = 3;
  std::optional<VerificationSpec> verification;  // nullopt: no run is proven
  RetentionSpec retention;                       // for each cluster on its own
  std::int32_t failed_history_limit = 3;  // failed EtcdBackup objects to keep, of each cluster

  bool operator==(const BackupScheduleSpec&) const = default;
};

struct BackupScheduleStatus {
  std::int64_t observed_generation = -1;  // -1: not looked at yet
  std::optional<Time> last_schedule_time;
  std::optional<Time> last_successful_time;
  std::optional<Time> next_schedule_time;
  std::int64_t missed_runs = 0;
  std::vector<std::string> active;  // names of running EtcdBackup objects, at most 100
  std::vector<Condition> conditions;

  bool operator==(const BackupScheduleStatus&) const = default;
};

struct EtcdBackupSchedule {
  ObjectMeta meta;
  BackupScheduleSpec spec;
  BackupScheduleStatus status;

  bool operator==(const EtcdBackupSchedule&) const = default;
};

template <>
struct Kind<EtcdBackup> {
  static constexpr std::string_view kName = "EtcdBackup";
  static constexpr std::string_view kPlural = "etcdbackups";
};
template <>
struct Kind<EtcdBackupSchedule> {
  static constexpr std::string_view kName = "EtcdBackupSchedule";
  static constexpr std::string_view kPlural = "etcdbackupschedules";
};

}  // namespace quorate::op::api
