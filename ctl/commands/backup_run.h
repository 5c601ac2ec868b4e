// BackupFlags, BackupRun: what the commands of `quoratectl backup` share.
//
// A BackupRun is one run of such a command. It knows its present stage, and writes the report to
// the program that started it.
//
// Thread: one.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "backup/catalog.h"
#include "backup/keys.h"
#include "backup/pace.h"
#include "backup/report.h"
#include "backup/save.h"
#include "commands/command_line.h"
#include "commands/progress_line.h"
#include "commands/session.h"
#include "objectstore/open_store.h"
#include "offline/restore.h"

namespace quorate::commands {

struct BackupFlags {
  objectstore::StoreFlags store{};
  objectstore::StoreFlags to{};   // of backup copy and backup archive
  std::string to_upload_limit{};  // of backup archive
  std::string report{};           // --termination-log
  backup::KeySource keys{};
  std::string encryption_key{};
  std::string upload_limit{};
  std::vector<std::string> words{};
  backup::SaveOptions save{};
  std::string recovered_at{};  // of save
  offline::RestoreOptions restore{};
  bool skip_existing = false;
  bool checksum_only = false;
  std::string scratch{};
  std::size_t keep_last = 0;
  std::string max_age{};
  bool dry_run = false;
  bool all = false;
};

class BackupRun {
 public:
  // Borrows both.
  BackupRun(Session& session, const BackupFlags& flags) : session_(session), flags_(flags) {}

  Result<std::unique_ptr<objectstore::ObjectStore>> OpenStore();
  // The only argument of the command, which names a backup.
  Result<std::string> Location();
  // The backup that the argument names, with the key that it needs.
  Result<backup::Entry> Find(objectstore::ObjectStore& store);
  // Finds the key that the backup needs, if it is encrypted. Call it before the backup is fetched.
  Status Unlock(objectstore::ObjectStore& store, backup::Entry& entry);
  // The key for what is newly stored; nullopt: it is not encrypted.
  Result<std::optional<backup::SealKey>> NewKey();
  // The cluster's timelines, as the operator passes them; empty: it passes none.
  Result<std::vector<backup_contract::Timeline>> Timelines() const;
  // Holds uploads to --upload-limit, and ends them at a signal.
  Result<backup::Pace> UploadPace();

  backup::Keys Keys() const { return {session_.disk(), flags_.keys}; }

  Exit Failed(const Error& error);
  Exit Done(const std::string& report);

  backup::Stage stage = backup::Stage::kArguments;

 private:
  Status CheckKeyFlags() const;
  Status Tell(const std::string& report);

  Session& session_;
  const BackupFlags& flags_;
};

// Shows the progress on this line.
backup::Watcher Show(ProgressLine& line);

// For the help of commands that take a LOCATION.
inline constexpr const char* kLocation =
    "LOCATION as list prints it; FOLDER/latest is the newest. A snapshot file that etcdctl made\n"
    "is named by its own key in the store; gzip or zstd may have compressed it.";

// The folder in which a command looks for backups; "": the whole store.
std::string FolderOf(const BackupFlags& flags);

Command CopyBackupCommand(const std::shared_ptr<BackupFlags>& flags);
// Flags of objectstore::StoreFlags beyond those that every store has.
std::vector<Flag> MoreStoreFlags(objectstore::StoreFlags& flags);
std::vector<Flag> AllStoreFlags(objectstore::StoreFlags& flags);

Command PutBackCommand(const std::shared_ptr<BackupFlags>& flags);
Command CheckStoreCommand(const std::shared_ptr<BackupFlags>& flags);
Command VerifyBackupCommand(const std::shared_ptr<BackupFlags>& flags);
Command RestoreBackupCommand(const std::shared_ptr<BackupFlags>& flags);

}  // namespace quorate::commands
