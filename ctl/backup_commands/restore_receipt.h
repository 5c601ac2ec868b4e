// Restore receipt: the record in the backup store that an EtcdRestore was approved to run.
//
// An EtcdRestore that is re-applied from Git has no status, and its cluster may be new as well.
// Only the store still knows that it ran. The operator identifies the receipt with environment
// variables (backup/contract). A receipt is written once: {"uid": UID, "time": RFC 3339}.
//
// Thread: one.
#pragma once

#include <string>

#include "backup/objectstore/object_store.h"
#include "ctl/backup_commands/backup_run.h"
#include "ctl/cli/session.h"

namespace quorate::ctl::backup_commands {

// Finishes a successful run. If a different EtcdRestore object wrote the receipt, its time is added
// to the report. If there is no receipt and the restore is approved, writes one. Without the
// variables, this is run.Done(report).
//
// A restore must also work with read-only or partial access to the store. So only an unavailable
// store fails the run; other errors are warnings on stderr.
cli::Exit DoneWithReceipt(BackupRun& run, cli::Session& session,
                          backup::objectstore::ObjectStore& store, const std::string& report);

}  // namespace quorate::ctl::backup_commands
