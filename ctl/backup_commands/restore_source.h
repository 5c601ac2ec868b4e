// FindSource: the backup that a command names, and the archive up to the moment that it names.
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

// RestoreTargetFlags: to which moment a restore returns; without any, to that of the backup.
struct RestoreTargetFlags {
  std::int64_t revision = 0;
  std::string time{};
  std::string timeline{};

  bool given() const { return revision != 0 || !time.empty(); }
};

std::vector<cli::Flag> FlagsOf(RestoreTargetFlags& target);

// Source: what a restore is made of.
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

// The report's fields about a later restore point than `source` of the cluster that the operator
// names as the target; empty: it names none, or there is none.
Result<std::vector<std::pair<std::string, std::string>>> NewerDataFields(
    BackupRun& run, cli::Session& session, backup::objectstore::ObjectStore& store,
    const Source& source);

}  // namespace quorate::ctl::backup_commands
