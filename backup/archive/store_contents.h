// StoreContents: the backups, archive lines and timelines below a folder, from one listing.
//
// Every backup and line in it is assigned to one timeline. Restores, segment retention and the
// recovery ranges are all computed from it, so they agree on that assignment.
//
// Thread: one.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "backup/archive/archive_catalog.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/closings.h"
#include "backup/snapshot/origin_records.h"
#include "backup/snapshot/timeline.h"

namespace quorate::backup::archive {

struct StoreContents {
  std::vector<snapshot::Entry> entries{};  // oldest first
  std::vector<ArchiveLine> lines{};
  snapshot::Timelines timelines{};
  std::set<std::string> damaged{};                  // see snapshot::FindDamaged
  std::vector<snapshot::StoredClosing> closings{};  // also those of clusters that have reopened
  // Folders of other clusters. They count only as far as a timeline was forked from them.
  std::set<std::string> foreign{};
  std::string current{};   // the folder of the cluster that asks; empty: unknown
  std::string moved_to{};  // a second NAMESPACE/NAME whose folders belong to the same cluster
  snapshot::FolderOrigins origins{};

  // nullptr for a folder of a release before 0.7, and for one that is not among the contents.
  const backup_contract::FolderOrigin* OriginOf(const std::string& folder) const;
  bool PredatesOrigins(const std::string& folder) const;  // it has data, but no origin
  bool HasRecord(const std::string& timeline) const;
};

struct ContentsOptions {
  bool with_backups = true;           // false: no manifest is read, and there are no entries
  std::function<bool()> cancelled{};  // returning true aborts the listing with kCancelled
};

// folder: "" for the whole store. Errors: the store's.
Result<StoreContents> ReadContents(objectstore::ObjectStore& store, const std::string& folder,
                                   const ContentsOptions& options = {});

// The folders that have a backup, a line, a timeline or an origin. Pure.
std::set<std::string> FoldersOf(const StoreContents& contents);

// Flags the segments in contents.damaged. Pure.
void MarkDamagedSegments(StoreContents& contents);

// Sets the timeline of each entry. Pure.
void AssignTimelines(std::vector<snapshot::Entry>& entries, const snapshot::Timelines& timelines);

// Sets the timeline of each line. An archiver that does not know about a branch continues its line,
// so a line that spans the start of a timeline is split there into parts with the same path. Pure.
std::vector<ArchiveLine> SplitByTimeline(std::vector<ArchiveLine> lines,
                                         const snapshot::Timelines& timelines);

// The line to which a backup belongs; nullptr: it has no archive. Pure.
const ArchiveLine* LineOf(const std::vector<ArchiveLine>& lines, const snapshot::Entry& entry);

}  // namespace quorate::backup::archive
