#include "backup/legacy/stop_guesses.h"

#include "backup/contract/resolution.h"
#include "backup/legacy/use_count.h"

namespace quorate::backup::restore {
namespace {

// The archiver and scheduled backups still run between the closing and the stop of the pods.
constexpr std::chrono::minutes kStopDurationMax{5};

snapshot::ArchiveTime TimeOrNever(const std::string& text) {
  const auto time = snapshot::ParseArchiveTime(text);
  return time.ok() ? *time : snapshot::ArchiveTime::max();
}

bool StartsAt(const backup_contract::Timeline& record, const backup_contract::Closing& closing) {
  return record.source_timeline == closing.timeline && record.branch_revision == closing.revision &&
         (record.source_cluster.empty() || record.source_cluster == closing.cluster_id);
}

std::set<std::string> FirstTimelinesOf(const archive::StoreContents& contents, const Move& move) {
  std::set<std::string> with_receipt;
  std::set<std::string> likely;
  for (const snapshot::StoredTimeline& timeline : contents.timelines) {
    const bool starts_there = StartsAt(timeline.record, move.source.closing);
    if (starts_there && !move.has_offer) likely.insert(timeline.id);
    for (const backup_contract::HandoverReceipt& receipt : move.state.receipts) {
      if (receipt.folder == timeline.folder &&
          (starts_there ||
           snapshot::LiveTimeline(contents.timelines, receipt.folder).id == timeline.id))
        with_receipt.insert(timeline.id);
      // The target was re-created on its volumes before it had stored anything.
      if (starts_there && timeline.start >= TimeOrNever(receipt.time) &&
          snapshot::FolderAbove(receipt.folder) == snapshot::FolderAbove(timeline.folder))
        likely.insert(timeline.id);
    }
  }
  return with_receipt.empty() ? likely : with_receipt;
}

}  // namespace

bool SeemsReopened(const snapshot::StoredClosing& record, snapshot::ArchiveTime latest) {
  legacy::NoteUse();
  return latest - kStopDurationMax > TimeOrNever(record.closing.time);
}

bool SeemsToStartAfter(const snapshot::StoredTimeline& timeline,
                       const snapshot::StoredClosing& record) {
  legacy::NoteUse();
  return timeline.start > TimeOrNever(record.closing.time);
}

std::set<std::string> InferDescendants(const archive::StoreContents& contents, const Move& move) {
  legacy::NoteUse();
  std::set<std::string> timelines = FirstTimelinesOf(contents, move);
  std::set<std::string> folders;
  for (std::size_t known = 0; known != timelines.size();) {
    known = timelines.size();
    for (const snapshot::StoredTimeline& timeline : contents.timelines) {
      if (!timelines.contains(timeline.id) && !timelines.contains(timeline.record.parent) &&
          !timelines.contains(timeline.record.source_timeline))
        continue;
      timelines.insert(timeline.id);
      folders.insert(timeline.folder);
    }
  }
  return folders;
}

bool SeemsStopped(snapshot::ArchiveTime archive_end, snapshot::ArchiveTime now) {
  legacy::NoteUse();
  return archive_end <= now - backup_contract::kArchiverSilenceMax;
}

}  // namespace quorate::backup::restore
