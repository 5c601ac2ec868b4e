// CheckDataSource: keeps a cluster without members from starting with other data than its manifest
// means. There are three cases:
//
// - An older CRD has pruned spec.bootstrap.migrateFrom or continueFrom, which it does not know. An
//   empty cluster would take the place of the data.
// - spec.bootstrap.migrateFrom points to another EtcdCluster. Its operator would remove the new
//   members, or keep counting on the old ones.
// - spec.bootstrap names both a backup and an etcd that has not gone.
//
// The rule blocks only the step that creates the first slot, or that joins the source cluster. It
// asks the rules that own these steps, so that their own waits and errors are still reported.
#include <variant>

#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/rules/rules.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kDataSource{"check the data source", api::Operation::kBlocked};

template <typename StepType>
bool ProposesStep(const Verdict& verdict) {
  return verdict && verdict->step() && std::holds_alternative<StepType>(*verdict->step());
}

// Waits for user action, and keeps the later rules from taking the `blocked` plan's step.
Plan BlockStart(const View& view, const Plan& blocked, std::string reason,
                std::string waiting_for) {
  Plan wait = kDataSource.Wait<Blocked>(blocked.member, std::move(reason), std::move(waiting_for));
  wait.look_again = view.now() + std::chrono::minutes(1);
  return wait;
}

// The fields that exclude continueFrom show that it was replaced on purpose.
bool IsContinueFromPruned(const View& view) {
  const auto& bootstrap = view.spec().bootstrap;
  if (bootstrap && (bootstrap->continue_from || bootstrap->restore || bootstrap->migrate_from ||
                    bootstrap->adopt == false))
    return false;
  const api::Labels& annotations = view.desired().cluster.meta.annotations;
  const auto manifest = annotations.find("kubectl.kubernetes.io/last-applied-configuration");
  return manifest != annotations.end() &&
         manifest->second.find(R"("continueFrom":{)") != std::string::npos;
}

Verdict CheckPrunedSource(const View& view) {
  const bool migrates = view.observed().data_source.migrate_from_pruned;
  // After an in-place restore, spec.bootstrap no longer says where the data comes from.
  const bool restored = !view.desired().history.last_restore.restore.empty();
  if ((!migrates && !IsContinueFromPruned(view)) || restored) return std::nullopt;
  for (const Rule rule : {FinishInFlight, Bootstrap}) {
    const Verdict next = rule(view);
    if (!ProposesStep<CreateSlot>(next)) continue;
    return BlockStart(view, *next,
                      std::string("the manifest has spec.bootstrap.") +
                          (migrates ? "migrateFrom" : "continueFrom") +
                          ", but the CustomResourceDefinitions are older and have dropped it",
                      std::string("the CRDs to be upgraded, and the manifest to be applied again") +
                          (migrates ? "" : "; to start empty, apply it without that field"));
  }
  return std::nullopt;
}

Verdict CheckManagedSource(const View& view) {
  const std::optional<std::string>& owner = view.observed().data_source.managed_by;
  if (!owner) return std::nullopt;
  const Verdict next = MigrateIn(view);
  if (!ProposesStep<LatchClusterId>(next)) return std::nullopt;
  return BlockStart(
      view, *next,
      "spec.bootstrap.migrateFrom points to " + *owner +
          ", which an operator already manages; the two clusters would remove each other's members",
      "spec.bootstrap.restore with a backup of that cluster, instead of migrateFrom");
}

Verdict CheckTwoSources(const View& view) {
  if (view.formed() || view.MovesIn() || !MigrationSourceMayExist(view)) return std::nullopt;
  return BlockStart(
      view, Plan(),
      "spec.bootstrap has both restore and migrateFrom, and that etcd may still exist",
      "migrateFrom to be removed if the migration is over, or else restore");
}

}  // namespace

Verdict CheckDataSource(const View& view) {
  if (!view.observed().slots.empty()) return std::nullopt;
  if (Verdict pruned = CheckPrunedSource(view)) return pruned;
  if (Verdict both = CheckTwoSources(view)) return both;
  return CheckManagedSource(view);
}

}  // namespace quorate::op::plan
