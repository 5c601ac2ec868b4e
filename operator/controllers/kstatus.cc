#include "operator/controllers/kstatus.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>
#include <utility>

#include "operator/cluster/status/conditions.h"

namespace quorate::op::controllers {
namespace {

enum class Kstatus : std::uint8_t { kCurrent, kInProgress, kFailed };

// A missing Secret or cluster is not among these reasons, because it may be applied a moment later.
bool BlamesSpec(const api::Condition& condition) {
  constexpr auto kReasons =
      std::to_array<std::string_view>({"InvalidSpec", "InvalidDefaults", "InvalidSchedule",
                                       "InvalidTimeZone", "NeverDue", "NameTaken", "SecretTaken"});
  return std::ranges::count(kReasons, condition.reason) > 0;
}

bool BlamesStore(const api::Condition& condition) {
  constexpr auto kReasons =
      std::to_array<std::string_view>({"InvalidStore", "AccessDenied", "BucketNotFound"});
  return std::ranges::count(kReasons, condition.reason) > 0;
}

// Takes the reason, the message and the time from the condition of the type `source`.
void ApplyKstatus(std::vector<api::Condition>& list, Kstatus state, std::string_view source) {
  const api::Condition* found = status::FindCondition(list, source);
  if (found == nullptr) return;
  const api::Condition cause = *found;
  status::Conditions conditions(std::move(list), cause.observed_generation,
                                cause.last_transition.value_or(api::Time()));
  for (const auto& [type, holds] : {std::pair{"Reconciling", state == Kstatus::kInProgress},
                                    std::pair{"Stalled", state == Kstatus::kFailed}}) {
    if (holds) {
      conditions.Set(type, true, cause.reason, cause.message);
    } else {
      conditions.Remove(type);
    }
  }
  list = conditions.Take();
}

Kstatus KstatusOfRun(bool succeeded, bool failed) {
  if (succeeded) return Kstatus::kCurrent;
  return failed ? Kstatus::kFailed : Kstatus::kInProgress;
}

}  // namespace

void SetKstatus(api::EtcdBackup& backup) {
  api::BackupStatus& status = backup.status;
  const auto verification_is = [&](api::VerificationPhase phase) {
    return status.verification && status.verification->phase == phase;
  };
  const bool verified = backup.spec.verify == api::VerifyMode::kNone ||
                        verification_is(api::VerificationPhase::kPassed);
  const Kstatus state = KstatusOfRun(status.phase == api::BackupPhase::kCompleted && verified,
                                     status.phase == api::BackupPhase::kFailed ||
                                         verification_is(api::VerificationPhase::kFailed));
  const bool verifies = status::FindCondition(status.conditions, "Verified") != nullptr;
  ApplyKstatus(status.conditions, state, verifies ? "Verified" : "Complete");
}

void SetKstatus(api::EtcdRestoreStatus& status) {
  const Kstatus state = KstatusOfRun(status.phase == api::RestorePhase::kCompleted,
                                     status.phase == api::RestorePhase::kFailed);
  ApplyKstatus(status.conditions, state, "Complete");
}

void SetKstatus(api::BackupScheduleStatus& status) {
  const api::Condition* healthy = status::FindCondition(status.conditions, "Healthy");
  if (healthy == nullptr) return;
  const bool failed = BlamesSpec(*healthy);
  ApplyKstatus(status.conditions,
               KstatusOfRun(!failed && healthy->reason != "ClusterMissing", failed), "Healthy");
}

void SetKstatusFromReady(std::vector<api::Condition>& conditions, bool verifying) {
  const api::Condition* ready = status::FindCondition(conditions, "Ready");
  const bool failed = !verifying && ready != nullptr &&
                      ready->status == api::ConditionStatus::kFalse &&
                      (BlamesSpec(*ready) || BlamesStore(*ready));
  ApplyKstatus(conditions, KstatusOfRun(!failed && !verifying, failed), "Ready");
}

}  // namespace quorate::op::controllers
