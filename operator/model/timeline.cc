#include "operator/model/timeline.h"

#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "operator/model/history.h"

namespace quorate::op::model {
namespace {

constexpr std::size_t kTimelinesMax = 16;  // the backup store keeps the older ones
constexpr std::size_t kTimelineIdBytes = 6;

std::string NewestId(const std::vector<Timeline>& timelines) {
  return timelines.empty() ? backup_contract::kInitialTimeline : timelines.back().id;
}

}  // namespace

std::vector<Timeline> TimelinesOf(const api::EtcdCluster& cluster) {
  return TimelinesOf(cluster, HistoryOf(cluster));
}

std::vector<Timeline> TimelinesOf(const api::EtcdCluster& cluster, const History& history) {
  std::vector<Timeline> timelines = history.timelines;
  const bool is_restoring =
      history.last_restore.source && RecordedClusterId(cluster, history).empty();
  if (is_restoring && !timelines.empty()) timelines.pop_back();
  return timelines;
}

std::string CurrentTimelineId(const api::EtcdCluster& cluster) {
  return CurrentTimelineId(HistoryOf(cluster));
}

std::string CurrentTimelineId(const History& history) {
  return NewestId(history.timelines);
}

std::optional<api::Time> BranchTimeOf(const api::EtcdCluster& cluster) {
  return BranchTimeOf(HistoryOf(cluster));
}

std::optional<api::Time> BranchTimeOf(const History& history) {
  return history.timelines.empty() ? history.recovered_at
                                   : api::ParseTime(history.timelines.back().start);
}

void StartTimeline(History& history, const std::string& uid, Timeline next, api::Time now) {
  std::vector<Timeline>& timelines = history.timelines;
  if (!history.position.IsHandedOver()) history.position.closing.reset();
  next.parent = NewestId(timelines);
  // Readers order timelines by their start, and the last one may be from a site whose clock is
  // ahead.
  const auto previous = timelines.empty() ? std::nullopt : api::ParseTime(timelines.back().start);
  next.start = api::FormatTime(previous >= now ? *previous + std::chrono::seconds(1) : now);
  // The UID keeps the IDs of two copies of one cluster apart.
  const std::string digest = Sha256::Of(uid + backup_contract::FormatTimeline(next));
  next.id = ToHex(std::string_view(digest).substr(0, kTimelineIdBytes));
  timelines.push_back(std::move(next));
  if (timelines.size() > kTimelinesMax) timelines.erase(timelines.begin());
}

void StartRecoveryTimeline(History& history, const std::string& uid, const std::string& cluster_id,
                           api::Time now) {
  history.recovered_at = now;
  const std::vector<Timeline>& timelines = history.timelines;
  const bool exists = history.old_members.since && !timelines.empty() &&
                      timelines.back().cause == backup_contract::kCauseQuorumRecovery &&
                      api::ParseTime(timelines.back().start) >= history.old_members.since;
  if (!exists)
    StartTimeline(history, uid,
                  {.cause = backup_contract::kCauseQuorumRecovery,
                   .parent_cluster = cluster_id,
                   .fork_timeline = NewestId(timelines),
                   .fork_cluster = cluster_id},
                  now);
}

void StartUndoRecoveryTimeline(History& history, const std::string& uid,
                               const std::string& cluster_id, api::Time now) {
  Timeline next{.cause = kCauseUndoRecovery, .parent_cluster = cluster_id};
  for (const Timeline& timeline : history.timelines) {
    if (timeline.cause != backup_contract::kCauseQuorumRecovery &&
        timeline.cause != kCauseUndoRecovery)
      continue;
    next.fork_timeline = timeline.parent;
    next.fork_cluster = cluster_id;
  }
  history.recovered_at = now;
  StartTimeline(history, uid, std::move(next), now);
}

std::optional<std::int64_t> RevisionsSince(const std::vector<Timeline>& timelines,
                                           std::int64_t newest, const std::string& timeline,
                                           std::int64_t revision) {
  std::int64_t count = 0;
  std::string current = NewestId(timelines);
  for (auto fork = timelines.rbegin(); fork != timelines.rend() && current != timeline; ++fork) {
    if (fork->id != current) continue;
    if (fork->start_revision == 0 || newest < fork->start_revision) return std::nullopt;
    count += newest - fork->start_revision;
    newest = fork->branch_revision;
    current = fork->source_timeline;
  }
  if (current != timeline || newest < revision) return std::nullopt;
  return count + newest - revision;
}

}  // namespace quorate::op::model
