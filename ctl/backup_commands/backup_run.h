// BackupFlags, BackupRun: the state that all `quoratectl backup` commands share.
//
// A BackupRun is one invocation of such a command. It writes the
// report for the calling program.
//
// Thread: one.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "backup/codec/keys.h"
#include "backup/codec/rate_limiter.h"
#include "backup/objectstore/open_store.h"
#include "backup/offline/restore.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/report.h"
#include "backup/snapshot/save.h"
#include "ctl/cli/command_line.h"
#include "ctl/cli/progress_line.h"
#include "ctl/cli/session.h"

namespace quorate::ctl::backup_commands {

struct BackupFlags {
  backup::objectstore::StoreFlags store{};
  backup::objectstore::StoreFlags to{};  // of backup copy and backup archive
  std::string to_upload_limit{};         // of backup archive
  std::string report{};                  // --termination-log
  backup::codec::KeySource keys{};
  std::string encryption_key{};
  std::string upload_limit{};
  std::vector<std::string> words{};
  backup::snapshot::SaveOptions save{};
  std::string recovered_at{};  // of save
  backup::offline::RestoreOptions restore{};
  std::string database_format{};  // of restore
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
  BackupRun(cli::Session& session, const BackupFlags& flags) : session_(session), flags_(flags) {}

  Result<std::unique_ptr<backup::objectstore::ObjectStore>> OpenStore();
  // The command's only argument: the location of a backup.
  Result<std::string> Location();
  // The backup that the argument names, with the key that it needs.
  Result<backup::snapshot::Entry> Find(backup::objectstore::ObjectStore& store);
  // The key for new objects; nullopt: they are not encrypted.
  Result<std::optional<backup::codec::SealKey>> NewKey();
  // The cluster's timelines, as the operator passes them; empty: it passes none.
  Result<std::vector<backup_contract::Timeline>> Timelines() const;
  // The same for the origin of its folder.
  Result<backup_contract::FolderOrigin> Origin() const;
  // Limits uploads to --upload-limit, and cancels them on a signal.
  Result<backup::codec::RateLimiter> UploadLimiter();

  // An environment variable; empty: it is not set.
  std::string Variable(const char* name) const {
    return session_.doors().environment(name).value_or("");
  }
  backup::snapshot::ArchiveTime Now() const {
    return std::chrono::floor<std::chrono::milliseconds>(session_.clock().WallNow());
  }
  backup::codec::Keys Keys() const { return {session_.disk(), flags_.keys}; }

  cli::Exit Failed(const Error& cause);
  cli::Exit Done(const std::string& report);

 private:
  Status CheckKeyFlags() const;
  Status WriteReport(const std::string& report);

  cli::Session& session_;
  const BackupFlags& flags_;
};

// Shows the progress on this line.
backup::snapshot::Watcher Show(cli::ProgressLine& line);

// For the help of commands that take a LOCATION.
inline constexpr const char* kLocation =
    "LOCATION is a backup as printed by \"backup list\"; FOLDER/latest selects the newest one.\n"
    "It may also be the object key of a snapshot file from etcdctl, optionally compressed with\n"
    "gzip or zstd.";

// The folder in which a command looks for backups; "": the whole store.
std::string FolderOf(const BackupFlags& flags);

cli::Command CopyBackupCommand(const std::shared_ptr<BackupFlags>& flags);
// Flags of objectstore::StoreFlags beyond those that every store has.
std::vector<cli::Flag> MoreStoreFlags(backup::objectstore::StoreFlags& flags);
std::vector<cli::Flag> AllStoreFlags(backup::objectstore::StoreFlags& flags);

cli::Command RestoreKeysCommand(const std::shared_ptr<BackupFlags>& flags);
cli::Command ResolveCommand(const std::shared_ptr<BackupFlags>& flags);
cli::Command ChangesCommand(const std::shared_ptr<BackupFlags>& flags);
cli::Command BackupTopCommand(const std::shared_ptr<BackupFlags>& flags);
cli::Command CheckStoreCommand(const std::shared_ptr<BackupFlags>& flags);
cli::Command VerifyBackupCommand(const std::shared_ptr<BackupFlags>& flags);
cli::Command RestoreBackupCommand(const std::shared_ptr<BackupFlags>& flags);

}  // namespace quorate::ctl::backup_commands
