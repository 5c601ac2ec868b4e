#include "operator/controllers/restore/restore_pod.h"

#include <chrono>

#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "operator/api/names.h"
#include "operator/backup_plan/verification.h"
#include "operator/controllers/restore/restore_approval.h"
#include "operator/controllers/restore/restore_keys.h"
#include "operator/controllers/restore/restore_steps.h"
#include "operator/model/encryption.h"
#include "operator/model/origin.h"
#include "operator/model/restore_record.h"
#include "operator/model/restore_target.h"

namespace quorate::op::controllers::restore {
namespace {

namespace failure = quorate::backup::failure;

constexpr std::chrono::minutes kStepRetryDelay{1};        // after a failure
constexpr std::chrono::seconds kArchiveCatchUpDelay{10};  // after the first miss of a point
// Replaying weeks of archive takes hours, and a pod that is killed starts over. quoratectl has its
// own timeouts for a store that hangs.
constexpr std::chrono::hours kStepDeadline{24};
constexpr std::int64_t kScratchMarginBytes = 256 << 20;

bool IsFinalFailure(const backup_plan::RunReport& report, std::int32_t earlier_failures) {
  return failure::IsFinal(failure::JobKind::kRestore, report.reason, earlier_failures > 0) ||
         earlier_failures * kStepRetryDelay >= model::kRestoreFailsAfter;
}

// Waiting does not help to confirm damage, and the archive is usually only seconds behind.
std::chrono::seconds RetryDelay(const std::string& reason, std::int32_t earlier_failures) {
  if (failure::RetryOf(failure::JobKind::kRestore, reason) == failure::Retry::kOnce) return {};
  if (earlier_failures == 0 && reason == backup_contract::kReasonBackupNotFound)
    return kArchiveCatchUpDelay;
  return kStepRetryDelay;
}

// A likely cause when a restore point is not found; "": none is known.
std::string HintAboutArchive(const RestoreInput& input) {
  const auto& source = input.restore.spec.source;
  if (!source || (!source->time && source->revision == 0) || input.source.foreign) return "";
  const auto& archive = input.cluster->spec.archive;
  if (!archive) return " (" + DescribeCluster(input) + " has no spec.archive)";
  const api::LocalRef store{input.source.store};
  if (archive->store_ref == store || archive->copy_store_ref == store) return "";
  return " (the backup is in EtcdBackupStore " + store.name + ", but the archive is in " +
         archive->store_ref.name + ": choose a backup from that store)";
}

}  // namespace

std::string RestorePodName(const api::EtcdRestore& restore) {
  if (!api::RestoresKeys(restore.spec)) return restore.meta.name + "-trial";
  return restore.meta.name + (restore.status.phase == api::RestorePhase::kRestoring
                                  ? backup::kPutBackPodSuffix
                                  : "-compare");
}

void AddRestoreStep(const RestoreInput& input, backup::JobSpec& job) {
  const api::EtcdRestore& restore = input.restore;
  const std::int64_t size = input.source.size_bytes;
  if (api::RestoresKeys(restore.spec)) {
    job.command = CommandOfKeys(input);
    job.scratch_bytes = size > 0 ? size + kScratchMarginBytes : 0;
    job.connects_to = input.cluster;
    job.labels[backup::kLabelNamesKeys] = "true";
  } else {
    job.command = {backup_contract::kVerifyCommand, SourcePathOf(input)};
    job.scratch_bytes = size > 0 ? backup_plan::DiskBytesToRestore(size) : 0;
    if (restore.spec.mode == api::RestoreMode::kInPlace) {
      act::RunAsMember(input.cluster->spec, job);
      act::RequireRootLogin(*input.cluster, job);
    }
  }
  for (const std::string& word : model::RestoreTargetArguments(PinnedSourceOf(input)))
    job.command.push_back(word);
  if (auto timelines =
          model::TimelinesForSource(*input.cluster, SourcePathOf(input), PinnedSourceOf(input));
      !timelines.empty()) {
    job.environment[backup_contract::kTimelinesVariable] = std::move(timelines);
    // The cluster may not have stored anything yet.
    if (const auto origin = model::OriginOf(*input.cluster, input.history); origin.known())
      job.environment[backup_contract::kOriginVariable] = FormatFolderOrigin(origin);
  }
  job.deadline = kStepDeadline;
  job.annotations[std::string(api::kAnnotationApprove)] = ApprovalOf(restore);
  // quoratectl reads the receipt, and writes it once the restore is approved (restore_approval.h).
  job.environment[backup_contract::kRestoreReceiptVariable] = ReceiptKeyOf(restore);
  job.environment[backup_contract::kRestoreUidVariable] = restore.meta.uid;
  if (IsApproved(restore)) job.environment[backup_contract::kRestoreApprovedVariable] = "true";
}

std::optional<backup_plan::RunReport> ReportOfStep(const RestoreInput& input,
                                                   RestoreDecision& wait) {
  const api::RestorePhase phase = input.restore.status.phase;
  const std::string pod = "pod " + RestorePodName(input.restore);
  if (const auto* blocked = std::get_if<backup::JobBlocked>(&input.job)) {
    wait = SetPhase(input, phase, blocked->message);
  } else if (const auto* running = std::get_if<backup::JobRunning>(&input.job)) {
    const std::string problem = running->problem.empty() ? "" : ": " + running->problem;
    wait =
        SetPhase(input, phase, pod + (running->started ? " is running" : " is pending") + problem);
  } else {
    wait = SetPhase(input, phase, pod + " is starting", RestoreAction::kCreatePod);
  }
  return backup_plan::ReportOf(input.job);
}

RestoreDecision RetryOrFail(const RestoreInput& input, const backup_plan::RunReport& report) {
  const api::EtcdRestoreStatus& status = input.restore.status;
  const bool not_found = report.reason == backup_contract::kReasonBackupNotFound;
  const std::string cause = report.message + (not_found ? HintAboutArchive(input) : "");
  if (IsFinalFailure(report, status.failed_attempts)) {
    const bool has_written = status.phase == api::RestorePhase::kRestoring;
    RestoreDecision end =
        FailRestore(input, report.reason.c_str(),
                    (has_written ? "only some keys may be restored: "
                                 : "nothing was changed, because the source cannot be restored: ") +
                        cause + "; create a new EtcdRestore");
    end.action = RestoreAction::kDeletePod;
    return end;
  }
  RestoreDecision next = SetPhase(input, status.phase, report.reason + ": " + cause + "; retrying");
  if (report.finished &&
      input.now < *report.finished + RetryDelay(report.reason, status.failed_attempts))
    return next;
  next.action = RestoreAction::kDeletePod;
  ++next.status.failed_attempts;
  return next;
}

}  // namespace quorate::op::controllers::restore
