#include "backup/contract/failure.h"

#include <algorithm>
#include <array>

#include "backup/contract/closing.h"
#include "backup/contract/contract.h"

namespace quorate::backup::failure {
namespace {

struct RetryRule {
  std::string_view reason;
  Retry backup = Retry::kAlways;
  Retry check = Retry::kAlways;
  Retry renewal = Retry::kAlways;
  Retry restore = Retry::kAlways;
};

// Time or a change of the store's settings may cure every other failure.
constexpr std::array<RetryRule, 11> kRetryRules = {{
    {.reason = backup_contract::kReasonInvalidArguments,
     .backup = Retry::kNever,
     .restore = Retry::kNever},
    {.reason = backup_contract::kReasonInvalidStore, .backup = Retry::kNever},
    {.reason = backup_contract::kReasonBackupDamaged,
     .check = Retry::kOnce,
     .renewal = Retry::kOnce,
     .restore = Retry::kOnce},
    // A restore point may only be missing because the archive has not reached it yet.
    {.reason = backup_contract::kReasonBackupNotFound,
     .check = Retry::kOnce,
     .renewal = Retry::kOnce},
    {.reason = backup_contract::kReasonKeyMissing, .renewal = Retry::kOnce},
    {.reason = backup_contract::kReasonNotEncrypted, .renewal = Retry::kOnce},
    {.reason = backup_contract::kReasonUnsupportedFormat, .restore = Retry::kNever},
    {.reason = backup_contract::kReasonAmbiguousSource, .restore = Retry::kNever},
    {.reason = backup_contract::kReasonTimelineMismatch,
     .renewal = Retry::kOnce,
     .restore = Retry::kNever},
    {.reason = backup_contract::kReasonHandedOver, .restore = Retry::kNever},
    {.reason = backup_contract::kReasonHandoverWithdrawn, .restore = Retry::kNever},
}};

}  // namespace

Error BadArguments(std::string message) {
  return {Code::kInvalidArgument, std::move(message), backup_contract::kReasonInvalidArguments};
}

Error NotFound(std::string message) {
  return {Code::kNotFound, std::move(message), backup_contract::kReasonBackupNotFound};
}

Error Damaged(std::string message) {
  return {Code::kDataLoss, std::move(message), backup_contract::kReasonBackupDamaged};
}

Error KeyMissing(std::string message) {
  return {Code::kFailedPrecondition, std::move(message), backup_contract::kReasonKeyMissing};
}

Error Unsupported(std::string message) {
  return {Code::kUnimplemented, std::move(message), backup_contract::kReasonUnsupportedFormat};
}

Error Ambiguous(std::string message) {
  return {Code::kAlreadyExists, std::move(message), backup_contract::kReasonAmbiguousSource};
}

Error Mismatch(std::string message) {
  return {Code::kAborted, std::move(message), backup_contract::kReasonTimelineMismatch};
}

std::string_view StoreReason(Code code) {
  switch (code) {
    case Code::kPermissionDenied:
      return backup_contract::kReasonAccessDenied;
    case Code::kNotFound:
      return backup_contract::kReasonBucketNotFound;
    case Code::kResourceExhausted:
      return backup_contract::kReasonStoreFull;
    case Code::kUnavailable:
    case Code::kDeadlineExceeded:
      return backup_contract::kReasonStoreUnreachable;
    case Code::kInvalidArgument:
      return backup_contract::kReasonInvalidStore;
    case Code::kFailedPrecondition:
      return backup_contract::kReasonClockWrong;
    default:
      return backup_contract::kReasonStoreFailed;
  }
}

std::string_view ClusterReason(Code code) {
  switch (code) {
    case Code::kPermissionDenied:
    case Code::kUnauthenticated:
      return backup_contract::kReasonClusterAccessDenied;
    case Code::kUnavailable:
    case Code::kDeadlineExceeded:
      return backup_contract::kReasonClusterUnreachable;
    case Code::kDataLoss:
      return backup_contract::kReasonSnapshotInterrupted;
    default:
      return backup_contract::kReasonClusterFailed;
  }
}

std::string_view ArgumentReason(Code /*code*/) {
  return backup_contract::kReasonInvalidArguments;
}

std::string_view DiskReason(Code code) {
  if (code == Code::kFailedPrecondition) return backup_contract::kReasonDirectoryInUse;
  return code == Code::kResourceExhausted ? backup_contract::kReasonDiskFull
                                          : backup_contract::kReasonDiskFailed;
}

std::string_view DatabaseReason(Code code) {
  if (code == Code::kDataLoss) return backup_contract::kReasonBackupDamaged;
  if (code == Code::kAborted) return backup_contract::kReasonTimelineMismatch;
  return code == Code::kInvalidArgument || code == Code::kOutOfRange ? ArgumentReason(code)
                                                                     : DiskReason(code);
}

Error Attribute(Error error, ReasonOfCode reason) {
  if (error.reason.empty()) error.reason = reason(error.code);
  return error;
}

std::string ReasonOf(const Error& error) {
  return std::string(error.reason.empty() ? StoreReason(error.code) : error.reason);
}

bool IsDamage(const Error& error) {
  return error.reason == backup_contract::kReasonBackupDamaged;
}

bool IsTransient(const Error& error) {
  return error.code == Code::kUnavailable || error.code == Code::kDeadlineExceeded ||
         error.code == Code::kCancelled;
}

Retry RetryOf(JobKind job, std::string_view reason) {
  const auto rule = std::ranges::find(kRetryRules, reason, &RetryRule::reason);
  if (rule == kRetryRules.end()) return Retry::kAlways;
  if (job == JobKind::kBackup) return rule->backup;
  if (job == JobKind::kRenewal) return rule->renewal;
  return job == JobKind::kCheck ? rule->check : rule->restore;
}

bool IsFinal(JobKind job, std::string_view reason, bool is_repeat) {
  const Retry retry = RetryOf(job, reason);
  return retry == Retry::kNever || (retry == Retry::kOnce && is_repeat);
}

}  // namespace quorate::backup::failure
