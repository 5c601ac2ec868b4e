// ArchiveCommands: `quoratectl backup archive`, `ranges`, `catalog` and `save-manifests`.
#pragma once

#include <memory>

#include "backup/archive/archive_object.h"
#include "ctl/backup_commands/backup_run.h"

namespace quorate::ctl::backup_commands {

// Finds the keys of encrypted segments. Borrows the session's disk.
backup::archive::FindKey KeysOf(cli::Session& session, const BackupFlags& flags);

cli::Command ArchiveCommand(const std::shared_ptr<BackupFlags>& flags);  // runs the archiver
cli::Command RangesCommand(const std::shared_ptr<BackupFlags>& flags);   // lists recovery ranges
cli::Command CatalogCommand(const std::shared_ptr<BackupFlags>& flags);  // those, and the backups
cli::Command SaveManifestsCommand(const std::shared_ptr<BackupFlags>& flags);

}  // namespace quorate::ctl::backup_commands
