// Enums: every fixed set of words in quorate.dev/v1alpha1, with their spelling.
//
// The enumerators of E stand in the same order as the words in EnumWords<E>, counted from 0 without
// gaps. The words are part of the API: they never change, and new ones are added at the end.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

namespace quorate::op::api {

template <typename E>
struct EnumWords;

#define QUORATE_API_ENUM(Name, ...)                                                \
  template <>                                                                      \
  struct EnumWords<Name> {                                                         \
    static constexpr auto kWords = std::to_array<std::string_view>({__VA_ARGS__}); \
  }

template <typename E>
constexpr std::string_view Word(E value) {
  return EnumWords<E>::kWords[static_cast<std::size_t>(value)];
}

template <typename E>
constexpr std::optional<E> FromWord(std::string_view word) {
  for (std::size_t i = 0; i < EnumWords<E>::kWords.size(); ++i) {
    if (EnumWords<E>::kWords[i] == word) return static_cast<E>(i);
  }
  return std::nullopt;
}

enum class Reclaim { kRetain, kDelete };
QUORATE_API_ENUM(Reclaim, "Retain", "Delete");

enum class PullPolicy { kAlways, kIfNotPresent, kNever };
QUORATE_API_ENUM(PullPolicy, "Always", "IfNotPresent", "Never");

enum class LogLevel { kDebug, kInfo, kWarn, kError };
QUORATE_API_ENUM(LogLevel, "Debug", "Info", "Warn", "Error");

// The modes of --auto-compaction-mode.
enum class CompactionMode { kPeriodic, kRevision };
QUORATE_API_ENUM(CompactionMode, "periodic", "revision");

enum class AntiAffinity { kPreferred, kRequired, kNone };
QUORATE_API_ENUM(AntiAffinity, "Preferred", "Required", "None");

enum class ServiceType { kClusterIP, kNodePort, kLoadBalancer };
QUORATE_API_ENUM(ServiceType, "ClusterIP", "NodePort", "LoadBalancer");

// Where a cluster's certificates come from: nowhere, because it speaks plaintext; the operator; or
// Secrets that somebody else keeps; or cert-manager, which the operator asks for them.
enum class TlsMode { kNone, kSelfSigned, kSecrets, kCertManager };
QUORATE_API_ENUM(TlsMode, "None", "SelfSigned", "Secrets", "CertManager");

// Whether clients may still speak plaintext after encryption was switched on.
enum class PlaintextClients { kWhileUsed, kAllow, kRefuse };
QUORATE_API_ENUM(PlaintextClients, "WhileUsed", "Allow", "Refuse");

// How far TLS is switched on in a running cluster (encryption.h). Between the first and the last,
// members accept both kinds of connections.
enum class Encryption { kPlaintext, kPreferPlaintext, kPreferTls, kTls };
QUORATE_API_ENUM(Encryption, "Plaintext", "PreferPlaintext", "PreferTLS", "TLS");

// The program that the members run.
enum class ServerKind { kQuorate, kEtcd };
QUORATE_API_ENUM(ServerKind, "Quorate", "Etcd");

// Whether the operator does something by itself. kManual means the same as kOff. Its word is
// "Manual", because YAML reads "Off" as false. plan::Desired has kOff for both.
enum class Automation { kAuto, kOff, kManual };
QUORATE_API_ENUM(Automation, "Auto", "Off", "Manual");

// User and group ids of pods: fixed ones, or those that the platform assigns to each namespace
// (OpenShift).
enum class UserIds { kFixed, kAssigned };
QUORATE_API_ENUM(UserIds, "Fixed", "Assigned");

// How a slot's first pod starts: it forms the cluster, forms it from a backup, or joins it as a
// learner.
enum class JoinMode { kSeed, kRestore, kLearner };
QUORATE_API_ENUM(JoinMode, "Seed", "Restore", "Learner");

// Why a slot was created, or why it leaves.
enum class SlotReason {
  kBootstrap,
  kScaleUp,
  kReplace,
  kScaleDown,
  kRemovedByHand,
  kStuck,      // a fresh member that never caught up, or found no place
  kMove,       // a healthy member that goes to another node
  kNewVolume,  // a healthy member whose volume is not as spec.storage asks
  kRecovery,   // the quorum was lost for good, and the cluster goes on from another member
  kRestore,    // the cluster returns to an earlier state
  kNewServer,  // a healthy member that runs another program than spec.server asks for
};
QUORATE_API_ENUM(SlotReason, "Bootstrap", "ScaleUp", "Replace", "ScaleDown", "RemovedByHand",
                 "Stuck", "Move", "NewVolume", "Recovery", "Restore", "NewServer");

enum class MemberPhase {
  kPlanned,       // the slot is recorded, nothing else exists
  kProvisioning,  // volume and pod are being created and scheduled
  kAdding,        // pod and volume have their node; it is being added to the member list
  kSyncing,       // a learner that catches up
  kReady,         // a voter that answers
  kUnhealthy,     // a voter that does not answer
  kRecreating,    // a voter whose pod is being made again
  kLeaving,       // being removed
  kGone,          // out of the member list, and its pod is gone
};
QUORATE_API_ENUM(MemberPhase, "Planned", "Provisioning", "Adding", "Syncing", "Ready", "Unhealthy",
                 "Recreating", "Leaving", "Gone");

enum class MemberRole { kUnstarted, kLearner, kFollower, kLeader, kUnknown };
QUORATE_API_ENUM(MemberRole, "Unstarted", "Learner", "Follower", "Leader", "Unknown");

// The kind of work that the planner's current step belongs to (status.plan.operation).
enum class Operation {
  kNone,
  kBootstrap,
  kScaleUp,
  kScaleDown,
  kReplace,
  kRecreate,
  kRoll,
  kHibernate,
  kDelete,
  kBlocked,
  kMove,
  kGrow,
  kMakeRoom,
  kRecover,
  kRestore,
  kMigrate,
  kEncrypt,  // TLS is switched on or off
};
QUORATE_API_ENUM(Operation, "None", "Bootstrap", "ScaleUp", "ScaleDown", "Replace", "Recreate",
                 "Roll", "Hibernate", "Delete", "Blocked", "Move", "Grow", "MakeRoom", "Recover",
                 "Restore", "Migrate", "Encrypt");

// What a plan waits for, where a program may need to know it.
enum class WaitReason {
  kUpdateApproval,    // spec.update.policy is Manual
  kRecoveryApproval,  // the cluster can continue from one member
  kRestoreApproval,   // the cluster can be restored from a backup
  kMaintenanceWindow,
  kFleet,  // its turn in the EtcdFleet
  kCanary,
  kBackup,       // the backup that precedes an update, a hibernation or a deletion
  kStepRefused,  // the API server refused the step
  kStepFailed,
};
QUORATE_API_ENUM(WaitReason, "UpdateApproval", "RecoveryApproval", "RestoreApproval",
                 "MaintenanceWindow", "Fleet", "Canary", "Backup", "StepRefused", "StepFailed");

// Planned work, from its first step to its last (status.operation).
enum class OperationType {
  kCreate,
  kAdopt,
  kRestore,
  kMigrate,
  kScaleUp,
  kScaleDown,
  kUpdate,
  kRestart,
  kReplace,  // of members that are healthy
  kGrowVolumes,
  kSwitchTls,
  kRotateCa,
  kHibernate,
  kWake,
  kDelete,
};
QUORATE_API_ENUM(OperationType, "Create", "Adopt", "Restore", "Migrate", "ScaleUp", "ScaleDown",
                 "Update", "Restart", "Replace", "GrowVolumes", "SwitchTLS", "RotateCA",
                 "Hibernate", "Wake", "Delete");

// Whether the operator removes members of the etcd cluster that it did not add.
enum class ForeignMembers { kKeep, kRemove };
QUORATE_API_ENUM(ForeignMembers, "Keep", "Remove");

enum class ConditionStatus { kTrue, kFalse, kUnknown };
QUORATE_API_ENUM(ConditionStatus, "True", "False", "Unknown");

enum class BackupPhase { kPending, kRunning, kCompleted, kFailed };
QUORATE_API_ENUM(BackupPhase, "Pending", "Running", "Completed", "Failed");

// The life of an EtcdRestore.
enum class RestorePhase {
  kPending,
  kAwaitingApproval,
  kSafetyBackup,
  kRestoring,
  kCompleted,
  kFailed,
};
QUORATE_API_ENUM(RestorePhase, "Pending", "AwaitingApproval", "SafetyBackup", "Restoring",
                 "Completed", "Failed");

// Whether the present state is backed up before a cluster returns to an earlier one.
enum class SafetyBackup { kRequired, kSkip };
QUORATE_API_ENUM(SafetyBackup, "Required", "Skip");

// The uses of an EtcdRestore: the cluster itself returns, a second one of one member shows the
// earlier state, or selected keys are put back while the cluster serves.
enum class RestoreMode { kInPlace, kInspect, kKeys };
QUORATE_API_ENUM(RestoreMode, "InPlace", "Inspect", "Keys");

// How keys are written in a spec: as they are, or as base64, for keys that are no text.
enum class KeyEncoding { kText, kBase64 };
QUORATE_API_ENUM(KeyEncoding, "Text", "Base64");

// How a backup is proven once it is complete: not at all, by its checksums, or by a trial restore.
enum class VerifyMode { kNone, kChecksum, kRestore };
QUORATE_API_ENUM(VerifyMode, "None", "Checksum", "Restore");

enum class VerificationPhase { kPending, kRunning, kPassed, kFailed };
QUORATE_API_ENUM(VerificationPhase, "Pending", "Running", "Passed", "Failed");

enum class ConcurrencyPolicy { kForbid, kReplace };
QUORATE_API_ENUM(ConcurrencyPolicy, "Forbid", "Replace");

}  // namespace quorate::op::api
