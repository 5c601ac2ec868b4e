// Restore receipt: the record in the backup store that an EtcdRestore was approved to run.
//
// An EtcdRestore that is applied again from Git has no status, and its cluster may be new as well.
// Only the store still knows that it ran. The operator names the receipt by variables
// (backup/contract/contract.h). A receipt is written once: {"uid": UID, "time": RFC 3339}.
//
// Thread: one.
#pragma once

#include <string>

#include "backup/objectstore/object_store.h"
#include "ctl/backup_commands/backup_run.h"
#include "ctl/cli/session.h"

namespace quorate::ctl::backup_commands {

// Ends a successful run. If another object has left the receipt, the report gets its time. If there
// is none and the restore is approved, writes it. Without the variables this is run.Done(report).
//
// A restore must also work from a store that it may only read, or read in part. So only an
// unavailable store fails the run; other errors are warnings on stderr.
cli::Exit DoneWithReceipt(BackupRun& run, cli::Session& session,
                          backup::objectstore::ObjectStore& store, const std::string& report);

}  // namespace quorate::ctl::backup_commands
