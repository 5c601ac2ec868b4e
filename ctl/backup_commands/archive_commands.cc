#include "ctl/backup_commands/archive_commands.h"

#include <ostream>
#include <utility>

#include "backup/archive/archive_copier.h"
#include "backup/archive/archive_report.h"
#include "backup/archive/archive_trim.h"
#include "backup/archive/archiver.h"
#include "backup/archive/inherited_history.h"
#include "backup/archive/segment_keys.h"
#include "backup/archive/store_query.h"
#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "backup/contract/resolution.h"
#include "ctl/backup_commands/archive_status_server.h"
#include "ctl/backup_commands/second_store.h"
#include "ctl/backup_commands/undelete_command.h"
#include "ctl/output/format.h"
#include "ctl/output/table.h"

namespace quorate::ctl::backup_commands {
namespace {

using backup::snapshot::ArchiveTime;
using std::chrono::milliseconds;

// How long a stopping archiver waits for its last changes to reach the second store.
constexpr std::chrono::seconds kFinalCopyTimeout{5};
// Members that are told to stop accept writes while they drain their clients.
constexpr std::chrono::seconds kMemberShutdownTime{5};

struct ArchiveFlags {
  std::chrono::nanoseconds interval = std::chrono::seconds(10);
  std::uint64_t segment_bytes = 16UL << 20U;
  std::chrono::nanoseconds keep_for{0};  // 0: forever
  std::string listen{};
  bool trim = false;
};

ArchiveTime WallTime(const cli::Session& session) {
  return std::chrono::floor<milliseconds>(session.clock().WallNow());
}

backup::archive::ArchiveOptions OptionsOf(const BackupFlags& flags, const ArchiveFlags& own) {
  backup::archive::ArchiveOptions options;
  options.name_space = flags.save.name_space;
  options.cluster_name = flags.save.cluster_name;
  options.cluster_uid = flags.save.cluster_uid;
  options.interval = std::chrono::ceil<milliseconds>(own.interval);
  options.segment_bytes = own.segment_bytes;
  options.keep_for = std::chrono::ceil<milliseconds>(own.keep_for);
  options.compression_level = flags.save.compression_level;
  return options;
}

// Deletes old segments once, without following the cluster.
cli::Exit TrimOnce(cli::Session& session, BackupRun& run, const BackupFlags& flags,
                   const ArchiveFlags& own) {
  const backup::archive::ArchiveOptions options = OptionsOf(flags, own);
  const std::string folder = backup::archive::ClusterFolder(options, "");
  if (folder.empty()) {
    return run.Failed(backup::failure::BadArguments(
        "--trim needs the same --cluster-namespace, --cluster-name and "
        "--cluster-uid as backup save"));
  }
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  auto contents = backup::archive::ReadContents(**store, folder);
  if (!contents.ok()) return run.Failed(contents.error());
  static_cast<void>(  // the credentials may not allow this
      (*store)
          ->DiscardUnfinished(backup::archive::FolderOfArchive(folder) + "/", WallTime(session))
          .ok());
  const auto trimmed =
      backup::archive::TrimArchive(**store, *contents, WallTime(session), options.keep_for);
  if (!trimmed.ok()) return run.Failed(trimmed.error());
  session.out() << *trimmed << " segments deleted\n";
  return run.Done(backup::snapshot::SuccessReport("", {}));
}

// SecondArchive: the copy of the archive in a second store, if one is named.
class SecondArchive {
 public:
  // Opens a second handle of the first store, because the copier reads from it on its own thread.
  // If the operator has configured the second store and it is unusable, archiving continues without
  // a copy.
  static Result<SecondArchive> Open(BackupRun& run, cli::Session& session, const BackupFlags& flags,
                                    std::chrono::milliseconds keep_for) {
    SecondArchive second;
    auto to = OpenSecondStore(session, flags);
    if (!to.ok() && !flags.to.store.empty()) return to.error();
    if (!to.ok()) second.progress_.emplace().problem = to.error().message;
    if (!to.ok() || to->store == nullptr) return second;
    backup::archive::CopierOptions options{.keep_for = keep_for};
    if (!to->upload_limit.empty()) {
      const auto limit = backup::codec::ParseQuantity(to->upload_limit);
      if (!limit.ok()) return Annotate(limit.error(), "--to-upload-limit");
      options.bytes_per_second = *limit;
    }
    second.from_ = TRY(run.OpenStore());
    second.to_ = std::move(to->store);
    second.copier_ = std::make_unique<backup::archive::ArchiveCopier>(*second.from_, *second.to_,
                                                                      options, session.clock());
    return second;
  }

  void Enqueue(const std::string& key, ArchiveTime until) {
    if (copier_ != nullptr) copier_->Enqueue(key, until);
  }
  void RequestComparison() {
    if (copier_ != nullptr) copier_->RequestComparison();
  }
  // nullopt: there is no second store.
  std::optional<backup::archive::CopyProgress> progress() const {
    return copier_ != nullptr ? copier_->progress() : progress_;
  }
  void Finish() {
    if (copier_ != nullptr) copier_->Finish(kFinalCopyTimeout);
  }

 private:
  std::unique_ptr<backup::objectstore::ObjectStore> from_;
  std::unique_ptr<backup::objectstore::ObjectStore> to_;
  std::unique_ptr<backup::archive::ArchiveCopier> copier_;
  std::optional<backup::archive::CopyProgress> progress_;  // without a copier
};

// Adds the options that come from the keys and the environment.
Status CompleteOptions(BackupRun& run, cli::Session& session, const BackupFlags& flags,
                       backup::archive::ArchiveOptions& options) {
  options.timelines = TRY(run.Timelines());
  options.origin = TRY(run.Origin());
  options.manifests = run.Variable(backup_contract::kManifestsVariable);
  if (run.Variable(backup_contract::kFollowShutdownVariable) == "true")
    options.stop_delay = kMemberShutdownTime;
  options.key = TRY(run.NewKey());
  options.find_key = KeysOf(session, flags);
  options.sealed_only = run.Keys().sealed_only();
  options.reload_key = [keys = run.Keys(), name = flags.encryption_key] { return keys.Read(name); };
  return {};
}

cli::Exit Archive(cli::Session& session, const BackupFlags& flags, const ArchiveFlags& own) {
  BackupRun run(session, flags);
  if (own.keep_for.count() != 0 && own.keep_for < std::chrono::hours(1)) {
    return run.Failed(
        backup::failure::BadArguments("--keep-for must be at least 1h, such as 720h"));
  }
  if (own.trim) return TrimOnce(session, run, flags, own);
  if (own.interval < milliseconds(100) || own.segment_bytes == 0) {
    return run.Failed(backup::failure::BadArguments(
        "--interval must be at least 100ms, --segment-bytes at least 1"));
  }
  backup::archive::ArchiveOptions options = OptionsOf(flags, own);
  const Status completed = CompleteOptions(run, session, flags, options);
  if (!completed.ok()) return run.Failed(completed.error());
  auto limiter = run.UploadLimiter();
  if (!limiter.ok()) return run.Failed(limiter.error());
  options.limiter = &*limiter;
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  auto survey_store = run.OpenStore();
  if (!survey_store.ok()) return run.Failed(survey_store.error());
  const auto client = session.Client();
  if (!client.ok())
    return run.Failed(backup::failure::Attribute(client.error(), backup::failure::ArgumentReason));
  std::unique_ptr<ArchiveStatusServer> status_server;
  if (!own.listen.empty()) {
    auto started = ArchiveStatusServer::Start(own.listen, session.clock());
    if (!started.ok())
      return run.Failed(
          backup::failure::Attribute(started.error(), backup::failure::ArgumentReason));
    status_server = std::move(started).value();
  }
  auto second = SecondArchive::Open(run, session, flags, options.keep_for);
  if (!second.ok()) return run.Failed(second.error());
  session.CatchSignals();  // from here on a signal ends the archiver in order
  std::vector<std::unique_ptr<backup::objectstore::ObjectStore>> handles;
  handles.push_back(std::move(survey_store).value());
  backup::archive::StorePool pool(std::move(handles));
  options.pool = &pool;
  const auto note = [&](const std::string& text) {
    session.err() << backup::snapshot::ToText(WallTime(session)) << " " << text << "\n";
  };
  std::string logged;  // the last logged problem of the copy
  const auto on_progress = [&](const backup::archive::ArchiveProgress& progress) {
    const auto copy = second->progress();
    if (status_server != nullptr) status_server->Show(progress, copy);
    const std::string problem = !copy ? "" : copy->problem.empty() ? copy->damaged : copy->problem;
    if (problem != logged) {
      note(problem.empty() ? "copying to the second store has resumed"
                           : "second store: " + problem);
    }
    logged = problem;
  };
  const backup::archive::ArchiverHooks hooks{
      session.doors().interrupted, on_progress, note,
      [&](const std::string& object, ArchiveTime until) { second->Enqueue(object, until); },
      [&] { second->RequestComparison(); }};
  backup::archive::Archiver archiver(**client, **store, session.clock(), std::move(options), hooks);
  const Status done = archiver.Run();
  second->Finish();
  return done.ok() ? run.Done(backup::snapshot::SuccessReport("", {})) : run.Failed(done.error());
}

std::vector<std::string> RowOfRange(const backup::archive::RecoveryRange& range) {
  return {range.folder,
          backup::snapshot::ToText(range.from),
          backup::snapshot::ToText(range.until),
          std::to_string(range.first),
          std::to_string(range.last),
          std::to_string(range.backups),
          range.timeline};
}

Result<std::string> PrintRanges(const output::Style& style,
                                const std::vector<backup::archive::RecoveryRange>& ranges) {
  std::vector<std::vector<std::string>> rows;
  rows.reserve(ranges.size());
  for (const backup::archive::RecoveryRange& range : ranges) rows.push_back(RowOfRange(range));
  return output::PrintRows(
      style, {"Folder", "From", "Until", "First revision", "Last revision", "Backups", "Timeline"},
      rows, backup::archive::ToJson(ranges));
}

// Removes what the given keys cannot restore, and reports the keys that are missing.
Status ExcludeMissingKeys(cli::Session& session, BackupRun& run, const BackupFlags& flags,
                          backup::objectstore::ObjectStore& store,
                          backup::archive::StoreContents& contents) {
  if (!flags.keys.given()) {
    for (const backup::archive::KeyRef& key : backup::archive::KeysOf(contents)) {
      if (key.id.empty()) continue;
      session.err() << "some ranges need key \"" << key.name << "\" with the id " << key.id
                    << "; add --encryption-keys to list only what can be restored\n";
    }
    return {};
  }
  const auto is_usable =
      backup::archive::MakeKeyCheck(KeysOf(session, flags), run.Keys().sealed_only());
  const auto missing = TRY(backup::archive::ExcludeUnusableKeys(store, is_usable, contents));
  for (const backup::archive::KeyRef& key : missing) {
    if (key.id.empty()) {
      session.err() << "unencrypted backups and segments are not listed; see --allow-unencrypted\n";
    } else {
      session.err() << "key \"" << key.name << "\" with the id " << key.id
                    << " is missing; the backups and segments that need it are not listed\n";
    }
  }
  return {};
}

cli::Exit ListRanges(cli::Session& session, const BackupFlags& flags) {
  BackupRun run(session, flags);
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  auto contents = backup::archive::ReadCatalog(**store, FolderOf(flags), {});
  if (!contents.ok()) return run.Failed(contents.error());
  *contents = WithInheritedHistory(std::move(*contents), run.Now());
  const Status checked = ExcludeMissingKeys(session, run, flags, **store, *contents);
  if (!checked.ok()) return run.Failed(checked.error());
  for (const backup::snapshot::Entry& entry : contents->entries) {
    if (contents->foreign.contains(backup::snapshot::FolderAbove(entry.location))) continue;
    if (!entry.problem.empty()) session.err() << backup::snapshot::ErrorOf(entry).message << "\n";
  }
  const auto ranges = backup::archive::FindRecoveryRanges(*contents);
  if (ranges.empty()) {
    session.err() << "no complete backup in " << flags.store.store << "\n";
    NoteDeletedBackups(session, **store, FolderOf(flags));
  }
  for (const backup::archive::RecoveryRange& range : ranges) {
    for (const backup::archive::UntimedSpan& span : range.untimed) {
      session.err() << range.folder << ": the archiver was not running from "
                    << backup::snapshot::ToText(span.from) << " to "
                    << backup::snapshot::ToText(span.until)
                    << "; changes in between can be restored by revision, but not by time\n";
    }
  }
  const cli::Exit reported = run.Done(backup::archive::RangesReport(ranges));
  return reported.code != 0 ? reported : session.Show(PrintRanges(session.style(), ranges));
}

}  // namespace

backup::archive::FindKey KeysOf(cli::Session& session, const BackupFlags& flags) {
  const backup::codec::Keys keys(session.disk(), flags.keys);
  return [keys](const std::string& name, std::string_view id) { return keys.Find(name, id); };
}

cli::Command ArchiveCommand(const std::shared_ptr<BackupFlags>& flags) {
  auto own = std::make_shared<ArchiveFlags>();
  cli::Command archive{.name = backup_contract::kArchiveCommand,
                       .summary = "Archives every change continuously, for point-in-time recovery"};
  archive.flags = {
      {backup_contract::kClusterNamespaceFlag, &flags->save.name_space,
       "first part of the location, as for backup save"},
      {backup_contract::kClusterNameFlag, &flags->save.cluster_name, "second part of the location"},
      {backup_contract::kClusterUidFlag, &flags->save.cluster_uid,
       "third part of the location (default: the cluster ID)"},
      {backup_contract::kIntervalFlag, &own->interval,
       "maximum delay before a change is uploaded (10s)"},
      {"segment-bytes", &own->segment_bytes,
       "upload earlier when this many bytes are buffered (16777216)"},
      {backup_contract::kKeepForFlag, &own->keep_for,
       "length of the recovery window (default: back to the oldest backup)"},
      {backup_contract::kListenFlag, &own->listen, "HOST:PORT for /status and /metrics (none)"},
      {"trim", &own->trim, "delete expired segments and exit"},
      {SecondUploadLimitFlag(), &flags->to_upload_limit,
       "like --upload-limit, for the second store"},
  };
  for (cli::Flag& flag : SecondStoreFlags(flags->to)) archive.flags.push_back(std::move(flag));
  archive.details =
      "Runs until SIGINT or SIGTERM, and resumes where the archive in the store ends. A new "
      "archive\n"
      "starts at the newest backup, which it needs as its base backup. See also \"backup "
      "ranges\"\n"
      "and \"backup restore --time\".\n"
      "With --to, the archive is also copied to a second store within seconds. Use \"backup copy\" "
      "to\n"
      "copy the base backups there.";
  archive.run = [flags, own](cli::Session& s) { return Archive(s, *flags, *own); };
  return archive;
}

cli::Command RangesCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command ranges{.name = "ranges",
                      .arguments = "[folder]",
                      .summary = "Lists the ranges available for point-in-time recovery",
                      .words = &flags->words,
                      .alias = "moments"};
  ranges.details =
      "Prints one line per gap-free range: folder, from, until, first revision, last revision,\n"
      "number of base backups, timeline. Every revision in a range can be restored. So can every\n"
      "time, except while the archiver was not running; those periods are listed on stderr.\n\n"
      "With --encryption-keys or --encryption-key-command, only what can be restored with those\n"
      "keys is listed. Without them, encryption keys are not checked.";
  ranges.run = [flags](cli::Session& s) { return ListRanges(s, *flags); };
  return ranges;
}

}  // namespace quorate::ctl::backup_commands
