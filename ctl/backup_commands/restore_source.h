// FindSource: resolves a command's location and restore target to a backup and archive segments.
//
// Thread: one.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "backup/restore/archive_history.h"
#include "backup/snapshot/catalog.h"
#include "ctl/backup_commands/backup_run.h"
#include "ctl/backup_commands/second_store.h"

namespace quorate::ctl::backup_commands {

// RestoreTargetFlags: the point to restore to. Without any, the backup is restored as it is.
struct RestoreTargetFlags {
  std::int64_t revision = 0;
  std::string time{};
  std::string timeline{};

  bool given() const { return revision != 0 || !time.empty(); }
};

std::vector<cli::Flag> FlagsOf(RestoreTargetFlags& target);

using OpenStore = std::function<Result<std::unique_ptr<backup::objectstore::ObjectStore>>()>;
// Null if there are so few segments that one handle is quicker.
Result<std::unique_ptr<backup::archive::StorePool>> OpenFetchPool(const OpenStore& open,
                                                                  std::size_t segments);

// Source: the data that a restore reads.
struct Source {
  backup::snapshot::Entry entry;
  std::unique_ptr<backup::restore::ArchivedHistory> later;  // null: only the backup

  // The manifest for the report: that of the backup, with the restored revision and timeline.
  backup::snapshot::Manifest Restored() const;
  // "LOCATION and its archive up to revision 42 of ..."
  std::string Describe() const;
};

Result<Source> FindSource(BackupRun& run, cli::Session& session, const FoundStore& found,
                          const BackupFlags& flags, const RestoreTargetFlags& wanted);

// Returns the report fields that describe a restore point of the operator's target cluster that is
// newer than `source`. Empty if no target cluster is set, or it has no newer restore point.
Result<std::vector<std::pair<std::string, std::string>>> NewerDataFields(
    BackupRun& run, cli::Session& session, backup::objectstore::ObjectStore& store,
    const Source& source);

}  // namespace quorate::ctl::backup_commands
