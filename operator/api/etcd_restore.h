// EtcdRestore: one return of a cluster, or of some of its keys, to an earlier state.
//
// Data only. The member initialisers are the defaults, equal to those of the CRD.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "operator/api/etcd_auth.h"
#include "operator/api/etcd_cluster.h"
#include "operator/api/meta.h"

namespace quorate::op::api {

// The approval of an EtcdRestore or EtcdTask: the ID of its plan, or the name of the cluster.
inline constexpr std::string_view kAnnotationApprove = "quorate.dev/approve";

// On an EtcdRestore that the operator created because no member has data: the cluster's UID.
inline constexpr std::string_view kAnnotationTotalLoss = "quorate.dev/total-loss";
// On a PVC that is kept after a restore, beside kAnnotationKeptFor: the name of the EtcdRestore.
inline constexpr std::string_view kAnnotationKeptForName = "quorate.dev/kept-for-name";

struct SafetyBackupSpec {
  SafetyBackup policy = SafetyBackup::kRequired;
  std::optional<LocalRef> store_ref;  // nullopt: where the source is

  bool operator==(const SafetyBackupSpec&) const = default;
};

struct KeySelection {  // exactly one of key, prefix and range
  KeyEncoding encoding = KeyEncoding::kText;
  std::optional<std::string> key;
  std::optional<std::string> prefix;  // "": all keys
  std::optional<KeyRangeSpec> range;

  bool operator==(const KeySelection&) const = default;
};

struct EtcdRestoreSpec {
  LocalRef cluster_ref;
  RestoreMode mode = RestoreMode::kInPlace;
  std::optional<RestoreSpec> source;  // exactly one of source and undo
  bool undo = false;                  // takes the cluster's last return back
  std::vector<KeySelection> keys;     // for mode Keys only
  SafetyBackupSpec safety_backup;
  // Without an approval for so long it is given up, so that its backup may be deleted; 10m or more.
  Duration approve_within = std::chrono::hours(168);
  // How long the volumes from before are kept once the cluster serves again; 0: until a person
  // deletes them.
  Duration keep_volumes_for{0};

  bool operator==(const EtcdRestoreSpec&) const = default;
};

// The keys that mode Keys puts back. The counts are planned until phase Completed, and then done.
struct KeysStatus {
  std::int64_t planned_at = 0;  // the revision of the cluster that was compared; 0: not yet
  std::int64_t created = 0;
  std::int64_t changed = 0;
  std::int64_t deleted = 0;
  std::int64_t leased = 0;         // left to the programs that hold their leases
  std::int64_t conflicts = 0;      // left as they are, because they changed after the plan
  std::int64_t revision = 0;       // at which all of them were back; 0: not yet
  std::vector<std::string> names;  // the first ones: "+ /a" created, "~ /b" changed, "- /c" deleted

  bool operator==(const KeysStatus&) const = default;
};

// The newest test restore that passed or could not run. The condition Verified says which.
struct TestRestoreStatus {
  std::string path;  // the exact backup that was restored; "": none has been
  std::string copy;  // the copy that was read instead of the backup; "": none
  std::optional<Time> completion_time;
  std::string approval;  // the value of kAnnotationApprove when its pod was created

  bool operator==(const TestRestoreStatus&) const = default;
};

struct EtcdRestoreStatus {
  std::int64_t observed_generation = -1;  // -1: not looked at yet
  RestorePhase phase = RestorePhase::kPending;
  std::string plan;     // sentences: to which state, and what is lost
  std::string plan_id;  // changes with the plan, and differs between objects
  // Why only plan_id approves it, for example because it has run before; "": the cluster's name
  // does.
  std::string plan_id_required;
  std::int64_t from_revision = 0;  // that the cluster had; 0: not known
  std::int64_t to_revision = 0;    // of the source; 0: not known
  std::optional<PreciseTime> to_time;
  std::string safety_backup;  // name of the EtcdBackup of the state before
  // Of the keys that the trial restored; the restored member must have the same. "": not known.
  std::string content_hash;
  std::optional<TestRestoreStatus> test_restore;
  std::optional<KeysStatus> keys;
  std::optional<Time> completion_time;
  std::string message;  // what it does or waits for
  std::vector<Condition> conditions;

  bool operator==(const EtcdRestoreStatus&) const = default;
};

struct EtcdRestore {
  ObjectMeta meta;
  EtcdRestoreSpec spec;
  EtcdRestoreStatus status;

  bool operator==(const EtcdRestore&) const = default;
};

template <>
struct Kind<EtcdRestore> {
  static constexpr std::string_view kName = "EtcdRestore";
  static constexpr std::string_view kPlural = "etcdrestores";
};

}  // namespace quorate::op::api
