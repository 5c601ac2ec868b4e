#include "operator/controllers/restore/restore_plan.h"

#include <algorithm>

#include "operator/cluster/status/conditions.h"
#include "operator/controllers/restore/restore_steps.h"
#include "operator/controllers/restore/test_restore.h"
#include "operator/model/restore_target.h"
#include "operator/model/timeline.h"
#include "operator/model/trust.h"

namespace quorate::op::controllers::restore {
namespace {

std::int64_t UsableVolumes(const RestoreInput& input, const std::string& cluster_id) {
  const auto found = input.volumes.find(cluster_id);
  return found == input.volumes.end() ? 0 : found->second;
}

std::optional<std::int64_t> DiscardedRevisions(const RestoreInput& input) {
  // No client reaches a restored member before its cluster ID is recorded.
  if (input.restore.spec.undo && model::RecordedClusterId(*input.cluster, input.history).empty())
    return 0;
  if (!input.live_revision || input.source.foreign) return std::nullopt;
  const auto timelines = model::TimelinesOf(*input.cluster, input.history);
  const api::EtcdRestoreStatus& status = input.restore.status;
  if (!input.restore.spec.undo) {
    const bool is_own = SourcePathOf(input).find(input.cluster->meta.uid) != std::string::npos;
    const std::string timeline =
        status.to_timeline.empty() ? backup_contract::kInitialTimeline : status.to_timeline;
    // Every cluster calls its first timeline the same.
    if (status.to_revision == 0 || (timeline == backup_contract::kInitialTimeline && !is_own))
      return std::nullopt;
    return model::RevisionsSince(timelines, *input.live_revision, timeline, status.to_revision);
  }
  if (timelines.empty() || timelines.back().start_revision == 0) return std::nullopt;
  return *input.live_revision - timelines.back().start_revision;
}

// A source without a target is the backup alone, however far its archive continues.
std::string DescribeOmissions(const RestoreInput& input) {
  const api::RestoreSpec& source = *input.restore.spec.source;
  if (!model::RestoreTargetArguments(source).empty()) {
    if (!input.cluster->spec.auth.enabled) return "";
    return " Users and roles are restored as of the last full backup before that point; the "
           "operator then applies the EtcdUsers and EtcdRoles, and their deletions.";
  }
  const bool is_own = source.backup_ref && !input.source.foreign;
  if (is_own && !input.cluster->spec.archive) return "";
  return " Only the backup is restored: any writes that were archived after it are left out. To "
         "include them, create an EtcdRestore with source.newest: true.";
}

std::string DescribeLoss(const RestoreInput& input, const std::optional<std::int64_t>& discarded) {
  const bool is_undo = input.restore.spec.undo;
  if (discarded == 0 && !input.live_revision)
    return " Nothing has been written since, so no write is lost.";
  const std::string loss = is_undo ? " The writes made since then will no longer be served"
                                   : " All later writes will be lost";
  if (discarded)
    return loss + ": " + std::to_string(*discarded) +
           (*discarded == 1 ? " revision" : " revisions") + " so far.";
  if (input.live_revision)
    return loss + "; the cluster is at revision " + std::to_string(*input.live_revision) + ".";
  // The status can be behind the store, in which the test restore has found the restore point.
  std::int64_t newest = NewestRevision(input);
  for (const api::Choice& choice : input.cluster->status.choices) {
    if (choice.action == api::ChoiceAction::kRecover) newest = std::max(newest, choice.revision);
  }
  if (newest <= input.restore.status.to_revision) return loss + ", if there are any.";
  return loss + "; the cluster has reached at least revision " + std::to_string(newest) + ".";
}

std::string DescribeEffects(const RestoreInput& input) {
  std::string text;
  if (!input.cluster->status.update.awaited_approval.empty())
    text += " The update that waits for approval is not applied.";
  if (const auto& running = input.cluster->status.operation;
      running && running->type == api::OperationType::kMigrate)
    text += " First make sure that the members of the source cluster are stopped for good.";
  if (model::RestoredLoginOf(*input.cluster) == model::RestoredLogin::kSet &&
      !input.restore.spec.undo) {
    text += " Root gets the password in the cluster's root Secret.";
  } else if (model::LogsInAsRoot(*input.cluster)) {
    text += " The cluster's root Secret must have the password that root had in this data.";
  }
  if (model::RecordedClusterId(*input.cluster, input.history).empty())
    return text + " The cluster is not serving any data, so no safety backup is taken.";
  if (OutageOf(input)) text += " The cluster has no quorum, so no safety backup is taken.";
  return text + (WillBeUndoable(input)
                     ? " The current volumes are kept, so the restore can be undone."
                     : " Too few members have a usable volume, so the restore cannot be undone.");
}

}  // namespace

std::optional<std::string> ObstacleInCluster(const RestoreInput& input) {
  const api::EtcdCluster& cluster = *input.cluster;
  if (cluster.spec.paused) return "is paused; set spec.paused to false";
  if (cluster.spec.replicas == 0) return "is hibernated; raise spec.replicas";
  const auto& operation = cluster.status.operation;
  if (operation && operation->type == api::OperationType::kMigrate &&
      !status::IsTrue(cluster.status.conditions, "QuorumLost")) {
    return "is being migrated, and the members of the source cluster need it for their quorum; "
           "finish the migration first";
  }
  return std::nullopt;
}

std::optional<std::string> ObstacleToUndo(const RestoreInput& input) {
  const model::LastRestore& last = input.history.last_restore;
  return model::ObstacleToUndo(last,
                               last.past.empty() ? 0 : UsableVolumes(input, last.past.back()));
}

std::optional<api::Duration> OutageOf(const RestoreInput& input) {
  const api::Condition* const available =
      status::FindCondition(input.cluster->status.conditions, "Available");
  if (available == nullptr || available->status != api::ConditionStatus::kFalse)
    return std::nullopt;
  if (model::RecordedClusterId(*input.cluster, input.history).empty()) return std::nullopt;
  return input.now - available->last_transition.value_or(input.now);
}

bool WillBeUndoable(const RestoreInput& input) {
  const std::string current = model::RecordedClusterId(*input.cluster, input.history);
  if (current.empty()) return !input.restore.spec.undo && !ObstacleToUndo(input);
  return 2 * UsableVolumes(input, current) > model::VoterCountOf(*input.cluster);
}

std::int64_t NewestRevision(const RestoreInput& input) {
  const api::EtcdCluster& cluster = *input.cluster;
  const api::LastBackupStatus& backup = cluster.status.backup;
  // A restored cluster started at its floor, far above the backup that it was restored from.
  const model::LastRestore& last = input.history.last_restore;
  const bool was_restored =
      last.source && !model::RecordedClusterId(cluster, input.history).empty();
  return std::max({backup.last_successful_revision, backup.archived_revision,
                   was_restored ? last.floor : 0, input.safety ? input.safety->status.revision : 0,
                   input.live_revision.value_or(0)});
}

api::Choice MakeRestorePlan(const RestoreInput& input) {
  api::Choice plan = input.restore.spec.undo ? api::Choice{.action = api::ChoiceAction::kUndo}
                                             : ChoiceOfSource(input);
  plan.discarded_revisions = DiscardedRevisions(input);
  plan.undoable = WillBeUndoable(input);
  const std::string loss = DescribeLoss(input, plan.discarded_revisions);
  if (input.restore.spec.undo) {
    plan.description =
        DescribeCluster(input) + " will go back to the volumes that were kept when EtcdRestore " +
        input.history.last_restore.name + " started." + loss +
        " The revision may decrease, so clients that watch or cache keys must be restarted." +
        DescribeEffects(input);
    return plan;
  }
  const api::RestoreSpec& source = *input.restore.spec.source;
  const bool is_named = plan.revision == 0 || plan.revision == source.revision ||
                        plan.revision == input.source.revision;
  plan.description = DescribeCluster(input) + " will be restored from " + DescribeSource(input) +
                     (is_named ? "" : " (revision " + std::to_string(plan.revision) + ")") + "." +
                     loss + DescribeOmissions(input) + DescribeEffects(input) +
                     (input.source.foreign ? " The backup belongs to another cluster." : "") +
                     DescribeTestResult(input.restore.status);
  return plan;
}

}  // namespace quorate::op::controllers::restore
