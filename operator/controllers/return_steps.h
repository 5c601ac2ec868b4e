// ReturnSteps: what the decisions for all modes of an EtcdRestore have in common.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "controllers/return_decision.h"

namespace quorate::controllers {

// The decision to be in this phase. reason: of the condition Complete; "": that of the phase.
ReturnDecision BeInPhase(const ReturnInput& input, api::ReturnPhase phase,
                         const std::string& message, ReturnAction action = ReturnAction::kNone,
                         std::string reason = "");
ReturnDecision GiveUp(const ReturnInput& input, const char* reason, const std::string& message);

// "EtcdCluster main"
std::string ClusterOf(const ReturnInput& input);
// "EtcdBackup monday, revision 42 of ..., and from there on to revision 50"
std::string StateOf(const ReturnInput& input);
// The flags of quoratectl that lead from the backup on to this moment, if there is one.
void AddMoment(const api::RestoreSpec& source, std::vector<std::string>& command);
// REQUIRES: the source is known.
void TellMoment(const ReturnInput& input, api::ReturnStatus& status);

// Once a pod has read the source, these name the exact backup and revision that it found. So
// `latest`, a folder or a time cannot come to mean something else, such as the safety backup.
std::string SourcePathOf(const ReturnInput& input);
// REQUIRES: the restore has a source.
api::RestoreSpec PinnedSourceOf(const ReturnInput& input);
// Records what the restore's pod has read. REQUIRES: the pod has ended with this good report.
void NoteSourceWasRead(const ReturnInput& input, const backup::RunReport& report,
                       api::ReturnStatus& status);

ReturnDecision AwaitOther(const ReturnInput& input, api::ReturnPhase phase);

// Makes the backup of the present state, or follows it; nullopt: it is complete.
std::optional<ReturnDecision> BackUpFirst(const ReturnInput& input);
// Whether the spec asks for no such backup, or the cluster has nothing to back up.
bool SkipsBackup(const ReturnInput& input);

}  // namespace quorate::controllers
