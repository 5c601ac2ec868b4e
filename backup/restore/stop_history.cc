#include "backup/restore/stop_history.h"

#include <algorithm>
#include <iterator>

#include "backup/archive/store_positions.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::restore {
namespace {

// The archiver and scheduled backups still run between the closing and the stop of the pods.
constexpr std::chrono::minutes kStopDurationMax{5};

Status IgnoreDenial(const Status& read) {
  return read.ok() || read.error().code == Code::kPermissionDenied ? Status() : read;
}

snapshot::ArchiveTime TimeOrNever(const std::string& text) {
  const auto time = snapshot::ParseArchiveTime(text);
  return time.ok() ? *time : snapshot::ArchiveTime::max();
}

bool StartsAt(const backup_contract::Timeline& record, const backup_contract::Closing& closing) {
  return record.source_timeline == closing.timeline && record.branch_revision == closing.revision &&
         (record.source_cluster.empty() || record.source_cluster == closing.cluster_id);
}

}  // namespace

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
  const Latest latest = LatestOn(record.closing.timeline, record.closing.cluster_id);
  return HasContinued(record) || latest.time - kStopDurationMax > TimeOrNever(record.closing.time);
}

std::set<std::string> StopHistory::FirstTimelinesOf(const Move& move) const {
  std::set<std::string> with_receipt;
  std::set<std::string> likely;
  for (const snapshot::StoredTimeline& timeline : contents_.timelines) {
    const bool starts_there = StartsAt(timeline.record, move.source.closing);
    if (starts_there && !move.has_offer) likely.insert(timeline.id);
    for (const backup_contract::HandoverReceipt& receipt : move.state.receipts) {
      if (receipt.folder == timeline.folder &&
          (starts_there ||
           snapshot::LiveTimeline(contents_.timelines, receipt.folder).id == timeline.id))
        with_receipt.insert(timeline.id);
      // The target was re-created on its volumes before it had stored anything.
      if (starts_there && timeline.start >= TimeOrNever(receipt.time) &&
          snapshot::FolderAbove(receipt.folder) == snapshot::FolderAbove(timeline.folder))
        likely.insert(timeline.id);
    }
  }
  return with_receipt.empty() ? likely : with_receipt;
}

std::set<std::string> StopHistory::DescendantsOf(const Move& move) const {
  std::set<std::string> timelines = FirstTimelinesOf(move);
  std::set<std::string> folders;
  for (std::size_t known = 0; known != timelines.size();) {
    known = timelines.size();
    for (const snapshot::StoredTimeline& timeline : contents_.timelines) {
      if (!timelines.contains(timeline.id) && !timelines.contains(timeline.record.parent) &&
          !timelines.contains(timeline.record.source_timeline))
        continue;
      timelines.insert(timeline.id);
      folders.insert(timeline.folder);
    }
  }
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
      return targets.contains(timeline.folder) && timeline.start > TimeOrNever(record.closing.time);
    };
    return targets.contains(record.folder) && record.closing.handover.empty() &&
           !HasReopened(record) && backup_contract::Contains(position, record.position) &&
           std::ranges::none_of(contents_.timelines, starts_later);
  });
}

}  // namespace quorate::backup::restore
