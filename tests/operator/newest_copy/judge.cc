#include "tests/operator/newest_copy/judge.h"

#include <algorithm>

namespace quorate::op::newest_copy {
namespace {

using backup::archive::NewestStates;

const Cluster& ClusterAt(const Copies& copies, const std::string& folder) {
  return *std::ranges::find(copies.clusters(), folder, &Cluster::folder);
}

Writes WantedWrites(const Copies& copies) {
  Writes all;
  for (const Cluster& cluster : copies.clusters()) all |= cluster.data.writes;
  return all & ~copies.given_up();
}

// Whether the user has never decided against any of its writes. Other clusters may be offered, but
// need not be.
bool IsUndisputed(const Copies& copies, const Cluster& cluster) {
  return !cluster.is_given_up && (cluster.data.writes & copies.given_up()).none();
}

bool ContainsAllOthers(const Copies& copies, const Cluster& cluster) {
  return std::ranges::all_of(copies.clusters(), [&](const Cluster& other) {
    return other.is_given_up || (HasAll(cluster.data.writes, other.data.writes) &&
                                 HasAll(cluster.data.decisions, other.data.decisions));
  });
}

Judgement JudgeNewest(const Copies& copies, const NewestStates& answer) {
  const Cluster& newest = ClusterAt(copies, answer.folder);
  if (!HasAll(newest.data.writes, WantedWrites(copies)))
    return {"the newest copy lacks a write that nobody has given up"};
  if (newest.is_given_up) return {"the newest copy was given up"};
  if (answer.obstacle || answer.ends.empty()) return {"the newest copy cannot be restored"};
  const backup::archive::RecoveryRange& first = answer.ends.front().range;
  if (answer.revision != newest.data.revision || first.folder != newest.folder ||
      first.last != newest.data.revision)
    return {"the first restore point is not the newest state"};
  Judgement judgement{{}, {"one copy is the newest"}};
  if (copies.given_up().any()) judgement.outcomes.emplace_back("the newest lacks given-up writes");
  if (&newest != &copies.clusters().back())
    judgement.outcomes.emplace_back("the newest is not the last cluster");
  if (!copies.contents().entries.back().location.starts_with(newest.folder + "/"))
    judgement.outcomes.emplace_back("the newest has not the latest backup");
  return judgement;
}

Judgement JudgeSides(const Copies& copies, const NewestStates& answer) {
  if (answer.position.known() || answer.revision != 0 || !answer.obstacle)
    return {"an ambiguous answer has a position"};
  if (answer.ends.empty() || answer.ends.front().range.folder != answer.sides.front())
    return {"the first restore point is not of the first side"};
  const Writes wanted = WantedWrites(copies);
  const Cluster& first = ClusterAt(copies, answer.sides.front());
  Writes offered;
  for (const std::string& side : answer.sides) offered |= ClusterAt(copies, side).data.writes;
  if (!HasAll(offered, wanted)) return {"no side has a write that nobody has given up"};
  for (const Cluster& cluster : copies.clusters()) {
    // Nothing but clocks would show which of two opposite decisions is the later one.
    if (!IsUndisputed(copies, cluster) || copies.has_opposite_decisions()) continue;
    if (ContainsAllOthers(copies, cluster))
      return {"the answer is ambiguous, although one copy contains all others"};
    if (first.is_given_up) return {"the first side was given up"};
    // A copy that has run on counts again, with all of its writes.
    if (cluster.data.writes.count() > first.data.writes.count())
      return {"the first side loses more than another copy"};
  }
  return {{}, {answer.sides.size() > 2 ? "three or more sides" : "the copies have diverged"}};
}

void JudgeComparison(const Copies& copies, const NewestStates& answer, Judgement& judgement) {
  const Cluster& own = copies.current();
  const bool reports = !copies.FindOtherFolders(own, answer).empty();
  if (!reports && !HasAll(own.data.writes, WantedWrites(copies)))
    judgement.failure = "the cluster lacks a write, and the planner finds no other copy";
  if (reports && IsUndisputed(copies, own) && ContainsAllOthers(copies, own))
    judgement.failure = "the cluster has every write, and the planner finds another copy";
  judgement.outcomes.emplace_back(reports ? "the planner finds another copy"
                                          : "the planner finds no other copy");
}

}  // namespace

Judgement Judge(const Copies& copies, const NewestStates& answer) {
  if (answer.folder.empty()) return {"the answer names no copy"};
  Judgement judgement =
      answer.sides.empty() ? JudgeNewest(copies, answer) : JudgeSides(copies, answer);
  if (!judgement.failure) JudgeComparison(copies, answer, judgement);
  return judgement;
}

}  // namespace quorate::op::newest_copy
