// Step: one action of the operator, with everything needed to carry it out.
//
// Every step is idempotent and names its object by id and UID. So a step that is repeated, or that
// was planned on old facts, does nothing or fails. operator/cluster/act carries the steps out.
// kName is the step's name in the status, in events and in metrics.
//
// Thread: values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "foundation/base/ids.h"
#include "operator/api/enums.h"
#include "operator/api/values.h"
#include "operator/cluster/plan/closing_steps.h"
#include "operator/cluster/plan/identity_facts.h"
#include "operator/cluster/plan/origin_steps.h"
#include "operator/cluster/plan/volume_steps.h"
#include "operator/model/history.h"

namespace quorate::op::plan {

struct AddFinalizer {
  static constexpr std::string_view kName = "AddFinalizer";
};
struct RemoveFinalizer {
  static constexpr std::string_view kName = "RemoveFinalizer";
};
// Adds the current UID to the cluster's identity annotation (api/cluster_identity.h).
struct RecordIdentity {
  static constexpr std::string_view kName = "RecordIdentity";
  std::string identity;  // the UID that its objects are labelled with
};
// Makes the EtcdCluster the owner of objects that carry its identity.
struct AdoptObjects {
  static constexpr std::string_view kName = "AdoptObjects";
  std::vector<ObjectName> objects;
};
// Creates the peer Service and the client Service, or corrects them.
struct EnsureServices {
  static constexpr std::string_view kName = "EnsureServices";
};
// Creates, corrects or deletes the NetworkPolicy.
struct EnsureNetworkPolicy {
  static constexpr std::string_view kName = "EnsureNetworkPolicy";
};
// Creates an EtcdBackup: before members get another version, and before a cluster ends or sleeps.
struct StartBackup {
  static constexpr std::string_view kName = "StartBackup";
  std::string backup;  // its name
  std::string store;
  std::optional<std::string> closes_for{};  // the purpose of the stop, if it closes the timeline
};
// Deletes such a backup, which has not started.
struct CancelBackup {
  static constexpr std::string_view kName = "CancelBackup";
  std::string backup;
  std::string uid;
};
// Creates an approved EtcdRestore for a cluster that has lost its data or its quorum for good.
struct StartRestore {
  static constexpr std::string_view kName = "StartRestore";
  std::string restore;                     // its name
  std::optional<api::RestoreSpec> source;  // nullopt: an undo
  bool skips_test = false;                 // no member has data that a test restore would protect
};

// Ends a restore that cannot finish. If the members have not been replaced yet, its order lapses.
struct AbortRestore {
  static constexpr std::string_view kName = "AbortRestore";
  std::string reason;  // CamelCase
  std::string message;
};

// Makes the certificates that are missing or due, and the Secret for applications.
struct EnsureCertificates {
  static constexpr std::string_view kName = "EnsureCertificates";
};
// Records the next phase of switching TLS on or off (operator/model/encryption.h), before anything
// follows it.
struct SetEncryption {
  static constexpr std::string_view kName = "SetEncryption";
  api::Encryption phase = api::Encryption::kTls;
  std::optional<api::Time> since = std::nullopt;  // clients are told to change over since then
};
// Writes down which volumes the cluster has left behind, so that no member is started on them. With
// takes_over, the members that were left behind so far serve again, and no pod may be left.
struct RecordFormerMembers {
  static constexpr std::string_view kName = "RecordFormerMembers";
  model::FormerMembers record;
  bool takes_over = false;
};
// min_available 0 removes the budget.
struct SetDisruptionBudget {
  static constexpr std::string_view kName = "SetDisruptionBudget";
  std::int32_t min_available = 0;
};

// Writes the cluster id onto the EtcdCluster. From then on no pod may form a cluster any more.
struct LatchClusterId {
  static constexpr std::string_view kName = "LatchClusterId";
  ClusterId cluster_id;
  bool newborn = false;  // it was formed just now, and has no data from before
};

// Carries an approved return to an earlier state out (operator/model/restore_record.h): the id of
// the cluster so far moves to the past, so that one seed may form a cluster, or so that kept
// volumes serve again. No member may be left.
struct BeginAnew {
  static constexpr std::string_view kName = "BeginAnew";
  std::string restore;  // UID of the EtcdRestore
};

// Replaces the value of an approval in an older form with the ID of the plan that it has met.
struct BindApproval {
  static constexpr std::string_view kName = "BindApproval";
  std::string annotation;
  std::string id;
};

// Removes an approval whose plan is done or no longer offered.
struct EndRecovery {
  static constexpr std::string_view kName = "EndRecovery";
  std::string annotation;
};

// Records a future member, before its volume, pod and membership exist.
struct CreateSlot {
  static constexpr std::string_view kName = "CreateSlot";
  std::string slot;
  api::JoinMode join_mode = api::JoinMode::kLearner;
  api::SlotReason reason = api::SlotReason::kScaleUp;
  std::string replaces;  // "": none
};
// Records that a member will be removed.
struct MarkLeaving {
  static constexpr std::string_view kName = "MarkLeaving";
  std::string slot;
  api::SlotReason reason = api::SlotReason::kScaleDown;
  std::string message;  // the evidence
  MemberId id;          // 0: it never was in the member list
};
struct DeleteSlot {
  static constexpr std::string_view kName = "DeleteSlot";
  std::string slot;
};

enum class Start {
  kNew,
  kRestore,   // no server: the pod restores a backup onto the volume
  kRestored,  // the first start on that volume
  kExisting,
  kRecover,  // as the only member of its cluster, after the quorum was lost
};
// Which spec a pod is made from (member_spec.h).
enum class PodSource {
  kRecorded,           // the member's own
  kRecordedOrCurrent,  // the current one only if Kubernetes refuses a pod of the member's own
  kCurrent,            // an update
};
struct CreatePod {
  static constexpr std::string_view kName = "CreatePod";
  std::string slot;
  Start start = Start::kExisting;
  std::string initial_cluster;  // "a=http://...,b=http://..."
  ClusterId cluster_id;         // 0 only while the cluster is being formed
  std::string role;             // see RoleLabelOf
  PodSource source = PodSource::kRecorded;

  bool forms() const { return start != Start::kExisting && start != Start::kRecover; }
};
struct DeletePod {
  static constexpr std::string_view kName = "DeletePod";
  std::string pod;
  std::string uid;
  // The pod that will follow. The present one is ended only if Kubernetes would accept this one.
  // With PodSource::kCurrent, the update is recorded on the member first.
  std::optional<CreatePod> successor = std::nullopt;
};
struct LabelPod {
  static constexpr std::string_view kName = "LabelPod";
  std::string pod;
  std::string uid;
  std::string role;
};

struct MemberAdd {  // always as a learner
  static constexpr std::string_view kName = "MemberAdd";
  std::string slot;
  std::string peer_url;
};
struct MemberRemove {
  static constexpr std::string_view kName = "MemberRemove";
  std::string slot;  // "": a member without one
  MemberId id;
  std::string peer_url;
};
struct MemberPromote {
  static constexpr std::string_view kName = "MemberPromote";
  std::string slot;
  MemberId id;
};
// Changes the address under which the others reach a member, from http to https or back.
struct MemberUpdate {
  static constexpr std::string_view kName = "MemberUpdate";
  std::string slot;
  MemberId id;
  std::string peer_url;
};
struct MoveLeader {
  static constexpr std::string_view kName = "MoveLeader";
  std::string from;
  std::string to;
  MemberId to_id;
};

// Removes the history of all keys up to this revision.
struct CompactHistory {
  static constexpr std::string_view kName = "CompactHistory";
  std::int64_t revision = 0;
};
// Disarms the alarm NOSPACE, so that writes are taken again.
struct DisarmSpaceAlarm {
  static constexpr std::string_view kName = "DisarmSpaceAlarm";
};
struct SetQuotas {
  static constexpr std::string_view kName = "SetQuotas";
  std::string settings;  // the value of kQuotasKey; empty: delete the key
};
// Gives the free pages of a member's store back. etcd's own server answers nobody meanwhile.
struct Defragment {
  static constexpr std::string_view kName = "Defragment";
  std::string slot;
};
// Lets members of etcd's own go back to this minor version.
struct AllowDowngrade {
  static constexpr std::string_view kName = "AllowDowngrade";
  std::string version;  // "3.5"
};

using Step =
    std::variant<AddFinalizer, RemoveFinalizer, EnsureServices, EnsureNetworkPolicy, StartBackup,
                 CancelBackup, StartRestore, EnsureCertificates, SetDisruptionBudget,
                 LatchClusterId, BeginAnew, EndRecovery, CreateSlot, MarkLeaving, DeleteSlot,
                 CreateVolume, GrowVolume, BindVolume, RetainVolume, AdoptVolume, DeleteVolume,
                 CreatePod, DeletePod, LabelPod, MemberAdd, MemberRemove, MemberPromote, MoveLeader,
                 CompactHistory, DisarmSpaceAlarm, Defragment, AllowDowngrade, MemberUpdate,
                 SetEncryption, RecordFormerMembers, RecordIdentity, AdoptObjects, AbortRestore,
                 BindApproval, RecordRestore, SetQuotas, CloseTimeline, RecordClosing, AllowWrites,
                 RecordRevision, RecordComparison>;

}  // namespace quorate::op::plan
