#include "operator/model/origin.h"

#include <algorithm>
#include <utility>

#include "operator/model/timeline.h"

namespace quorate::op::model {
namespace {

using backup_contract::FolderOrigin;
using backup_contract::FolderPosition;

// The backup store keeps the older ones.
constexpr std::size_t kOriginEntriesMax = 8;

bool LacksFork(const Timeline& timeline) {
  return !timeline.fork_timeline.empty() && timeline.fork_revision == 0;
}

// nullptr unless the cluster has resumed on volumes.
const backup_contract::Position* ResumedAt(const FolderOrigin& origin) {
  if (origin.kind != backup_contract::kOriginVolumes || origin.ancestors.empty()) return nullptr;
  const backup_contract::Position& position = origin.ancestors.front().position;
  return position.known() ? &position : nullptr;
}

bool LacksRevision(const FolderOrigin& origin) {
  const backup_contract::Position* const position = ResumedAt(origin);
  return position != nullptr && position->revision_max == backup_contract::kAnyRevision;
}

bool IsOnResumedTimeline(const History& history, const std::string& cluster_id) {
  const backup_contract::Position* const position = ResumedAt(history.position.origin);
  return position != nullptr &&
         position->spans.front().timeline ==
             backup_contract::TimelineKey(CurrentTimelineId(history), cluster_id);
}

}  // namespace

std::string FolderOf(const api::EtcdCluster& cluster) {
  return cluster.meta.namespace_name + "/" + cluster.meta.name + "/" + cluster.meta.uid;
}

FolderOrigin OriginOf(const api::EtcdCluster& cluster, const History& history) {
  const FolderOrigin& origin = history.position.origin;
  return origin.folder == FolderOf(cluster) ? origin : FolderOrigin();
}

void BeginOrigin(History& history, const std::string& folder, const std::string& kind) {
  history.position.origin = {folder, kind};
  history.position.comparison = {};
}

void ResumeOrigin(History& history, const std::string& folder, const std::string& cluster_id,
                  api::Time now) {
  FolderOrigin& origin = history.position.origin;
  // A cluster whose members never ran has added nothing.
  if (!LacksRevision(origin) || !IsOnResumedTimeline(history, cluster_id)) {
    backup_contract::Position position =
        PositionOf({history.timelines, history.position}, cluster_id);
    position.revision_max = backup_contract::kAnyRevision;
    origin.ancestors.insert(origin.ancestors.begin(), {origin.folder, std::move(position)});
    origin.ancestors.resize(std::min(origin.ancestors.size(), kOriginEntriesMax));
  }
  origin.ancestors.front().time = api::FormatTime(now);
  origin.folder = folder;
  origin.kind = backup_contract::kOriginVolumes;
  origin.reopened.clear();
  history.position.comparison = {.holds_clients = true};
}

void AddAncestor(History& history, FolderPosition ancestor) {
  std::vector<FolderPosition>& ancestors = history.position.origin.ancestors;
  if (ancestors.size() >= kOriginEntriesMax) ancestors.pop_back();
  backup_contract::AddFolderPositions({std::move(ancestor)}, ancestors);
}

void GiveUp(History& history, const std::vector<FolderPosition>& copies) {
  FolderOrigin& origin = history.position.origin;
  for (const FolderPosition& copy : copies) {
    if (copy.folder == origin.folder || Covers(origin.ancestors, {copy.folder, copy.position}))
      continue;
    backup_contract::AddFolderPositions({copy}, origin.given_up);
    if (origin.given_up.size() > kOriginEntriesMax) origin.given_up.erase(origin.given_up.begin());
  }
}

void GiveUpOtherCopies(History& history) {
  Comparison& comparison = history.position.comparison;
  GiveUp(history, std::exchange(comparison.others, {}));
  comparison.offer.clear();
  comparison.stores.clear();  // an answer has room for only a few copies
}

bool AwaitsRevision(const History& history) {
  return (!history.timelines.empty() && LacksFork(history.timelines.back())) ||
         (history.position.comparison.holds_clients && LacksRevision(history.position.origin));
}

bool HoldsClients(const History& history) {
  return history.position.comparison.holds_clients || AwaitsRevision(history);
}

void RecordRevision(History& history, std::int64_t revision) {
  Comparison& comparison = history.position.comparison;
  if (comparison.holds_clients && LacksRevision(history.position.origin)) {
    backup_contract::Position& position = history.position.origin.ancestors.front().position;
    position.spans.front().last = position.revision_max = revision;
  }
  for (auto fork = history.timelines.rbegin(); fork != history.timelines.rend() && LacksFork(*fork);
       ++fork) {
    fork->fork_revision = revision;
    comparison.holds_clients = false;  // the user has chosen this data
  }
}

void ForkAtOrigin(History& history, const std::string& uid, const std::string& cluster_id) {
  if (!IsOnResumedTimeline(history, cluster_id)) return;
  const FolderOrigin& origin = history.position.origin;
  const FolderPosition& resumed = origin.ancestors.front();
  // Readers assign what the folder has so far to the timeline that was live when it was written.
  StartTimeline(history, uid,
                {.cause = backup_contract::kCauseAdoption,
                 .parent_cluster = cluster_id,
                 .fork_timeline = CurrentTimelineId(history),
                 .fork_cluster = cluster_id,
                 .fork_revision = LacksRevision(origin) ? 0 : resumed.position.revision()},
                api::ParseTime(resumed.time).value_or(api::Time()));
}

}  // namespace quorate::op::model
