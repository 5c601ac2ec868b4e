#include "operator/cluster/plan/restore_candidates.h"

#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/older_data.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/model/timeline.h"

namespace quorate::op::plan {
namespace {

using api::Choice;
using api::ChoiceAction;
using backup_contract::Order;

constexpr std::size_t kRestoreChoicesMax = 8;

// When the cluster stopped serving; nullopt: this EtcdCluster has not seen that.
std::optional<Time> OutageTime(const View& view) {
  const Memory memory = MemoryOf(view.desired());
  const auto available = std::ranges::find(memory.conditions, "Available", &api::Condition::type);
  if (memory.voters == 0 || available == memory.conditions.end() ||
      available->status != api::ConditionStatus::kFalse)
    return std::nullopt;
  return available->last_transition;
}

std::string DescribeLostWrites(const View& view, const std::optional<api::PreciseTime>& kept) {
  if (!kept) return "All later writes are lost.";
  const Time from = std::chrono::floor<std::chrono::seconds>(*kept);
  const std::optional<Time> outage = OutageTime(view);
  if (!outage || *outage <= from) return "Writes after " + api::FormatTime(from) + " are lost.";
  return "Writes between " + api::FormatTime(from) + " and the outage at " +
         api::FormatTime(*outage) + " are lost.";
}

std::optional<std::int64_t> CountDiscarded(const View& view,
                                           const backup_contract::RestorePoint& point,
                                           std::int64_t newest) {
  if (HasNeverFormed(view) || !point.side.empty()) return std::nullopt;
  const auto timelines = model::TimelinesOf(view.desired().cluster, view.desired().history);
  if (MayLackItsTimelines(view))
    return point.abandoned ? std::nullopt : RevisionsBetween(point.revision, newest);
  return model::RevisionsSince(timelines, newest, point.timeline, point.revision);
}

bool MayLackOwnWrites(const View& view, const backup_contract::RestorePoint& point) {
  return std::ranges::any_of(view.observed().loss.stores, [&](const StoreAnswer& answer) {
    const auto& own = answer.resolution->points;
    return !answer.of_source && !own.empty() && !Contains(point.position, own.front().position);
  });
}

// Whether the point has writes that the cluster has neither had nor replaced.
bool HasLeftOwnHistory(const View& view, const backup_contract::RestorePoint& point) {
  if (!view.formed() || MayLackItsTimelines(view)) return false;
  const model::History& history = view.desired().history;
  const backup_contract::Position own =
      backup_contract::MakePosition(history.timelines, model::CurrentTimelineId(history),
                                    ToHex(view.cluster_id().value), backup_contract::kAnyRevision);
  return Compare(point.position, own) == Order::kDiverged;
}

// The timeline of a failed restore never served, so the clients' last writes are on its parent.
bool HasLeftHistoryBeforeFailure(const View& view, const backup_contract::RestorePoint& point) {
  const model::History& history = view.desired().history;
  const model::LastRestore& last = history.last_restore;
  if (last.failure.empty() || last.past.empty() || history.timelines.empty()) return false;
  const backup_contract::Position served =
      backup_contract::MakePosition(history.timelines, history.timelines.back().parent,
                                    last.past.back(), backup_contract::kAnyRevision);
  return Compare(point.position, served) == Order::kDiverged;
}

// Whether another copy may have diverged from the point.
bool IsBranch(const View& view, const StoreAnswer& own_answer,
              const backup_contract::RestorePoint& point) {
  if (!point.position.known()) return false;
  if (view.formed() && view.HasQuorum()) return true;
  if (HasLeftOwnHistory(view, point) || HasLeftHistoryBeforeFailure(view, point)) return true;
  return std::ranges::any_of(view.observed().loss.stores, [&](const StoreAnswer& answer) {
    if (!answer.resolution) return false;
    const auto& obstacle = answer.resolution->obstacle;
    if (obstacle && ConcernOf(*obstacle) == Concern::kForkInStore) return true;
    const backup_contract::Position& newest = answer.resolution->newest;
    const Order order = Compare(point.position, newest);
    // A copy's timeline starts later than the state that it has taken.
    const bool is_of_copy = std::ranges::count(newest.spans, point.position.spans.front().timeline,
                                               &backup_contract::Span::timeline) == 0;
    // A cluster may be backed up long after its data has moved to another name.
    const bool has_moved = answer.of_source != own_answer.of_source && newest.known() &&
                           newest.spans.front().timeline != point.position.spans.front().timeline &&
                           std::ranges::count(newest.spans, point.position.spans.front().last,
                                              &backup_contract::Span::last) > 0;
    return order == Order::kDiverged || (order == Order::kContained && (is_of_copy || has_moved));
  });
}

}  // namespace

std::int64_t NewestStoredRevision(const View& view) {
  const api::LastBackupStatus& known = MemoryOf(view.desired()).backup;
  const auto branched = model::BranchTimeOf(view.desired().history);
  const auto if_current = [&](const std::optional<Time>& time, std::int64_t revision) {
    return time && time >= branched ? revision : 0;
  };
  std::int64_t newest =
      std::max(if_current(known.last_successful_time, known.last_successful_revision),
               if_current(known.latest_recoverable_time, known.archived_revision));
  for (const StoreAnswer& answer : view.observed().loss.stores) {
    newest = std::max(newest, answer.resolution->newest_revision);
  }
  return newest;
}

std::optional<std::int64_t> RevisionsBetween(std::int64_t revision, std::int64_t newest) {
  const std::int64_t count = newest - revision;
  return count >= 0 && count < model::kRevisionBumpMin / 2 ? std::optional(count) : std::nullopt;
}

bool LacksStoredWrites(const View& view, const Candidate& restore) {
  return std::ranges::any_of(view.observed().loss.stores, [&](const StoreAnswer& answer) {
    const backup_contract::Resolution& stored = *answer.resolution;
    return !stored.points.empty() && !Contains(restore.position, stored.points.front().position);
  });
}

Candidate RestoreCandidate(const View& view, const StoreAnswer& answer,
                           const backup_contract::RestorePoint& point, std::int64_t newest) {
  Choice choice{.action = ChoiceAction::kRestore,
                .store = answer.store,
                .path = point.location,
                .timeline = point.timeline,
                .revision = point.revision,
                .time = api::ParsePreciseTime(point.time),
                .discarded_revisions = CountDiscarded(view, point, newest),
                .side = point.side};
  // Another branch may have writes from before the time of this one.
  const bool is_branch = point.abandoned || !point.side.empty() || IsBranch(view, answer, point);
  choice.description = "Restore revision " + std::to_string(point.revision) +
                       " from EtcdBackupStore " + answer.store + " (base backup " + point.location +
                       "). " +
                       (is_branch ? "Writes on other branches of the history are lost."
                                  : DescribeLostWrites(view, choice.time));
  const auto source = MakeStartRestore("", choice).source;
  Candidate candidate{std::move(choice), point.position};
  const bool has_left = HasLeftOwnHistory(view, point) || HasLeftHistoryBeforeFailure(view, point);
  if (!view.HasQuorum() && (answer.of_source ? MayLackOwnWrites(view, point) : has_left))
    candidate.Add(Concern::kOwnBackupsMayBeNewer);
  if (point.abandoned) candidate.Add(Concern::kAbandoned);
  for (const api::EtcdRestore& restore : view.observed().loss.restores) {
    if (restore.status.phase == api::RestorePhase::kFailed && restore.spec.source == source)
      candidate.Add(Concern::kFailedBefore, restore.meta.name);
  }
  return candidate;
}

Candidates RestoreCandidates(const View& view, std::int64_t newest) {
  Candidates all;
  // The members of the source cluster may need ours.
  if (view.MovesIn() && !IsSourceGone(view)) return all;
  for (const StoreAnswer& answer : view.observed().loss.stores) {
    std::ptrdiff_t place = 0;
    for (const backup_contract::RestorePoint& point : answer.resolution->points) {
      Candidate next = RestoreCandidate(view, answer, point, newest);
      const auto is_same = [&](const Candidate& listed) {
        return MakeStartRestore("", listed.choice).source ==
               MakeStartRestore("", next.choice).source;
      };
      if (const auto listed = std::ranges::find_if(all, is_same); listed != all.end()) {
        if (listed->choice.side.empty()) listed->choice.side = point.side;
        continue;
      }
      // A restored cluster starts above the revisions in its source's folder, so of two points with
      // the same writes, it takes the one whose clients have seen higher revisions.
      const auto is_above = [&](const Candidate& listed) {
        return RanksAbove(next, listed) ||
               (answer.of_source && next.choice.risks.size() <= listed.choice.risks.size() &&
                Compare(next.position, listed.position) == Order::kSame &&
                next.position.revision() > listed.position.revision());
      };
      while (place < std::ssize(all) && !is_above(*(all.begin() + place))) ++place;
      const auto worse = std::find_if(all.begin(), all.begin() + place, [&](const auto& listed) {
        return IsBetterSide(answer, next, listed);
      });
      all.insert(worse, std::move(next));
      ++place;
    }
  }
  all.resize(std::min(all.size(), kRestoreChoicesMax));
  return all;
}

}  // namespace quorate::op::plan
