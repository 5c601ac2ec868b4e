// Source: the backup and the archived changes that a restore reads, and Resolve, which tells what
// a restore would give.
//
// Ownership: a Source borrows the store.
// Thread: one.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "backup/archive/store_query.h"
#include "backup/contract/resolution.h"
#include "backup/restore/archive_history.h"

namespace quorate::backup::restore {

struct SourceOptions {
  codec::Keys keys;
  archive::QueryOptions query{};  // is_usable follows from `keys`
  // Makes a pool for fetching this many segments. It may be empty, or return null.
  std::function<Result<std::unique_ptr<archive::StorePool>>(std::size_t segments)> make_pool{};
};

struct Source {
  snapshot::Entry entry;        // unlocked
  std::string timeline;         // of the restored state
  snapshot::ArchiveTime until;  // without `later`, the state has every write up to this time
  std::unique_ptr<ArchivedHistory> later{};  // null: only the backup
  std::string warning{};                     // why the user might expect newer data
  std::string folder{};                      // of the timeline; empty: that of the backup
  std::string cluster_id{};                  // the same
  archive::TimelineRecords records{};

  // The manifest for the report: that of the backup, with the restored revision, timeline and
  // cluster ID.
  snapshot::Manifest Restored() const;
  backup_contract::FolderPosition State() const;  // REQUIRES: it is no plain file.
  // "LOCATION and its archive up to revision 42 of ..."
  std::string Describe() const;
};

// Without a target, `location` is as for snapshot::Find, but `latest` does not skip a damaged
// manifest. With one, it is as for archive::PlanRestore.
Result<Source> OpenSource(objectstore::ObjectStore& store, const std::string& location,
                          const archive::RestoreTarget& target, const SourceOptions& options);

struct Resolved {
  backup_contract::Resolution resolution;
  std::string folder{};                 // of the first point's timeline
  std::vector<std::string> ancestry{};  // that folder, and those that its data comes from
  std::string original{};               // see archive::Lineage
};

// The answer of `backup resolve`. Errors: the store's; anything else is an obstacle.
Result<Resolved> Resolve(objectstore::ObjectStore& store, const std::string& folder,
                         const archive::RestoreTarget& target, const SourceOptions& options);

}  // namespace quorate::backup::restore
