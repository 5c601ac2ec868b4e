// FindSource: the backup that a command names, and the archive up to the moment that it names.
//
// Thread: one.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "backup/archive_history.h"
#include "backup/catalog.h"
#include "commands/backup_run.h"
#include "commands/second_store.h"

namespace quorate::commands {

// MomentFlags: to which moment a restore returns; without any, to that of the backup.
struct MomentFlags {
  std::int64_t revision = 0;
  std::string time{};
  std::string timeline{};

  bool given() const { return revision != 0 || !time.empty(); }
};

std::vector<Flag> FlagsOf(MomentFlags& moment);

// Source: what a restore is made of.
struct Source {
  backup::Entry entry;
  std::unique_ptr<backup::ArchivedHistory> later;  // null: only the backup

  // The manifest for the report: that of the backup, with the restored revision and timeline.
  backup::Manifest Restored() const;
  // "LOCATION and its archive up to revision 42 of ..."
  std::string Describe() const;
};

Result<Source> FindSource(BackupRun& run, Session& session, const FoundStore& found,
                          const BackupFlags& flags, const MomentFlags& wanted);

// The report's fields about a later restore point than `source` of the cluster that the operator
// names as the target; empty: it names none, or there is none.
Result<std::vector<std::pair<std::string, std::string>>> NewerDataFields(
    BackupRun& run, Session& session, objectstore::ObjectStore& store, const Source& source);

}  // namespace quorate::commands
