#include "operator/controllers/restore/restore_steps.h"

#include <chrono>
#include <utility>

#include "backup/contract/contract.h"
#include "backup/contract/resolution.h"
#include "foundation/base/json_text.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/restore/restore_approval.h"
#include "operator/controllers/restore/restore_plan.h"
#include "operator/model/restore_record.h"
#include "operator/model/restore_target.h"

namespace quorate::op::controllers::restore {
namespace {

using api::RestorePhase;

// The other restore's safety backup may be waiting for a cluster that will never serve again.
constexpr const char* kBlockedHint =
    " to finish; if that one is stuck, delete it to let this one start";

}  // namespace

RestoreDecision SetPhase(const RestoreInput& input, RestorePhase phase, const std::string& message,
                         RestoreAction action, std::string reason) {
  RestoreDecision decision;
  decision.action = action;
  decision.status = input.restore.status;
  decision.status.observed_generation = input.restore.meta.generation;
  decision.status.phase = phase;
  decision.status.message = message;
  decision.status.choices.clear();
  if (phase == RestorePhase::kCompleted) decision.status.completion_time = input.now;
  if (reason.empty()) reason = api::Word(phase);
  status::Conditions conditions(std::move(decision.status.conditions),
                                input.restore.meta.generation, input.now);
  conditions.Set("Complete", phase == RestorePhase::kCompleted, reason, message);
  decision.status.conditions = conditions.Take();
  return decision;
}

RestoreDecision FailRestore(const RestoreInput& input, const char* reason,
                            const std::string& message) {
  return SetPhase(input, RestorePhase::kFailed, message, RestoreAction::kNone, reason);
}

std::string DescribeCluster(const RestoreInput& input) {
  return "EtcdCluster " + input.restore.spec.cluster_ref.name;
}

std::string DescribeSource(const RestoreInput& input) {
  const SourceInfo& source = input.source;
  const api::RestoreSpec& spec = *input.restore.spec.source;
  std::string text = source.name;
  if (source.revision != 0) text += ", revision " + std::to_string(source.revision);
  if (source.time) text += " at " + api::FormatTime(*source.time);
  if (spec.revision != 0)
    text += ", and its archive up to revision " + std::to_string(spec.revision);
  if (spec.newest.value_or(false)) text += ", and its archive up to the newest state";
  if (spec.time) text += ", and its archive up to " + api::FormatPreciseTime(*spec.time);
  return text;
}

api::Choice ChoiceOfSource(const RestoreInput& input) {
  const api::EtcdRestoreStatus& status = input.restore.status;
  return {.action = api::ChoiceAction::kRestore,
          .store = input.source.store,
          .path = SourcePathOf(input),
          .timeline = status.to_timeline,
          .revision = status.to_revision,
          .time = status.to_time};
}

void SetRestorePoint(const RestoreInput& input, api::EtcdRestoreStatus& status) {
  const api::RestoreSpec& source = *input.restore.spec.source;
  const bool is_backup_alone = model::RestoreTargetArguments(source).empty();
  if (source.revision != 0) {
    status.to_revision = source.revision;
  } else if (is_backup_alone && status.to_revision == 0) {  // else only a pod can find it
    status.to_revision = input.source.revision;
  }
  if (source.time) status.to_time = source.time;
  if (is_backup_alone && input.source.time) status.to_time = input.source.time;
}

std::string SourcePathOf(const RestoreInput& input) {
  const auto& test = input.restore.status.test_restore;
  return test && !test->path.empty() ? test->path : input.source.path;
}

api::RestoreSpec PinnedSourceOf(const RestoreInput& input) {
  api::RestoreSpec source = *input.restore.spec.source;
  const api::EtcdRestoreStatus& status = input.restore.status;
  if (!status.test_restore || status.test_restore->path.empty()) return source;
  if (source.store_ref) source.path = status.test_restore->path;
  if (model::RestoreTargetArguments(source).empty()) return source;
  // A source with a timeline needs the resolver, so an older image that has read it gets none.
  if (model::UsesResolver(input.cluster->spec, source)) source.timeline = status.to_timeline;
  source.time.reset();
  source.newest.reset();
  source.revision = status.to_revision;
  return source;
}

void NoteSourceWasRead(const RestoreInput& input, const backup_plan::RunReport& report,
                       api::EtcdRestoreStatus& status) {
  status.test_restore = api::TestRestoreStatus{
      report.location, report.copy, report.finished.value_or(input.now), input.job_approval};
  status.to_revision = report.revision;
  status.to_timeline = report.timeline;
  status.failed_attempts = 0;
  const kube::Json json = ParseJson(std::get<backup_plan::JobSucceeded>(input.job).report);
  const auto until = api::ParsePreciseTime(
      kube::Text(json, backup_contract::Pointer(backup_contract::kRestoredUntilField)));
  if (!status.to_time) status.to_time = until;
  NoteReceipt(json, status);
}

RestoreDecision AwaitOtherRestore(const RestoreInput& input, RestorePhase phase) {
  return SetPhase(input, phase, "waiting for EtcdRestore " + input.blocked_by + kBlockedHint);
}

std::optional<RestoreDecision> DecideSafetyBackup(const RestoreInput& input) {
  const std::string name = SafetyBackupName(input.restore);
  if (!input.blocked_by.empty()) {
    return AwaitOtherRestore(input, RestorePhase::kSafetyBackup);
  }
  const bool has_store = input.restore.spec.safety_backup.store_ref || !input.source.store.empty();
  if (!input.safety && !has_store) {
    return FailRestore(
        input, "NoStore",
        "the safety backup has no store; create a new EtcdRestore with safetyBackup.storeRef");
  }
  if (!input.safety) {
    RestoreDecision decision = SetPhase(input, RestorePhase::kSafetyBackup,
                                        "starting the safety backup, EtcdBackup " + name,
                                        RestoreAction::kCreateSafetyBackup);
    decision.status.safety_backup = name;
    return decision;
  }
  const api::BackupStatus& backup = input.safety->status;
  if (backup.phase == api::BackupPhase::kCompleted) {
    const api::EtcdRestoreStatus& status = input.restore.status;
    if (status.phase == RestorePhase::kSafetyBackup || status.safety_backup.empty())
      return std::nullopt;
    // The restore has waited since, for an approval or a test, while the cluster accepted writes.
    RestoreDecision again =
        SetPhase(input, RestorePhase::kSafetyBackup, "EtcdBackup " + name + " is out of date");
    const auto minute = std::chrono::floor<std::chrono::minutes>(input.now.time_since_epoch());
    again.status.safety_backup =
        input.restore.meta.name + "-before-" + std::to_string(minute.count());
    return again;
  }
  const bool cannot_start =
      backup.phase == api::BackupPhase::kPending &&
      input.now - input.safety->meta.created.value_or(input.now) >= model::kRestoreFailsAfter;
  if (backup.phase == api::BackupPhase::kFailed || cannot_start) {
    return FailRestore(
        input, "SafetyBackupFailed",
        "nothing was changed, because the safety backup, EtcdBackup " + name +
            ", failed: " + backup.message +
            ". Fix the cause and create a new EtcdRestore, or create one with safetyBackup.policy: "
            "Skip (an in-place restore keeps the current volumes in any case)");
  }
  std::string text = "waiting for the safety backup, EtcdBackup " + name + ", to complete";
  if (!backup.message.empty()) text += ": " + backup.message;
  // A restore of keys needs an available cluster itself, and the backup is its only undo.
  if (input.restore.spec.mode == api::RestoreMode::kInPlace &&
      !status::IsTrue(input.cluster->status.conditions, "Available")) {
    text +=
        "; to restore without it, delete this EtcdRestore, and create one with "
        "safetyBackup.policy: Skip (--skip-safety-backup)";
  }
  return SetPhase(input, RestorePhase::kSafetyBackup, text);
}

bool SkipsSafetyBackup(const RestoreInput& input) {
  return input.restore.spec.safety_backup.policy == api::SafetyBackup::kSkip ||
         model::RecordedClusterId(*input.cluster, input.history).empty() ||
         (input.restore.spec.mode == api::RestoreMode::kInPlace && OutageOf(input));
}

}  // namespace quorate::op::controllers::restore
