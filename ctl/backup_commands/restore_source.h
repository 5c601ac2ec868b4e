// FindSource: resolves a command's location and restore target to a backup and archive segments.
//
// Thread: one.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "backup/restore/source.h"
#include "backup/snapshot/catalog.h"
#include "ctl/backup_commands/backup_run.h"
#include "ctl/backup_commands/second_store.h"

namespace quorate::ctl::backup_commands {

// RestoreTargetFlags: the point to restore to. Without any, the backup is restored as it is.
struct RestoreTargetFlags {
  std::int64_t revision = 0;
  std::string time{};
  std::string timeline{};
  bool newest = false;
};

std::vector<cli::Flag> FlagsOf(RestoreTargetFlags& target);

using OpenStore = std::function<Result<std::unique_ptr<backup::objectstore::ObjectStore>>()>;
// Null if there are so few segments that one handle is quicker.
Result<std::unique_ptr<backup::archive::StorePool>> OpenFetchPool(const OpenStore& open,
                                                                  std::size_t segments);

using backup::restore::Source;
using ReportFields = std::vector<std::pair<std::string, std::string>>;

Result<backup::archive::RestoreTarget> ParseRestoreTarget(const BackupRun& run,
                                                          const RestoreTargetFlags& flags);
// The options borrow `found`.
Result<backup::restore::SourceOptions> MakeSourceOptions(const BackupRun& run,
                                                         const FoundStore& found);
Result<Source> FindSource(BackupRun& run, cli::Session& session, const FoundStore& found,
                          const RestoreTargetFlags& wanted);

// The contents of the operator's target cluster; empty if none is set, or it may not be listed.
Result<backup::archive::StoreContents> ReadTargetCluster(const BackupRun& run,
                                                         backup::objectstore::ObjectStore& store);
// The report fields for the end of a range.
ReportFields NewerDataFields(const backup::archive::RecoveryRange& range);
// The same for the target cluster's newest restore point; empty if it is not newer than `source`.
ReportFields NewerDataFields(const BackupRun& run, const backup::archive::StoreContents& target,
                             const Source& source);

// For the origin of the restored cluster; see backup_contract::kRestoredStateField.
ReportFields StateFields(const BackupRun& run, const backup::archive::StoreContents& target,
                         const backup::restore::Source& source);

}  // namespace quorate::ctl::backup_commands
