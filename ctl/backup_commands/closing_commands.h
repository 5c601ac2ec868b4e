// Closing commands: `backup close`, `backup handover`, and the target's side of a handover.
//
// Thread: one.
#pragma once

#include <memory>

#include "ctl/backup_commands/restore_source.h"

namespace quorate::ctl::backup_commands {

cli::Command CloseCommand(const std::shared_ptr<BackupFlags>& flags);
cli::Command HandoverCommand(const std::shared_ptr<BackupFlags>& flags);

// FindSource for `restore --newest` with a handover. It waits for the offer, and makes the restore
// store its receipt. `restore` then borrows the session and the store.
Result<Source> FindHandoverSource(BackupRun& run, cli::Session& session, const FoundStore& found,
                                  const RestoreTargetFlags& wanted,
                                  backup::offline::RestoreOptions& restore);

}  // namespace quorate::ctl::backup_commands
