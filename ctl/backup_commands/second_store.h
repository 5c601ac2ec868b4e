// SecondStore: the store that has, or gets, a copy of what is in the first one.
//
// A person names it by --to and the flags that begin with --to-. The operator sets variables
// instead, because an older quoratectl would refuse a flag that it does not know:
//
//   QUORATE_SECOND_STORE=--to=s3://far/prod|--to-s3-region=eu-west-1    words between bars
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

inline constexpr const char* kSecondStoreVariable = "QUORATE_SECOND_STORE";
inline constexpr const char* kSecondStoreAfterVariable = "QUORATE_SECOND_STORE_AFTER";

// --to, --to-s3-region and so on.
std::vector<cli::Flag> SecondStoreFlags(backup::objectstore::StoreFlags& flags);

struct SecondStore {
  std::unique_ptr<backup::objectstore::ObjectStore> store;  // null: none is named
  std::string upload_limit{};                               // as --upload-limit
};
// Opens the store that the flags or the variable name.
Result<SecondStore> OpenSecondStore(cli::Session& session, const BackupFlags& flags);

struct FoundStore {
  std::unique_ptr<backup::objectstore::ObjectStore> store;
  std::string copy{};  // the address of the second store, if that is the one; "": it is the first
  // Opens another handle of the same store, for another thread.
  std::function<Result<std::unique_ptr<backup::objectstore::ObjectStore>>()> reopen{};
};

// The store from which the backup that the command names is to be read. That is the first one,
// unless the variables name a second one that has the same backup, and
//   - the first store answers that it does not have the backup, or
//   - the first store does not give its manifest, and it is later than QUORATE_SECOND_STORE_AFTER.
// Both stores have the same bytes below the same location, so nobody gets an older state by this.
// The result borrows `run` and `session`.
Result<FoundStore> FindStoreOf(BackupRun& run, cli::Session& session, const BackupFlags& flags);

}  // namespace quorate::ctl::backup_commands
