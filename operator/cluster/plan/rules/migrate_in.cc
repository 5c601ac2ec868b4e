// Asked before Bootstrap: spec.bootstrap.migrateFrom names a running etcd that the members join,
// while it serves. Its id is put on record as this cluster's id as soon as nothing stands in the
// way, and before any slot exists. So every guard of a formed cluster holds from the beginning, and
// ScaleUp brings the members in, one learner at a time.
//
// Later this rule only tells what the members of the old cluster are needed for.
#include "foundation/base/bytes.h"
#include "operator/cluster/plan/rules/migration.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kMigrateRule = "migrate in";
constexpr PlanMaker kMigrate{kMigrateRule, api::Operation::kMigrate};

// A person has to act, and no watch reports it.
Plan AwaitPerson(const View& view, const PlanMaker& plans, std::string reason, std::string remedy) {
  Plan wait = plans.Wait("", std::move(reason), std::move(remedy));
  wait.hopeless = true;
  wait.look_again = view.now() + std::chrono::seconds(10);
  return wait;
}

// migrateFrom may have been added after a first member was recorded, which would form a cluster of
// its own. Bootstrap removes what was made for it.
Verdict DropSeed(const View& view) {
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr || member.leaving) continue;
    const std::string why = "the cluster joins another one, and forms none of its own";
    return kMigrate.Act(MarkLeaving{member.name, api::SlotReason::kScaleDown, why, {}}, member.name,
                        why, {"DeleteSlot " + member.name});
  }
  return std::nullopt;
}

Verdict Begin(const View& view) {
  if (Verdict drop = DropSeed(view)) return drop;
  if (!view.observed().slots.empty()) return std::nullopt;
  const std::string etcd = "the etcd at " + view.spec().bootstrap->migrate_from->endpoints.front();
  if (const auto hurdle = FindMigrationBlocker(view)) {
    return AwaitPerson(view, kMigrate, "no member can join " + etcd + " yet: " + hurdle->what,
                       hurdle->remedy);
  }
  return kMigrate.Act(LatchClusterId{view.observed().outside.cluster_id}, "",
                      "the members join " + etcd + ", which has " +
                          Count(view.strangers(), "member") + " and serves on",
                      {"CreateSlot for the first member", "MemberAdd as learner",
                       "MemberPromote once it caught up"});
}

}  // namespace

Verdict MigrateIn(const View& view) {
  if (!view.MovesIn()) return std::nullopt;
  if (!view.formed()) return Begin(view);
  const bool joined = view.voters() + view.learners() > view.strangers();
  if (!view.HasQuorum() && !joined) {
    const auto hurdle = FindMigrationBlocker(view).value_or(
        MigrationBlocker{"it has no quorum", "its members to run"});
    return AwaitPerson(view, kMigrate, "the old cluster does not serve: " + hurdle.what,
                       hurdle.remedy);
  }
  const std::string silent = UnreachableSourceVoters(view);
  if (!view.HasQuorum()) {
    constexpr PlanMaker kBlocked{kMigrateRule, api::Operation::kBlocked};
    return AwaitPerson(view, kBlocked,
                       "too few members answer, and those of the old cluster still count" +
                           (silent.empty() ? "" : " (" + silent + ")"),
                       "them to run again; they are needed until the operator has removed them "
                       "(spec.repair.foreignMembers: Remove)");
  }
  if (silent.empty() || IsComplete(view)) return std::nullopt;
  return AwaitPerson(view, kMigrate,
                     MigrationProgress(view) + ", and " + silent + " of these does not answer",
                     "it to answer; if it never will, remove it with etcdctl member remove");
}

}  // namespace quorate::op::plan
