#include "operator/backup_plan/health.h"

#include <algorithm>

namespace quorate::op::backup_plan {
namespace {

using api::ConditionStatus;
using api::VerificationPhase;

// How many attempts of a verification or a copy may fail before that is reported.
constexpr std::int32_t kQuietAttempts = 2;

bool IsLater(const api::EtcdBackup& run, const api::EtcdBackup* other) {
  return other == nullptr || run.status.completion_time > other->status.completion_time;
}

// The problem that the verifications show, if any.
std::optional<Health> FindVerificationProblem(const Runs& runs) {
  const api::EtcdBackup* newest = NewestWithVerificationResult(runs);
  if (newest && VerificationResultOf(*newest) == false) {
    return Health{ConditionStatus::kFalse, "VerificationFailed",
                  "run " + newest->meta.name +
                      " cannot be restored: " + newest->status.verification->message};
  }
  for (const api::EtcdBackup& run : runs) {
    const auto& verification = run.status.verification;
    const bool stuck = verification && verification->phase == VerificationPhase::kPending &&
                       verification->attempt > kQuietAttempts && IsLater(run, newest);
    if (!stuck) continue;
    return Health{ConditionStatus::kFalse, "VerificationWaits",
                  "run " + run.meta.name +
                      " could not be verified yet and will be retried: " + verification->message};
  }
  return std::nullopt;
}

}  // namespace

const api::EtcdBackup* NewestWithVerificationResult(const Runs& backups) {
  const api::EtcdBackup* newest = nullptr;
  for (const api::EtcdBackup& backup : backups) {
    if (VerificationResultOf(backup) && IsLater(backup, newest)) newest = &backup;
  }
  return newest;
}

Health HealthOf(const Runs& runs) {
  const api::EtcdBackup* last = nullptr;
  for (const api::EtcdBackup& run : runs) {
    const bool begun = run.status.phase != api::BackupPhase::kPending;
    if (IsActive(run) && !begun && !run.status.message.empty()) {
      return {ConditionStatus::kFalse, "RunWaits",
              "run " + run.meta.name + " cannot start: " + run.status.message};
    }
    if (run.status.completion_time && IsLater(run, last)) last = &run;
  }
  if (last == nullptr) return {ConditionStatus::kUnknown, "NoRunYet", "no run has finished yet"};
  if (last->status.phase != api::BackupPhase::kCompleted) {
    return {ConditionStatus::kFalse, last->status.reason,
            "run " + last->meta.name + " failed: " + last->status.message};
  }
  if (const auto problem = FindVerificationProblem(runs)) return *problem;
  const auto& copy = last->status.copy;
  if (copy && copy->phase != api::BackupPhase::kCompleted &&
      (copy->phase == api::BackupPhase::kFailed || copy->attempt > kQuietAttempts)) {
    return {
        ConditionStatus::kFalse, "NotCopied",
        "run " + last->meta.name + " has not been copied to its second store: " + copy->message};
  }
  return {ConditionStatus::kTrue, "LastRunCompleted", "run " + last->meta.name + " completed"};
}

std::optional<Health> WhyRunsArePaused(const std::optional<api::EtcdCluster>& cluster,
                                       const std::string& name) {
  if (!cluster) {
    return Health{
        ConditionStatus::kFalse, "ClusterMissing",
        "no runs: EtcdCluster " + name + " does not exist; create it, or delete this schedule"};
  }
  if (cluster->spec.replicas > 0 && !cluster->status.closed_revision) return std::nullopt;
  return Health{ConditionStatus::kTrue, "ClusterSleeps",
                "no runs while EtcdCluster " + name +
                    " is hibernated (spec.replicas is 0); they resume when it is scaled up"};
}

Health CombineHealth(const std::vector<std::pair<std::string, Health>>& clusters) {
  if (clusters.empty()) {
    return {ConditionStatus::kFalse, "NoClusters",
            "no runs: no EtcdCluster matches spec.clusterSelector"};
  }
  const auto with = [&](ConditionStatus status) {
    return std::ranges::count(clusters, status, [](const auto& one) { return one.second.status; });
  };
  const std::string all = std::to_string(clusters.size());
  if (const auto unhealthy = with(ConditionStatus::kFalse); unhealthy > 0) {
    const auto first = std::ranges::find(clusters, ConditionStatus::kFalse,
                                         [](const auto& one) { return one.second.status; });
    return {ConditionStatus::kFalse, first->second.reason,
            std::to_string(unhealthy) + " of " + all + " clusters need attention; " + first->first +
                ": " + first->second.message};
  }
  const auto healthy = with(ConditionStatus::kTrue);
  if (healthy == 0) return {ConditionStatus::kUnknown, "NoRunYet", "no run has finished yet"};
  return {ConditionStatus::kTrue, "LastRunCompleted",
          "the last runs of " + std::to_string(healthy) + " of " + all + " clusters completed"};
}

}  // namespace quorate::op::backup_plan
