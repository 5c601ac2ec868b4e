#include "ctl/backup_commands/owner_commands.h"

#include <ostream>

#include "backup/archive/untracked_backups.h"
#include "backup/contract/failure.h"
#include "backup/snapshot/keep_marker.h"
#include "foundation/base/strings.h"

namespace quorate::ctl::backup_commands {
namespace {

Result<std::string> ReportUntracked(BackupRun& run, cli::Session& session,
                                    const BackupFlags& flags) {
  if (flags.words.size() != 1)
    return backup::failure::BadArguments("expected one argument: NAMESPACE/NAME/UID");
  backup::archive::UntrackedQuery query;
  query.folder = TRY(run.Location());
  query.origin = TRY(run.Origin());
  query.with_retained = run.Variable(backup_contract::kWithRetainedVariable) == "true";
  query.now = run.Now();
  const std::string tracked = run.Variable(backup_contract::kTrackedVariable);
  for (const auto& id : strings::Split(tracked, ',')) query.tracked.emplace(id);
  const auto store = TRY(run.OpenStore());
  const auto found = TRY(backup::archive::FindUntrackedBackups(*store, query));
  for (const backup_contract::UntrackedBackup& backup : found.backups)
    session.out() << backup.location << "\n";
  return backup_contract::FormatUntrackedReport(found);
}

Status KeepBackup(BackupRun& run, cli::Session& session) {
  const std::string location = TRY(run.Location());
  if (location == "latest" || location.ends_with("/latest")) {
    return backup::failure::BadArguments(
        "keep needs the exact LOCATION of a backup, as printed by \"backup list\"");
  }
  const auto store = TRY(run.OpenStore());
  TRY(backup::snapshot::MarkAsKept(*store, location));
  session.out() << "Backup " << location << " is marked as kept\n";
  return {};
}

}  // namespace

cli::Command UntrackedCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command untracked{.name = backup_contract::kUntrackedCommand,
                         .arguments = "<folder>",
                         .summary = "Lists the backups of a cluster that need an EtcdBackup",
                         .words = &flags->words,
                         .no_abbreviation = true};
  untracked.details =
      "The operator runs this command, and creates an EtcdBackup for each backup that it lists.\n"
      "It passes the backups that have one in QUORATE_TRACKED_BACKUPS.";
  untracked.run = [flags](cli::Session& session) {
    BackupRun run(session, *flags);
    const auto report = ReportUntracked(run, session, *flags);
    return report.ok() ? run.Done(*report) : run.Failed(report.error());
  };
  return untracked;
}

cli::Command KeepCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command keep{.name = backup_contract::kKeepCommand,
                    .arguments = "<location>",
                    .summary = "Exempts a backup from the retention of a rebuilt cluster",
                    .words = &flags->words,
                    .no_abbreviation = true};
  keep.details =
      "The operator runs this command when the deletionPolicy of an EtcdBackup changes to Retain.\n"
      "It does not keep \"backup delete\" or \"backup retain\" from deleting the backup.";
  keep.run = [flags](cli::Session& session) {
    BackupRun run(session, *flags);
    const Status kept = KeepBackup(run, session);
    return kept.ok() ? run.Done(backup::snapshot::SuccessReport("", {})) : run.Failed(kept.error());
  };
  return keep;
}

}  // namespace quorate::ctl::backup_commands
