#include <memory>
#include <ostream>
#include <set>
#include <utility>

#include "backup/archive/copy_archive.h"
#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "backup/snapshot/copy.h"
#include "backup/snapshot/incomplete_backups.h"
#include "ctl/backup_commands/backup_run.h"
#include "ctl/backup_commands/second_store.h"

namespace quorate::ctl::backup_commands {
namespace {

Result<std::unique_ptr<backup::objectstore::ObjectStore>> OpenTarget(cli::Session& session,
                                                                     const BackupFlags& flags) {
  if (flags.to.store.empty()) {
    return backup::failure::BadArguments(
        "--to is missing: specify the destination store, in the same form as --store");
  }
  return TRY(OpenSecondStore(session, flags)).store;
}

// Copying: one run of `backup copy`, which copies backups one at a time.
class Copying {
 public:
  Copying(cli::Session& session, BackupRun& run, backup::objectstore::ObjectStore& from,
          backup::objectstore::ObjectStore& to, backup::codec::RateLimiter& limiter)
      : session_(session), run_(run), from_(from), to_(to), limiter_(limiter) {}

  Status One(const backup::snapshot::Entry& entry) {
    const auto copied = [&] {
      cli::ProgressLine progress(session_, "Copying");
      return backup::snapshot::Copy(from_, entry, to_, limiter_, Show(progress));
    }();
    if (!copied.ok()) return copied.error();
    session_.out() << entry.location
                   << (*copied == backup::snapshot::Copied::kWasComplete ? " is already at "
                                                                         : " copied to ")
                   << to_.AddressOf(entry.location) << "\n";
    return {};
  }

  // A backup that is damaged or unreadable does not keep the others from being copied.
  Status All(const std::vector<backup::snapshot::Entry>& entries) {
    for (const auto& entry : entries) {
      Status copied = entry.problem.empty()
                          ? One(entry)
                          : Status(Annotate(backup::snapshot::ErrorOf(entry), "cannot copy"));
      if (copied.ok()) continue;
      if (entry.problem.empty() && copied.error().code != Code::kDataLoss) return copied;
      session_.err() << copied.error().message << "\n";
      skipped_ = std::move(copied);
    }
    return {};
  }
  // Why All last skipped a backup.
  const Status& skipped() const { return skipped_; }

  // Copies the archives below the folder.
  Status Archive(const std::string& folder) {
    const auto copied = TRY(backup::archive::CopyArchive(from_, folder, to_, limiter_));
    if (copied.segments > 0) {
      session_.out() << copied.segments << " segments of the archive copied to "
                     << to_.AddressOf(folder) << "\n";
    }
    for (const std::string& problem : copied.damaged) session_.err() << problem << "\n";
    if (copied.damaged.empty()) return {};
    return backup::failure::Damaged(copied.damaged.front() + ": it was not copied");
  }

  // Deletes what an earlier copy to the same folder left behind when it was killed.
  void TidyUp(const std::string& location) {
    const std::string folder = backup::snapshot::FolderAbove(location);
    if (!tidied_.insert(folder).second) return;
    static_cast<void>(
        backup::snapshot::DeleteIncompleteBackups(to_, folder, session_.clock().WallNow()).ok());
  }

 private:
  cli::Session& session_;
  BackupRun& run_;
  backup::objectstore::ObjectStore& from_;
  backup::objectstore::ObjectStore& to_;
  backup::codec::RateLimiter& limiter_;
  std::set<std::string> tidied_;  // folders
  Status skipped_;
};

Result<backup::snapshot::Entry> FindCopied(cli::Session& session, BackupRun& run,
                                           backup::objectstore::ObjectStore& store) {
  const std::string location = TRY(run.Location());
  auto entry = TRY(backup::snapshot::Find(store, location));
  if (!entry.doubt.empty()) session.err() << entry.doubt << "\n";
  if (!entry.plain) return entry;
  return backup::failure::BadArguments(store.AddressOf(location) +
                                       " is a single file and not a backup with a manifest: "
                                       "copy it with the store's own tools");
}

cli::Exit CopyBackups(cli::Session& session, const BackupFlags& flags) {
  BackupRun run(session, flags);
  auto limiter = run.UploadLimiter();
  if (!limiter.ok()) return run.Failed(limiter.error());
  const auto from = run.OpenStore();
  if (!from.ok()) return run.Failed(from.error());
  const auto to = OpenTarget(session, flags);
  if (!to.ok()) return run.Failed(to.error());
  session
      .CatchSignals();  // from here on a signal ends the copy, and unfinished uploads are removed
  (*from)->WaitBy(session.doors().interrupted);
  (*to)->WaitBy(session.doors().interrupted);
  Copying copying(session, run, **from, **to, *limiter);
  if (!flags.all) {
    const auto entry = FindCopied(session, run, **from);
    if (!entry.ok()) return run.Failed(entry.error());
    const Status copied = copying.One(*entry);
    if (!copied.ok()) return run.Failed(copied.error());
    copying.TidyUp(entry->location);
    return run.Done(backup::snapshot::SuccessReport(entry->location, entry->manifest));
  }
  const auto entries = backup::snapshot::List(**from, FolderOf(flags));
  if (!entries.ok()) return run.Failed(entries.error());
  Status copied = copying.All(*entries);
  if (copied.ok()) {
    for (const auto& entry : *entries) copying.TidyUp(entry.location);
    copied = copying.Archive(FolderOf(flags));
  }
  if (copied.ok() && !copying.skipped().ok()) {
    copied = copying.skipped();
  }
  return copied.ok() ? run.Done(backup::snapshot::SuccessReport("", {}))
                     : run.Failed(copied.error());
}

}  // namespace

cli::Command CopyBackupCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command copy{.name = backup_contract::kCopyCommand,
                    .arguments = "<location>",
                    .summary = "Copies a backup to another store",
                    .words = &flags->words};
  copy.flags = {
      {"all", &flags->all,
       "treat <location> as a folder, and copy all backups and the archive below it"},
  };
  for (cli::Flag& flag : SecondStoreFlags(flags->to)) copy.flags.push_back(std::move(flag));
  copy.details =
      "LOCATION is a backup as printed by \"backup list\"; FOLDER/latest selects the newest one.\n"
      "The copy gets the same location, and is checked against its manifest after the upload.\n"
      "Objects that already exist are skipped, so an interrupted copy can be repeated, and --all\n"
      "can run every hour. Encrypted backups stay encrypted; no key is needed.\n\n"
      "--to specifies the destination store, and the --to-* flags configure it. Its credentials\n"
      "come from variables with the prefix QUORATE_TO_, such as QUORATE_TO_AWS_ACCESS_KEY_ID.\n"
      "Variables that are not set default to those of --store.\n\n"
      "  quoratectl backup copy latest --store s3://backups/prod --to s3://far-away/prod \\\n"
      "      --to-s3-region eu-west-1\n"
      "  quoratectl backup copy --all prod/db --store s3://backups --to dir:///mnt/backups";
  copy.run = [flags](cli::Session& s) { return CopyBackups(s, *flags); };
  return copy;
}

}  // namespace quorate::ctl::backup_commands
