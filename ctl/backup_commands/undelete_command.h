// UndeleteCommand: `quoratectl backup undelete`, and the note with which listings point to it.
#pragma once

#include <memory>
#include <string>

#include "ctl/backup_commands/backup_run.h"

namespace quorate::ctl::backup_commands {

cli::Command UndeleteCommand(const std::shared_ptr<BackupFlags>& flags);

// For a listing of this folder that has found no backup. Returns whether the bucket has deleted
// ones, which it also writes to stderr.
bool NoteDeletedBackups(cli::Session& session, const backup::objectstore::ObjectStore& store,
                        const std::string& folder);

}  // namespace quorate::ctl::backup_commands
