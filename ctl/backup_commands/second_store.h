// SecondStore: the store that holds a copy of the first store's backups and archive.
//
// Users specify it with --to and the --to-* flags. The operator sets variables instead, because an
// older quoratectl would refuse an unknown flag:
//
//   QUORATE_SECOND_STORE=--to=s3://far/prod|--to-s3-region=eu-west-1    flags separated by bars
//   QUORATE_SECOND_STORE_AFTER=2026-12-24T02:30:00Z                     see FindStoreOf
//
// Credentials are in variables that begin with QUORATE_TO_ (backup/snapshot/copy.h).
//
// Thread: one.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "backup/objectstore/object_store.h"
#include "ctl/backup_commands/backup_run.h"

namespace quorate::ctl::backup_commands {

// --to, --to-s3-region and so on.
std::vector<cli::Flag> SecondStoreFlags(backup::objectstore::StoreFlags& flags);
// The name of --to-upload-limit.
std::string SecondUploadLimitFlag();

struct SecondStore {
  std::unique_ptr<backup::objectstore::ObjectStore> store;  // null: not configured
  std::string upload_limit{};                               // as --upload-limit
};
// Opens the store that the flags or the variable name.
Result<SecondStore> OpenSecondStore(cli::Session& session, const BackupFlags& flags);

struct FoundStore {
  std::unique_ptr<backup::objectstore::ObjectStore> store;
  std::string copy{};  // the second store's address if it was chosen; otherwise ""
  // Opens another handle of the same store, for another thread.
  std::function<Result<std::unique_ptr<backup::objectstore::ObjectStore>>()> reopen{};
};

// Chooses the store from which to read the command's backup. That is the first store, unless the
// variables configure a second one that has the same backup, and
//   - the first store reports that the backup does not exist, or
//   - the manifest cannot be read from the first store, and QUORATE_SECOND_STORE_AFTER has passed.
// Both stores have the same bytes at the same location, so a fallback never yields an older state.
// The result borrows `run` and `session`.
Result<FoundStore> FindStoreOf(BackupRun& run, cli::Session& session, const BackupFlags& flags);

}  // namespace quorate::ctl::backup_commands
