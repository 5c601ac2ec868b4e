#include "backup/archive/close_timeline.h"

#include <algorithm>

#include "backup/archive/store_query.h"
#include "backup/contract/failure.h"
#include "backup/snapshot/closings.h"
#include "backup/snapshot/object_names.h"

namespace quorate::backup::archive {
namespace {

constexpr std::chrono::milliseconds kArchivePollInterval{500};

// Where a store has the closed revision.
enum class ClosedState : std::uint8_t {
  kMissing,
  kAwaitsArchiver,
  kInEarlierFolder,  // the cluster has had no writes since it adopted its volumes
  kInOwnFolder,
};

Result<bool> HasFinalBackup(objectstore::ObjectStore& store,
                            const backup_contract::Closing& closing) {
  if (closing.backup.empty()) return false;
  const auto entry = snapshot::Find(store, closing.backup);
  if (!entry.ok() && entry.error().code != Code::kNotFound) return entry.error();
  if (!entry.ok() || entry->manifest.last() != closing.revision) return false;
  const auto head = store.Head(entry->location + "/" + std::string(snapshot::kSnapshotName));
  if (!head.ok() && head.error().code != Code::kNotFound) return head.error();
  return head.ok();
}

Result<ClosedState> FindClosedState(objectstore::ObjectStore& store, const CloseOptions& options) {
  const backup_contract::Closing& closing = options.closing;
  QueryOptions query;
  query.timelines = options.timelines;
  query.origin = options.origin;
  query.uids.emplace_back(snapshot::NameIn(options.folder));
  StoreContents contents = TRY(ReadCatalog(store, snapshot::FolderAbove(options.folder), query));
  contents.foreign.clear();
  const bool is_archived = std::ranges::any_of(contents.lines, [&](const ArchiveLine& line) {
    return line.folder == options.folder && line.timeline == closing.timeline;
  });
  ClosedState state = is_archived ? ClosedState::kAwaitsArchiver : ClosedState::kMissing;
  for (const RecoveryRange& range : FindRecoveryRanges(contents)) {
    if (range.timeline != closing.timeline || range.first > closing.revision ||
        range.last < closing.revision)
      continue;
    if (range.folder == options.folder) return ClosedState::kInOwnFolder;
    if (range.cluster_id == closing.cluster_id) state = ClosedState::kInEarlierFolder;
  }
  return state;
}

Result<ClosedState> AwaitClosedState(objectstore::ObjectStore& store, const io::Clock& clock,
                                     const CloseOptions& options) {
  constexpr std::chrono::seconds kLimit{backup_contract::kCloseWaitSeconds};
  const auto deadline = clock.Now() + kLimit;
  for (auto polls_left = kLimit / kArchivePollInterval;; --polls_left) {
    const ClosedState state = TRY(FindClosedState(store, options));
    if (state != ClosedState::kAwaitsArchiver) return state;
    if (polls_left == 0 || clock.Now() >= deadline || options.wait(kArchivePollInterval))
      return ClosedState::kMissing;
  }
}

}  // namespace

Status CloseTimeline(objectstore::ObjectStore& store, const io::Clock& clock,
                     const CloseOptions& options) {
  const backup_contract::Closing& closing = options.closing;
  std::optional<snapshot::HandoverRecords> handover;
  if (!closing.handover.empty()) {
    handover = TRY(snapshot::HandoverRecords::Open(store, snapshot::FolderAbove(options.folder),
                                                   closing.handover));
  }
  const snapshot::StoredClosing record{
      options.folder, closing,
      backup_contract::MakePosition(options.timelines, closing.timeline, closing.cluster_id,
                                    closing.revision)};
  TRY(snapshot::StoreOrigin(store, options.origin));
  TRY(snapshot::StoreClosing(store, record));
  const std::string revision = "revision " + std::to_string(closing.revision);
  const bool has_backup = TRY(HasFinalBackup(store, closing));
  ClosedState state = snapshot::FolderAbove(closing.backup) == options.folder
                          ? ClosedState::kInOwnFolder
                          : ClosedState::kInEarlierFolder;
  if (!has_backup) state = TRY(AwaitClosedState(store, clock, options));
  if (state == ClosedState::kMissing) {
    return failure::NotFound("the closing is stored, but no backup or archive in " +
                             store.AddressOf(options.folder) + " restores " + revision);
  }
  // The record of a timeline that cannot be restored would make `restore --newest` fail.
  if (state == ClosedState::kInOwnFolder)
    TRY(snapshot::RecordTimelines(store, options.folder, options.timelines));
  if (!handover || closing.backup.empty()) return {};
  if (has_backup) return handover->Offer(record);
  return failure::NotFound(handover->Describe() +
                           " is not offered: " + store.AddressOf(closing.backup) +
                           " is not a complete backup of " + revision);
}

}  // namespace quorate::backup::archive
