// ClusterStatus: what an EtcdCluster's status says.
//
// Data only. status::MakeStatus works it out anew in each pass.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "operator/api/meta.h"

namespace quorate::op::api {

struct PlanStatus {
  Operation operation = Operation::kNone;
  std::string step;  // the step taken last, or the one it waits in, e.g. "MemberAdd"
  std::string member;
  std::string reason;       // sentence
  std::string waiting_for;  // sentence; "": nothing is waited for
  // For programs. nullopt: nothing is waited for, or something that has no WaitReason.
  std::optional<WaitReason> wait_reason;
  std::string next;  // the steps after this one, sentence
  std::optional<Time> since;

  bool operator==(const PlanStatus&) const = default;
};

// The planned work that is in progress.
struct OperationStatus {
  OperationType type = OperationType::kCreate;
  std::int32_t done = 0;
  std::int32_t total = 0;  // members, or phases; 0: there is nothing to count
  std::string message;     // "Rolling update: 1 of 3 members updated"
  std::string member;      // that is restarting or being replaced for it; "": none
  std::optional<Time> start_time;

  bool operator==(const OperationStatus&) const = default;
};

struct MemberSummary {
  std::string name;
  std::string id;  // hex; "": not in the member list
  MemberRole role = MemberRole::kUnknown;
  std::optional<MemberPhase> phase;  // nullopt: stopped for hibernation
  bool ready = false;
  std::string version;
  std::string node;
  std::string pvc_name;
  std::vector<std::string> alarms;
  std::string reason;  // sentence; "": nothing is wrong

  bool operator==(const MemberSummary&) const = default;
};

struct EndpointsStatus {
  std::string client;                // URL of the client Service
  std::string secret_name;           // what an application needs to connect
  std::vector<std::string> members;  // client URLs, one for each member

  bool operator==(const EndpointsStatus&) const = default;
};

// When the first of these certificates expires; nullopt: there is none.
struct CertificatesStatus {
  std::optional<Time> expires;  // of the members and of applications
  std::optional<Time> ca_expires;
  std::int32_t ca_generation = 0;  // of the CA that signs now

  bool operator==(const CertificatesStatus&) const = default;
};

// How far TLS is switched on, and who still speaks the way that is to end.
struct EncryptionStatus {
  Encryption phase = Encryption::kTls;
  std::string waiting_for;          // sentence; "": nothing is waited for
  std::int32_t clients = 0;         // addresses that lately spoke the way that is to end
  std::vector<std::string> from;    // some of these addresses
  std::optional<Time> last_client;  // when one of them was seen last

  bool operator==(const EncryptionStatus&) const = default;
};

struct LastBackupStatus {
  std::string last_successful_name;
  std::optional<Time> last_successful_time;
  std::int64_t last_successful_revision = 0;
  // The newest backup that was restored in a trial and had the right data.
  std::string last_verified_name;
  std::optional<Time> last_verified_time;  // when that was proven
  // Between these the cluster can return to any moment, if it has an archive.
  std::optional<Time> first_recoverable_time;
  std::optional<Time> latest_recoverable_time;
  std::int64_t archived_revision = 0;  // the archive is complete up to here
  // The latest moment that the copy of the archive in its second store reaches.
  std::optional<Time> latest_copied_time;

  bool operator==(const LastBackupStatus&) const = default;
};

// The operator's record of a full store; see plan/full_store.h.
struct FullStoreStatus {
  std::optional<Time> since;      // the alarm NOSPACE is raised since then; nullopt: it is not
  std::int64_t revision = 0;      // the history up to here goes, or went last
  std::optional<Time> compacted;  // when it went; nullopt: not yet
  std::optional<Time> disarmed;   // when writes were taken again last

  bool operator==(const FullStoreStatus&) const = default;
};

// How the volumes grew by themselves (spec.storage.autoGrow); see plan/auto_grow.h.
struct GrowthStatus {
  Quantity size;  // that all volumes get, above storage.size; "": they never grew by themselves
  std::optional<Time> time;
  std::string reason;  // sentence: what was nearly full

  bool operator==(const GrowthStatus&) const = default;
};

// The answer of the disruption gate to an EtcdTask that restarts or replaces healthy members.
struct TaskAdmission {
  std::string name;         // of the EtcdTask
  bool admitted = false;    // it may disrupt a member now
  std::string waiting_for;  // sentence; "": it is admitted

  bool operator==(const TaskAdmission&) const = default;
};

// The operator's record of changed specs and planned disruptions; see plan/rollback.h and
// plan/gate.h.
struct UpdateStatus {
  std::string served;       // revision of the spec with which all members served last
  std::string served_spec;  // JSON: the parts of that spec that pods are made from
  std::string failed;       // revision of the spec that was given up; "": none
  std::string member;       // that failed with it
  std::string reason;       // sentence: how
  std::optional<Time> time;
  // The value of the annotation quorate.dev/update, if the spec has changed since it was set.
  std::string expired_approval;
  std::string pending_backup;  // the EtcdBackup before an update, until it starts; "": none
  std::vector<TaskAdmission> tasks;

  bool operator==(const UpdateStatus&) const = default;
};

// What an EtcdFleet adds to the cluster's own spec.
struct ClusterFleetStatus {
  std::string name;     // of the EtcdFleet; "": none selects the cluster
  RawObject defaults;   // the fields of spec that come from there
  std::string problem;  // sentence: what the cluster cannot take from there; "": nothing

  bool operator==(const ClusterFleetStatus&) const = default;
};

struct ClusterStatus {
  std::int64_t observed_generation = -1;  // -1: not looked at yet
  std::string cluster_id;  // hex; written once the cluster is formed, and never changed
  std::string phase;       // a word for people, not an API
  std::string summary;     // phase, progress and warnings, for the printer column
  std::string message;
  std::string ready;  // "2/3", for the printer column
  std::int32_t replicas = 0;
  std::int32_t ready_replicas = 0;
  std::int32_t voters = 0;
  std::int32_t learners = 0;
  std::int32_t updated_replicas = 0;
  std::string selector;  // label selector of the member pods, for the scale subresource
  std::string leader;    // member name
  ServerKind server = ServerKind::kQuorate;  // whose versions these are:
  std::string current_version;  // the lowest version that a member runs, comparable to spec.version
  std::string newest_version;   // the highest version that a member has ever run
  Quantity volume_size;         // the largest request that a volume has reached; "": not known
  std::string defaults;         // a copy of the annotation quorate.dev/defaults (defaults_record.h)
  std::optional<OperationStatus> operation;  // nullopt: no planned work is in progress
  PlanStatus plan;
  std::vector<MemberSummary> members;
  EndpointsStatus endpoints;
  CertificatesStatus certificates;
  std::optional<EncryptionStatus> encryption;  // nullopt: the cluster is not formed yet
  LastBackupStatus backup;
  FullStoreStatus full_store;
  GrowthStatus growth;
  UpdateStatus update;
  ClusterFleetStatus fleet;
  std::vector<Condition> conditions;

  bool operator==(const ClusterStatus&) const = default;
};

}  // namespace quorate::op::api
