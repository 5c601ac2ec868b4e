#include "backup/restore/stop_history.h"

#include <algorithm>
#include <iterator>

#include "backup/archive/store_positions.h"
#include "backup/legacy/stop_guesses.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::restore {
namespace {

Status IgnoreDenial(const Status& read) {
  return read.ok() || read.error().code == Code::kPermissionDenied ? Status() : read;
}

}  // namespace

bool HasHandover(const backup_contract::FolderOrigin& origin, const std::string& source,
                 const std::string& handover) {
  return std::ranges::any_of(origin.ancestors, [&](const backup_contract::FolderPosition& entry) {
    return entry.handover == handover && snapshot::FolderAbove(entry.folder) == source;
  });
}

Result<StopHistory> StopHistory::Read(objectstore::ObjectStore& store,
                                      std::vector<std::string> names) {
  StopHistory history;
  std::set<std::string> seen;
  while (!names.empty()) {
    const std::string name = std::move(names.back());
    names.pop_back();
    if (!objectstore::CheckKey(name).ok() || !seen.insert(name).second) continue;
    TRY(IgnoreDenial(history.AddRecords(store, name)));
    for (const Move& move : history.moves_) {
      for (const auto& receipt : move.state.receipts)
        names.push_back(snapshot::FolderAbove(receipt.folder));
    }
  }
  if (history.closings_.empty() && history.moves_.empty()) return history;
  // Of two closings that the store cannot tell apart, the later one counts.
  std::ranges::stable_sort(history.closings_, {},
                           [](const auto& record) { return record.closing.revision; });
  for (const std::string& name : seen) TRY(IgnoreDenial(history.AddContents(store, name)));
  return history;
}

Status StopHistory::AddRecords(objectstore::ObjectStore& store, const std::string& name) {
  auto handovers = TRY(snapshot::ReadHandovers(store, name));
  for (const auto& [id, handover] : handovers) {
    if (handover.offer) moves_.push_back({*handover.offer, true, handover.state});
  }
  for (const snapshot::StoredClosing& record : TRY(snapshot::ReadClosings(store, name))) {
    closings_.push_back(record);
    if (record.closing.handover.empty()) continue;
    const snapshot::Handover& handover = handovers[record.closing.handover];
    if (!handover.offer) moves_.push_back({record, false, handover.state});
  }
  return {};
}

Status StopHistory::AddContents(objectstore::ObjectStore& store, const std::string& name) {
  archive::StoreContents more = TRY(archive::ReadContents(store, name));
  std::ranges::move(more.entries, std::back_inserter(contents_.entries));
  std::ranges::move(more.lines, std::back_inserter(contents_.lines));
  contents_.origins.merge(more.origins);
  std::ranges::move(more.timelines, std::back_inserter(contents_.timelines));
  return {};
}

std::vector<Move> StopHistory::StandingMoves() const {
  std::vector<Move> moves = moves_;
  std::erase_if(moves, [&](const Move& move) {
    return (move.state.withdrawn && move.state.receipts.empty()) || HasContinued(move.source);
  });
  // Each target starts above the revisions of its source.
  std::ranges::sort(moves, std::greater(),
                    [](const Move& move) { return move.source.closing.revision; });
  return moves;
}

// A cluster that is re-created on its volumes continues the timeline in another folder.
StopHistory::Latest StopHistory::LatestOn(const std::string& timeline,
                                          const std::string& cluster_id) const {
  Latest latest;
  const auto add = [&](const std::string& cluster, const std::string& id, Latest state) {
    if (id != timeline || (!cluster_id.empty() && cluster != cluster_id)) return;
    latest = {std::max(latest.revision, state.revision), std::max(latest.time, state.time)};
  };
  for (const snapshot::Entry& entry : contents_.entries)
    add(entry.manifest.cluster_id, entry.timeline,
        {entry.manifest.last(), snapshot::CreatedAt(entry)});
  for (const archive::ArchiveLine& line : contents_.lines)
    add(ToHex(line.cluster), line.timeline, {line.last(), line.end()});
  return latest;
}

bool StopHistory::HasContinued(const snapshot::StoredClosing& record) const {
  const std::string& timeline = record.closing.timeline;
  return LatestOn(timeline, record.closing.cluster_id).revision > record.closing.revision ||
         snapshot::TimelineOf(contents_.timelines, record.folder, timeline,
                              snapshot::ArchiveTime::max()) != timeline;
}

bool StopHistory::HasReopened(const snapshot::StoredClosing& record) const {
  const auto has_reopened = [&](const auto& stored) {
    const backup_contract::FolderOrigin& origin = stored.second;
    return (origin.folder == record.folder || IsNamedIn(origin.ancestors, record.folder)) &&
           origin.reopened >= record.closing.time;
  };
  if (HasContinued(record) || std::ranges::any_of(contents_.origins, has_reopened)) return true;
  return contents_.OriginOf(record.folder) == nullptr &&
         SeemsReopened(record, LatestOn(record.closing.timeline, record.closing.cluster_id).time);
}

std::set<std::string> StopHistory::DescendantsOf(const Move& move) const {
  std::set<std::string> folders;
  bool is_recorded = true;
  for (const snapshot::StoredTimeline& timeline : contents_.timelines) {
    const backup_contract::FolderOrigin* const origin = contents_.OriginOf(timeline.folder);
    is_recorded &= origin != nullptr;
    if (origin != nullptr && HasHandover(*origin, snapshot::FolderAbove(move.source.folder),
                                         move.source.closing.handover))
      folders.insert(timeline.folder);
  }
  if (!is_recorded) folders.merge(InferDescendants(contents_, move));
  return folders;
}

bool StopHistory::HasTargetStopped(const Move& move,
                                   const backup_contract::Position& position) const {
  std::set<std::string> targets = DescendantsOf(move);
  std::erase_if(targets, [&](const std::string& folder) {
    return snapshot::FolderAbove(folder) == snapshot::FolderAbove(move.source.folder);
  });
  for (const std::string& folder : targets) {
    const std::string live = snapshot::LiveTimeline(contents_.timelines, folder).id;
    if (LatestOn(live, "").revision > archive::LastInherited(position, live, "")) return false;
  }
  return std::ranges::any_of(closings_, [&](const snapshot::StoredClosing& record) {
    const auto starts_later = [&](const snapshot::StoredTimeline& timeline) {
      if (!targets.contains(timeline.folder)) return false;
      const backup_contract::FolderOrigin* const origin = contents_.OriginOf(timeline.folder);
      if (origin == nullptr) return SeemsToStartAfter(timeline, record);
      return IsNamedIn(origin->ancestors, record.folder) &&
             archive::LastInherited(record.position, timeline.id, "") == 0 &&
             timeline.id == snapshot::LiveTimeline(contents_.timelines, timeline.folder).id;
    };
    return targets.contains(record.folder) && record.closing.handover.empty() &&
           !HasReopened(record) && backup_contract::Contains(position, record.position) &&
           std::ranges::none_of(contents_.timelines, starts_later);
  });
}

}  // namespace quorate::backup::restore
