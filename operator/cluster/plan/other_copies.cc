#include "operator/cluster/plan/other_copies.h"

#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/cluster/plan/closing.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/older_data.h"
#include "operator/model/origin.h"
#include "operator/model/timeline.h"

namespace quorate::op::plan {
namespace {

using backup_contract::Copy;
using backup_contract::Order;
using backup_contract::Position;

bool IsExact(const Position& position) {
  return position.revision() == position.revision_max;
}

bool IsUnused(const std::vector<model::Timeline>& timelines, const model::PositionRecord& record,
              const Position& position) {
  if (timelines.empty() || !record.received.empty() || !IsExact(position)) return false;
  const auto is_adoption = [](const model::Timeline& timeline) {
    return timeline.cause == backup_contract::kCauseAdoption;
  };
  return timelines.front().parent_cluster.empty() &&
         timelines.front().start_revision == position.revision() &&
         std::all_of(timelines.begin() + 1, timelines.end(), is_adoption);
}

std::vector<Copy> CopiesIn(const backup_contract::Resolution& resolution) {
  if (resolution.copies) return *resolution.copies;
  if (!resolution.newest.known()) return {};
  return {{.position = resolution.newest, .has_stopped = resolution.has_stopped}};
}

// nullopt: the data contains the copy, or an older release has recorded too little to tell.
std::optional<Order> OrderOf(const View& view, const OwnData& own, const StoreAnswer& answer,
                             const Copy& copy) {
  // A source with another name is given up for good, however far it runs on.
  if (answer.of_source && IsNamedIn(own.origin.given_up, copy.folder)) return std::nullopt;
  if (view.formed() && copy.folder == own.origin.folder) return std::nullopt;
  const Order order = Compare(own.origin, own.position, copy);
  if (order == Order::kContained || order == Order::kDiverged) return order;
  if (order != Order::kUnknown || !own.position.known()) return std::nullopt;
  if (!IsExact(own.position)) return order;
  const bool is_recorded =
      copy.has_origin && own.origin.known() && !IsNamedIn(own.origin.ancestors, "");
  return is_recorded ? std::optional(Order::kDiverged) : std::nullopt;
}

bool Blocks(const View& view, const OwnData& own, const OtherCopy& other) {
  if (Continues(view) || view.desired().history.position.comparison.was_approved) return true;
  if (!other.answer->is_named) return false;
  // A copy with writes of its own is a cluster of its own, as for staging, unless its source has
  // stopped or has continued its data.
  return other.copy.has_stopped || DescendsFrom(other.copy.position, own.position) ||
         (own.is_unused_copy && other.order == Order::kContained && AsksForNewestState(view));
}

}  // namespace

bool Continues(const View& view) {
  return view.spec().bootstrap && view.spec().bootstrap->continue_from;
}

std::optional<NamedSource> NamedSourceOf(const View& view) {
  if (Continues(view)) {
    const api::ContinueSpec& from = *view.spec().bootstrap->continue_from;
    const std::string own = view.desired().ns() + "/" + view.desired().name();
    return NamedSource{from.store_ref.name, from.path.empty() ? own : from.path};
  }
  const RestoreSource& source = view.observed().restore;
  if (!view.formed() && !source.path.empty()) return NamedSource{source.store_name, source.path};
  const auto& bootstrap = view.spec().bootstrap;
  if (!view.formed() || !view.desired().history.last_restore.restore.empty() || !bootstrap ||
      !bootstrap->restore || !bootstrap->restore->store_ref)
    return std::nullopt;
  return NamedSource{bootstrap->restore->store_ref->name, bootstrap->restore->path};
}

std::optional<NamedSource> SourceToCompare(const View& view,
                                           const std::vector<model::Timeline>& timelines) {
  std::optional<NamedSource> source = NamedSourceOf(view);
  if (!source || NamedHandover(view)) return std::nullopt;
  const auto came_from_it = [&](const model::Timeline& timeline) {
    return timeline.source.starts_with(source->path);
  };
  const bool is_fixed =
      !Continues(view) && !AsksForNewestState(view) && !source->path.ends_with("latest");
  return is_fixed && std::ranges::any_of(timelines, came_from_it) ? std::nullopt : source;
}

OwnData DataOf(const View& view, const VolumeSet& set) {
  const std::optional<model::VolumePosition>& recorded = set.newest->position;
  if (!recorded) return {};
  OwnData own{recorded->record.origin, PositionOf(*set.newest)};
  own.is_unused_copy = IsUnused(recorded->timelines, recorded->record, own.position);
  own.position = GuessPosition(view, own.origin, recorded->timelines, own.position);
  return own;
}

OwnData DataOfMembers(const View& view) {
  const model::History& history = view.desired().history;
  const ServerFacts* const server = MostAdvancedServer(view);
  OwnData own{history.position.origin,
              backup_contract::MakePosition(history.timelines, model::CurrentTimelineId(history),
                                            ToHex(view.cluster_id().value),
                                            server == nullptr ? 0 : server->revision)};
  own.is_unused_copy = IsUnused(history.timelines, history.position, own.position);
  own.position = GuessPosition(view, own.origin, history.timelines, own.position);
  return own;
}

std::vector<OtherCopy> FindOtherCopies(const View& view, const OwnData& own) {
  std::vector<OtherCopy> others;
  for (const StoreAnswer& answer : view.observed().loss.stores) {
    if (!answer.resolution) continue;
    for (const Copy& copy : CopiesIn(*answer.resolution)) {
      const std::optional<Order> order = OrderOf(view, own, answer, copy);
      if (!order) continue;
      OtherCopy& other = others.emplace_back(OtherCopy{&answer, copy, *order});
      other.blocks = *order != Order::kUnknown && Blocks(view, own, other);
    }
  }
  // Whether diverged volumes have writes of their own, and how many, is for their members to say.
  const bool is_open = std::ranges::count(others, Order::kUnknown, &OtherCopy::order) > 0;
  if (IsExact(own.position) || (!is_open && !Continues(view))) return others;
  for (OtherCopy& other : others) {
    if (other.order == Order::kDiverged) other = {other.answer, other.copy};
  }
  return others;
}

bool WouldYieldIfStopped(const View& view, const StoreAnswer& answer) {
  if (view.formed() && (!view.HasQuorum() || model::AwaitsRevision(view.desired().history)))
    return false;
  const OwnData own =
      view.formed() ? DataOfMembers(view) : DataOf(view, EarlierVolumeSets(view).front());
  return std::ranges::any_of(CopiesIn(*answer.resolution), [&](const Copy& copy) {
    const std::optional<Order> order = OrderOf(view, own, answer, copy);
    return order && order != Order::kUnknown && !Blocks(view, own, {&answer, copy, *order});
  });
}

bool IsRead(const StoreAnswer& answer) {
  if (!answer.resolution) return false;
  const backup_contract::Resolution& resolution = *answer.resolution;
  return !resolution.obstacle || resolution.copies || resolution.newest_revision != 0 ||
         !resolution.points.empty();
}

bool AreStoresEmpty(const View& view) {
  const std::vector<StoreAnswer>& stores = view.observed().loss.stores;
  return !stores.empty() && std::ranges::all_of(stores, [](const StoreAnswer& answer) {
    // A cluster that was closed at revision 1 never had a key.
    return answer.resolution && !answer.resolution->obstacle && answer.resolution->points.empty() &&
           answer.resolution->newest_revision <= 1;
  });
}

bool IsComparing(const View& view) {
  const Desired& desired = view.desired();
  return view.formed() && !desired.deleted() && view.spec().replicas > 0 &&
         !desired.history.order &&
         desired.history.position.origin.folder == model::FolderOf(desired.cluster);
}

std::string ComparisonKey(const std::string& store, bool of_source) {
  return of_source ? store + "/source" : store;
}

}  // namespace quorate::op::plan
