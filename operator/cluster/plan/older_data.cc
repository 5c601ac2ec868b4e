#include "operator/cluster/plan/older_data.h"

#include <algorithm>
#include <chrono>

#include "operator/cluster/plan/last_members.h"
#include "operator/cluster/plan/other_copies.h"
#include "operator/model/timeline.h"

namespace quorate::op::plan {

namespace {

bool NamesItsCluster(const model::Timeline& timeline) {
  return !timeline.source_cluster.empty() || !timeline.parent_cluster.empty();
}

backup_contract::Position GuessAgainst(const View& view,
                                       const std::vector<model::Timeline>& timelines,
                                       backup_contract::Position position,
                                       const backup_contract::Position& source) {
  if (!position.known() || !source.known()) return position;
  if (timelines.empty()) {
    const bool may_be_restored = position.revision_max > model::kRevisionBumpMin;
    return may_be_restored && !DescendsFrom(source, position) ? backup_contract::Position()
                                                              : position;
  }
  if (std::ranges::all_of(timelines, NamesItsCluster) || DescendsFrom(source, position))
    return position;
  const std::optional<NamedSource> named = NamedSourceOf(view);
  const bool is_copy = named && timelines.size() == 1 && position.spans.size() == 2 &&
                       timelines.front().source.starts_with(named->path + "/");
  if (!is_copy) return {};
  std::string& parent = position.spans.back().timeline;
  if (parent == backup_contract::kInitialTimeline) parent = source.spans.back().timeline;
  return position;
}

// The PVCs of a cluster that was created from a backup know only the timeline of that backup.
backup_contract::Position WithStoredAncestors(const View& view,
                                              backup_contract::Position position) {
  const auto extend = [&](const backup_contract::Position& stored) {
    if (!DescendsFrom(position, stored)) return;
    const auto oldest = std::ranges::find(stored.spans, position.spans.back().timeline,
                                          &backup_contract::Span::timeline);
    if (oldest == stored.spans.end() || position.spans.back().last < oldest->start) return;
    position.spans.insert(position.spans.end(), oldest + 1, stored.spans.end());
    std::ranges::copy(stored.replaced, std::back_inserter(position.replaced));
  };
  for (const StoreAnswer& answer : view.observed().loss.stores) {
    if (answer.of_source || !answer.resolution) continue;
    extend(answer.resolution->newest);
    for (const auto& point : answer.resolution->points) extend(point.position);
  }
  return position;
}

}  // namespace

bool MayLackItsTimelines(const View& view) {
  const model::History& history = view.desired().history;
  const backup_contract::FolderOrigin& origin = history.position.origin;
  if (origin.known() && !IsNamedIn(origin.ancestors, "")) return false;
  return model::TimelinesOf(view.desired().cluster, history).empty() && WasAdopted(view);
}

backup_contract::Position GuessPosition(const View& view,
                                        const backup_contract::FolderOrigin& origin,
                                        const std::vector<model::Timeline>& timelines,
                                        const backup_contract::Position& position) {
  if (origin.known() && !IsNamedIn(origin.ancestors, "") &&
      std::ranges::all_of(timelines, NamesItsCluster))
    return position;
  const std::vector<StoreAnswer>& stores = view.observed().loss.stores;
  const auto named = std::ranges::find(stores, true, &StoreAnswer::is_named);
  if (named == stores.end() || !named->resolution) return position;
  const backup_contract::Position guess =
      WithStoredAncestors(view, GuessAgainst(view, timelines, position, named->resolution->newest));
  // continueFrom asks rather than resume on data that cannot be placed.
  return guess.known() || !Continues(view) ? guess : position;
}

bool SeemsNewer(const api::Choice& choice, const api::Choice& other) {
  // The archiver and the operator have different clocks.
  constexpr std::chrono::seconds kClockSkew{10};
  if (choice.discarded_revisions && other.discarded_revisions)
    return choice.discarded_revisions < other.discarded_revisions;
  if (other.action == api::ChoiceAction::kRecover) return choice.discarded_revisions.has_value();
  if (other.action == api::ChoiceAction::kAdopt)
    return other.time && choice.time > *other.time + kClockSkew;
  return choice.time > other.time;
}

bool SeemsNewer(const VolumeFacts& volume, const api::Choice& restore) {
  // The time of the retention is rounded down.
  return volume.kept_since && *volume.kept_since + std::chrono::seconds(1) > restore.time;
}

backup_contract::Order GuessOrder(const std::optional<Time>& first,
                                  const std::optional<Time>& second) {
  using backup_contract::Order;
  if (!first || !second || first == second) return Order::kUnknown;
  return first > second ? Order::kContains : Order::kContained;
}

bool IsBetterSide(const StoreAnswer& answer, const Candidate& side, const Candidate& listed) {
  const auto& copies = answer.resolution->copies;
  if (side.choice.side.empty() || listed.choice.side.empty() || !side.position.known() ||
      !listed.position.known() || side.choice.risks.size() > listed.choice.risks.size() ||
      (copies && std::ranges::any_of(*copies, &backup_contract::Copy::has_origin)))
    return false;
  const std::int64_t gain = CountMissing(listed.position, side.position);
  const bool has_discarded_writes = gain != CountMissing({listed.position.spans}, side.position);
  return side.position.spans.back().timeline == listed.position.spans.back().timeline &&
         !has_discarded_writes && CountMissing(side.position, listed.position) < gain;
}

}  // namespace quorate::op::plan
