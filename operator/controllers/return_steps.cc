#include "controllers/return_steps.h"

#include <utility>

#include "api/restore_record.h"
#include "controllers/restore_approval.h"
#include "status/conditions.h"

namespace quorate::controllers {
namespace {

using api::ReturnPhase;

// Its backup may wait for a cluster that never serves again.
constexpr const char* kGoesFirst =
    " was carried out; if that one cannot go on, delete it, and this one begins";

}  // namespace

ReturnDecision BeInPhase(const ReturnInput& input, ReturnPhase phase, const std::string& message,
                         ReturnAction action, std::string reason) {
  ReturnDecision decision;
  decision.action = action;
  decision.status = input.restore.status;
  decision.status.observed_generation = input.restore.meta.generation;
  decision.status.phase = phase;
  decision.status.message = message;
  if (phase == ReturnPhase::kCompleted) decision.status.completion_time = input.now;
  if (reason.empty()) reason = api::Word(phase);
  status::Conditions conditions(std::move(decision.status.conditions),
                                input.restore.meta.generation, input.now);
  conditions.Set("Complete", phase == ReturnPhase::kCompleted, reason, message);
  decision.status.conditions = conditions.Take();
  return decision;
}

ReturnDecision GiveUp(const ReturnInput& input, const char* reason, const std::string& message) {
  return BeInPhase(input, ReturnPhase::kFailed, message, ReturnAction::kNone, reason);
}

std::string ClusterOf(const ReturnInput& input) {
  return "EtcdCluster " + input.restore.spec.cluster_ref.name;
}

std::string StateOf(const ReturnInput& input) {
  const ReturnSource& source = input.source;
  const api::RestoreSpec& spec = *input.restore.spec.source;
  std::string text = source.name;
  if (source.revision != 0) text += ", revision " + std::to_string(source.revision);
  if (source.time) text += " of " + api::FormatTime(*source.time);
  if (spec.revision != 0)
    text += ", and from there on to revision " + std::to_string(spec.revision);
  if (spec.time) text += ", and from there on to " + api::FormatPreciseTime(*spec.time);
  return text;
}

void AddMoment(const api::RestoreSpec& source, std::vector<std::string>& command) {
  if (source.time) command.push_back("--time=" + api::FormatPreciseTime(*source.time));
  if (source.revision != 0) command.push_back("--revision=" + std::to_string(source.revision));
}

void TellMoment(const ReturnInput& input, api::ReturnStatus& status) {
  const api::RestoreSpec& source = *input.restore.spec.source;
  if (source.revision != 0) {
    status.to_revision = source.revision;
  } else if (!source.time && status.to_revision == 0) {  // only a pod finds that of a time
    status.to_revision = input.source.revision;
  }
  status.to_time = source.time;
  if (!source.time) status.to_time = input.source.time;
}

std::string SourcePathOf(const ReturnInput& input) {
  const auto& test = input.restore.status.test_restore;
  return test && !test->path.empty() ? test->path : input.source.path;
}

api::RestoreSpec PinnedSourceOf(const ReturnInput& input) {
  api::RestoreSpec source = *input.restore.spec.source;
  const api::ReturnStatus& status = input.restore.status;
  if (!status.test_restore || status.test_restore->path.empty()) return source;
  if (source.store_ref) source.path = status.test_restore->path;
  if (source.time) {
    source.time.reset();
    source.revision = status.to_revision;
  }
  return source;
}

void NoteSourceWasRead(const ReturnInput& input, const backup::RunReport& report,
                       api::ReturnStatus& status) {
  status.test_restore = api::TestRestoreStatus{
      report.location, report.copy, input.pod->finished.value_or(input.now), input.pod_approval};
  status.to_revision = report.revision;
  NoteReceipt(input.pod->report, status);
}

ReturnDecision AwaitOther(const ReturnInput& input, ReturnPhase phase) {
  return BeInPhase(input, phase, "waits until EtcdRestore " + input.blocked_by + kGoesFirst);
}

std::optional<ReturnDecision> BackUpFirst(const ReturnInput& input) {
  const std::string name = SafetyBackupName(input.restore);
  if (!input.blocked_by.empty()) {
    return AwaitOther(input, ReturnPhase::kSafetyBackup);
  }
  const bool has_store = input.restore.spec.safety_backup.store_ref || !input.source.store.empty();
  if (!input.safety && !has_store) {
    return GiveUp(input, "NoStore",
                  "the backup of the present state has no store; make another EtcdRestore and name "
                  "one in safetyBackup.storeRef");
  }
  if (!input.safety) {
    ReturnDecision decision = BeInPhase(input, ReturnPhase::kSafetyBackup,
                                        "EtcdBackup " + name + " of the present state begins",
                                        ReturnAction::kMakeSafetyBackup);
    decision.status.safety_backup = name;
    return decision;
  }
  const api::BackupStatus& backup = input.safety->status;
  if (backup.phase == api::BackupPhase::kCompleted) return std::nullopt;
  if (backup.phase == api::BackupPhase::kFailed) {
    return GiveUp(input, "SafetyBackupFailed",
                  "nothing was changed, because EtcdBackup " + name +
                      " of the present state failed: " + backup.message +
                      ". Correct that and make another EtcdRestore, or one with "
                      "safetyBackup.policy: Skip, because the volumes are kept too");
  }
  std::string text = "EtcdBackup " + name + " of the present state has to be complete";
  if (!backup.message.empty()) text += ": " + backup.message;
  if (!status::IsTrue(input.cluster->status.conditions, "Available")) {
    text +=
        "; if the cluster cannot serve any more, delete this EtcdRestore and make another one with "
        "safetyBackup.policy: Skip";
  }
  return BeInPhase(input, ReturnPhase::kSafetyBackup, text);
}

bool SkipsBackup(const ReturnInput& input) {
  return input.restore.spec.safety_backup.policy == api::SafetyBackup::kSkip ||
         api::RecordedClusterId(*input.cluster).empty();
}

}  // namespace quorate::controllers
