#include <memory>
#include <ostream>
#include <utility>

#include "backup/archive/archive_orphans.h"
#include "backup/archive/archive_trim.h"
#include "backup/archive/cluster_manifests.h"
#include "backup/contract/closing.h"
#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "backup/legacy/earlier_revision.h"
#include "backup/snapshot/archive_time.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/earlier_cluster.h"
#include "backup/snapshot/keep_marker.h"
#include "ctl/backup_commands/archive_commands.h"
#include "ctl/backup_commands/backup_run.h"
#include "ctl/backup_commands/closing_commands.h"
#include "ctl/backup_commands/commands.h"
#include "ctl/backup_commands/owner_commands.h"
#include "ctl/backup_commands/restore_source.h"
#include "ctl/backup_commands/undelete_command.h"
#include "ctl/cli/progress_line.h"
#include "ctl/output/format.h"
#include "ctl/output/go_json.h"
#include "ctl/output/table.h"
#include "ctl/output/text.h"
#include "foundation/base/bytes.h"
#include "foundation/base/duration.h"
#include "server/process/resource_limits.h"

namespace quorate::ctl::backup_commands {
namespace {

// A recovery starts a timeline, whose record cannot be changed. So a mistyped date is refused.
Result<backup::snapshot::ArchiveTime> ReadRecoveredAt(const cli::Session& session,
                                                      const std::string& text) {
  auto time = backup::snapshot::ParseArchiveTime(text);
  if (!time.ok()) return Annotate(time.error(), "--recovered-at");
  if (*time <= session.clock().WallNow() + std::chrono::hours(1)) return time;
  return backup::failure::BadArguments("--recovered-at: " + text + " is in the future");
}

// The backup has succeeded, so a store that does not answer this question fails nothing.
std::vector<std::pair<std::string, std::string>> WarnOfEarlierCluster(
    cli::Session& session, backup::objectstore::ObjectStore& store,
    const backup::snapshot::Manifest& manifest, backup::snapshot::ArchiveTime now) {
  const auto earlier = backup::snapshot::FindEarlierCluster(store, manifest);
  if (!earlier.ok() || !earlier->has_value()) return {};
  const std::string& location = (*earlier)->location;
  const std::string folder = backup::snapshot::FolderAbove(location);
  // Only the archives and the timelines show that a copy has no writes of its own.
  const auto all = backup::archive::ReadCatalog(store, backup::snapshot::FolderAbove(folder), {});
  if (all.ok() && all->OriginOf(folder) != nullptr &&
      std::ranges::count(backup::archive::ResolveNewest(*all, now).copies, folder,
                         &backup_contract::Copy::folder) == 0)
    return {};
  ReportFields fields;
  if (const auto contents = backup::archive::ReadCatalog(store, folder, {}); contents.ok()) {
    const auto newest = backup::archive::ResolveNewest(*contents, now);
    if (!newest.ends.empty()) fields = NewerDataFields(newest.ends.front().range);
  }
  session.err()
      << "Warning: an earlier cluster of this name has backups, and this cluster does not "
         "continue its data; its newest backup is "
      << location << "\n";
  fields.emplace_back(backup_contract::kEarlierClusterBackupField, location);
  return fields;
}

cli::Exit SaveBackup(cli::Session& session, const BackupFlags& flags) {
  BackupRun run(session, flags);
  backup::snapshot::SaveOptions options = flags.save;
  options.tool = std::string("quoratectl ") + QUORATE_VERSION;
  options.find_earlier_revision = backup::archive::FindEarlierRevision;
  options.cpus = server::process::CountUsableCpus();
  options.memory_limit_bytes = server::process::ReadMemoryLimit();
  options.returns_to =
      session.doors().environment(backup_contract::kReturnsToVariable).value_or("");
  if (options.compression_level < 1 ||
      options.compression_level > backup::codec::kCompressionLevelMax) {
    return run.Failed(
        backup::failure::BadArguments("--compression-level must be a number from 1 to 19"));
  }
  if (!flags.recovered_at.empty()) {
    const auto recovered = ReadRecoveredAt(session, flags.recovered_at);
    if (!recovered.ok()) return run.Failed(recovered.error());
    options.recovered_at = *recovered;
  }
  auto timelines = run.Timelines();
  if (!timelines.ok()) return run.Failed(timelines.error());
  options.timelines = std::move(*timelines);
  auto origin = run.Origin();
  if (!origin.ok()) return run.Failed(origin.error());
  options.origin = std::move(*origin);
  auto key = run.NewKey();
  if (!key.ok()) return run.Failed(key.error());
  options.key = std::move(*key);
  auto limiter = run.UploadLimiter();
  if (!limiter.ok()) return run.Failed(limiter.error());
  options.limiter = &*limiter;
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  const auto client = session.Client();
  if (!client.ok())
    return run.Failed(backup::failure::Attribute(client.error(), backup::failure::ArgumentReason));
  // From here on a signal ends the backup, and the bytes already sent are discarded.
  session.CatchSignals();
  options.interrupted = [&session] { return session.Interrupted(); };
  (*store)->WaitBy(session.doors().interrupted);
  const auto saved = [&] {
    cli::ProgressLine progress(session, "Backing up");
    return backup::snapshot::Save(**client, **store, options, session.clock().WallNow(),
                                  Show(progress));
  }();
  if (!saved.ok()) return run.Failed(saved.error());
  const backup::snapshot::Manifest& manifest = saved->manifest;
  session.out() << "Backup saved at " << (*store)->AddressOf(saved->location) << "\n"
                << "Location " << saved->location << "\nRevision " << manifest.last() << ", "
                << output::FormatBytes(manifest.size_bytes) << " stored as "
                << output::FormatBytes(manifest.stored_bytes) << ", read from "
                << (manifest.member.empty() ? manifest.member_id : manifest.member) << "\n";
  for (const auto& [endpoint, error] : saved->failed)
    session.err() << "Warning: " << endpoint << " was tried first: " << error.message << "\n";
  if (!manifest.key_count) {
    session.err()
        << "Warning: the member did not count its keys, so the backup has no key count to verify\n";
  }
  const Status described = backup::archive::StoreManifests(
      **store, backup::snapshot::FolderOf(manifest),
      run.Variable(backup_contract::kManifestsVariable), options.key,
      backup::snapshot::CreatedAt({.manifest = manifest}));
  if (!described.ok())
    session.err() << "Warning: cannot store the cluster's manifests: " << described.error().message
                  << "\n";
  if (manifest.encrypted()) session.out() << "Encrypted with key " << manifest.key << "\n";
  return run.Done(backup::snapshot::SuccessReport(
      saved->location, manifest, WarnOfEarlierCluster(session, **store, manifest, run.Now())));
}

std::string JsonOf(const backup::snapshot::Entry& entry) {
  std::string json = "{\"location\":" + output::JsonString(entry.location);
  if (!entry.problem.empty())
    return json + ",\"problem\":" + output::JsonString(entry.problem) + "}";
  return json + ",\"manifest\":" + backup::snapshot::ToJson(entry.manifest) + "}";
}

std::vector<std::string> RowOf(const backup::snapshot::Entry& entry) {
  const backup::snapshot::Manifest& manifest = entry.manifest;
  if (!entry.problem.empty()) return {entry.location, "", "", "", "", "", entry.problem};
  return {entry.location,
          manifest.created,
          std::to_string(manifest.last()),
          output::FormatBytes(manifest.size_bytes),
          output::FormatBytes(manifest.stored_bytes),
          manifest.server_version,
          ""};
}

Result<std::string> PrintEntries(const output::Style& style,
                                 const std::vector<backup::snapshot::Entry>& entries) {
  std::vector<std::vector<std::string>> rows;
  std::string json;
  for (const auto& entry : entries) {
    rows.push_back(RowOf(entry));
    json += (json.empty() ? "" : ",") + JsonOf(entry);
  }
  return output::PrintRows(
      style, {"Location", "Created", "Revision", "Size", "Stored", "Server", "Problem"}, rows,
      "[" + json + "]\n");
}

cli::Exit ListBackups(cli::Session& session, const BackupFlags& flags) {
  BackupRun run(session, flags);
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  const auto entries = backup::snapshot::List(**store, FolderOf(flags));
  if (!entries.ok()) return run.Failed(entries.error());
  if (entries->empty()) {
    session.err() << "no complete backup in " << flags.store.store << "\n";
    NoteDeletedBackups(session, **store, FolderOf(flags));
  }
  return session.Show(PrintEntries(session.style(), *entries));
}

// What it cannot delete now goes with the next backup.
void DeleteArchiveBeside(cli::Session& session, backup::objectstore::ObjectStore& store,
                         const std::string& location) {
  const auto now = std::chrono::floor<std::chrono::milliseconds>(session.clock().WallNow());
  const bool gone =
      session.doors().environment(backup_contract::kClusterGoneVariable).value_or("") == "true";
  const auto deleted = backup::archive::DeleteOrphans(store, location, now, gone);
  if (!deleted.ok()) {
    session.err() << "cannot delete archive segments without a base backup: "
                  << deleted.error().message << "\n";
  } else if (*deleted > 0) {
    session.out() << *deleted << " archive objects without a base backup deleted\n";
  }
}

cli::Exit DeleteBackup(cli::Session& session, const BackupFlags& flags) {
  BackupRun run(session, flags);
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  const auto location = run.Location();
  if (!location.ok()) return run.Failed(location.error());
  if (*location == "latest" || location->ends_with("/latest")) {
    return run.Failed(backup::failure::BadArguments(
        "delete needs the exact LOCATION of a backup, as printed by \"backup list\""));
  }
  if (run.Variable(backup_contract::kSpareKeptVariable) == "true") {
    const auto is_kept = backup::snapshot::IsKept(**store, *location);
    if (!is_kept.ok()) return run.Failed(is_kept.error());
    if (*is_kept) {
      session.out() << "Backup " << *location << " is marked as kept, and stays\n";
      return run.Done(backup::snapshot::SuccessReport("", {}));
    }
  }
  const Status deleted = backup::snapshot::Delete(**store, *location);
  if (!deleted.ok()) return run.Failed(deleted.error());
  session.out() << "Backup " << *location << " deleted\n";
  DeleteArchiveBeside(session, **store, *location);
  return run.Done(backup::snapshot::SuccessReport("", {}));
}

cli::Exit RetainBackups(cli::Session& session, const BackupFlags& flags) {
  BackupRun run(session, flags);
  backup::snapshot::Retention retention;
  retention.keep_last = flags.keep_last;
  if (!flags.max_age.empty()) {
    const auto age = quorate::ParseDuration(flags.max_age);
    if (!age.ok()) {
      return run.Failed(backup::failure::BadArguments("--max-age \"" + flags.max_age +
                                                      "\" is not a duration such as 720h"));
    }
    retention.max_age = std::chrono::floor<std::chrono::seconds>(*age);
  }
  if (flags.words.size() != 1 || (retention.keep_last == 0 && !retention.max_age.has_value())) {
    return run.Failed(backup::failure::BadArguments(
        "backup retain needs a FOLDER with backups and --keep-last, --max-age or "
        "both"));
  }
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  const auto contents = backup::archive::ReadContents(**store, FolderOf(flags));
  if (!contents.ok()) return run.Failed(contents.error());
  const std::set<std::string> needed = backup::archive::BackupsForForks(*contents);
  for (const auto& location :
       backup::snapshot::Expired(contents->entries, retention, session.clock().WallNow())) {
    if (needed.contains(location)) continue;
    if (!flags.dry_run) {
      const Status deleted = backup::snapshot::Delete(**store, location);
      if (!deleted.ok()) return run.Failed(deleted.error());
    }
    session.out() << location << (flags.dry_run ? " would be deleted\n" : " deleted\n");
  }
  return run.Done(backup::snapshot::SuccessReport("", {}));
}

std::vector<cli::Flag> SharedFlags(BackupFlags& flags) {
  std::vector<cli::Flag> shared = AllStoreFlags(flags.store);
  const std::vector<cli::Flag> more = {
      {backup_contract::kEncryptionKeysFlag, &flags.keys.folder,
       "directory of encryption keys, with one 32-byte key per file"},
      {"encryption-key-command", &flags.keys.command,
       "command that prints the key named {key}; replaces --encryption-keys"},
      {backup_contract::kEncryptionKeyFlag, &flags.encryption_key,
       "name of the key for new backups"},
      {backup_contract::kAllowUnencryptedFlag, &flags.keys.allow_unencrypted,
       "allow restoring unencrypted data although keys are configured"},
      {backup_contract::kUploadLimitFlag, &flags.upload_limit,
       "upload rate limit in bytes per second, e.g. 10Mi (no limit)"},
      {backup_contract::kCompressionLevelFlag, &flags.save.compression_level,
       "zstd level, from 1 (fastest) to 19 (smallest) (3)"},
      {backup_contract::kTerminationLogFlag, &flags.report,
       "write the outcome to this file as one line of JSON"},
  };
  shared.insert(shared.end(), more.begin(), more.end());
  return shared;
}

cli::Command SaveCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command save{.name = backup_contract::kSaveCommand,
                    .summary = "Takes a backup: streams a snapshot from a follower to the store"};
  save.flags = {
      {backup_contract::kClusterNamespaceFlag, &flags->save.name_space,
       "first part of the location"},
      {backup_contract::kClusterNameFlag, &flags->save.cluster_name, "second part of the location"},
      {backup_contract::kClusterUidFlag, &flags->save.cluster_uid,
       "third part of the location (default: the cluster ID)"},
      {"from-leader", &flags->save.from_leader, "read from the leader"},
      {"allow-lower-revision", &flags->save.allow_lower_revision,
       "save even if the cluster's newest backup has a higher revision"},
      {backup_contract::kRecoveredAtFlag, &flags->recovered_at,
       "time of the last recovery that lost changes; starts a new timeline"},
  };
  save.details =
      "Pass all members as --endpoints; a healthy follower is chosen. Nothing is written to local\n"
      "disk. A backup is either complete or absent. Its size and manifest are read back from the\n"
      "store, so the credentials must allow listing and reading.\n\n"
      "With --encryption-keys=DIR --encryption-key=NAME, the backup is encrypted client-side with\n"
      "AES-256-GCM. It cannot be restored without that key.\n\n"
      "  head -c 32 /dev/urandom > keys/2027-01\n"
      "  quoratectl backup save --store s3://backups/prod --encryption-keys=keys \\\n"
      "      --encryption-key=2027-01 --upload-limit=20Mi\n\n"
      "To keep keys out of files, get them from a command:\n\n"
      "  quoratectl backup save --store s3://backups/prod --encryption-key=2027-01 \\\n"
      "      --encryption-key-command='pass show backups/{key}'";
  save.run = [flags](cli::Session& s) {
    const BackupRun run(s, *flags);
    flags->save.is_final = run.Variable(backup_contract::kFinalVariable) == "true";
    flags->save.handover = run.Variable(backup_contract::kHandoverVariable);
    flags->save.owner = backup_contract::ParseOwner(run.Variable(backup_contract::kOwnerVariable));
    flags->store.fails_fast = flags->save.is_final;
    return SaveBackup(s, *flags);
  };
  return save;
}

cli::Command ListCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command list{.name = "list",
                    .arguments = "[folder]",
                    .summary = "Lists complete backups, oldest first",
                    .words = &flags->words};
  list.details =
      "With a folder, lists only the backups below it.\n"
      "Simple output: location, created, revision, size, stored size, server version.";
  list.run = [flags](cli::Session& s) { return ListBackups(s, *flags); };
  return list;
}

cli::Command DeleteBackupCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command remove{.name = backup_contract::kDeleteCommand,
                      .arguments = "<location>",
                      .summary = "Deletes one backup",
                      .words = &flags->words};
  remove.run = [flags](cli::Session& s) { return DeleteBackup(s, *flags); };
  return remove;
}

cli::Command RetainCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command retain{
      .name = "retain",
      .arguments = "<folder>",
      .summary = "Applies a retention policy: deletes the backups that no rule keeps",
      .words = &flags->words};
  retain.flags = {
      {"keep-last", &flags->keep_last, "number of newest backups to keep per cluster"},
      {"max-age", &flags->max_age, "keep backups younger than this, e.g. 720h"},
      {backup_contract::kDryRunFlag, &flags->dry_run, "only print what would be deleted"},
  };
  retain.details =
      "The rules apply to each cluster below the folder separately: with --keep-last=7, each "
      "keeps\n"
      "its newest seven backups. A cluster that was deleted and re-created under the same name "
      "has\n"
      "a new UID and counts as a different cluster. The newest intact backup of each cluster is\n"
      "always kept, and objects that are not Quorate backups are never deleted. If times and\n"
      "revisions disagree about the order (after a clock error or a restore), more backups are "
      "kept.";
  retain.run = [flags](cli::Session& s) { return RetainBackups(s, *flags); };
  return retain;
}

}  // namespace

std::vector<cli::Flag> AllStoreFlags(backup::objectstore::StoreFlags& flags) {
  std::vector<cli::Flag> all = {
      {backup_contract::kStoreFlag, &flags.store,
       "backup store: s3://BUCKET[/PREFIX], gs://.., azure://.. or dir:///PATH"},
      {backup_contract::kS3EndpointFlag, &flags.s3_endpoint,
       "S3 endpoint, https://HOST[:PORT] (default: AWS)"},
      {backup_contract::kS3RegionFlag, &flags.s3_region, "S3 region (AWS_REGION or us-east-1)"},
      {backup_contract::kS3CaFlag, &flags.s3_ca, "file with the CA certificates of the endpoint"},
  };
  for (cli::Flag& flag : MoreStoreFlags(flags)) all.push_back(std::move(flag));
  return all;
}

cli::Command BackupCommands() {
  auto flags = std::make_shared<BackupFlags>();
  cli::Command group{
      .name = backup_contract::kBackupCommand,
      .summary = "Backup, restore and point-in-time recovery with object stores and directories"};
  group.flags = SharedFlags(*flags);
  group.commands = {
      SaveCommand(flags),          ListCommand(flags),        VerifyBackupCommand(flags),
      RestoreBackupCommand(flags), RestoreKeysCommand(flags), CopyBackupCommand(flags),
      DeleteBackupCommand(flags),  RetainCommand(flags),      ArchiveCommand(flags),
      ResolveCommand(flags),       RangesCommand(flags),      ChangesCommand(flags),
      BackupTopCommand(flags),     CheckStoreCommand(flags),  CatalogCommand(flags),
      SaveManifestsCommand(flags), UntrackedCommand(flags),   KeepCommand(flags),
      CloseCommand(flags),         HandoverCommand(flags),    UndeleteCommand(flags)};
  group.details =
      "Credentials, profile, region, endpoint and CA are read from the same sources as in the AWS "
      "CLI:\n"
      "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, AWS_PROFILE, ~/.aws/credentials, AWS_REGION,\n"
      "AWS_ENDPOINT_URL_S3, AWS_CA_BUNDLE.\n\n"
      "  quoratectl backup save --store s3://backups/prod --endpoints=a:2379,b:2379,c:2379\n"
      "  quoratectl backup list --store s3://backups/prod -w table\n"
      "  quoratectl backup verify latest --store s3://backups/prod\n"
      "  quoratectl backup restore latest --store s3://backups/prod --data-dir /var/lib/etcd \\\n"
      "      --initial-cluster-token restored-1 --bump-revision 1000000 --mark-compacted";
  return group;
}

}  // namespace quorate::ctl::backup_commands
