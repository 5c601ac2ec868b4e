#include "operator/model/timeline.h"

#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "operator/model/former_members.h"

namespace quorate::op::model {
namespace {

using backup_contract::Timeline;

constexpr const char* kCauseUndo = "Undo";
constexpr const char* kCauseUndoRecovery = "UndoRecovery";
constexpr std::size_t kTimelinesMax = 16;  // the backup store keeps the older ones
constexpr std::size_t kTimelineIdBytes = 6;

AnnotationChanges Branch(const api::EtcdCluster& cluster, Timeline next, api::Time now) {
  next.parent = CurrentTimelineId(cluster);
  next.start = api::FormatTime(now);
  // The UID keeps the IDs of two copies of one cluster apart.
  const std::string digest = Sha256::Of(cluster.meta.uid + backup_contract::FormatTimeline(next));
  next.id = ToHex(std::string_view(digest).substr(0, kTimelineIdBytes));
  std::vector<Timeline> timelines = TimelinesOf(cluster);
  timelines.push_back(std::move(next));
  if (timelines.size() > kTimelinesMax) timelines.erase(timelines.begin());
  return {{std::string(kAnnotationTimelines), backup_contract::FormatTimelines(timelines)}};
}

}  // namespace

std::vector<Timeline> TimelinesOf(const api::EtcdCluster& cluster) {
  const auto found = cluster.meta.annotations.find(std::string(kAnnotationTimelines));
  if (found == cluster.meta.annotations.end()) return {};
  auto timelines = backup_contract::ParseTimelines(found->second);
  return timelines.ok() ? *std::move(timelines) : std::vector<Timeline>();
}

std::string CurrentTimelineId(const api::EtcdCluster& cluster) {
  const std::vector<Timeline> timelines = TimelinesOf(cluster);
  return timelines.empty() ? backup_contract::kInitialTimeline : timelines.back().id;
}

std::optional<api::Time> BranchTimeOf(const api::EtcdCluster& cluster) {
  const std::vector<Timeline> timelines = TimelinesOf(cluster);
  return timelines.empty() ? RecoveredAt(cluster) : api::ParseTime(timelines.back().start);
}

AnnotationChanges BranchForRestore(const api::EtcdCluster& cluster, const RestoreOrder& order,
                                   api::Time now) {
  return Branch(cluster,
                {.cause = order.source ? backup_contract::kCauseRestore : kCauseUndo,
                 .branch_revision = order.source_revision,
                 .source = order.source_path},
                now);
}

AnnotationChanges BranchForBootstrap(const api::EtcdCluster& cluster, const std::string& source,
                                     api::Time now) {
  if (!TimelinesOf(cluster).empty()) return {};
  return Branch(cluster, {.cause = backup_contract::kCauseRestore, .source = source}, now);
}

AnnotationChanges BranchForRecovery(const api::EtcdCluster& cluster, api::Time now) {
  const std::vector<Timeline> timelines = TimelinesOf(cluster);
  const std::optional<api::Time> began = FormerMembersOf(cluster).since;
  if (began && !timelines.empty() &&
      timelines.back().cause == backup_contract::kCauseQuorumRecovery &&
      api::ParseTime(timelines.back().start) >= began) {
    return {};
  }
  return Branch(cluster, {.cause = backup_contract::kCauseQuorumRecovery}, now);
}

AnnotationChanges BranchForUndoOfRecovery(const api::EtcdCluster& cluster, api::Time now) {
  return Branch(cluster, {.cause = kCauseUndoRecovery}, now);
}

}  // namespace quorate::op::model
