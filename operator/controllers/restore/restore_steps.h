// Restore steps: the parts of the decision that all modes of an EtcdRestore share.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "operator/controllers/restore/restore_decision.h"

namespace quorate::op::controllers::restore {

// The decision to enter or stay in `phase`. `reason` is that of the condition Complete, and
// defaults to the name of the phase.
RestoreDecision SetPhase(const RestoreInput& input, api::RestorePhase phase,
                         const std::string& message, RestoreAction action = RestoreAction::kNone,
                         std::string reason = "");
RestoreDecision FailRestore(const RestoreInput& input, const char* reason,
                            const std::string& message);

// "EtcdCluster main"
std::string DescribeCluster(const RestoreInput& input);
// "EtcdBackup monday, revision 42 at ..., and its archive up to revision 50"
std::string DescribeSource(const RestoreInput& input);
// A plan with the source and the restore point of the status.
api::Choice ChoiceOfSource(const RestoreInput& input);

// REQUIRES: the source is known.
void SetRestorePoint(const RestoreInput& input, api::EtcdRestoreStatus& status);

// Once a pod has read the source, these name the exact backup and revision that it found. So
// `latest`, a folder or a time cannot come to mean something else, such as the safety backup.
std::string SourcePathOf(const RestoreInput& input);
// REQUIRES: the restore has a source.
api::RestoreSpec PinnedSourceOf(const RestoreInput& input);
// Records what the restore's pod has read. REQUIRES: the pod has ended with this good report.
void NoteSourceWasRead(const RestoreInput& input, const backup_plan::RunReport& report,
                       api::EtcdRestoreStatus& status);

RestoreDecision AwaitOtherRestore(const RestoreInput& input, api::RestorePhase phase);

// Creates the safety backup or waits for it. Returns nullopt once it is complete.
std::optional<RestoreDecision> DecideSafetyBackup(const RestoreInput& input);
// Whether the spec turns the safety backup off, or the cluster cannot be backed up.
bool SkipsSafetyBackup(const RestoreInput& input);

}  // namespace quorate::op::controllers::restore
