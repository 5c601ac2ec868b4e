#include <memory>
#include <ostream>
#include <set>
#include <utility>

#include "backup/copy.h"
#include "backup/copy_archive.h"
#include "backup/leftovers.h"
#include "commands/backup_run.h"
#include "commands/second_store.h"

namespace quorate::commands {
namespace {

using backup::Stage;

Result<std::unique_ptr<objectstore::ObjectStore>> OpenTarget(Session& session,
                                                             const BackupFlags& flags) {
  if (flags.to.store.empty()) {
    return Error{Code::kInvalidArgument,
                 "--to is missing: it names the other store, as --store does"};
  }
  return TRY(OpenSecondStore(session, flags)).store;
}

// Copying: one run of backup copy, which takes one backup after the other.
class Copying {
 public:
  Copying(Session& session, BackupRun& run, objectstore::ObjectStore& from,
          objectstore::ObjectStore& to, backup::Pace& pace)
      : session_(session), run_(run), from_(from), to_(to), pace_(pace) {}

  Status One(const backup::Entry& entry) {
    const auto copied = [&] {
      ProgressLine progress(session_, "Copying");
      return backup::Copy(from_, entry, to_, pace_, Show(progress), run_.stage);
    }();
    if (!copied.ok()) return copied.error();
    session_.out() << entry.location
                   << (*copied == backup::Copied::kWasComplete ? " is already at " : " copied to ")
                   << to_.AddressOf(entry.location) << "\n";
    return {};
  }

  // A backup that is damaged or unreadable does not keep the others from being copied.
  Status All(const std::vector<backup::Entry>& entries) {
    for (const auto& entry : entries) {
      Status copied = entry.problem.empty()
                          ? One(entry)
                          : Status(Annotate(backup::ErrorOf(entry), "cannot copy"));
      if (copied.ok()) continue;
      if (entry.problem.empty() && copied.error().code != Code::kDataLoss) return copied;
      session_.err() << copied.error().message << "\n";
      skipped_ = std::move(copied);
    }
    return {};
  }
  // Why the last backup that All has passed over was not copied.
  const Status& skipped() const { return skipped_; }

  // All changes between the backups below the folder.
  Status Archive(const std::string& folder) {
    const auto copied = TRY(backup::CopyArchive(from_, folder, to_, pace_, run_.stage));
    if (copied.segments > 0) {
      session_.out() << copied.segments << " segments of the archive copied to "
                     << to_.AddressOf(folder) << "\n";
    }
    for (const std::string& problem : copied.damaged) session_.err() << problem << "\n";
    if (copied.damaged.empty()) return {};
    run_.stage = Stage::kBackup;
    return Error{Code::kDataLoss, copied.damaged.front() + ": it was not copied"};
  }

  // Deletes what an earlier copy to the same folder left behind when it was killed.
  void TidyUp(const std::string& location) {
    const std::string folder = backup::FolderAbove(location);
    if (!tidied_.insert(folder).second) return;
    static_cast<void>(backup::RemoveLeftovers(to_, folder, session_.clock().WallNow()).ok());
  }

 private:
  Session& session_;
  BackupRun& run_;
  objectstore::ObjectStore& from_;
  objectstore::ObjectStore& to_;
  backup::Pace& pace_;
  std::set<std::string> tidied_;  // folders
  Status skipped_;
};

Result<backup::Entry> FindCopied(Session& session, BackupRun& run,
                                 objectstore::ObjectStore& store) {
  const std::string location = TRY(run.Location());
  auto entry = TRY(backup::Find(store, location, run.stage));
  if (!entry.doubt.empty()) session.err() << entry.doubt << "\n";
  if (!entry.plain) return entry;
  run.stage = Stage::kArguments;
  return Error{Code::kInvalidArgument, store.AddressOf(location) +
                                           " is a single file and not a backup with a manifest: "
                                           "copy it with the store's own tools"};
}

Exit CopyBackups(Session& session, const BackupFlags& flags) {
  BackupRun run(session, flags);
  auto pace = run.UploadPace();
  if (!pace.ok()) return run.Failed(pace.error());
  const auto from = run.OpenStore();
  if (!from.ok()) return run.Failed(from.error());
  const auto to = OpenTarget(session, flags);
  if (!to.ok()) return run.Failed(to.error());
  session.Interrupted();  // from here on a signal ends the copy, and unfinished uploads are removed
  (*from)->WaitBy(session.doors().interrupted);
  (*to)->WaitBy(session.doors().interrupted);
  Copying copying(session, run, **from, **to, *pace);
  if (!flags.all) {
    const auto entry = FindCopied(session, run, **from);
    if (!entry.ok()) return run.Failed(entry.error());
    const Status copied = copying.One(*entry);
    if (!copied.ok()) return run.Failed(copied.error());
    copying.TidyUp(entry->location);
    return run.Done(backup::SuccessReport(entry->location, entry->manifest));
  }
  run.stage = Stage::kStore;
  const auto entries = backup::List(**from, FolderOf(flags));
  if (!entries.ok()) return run.Failed(entries.error());
  Status copied = copying.All(*entries);
  if (copied.ok()) {
    for (const auto& entry : *entries) copying.TidyUp(entry.location);
    copied = copying.Archive(FolderOf(flags));
  }
  if (copied.ok() && !copying.skipped().ok()) {
    run.stage = Stage::kBackup;
    copied = copying.skipped();
  }
  return copied.ok() ? run.Done(backup::SuccessReport("", {})) : run.Failed(copied.error());
}

}  // namespace

Command CopyBackupCommand(const std::shared_ptr<BackupFlags>& flags) {
  Command copy{.name = "copy",
               .takes = "<location>",
               .summary = "Copies a backup to another store",
               .words = &flags->words};
  copy.flags = {
      {"all", &flags->all,
       "copy every backup below the folder that is named in place of a location, and the archive"},
  };
  for (Flag& flag : SecondStoreFlags(flags->to)) copy.flags.push_back(std::move(flag));
  copy.details =
      "LOCATION as list prints it; FOLDER/latest is the newest.\n"
      "The copy has the same location, and is compared with its manifest after it was sent.\n"
      "What is already there is not sent again, so an interrupted copy can be run again, and\n"
      "--all can run every hour. Encrypted backups stay encrypted; no key is needed.\n\n"
      "--to names the other store, and the flags that begin with --to- are its own.\n"
      "Credentials of the other store are in variables that begin with QUORATE_TO_, such as\n"
      "QUORATE_TO_AWS_ACCESS_KEY_ID; those that are not set are the same as for --store.\n\n"
      "  quoratectl backup copy latest --store s3://backups/prod --to s3://far-away/prod \\\n"
      "      --to-s3-region eu-west-1\n"
      "  quoratectl backup copy --all prod/db --store s3://backups --to dir:///mnt/backups";
  copy.run = [flags](Session& s) { return CopyBackups(s, *flags); };
  return copy;
}

}  // namespace quorate::commands
