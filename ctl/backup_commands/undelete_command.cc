#include "ctl/backup_commands/undelete_command.h"

#include <ostream>
#include <utility>

#include "backup/archive/undelete.h"
#include "backup/contract/failure.h"
#include "backup/snapshot/deleted_backups.h"
#include "backup/snapshot/object_names.h"
#include "ctl/output/go_json.h"
#include "ctl/output/table.h"

namespace quorate::ctl::backup_commands {
namespace {

using backup::archive::UndeletePlan;
using backup::objectstore::FormatInstant;
using backup::objectstore::Instant;

Result<std::optional<Instant>> ParseDeletedSince(const std::string& text, Instant now) {
  if (text.empty()) return std::optional<Instant>();
  const auto time = backup::snapshot::ParseArchiveTime(text);
  if (!time.ok()) return backup::failure::BadArguments(Annotate(time.error(), "--since").message);
  if (*time > now + std::chrono::hours(1))
    return backup::failure::BadArguments("--since: " + text + " is in the future");
  return std::optional<Instant>(*time);
}

Result<std::string> PrintUndeleted(const output::Style& style, const UndeletePlan& plan) {
  std::vector<std::vector<std::string>> rows;
  std::string json;
  for (const auto& [folder, count] : plan.folders) {
    const auto& row = rows.emplace_back(std::vector{
        folder, std::to_string(count.backups), std::to_string(count.segments),
        std::to_string(count.objects), FormatInstant(count.first), FormatInstant(count.last)});
    json += std::string(json.empty() ? "" : ",") + "{\"folder\":" + output::JsonString(folder) +
            ",\"backups\":" + row[1] + ",\"segments\":" + row[2] + ",\"objects\":" + row[3] +
            ",\"firstDeleted\":\"" + row[4] + "\",\"lastDeleted\":\"" + row[5] + "\"}";
  }
  return output::PrintRows(
      style, {"Folder", "Backups", "Segments", "Objects", "First deleted", "Last deleted"}, rows,
      "[" + json + "]\n");
}

void ExplainUndeletion(std::ostream& err, const UndeletePlan& plan, bool dry_run) {
  std::size_t objects = 0;
  for (const auto& step : plan.steps) objects += step.size();
  err << objects << (dry_run ? " objects would be undeleted\n" : " objects undeleted\n");
  if (plan.earlier.objects > 0) {
    err << plan.earlier.objects << " objects stay deleted because of --since; the last was "
        << "deleted at " << FormatInstant(plan.earlier.last)
        << ". If that was not intended, give an earlier time\n";
  }
  if (plan.expired.objects > 0) {
    err << "Warning: " << plan.expired.objects << " objects cannot be undeleted, because the "
        << "bucket no longer has their data; the last was deleted at "
        << FormatInstant(plan.expired.last) << "\n";
  }
  if (plan.replaced.objects > 0) {
    err << "Warning: " << plan.replaced.objects << " archive objects stay deleted, because they "
        << "would conflict with the archive that was started after their deletion\n";
  }
}

// Returns what the command prints.
Result<std::string> UndeleteFolder(BackupRun& run, cli::Session& session, const BackupFlags& flags,
                                   const std::string& since) {
  if (flags.words.size() > 1)
    return backup::failure::BadArguments("expected at most one folder, such as NAMESPACE/NAME");
  const std::string folder = flags.words.empty() ? "" : TRY(run.Location());
  backup::archive::UndeletePlanner planner(TRY(ParseDeletedSince(since, run.Now())));
  const auto store = TRY(run.OpenStore());
  auto* const versioned = dynamic_cast<backup::objectstore::VersionedStore*>(store.get());
  if (versioned == nullptr) {
    return backup::failure::BadArguments(
        "backup undelete works only with s3:// stores; recover the objects of " +
        flags.store.store + " with the tools of that storage backend");
  }
  bool has_markers = false;
  TRY(versioned->ScanVersions({backup::snapshot::PrefixOf(folder)},
                              [&](backup::objectstore::VersionedObject object) {
                                has_markers |= object.deleted.has_value();
                                planner.Add(std::move(object));
                                return true;
                              }));
  // The question needs a permission of its own, and only improves the message.
  if (const auto kept = has_markers ? Result<bool>(true) : versioned->HasVersioning();
      kept.ok() && !*kept) {
    return Error{Code::kInvalidArgument,
                 flags.store.store + ": deleted objects cannot be recovered, because the bucket " +
                     "has no versioning; restore from a copy in another store"};
  }
  const UndeletePlan plan = planner.Finish();
  std::string text = TRY(PrintUndeleted(session.style(), plan));
  for (const auto& step : plan.steps) {
    const Status done = flags.dry_run ? Status() : versioned->Undelete(step);
    if (!done.ok())
      return Annotate(done.error(), "the undeletion is incomplete, so repeat it before a restore");
  }
  ExplainUndeletion(session.err(), plan, flags.dry_run);
  return text;
}

}  // namespace

cli::Command UndeleteCommand(const std::shared_ptr<BackupFlags>& flags) {
  const auto since = std::make_shared<std::string>();
  cli::Command undelete{.name = "undelete",
                        .arguments = "[folder]",
                        .summary = "Recovers deleted backups and archives in a versioned S3 bucket",
                        .words = &flags->words,
                        .no_abbreviation = true};
  undelete.flags = {
      {"since", since.get(), "only what was deleted since this time, e.g. 2026-12-24T02:00:00Z"},
      {backup_contract::kDryRunFlag, &flags->dry_run, "only print what would be undeleted"},
  };
  undelete.details =
      "Removes the delete markers of backups, archives and their records, which Object Lock\n"
      "allows. It deletes no data, and can be repeated. The credentials need\n"
      "s3:ListBucketVersions and s3:DeleteObjectVersion. Without --since, the backups that\n"
      "retention has deleted return too.\n"
      "Simple output: folder, backups, segments, objects, first deletion, last deletion.\n\n"
      "  quoratectl backup undelete db/orders --store s3://backups/prod --dry-run -w table";
  undelete.run = [flags, since](cli::Session& session) {
    BackupRun run(session, *flags);
    const auto text = UndeleteFolder(run, session, *flags, *since);
    if (!text.ok()) return run.Failed(text.error());
    session.out() << *text;
    return run.Done(backup::snapshot::SuccessReport("", {}));
  };
  return undelete;
}

bool NoteDeletedBackups(cli::Session& session, const backup::objectstore::ObjectStore& store,
                        const std::string& folder) {
  const auto advice = backup::snapshot::AdviseUndelete(store, folder);
  if (advice) session.err() << *advice << "\n";
  return advice.has_value();
}

}  // namespace quorate::ctl::backup_commands
