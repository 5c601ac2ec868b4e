#include <memory>
#include <ostream>
#include <utility>

#include "backup/archive/archive_orphans.h"
#include "backup/snapshot/archive_time.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/cluster_lineage.h"
#include "ctl/backup_commands/archive_commands.h"
#include "ctl/backup_commands/backup_run.h"
#include "ctl/backup_commands/commands.h"
#include "ctl/cli/progress_line.h"
#include "ctl/output/format.h"
#include "ctl/output/go_json.h"
#include "ctl/output/table.h"
#include "ctl/output/text.h"
#include "foundation/base/bytes.h"
#include "foundation/base/duration.h"

namespace quorate::ctl::backup_commands {
namespace {

using backup::snapshot::Stage;

// A variable, because an older quoratectl would refuse a flag. The operator sets it for the backup
// that it makes before a cluster returns to an earlier state.
constexpr const char* kReturnsTo = "QUORATE_RETURNS_TO";

// A recovery starts a timeline, whose record cannot be changed. So a mistyped date is refused.
Result<backup::snapshot::ArchiveTime> ReadRecoveredAt(const cli::Session& session,
                                                      const std::string& text) {
  auto time = backup::snapshot::ParseArchiveTime(text);
  if (!time.ok()) return Annotate(time.error(), "--recovered-at");
  if (*time <= session.clock().WallNow() + std::chrono::hours(1)) return time;
  return Error{Code::kInvalidArgument, "--recovered-at: " + text + " is in the future"};
}

// The backup has succeeded, so a store that does not answer this question fails nothing.
std::vector<std::pair<std::string, std::string>> WarnOfEarlierCluster(
    cli::Session& session, backup::objectstore::ObjectStore& store,
    const backup::snapshot::Manifest& manifest) {
  const auto earlier = backup::snapshot::FindEarlierCluster(store, manifest);
  if (!earlier.ok() || !earlier->has_value()) return {};
  const std::string& location = (*earlier)->location;
  session.err()
      << "Warning: an earlier cluster of this name has backups, and this cluster does not "
         "continue its data; its newest backup is "
      << location << "\n";
  return {{backup_contract::kEarlierClusterBackupField, location}};
}

cli::Exit SaveBackup(cli::Session& session, const BackupFlags& flags) {
  BackupRun run(session, flags);
  backup::snapshot::SaveOptions options = flags.save;
  options.tool = std::string("quoratectl ") + QUORATE_VERSION;
  options.returns_to = session.doors().environment(kReturnsTo).value_or("");
  if (options.compression_level < 1 ||
      options.compression_level > backup::codec::kCompressionLevelMax) {
    return run.Failed({Code::kInvalidArgument, "--compression-level is a number from 1 to 19"});
  }
  if (!flags.recovered_at.empty()) {
    const auto recovered = ReadRecoveredAt(session, flags.recovered_at);
    if (!recovered.ok()) return run.Failed(recovered.error());
    options.recovered_at = *recovered;
  }
  auto timelines = run.Timelines();
  if (!timelines.ok()) return run.Failed(timelines.error());
  options.timelines = std::move(*timelines);
  auto key = run.NewKey();
  if (!key.ok()) return run.Failed(key.error());
  options.key = std::move(*key);
  auto limiter = run.UploadLimiter();
  if (!limiter.ok()) return run.Failed(limiter.error());
  options.limiter = &*limiter;
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  const auto client = session.Client();
  if (!client.ok()) return run.Failed(client.error());
  // From here on a signal ends the backup, and the bytes already sent are discarded.
  session.Interrupted();
  options.interrupted = [&session] { return session.Interrupted(); };
  (*store)->WaitBy(session.doors().interrupted);
  const auto saved = [&] {
    cli::ProgressLine progress(session, "Backing up");
    return backup::snapshot::Save(**client, **store, options, session.clock().WallNow(),
                                  Show(progress), run.stage);
  }();
  if (!saved.ok()) return run.Failed(saved.error());
  const backup::snapshot::Manifest& manifest = saved->manifest;
  session.out() << "Backup saved at " << (*store)->AddressOf(saved->location) << "\n"
                << "Location " << saved->location << "\nRevision " << manifest.revision << ", "
                << output::FormatBytes(manifest.size_bytes) << " stored as "
                << output::FormatBytes(manifest.stored_bytes) << ", read from "
                << (manifest.member.empty() ? manifest.member_id : manifest.member) << "\n";
  if (manifest.encrypted()) session.out() << "Encrypted with key " << manifest.key << "\n";
  return run.Done(backup::snapshot::SuccessReport(
      saved->location, manifest, WarnOfEarlierCluster(session, **store, manifest)));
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
          std::to_string(manifest.revision),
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
  run.stage = Stage::kStore;
  const auto entries = backup::snapshot::List(**store, FolderOf(flags));
  if (!entries.ok()) return run.Failed(entries.error());
  if (entries->empty()) session.err() << "no complete backup in " << flags.store.store << "\n";
  return session.Show(PrintEntries(session.style(), *entries));
}

// A variable, because an older quoratectl would refuse a flag: the operator sets it once the
// cluster does not exist any more.
constexpr const char* kClusterGone = "QUORATE_CLUSTER_GONE";

// What it cannot delete now goes with the next backup.
void DeleteArchiveBeside(cli::Session& session, backup::objectstore::ObjectStore& store,
                         const std::string& location) {
  const auto now = std::chrono::floor<std::chrono::milliseconds>(session.clock().WallNow());
  const bool gone = session.doors().environment(kClusterGone).value_or("") == "true";
  const auto deleted = backup::archive::DeleteOrphans(store, location, now, gone);
  if (!deleted.ok()) {
    session.err() << "changes that no backup leads to were not deleted: " << deleted.error().message
                  << "\n";
  } else if (*deleted > 0) {
    session.out() << *deleted << " objects of the archive deleted, to which no backup leads\n";
  }
}

cli::Exit DeleteBackup(cli::Session& session, const BackupFlags& flags) {
  BackupRun run(session, flags);
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  const auto location = run.Location();
  if (!location.ok()) return run.Failed(location.error());
  if (*location == "latest" || location->ends_with("/latest")) {
    return run.Failed(
        {Code::kInvalidArgument, "delete takes a backup's own LOCATION, as backup list prints it"});
  }
  const Status deleted = backup::snapshot::Delete(**store, *location, run.stage);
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
      return run.Failed({Code::kInvalidArgument,
                         "--max-age \"" + flags.max_age + "\" is no duration such as 720h"});
    }
    retention.max_age = std::chrono::floor<std::chrono::seconds>(*age);
  }
  if (flags.words.size() != 1 || (retention.keep_last == 0 && !retention.max_age.has_value())) {
    return run.Failed({Code::kInvalidArgument,
                       "backup retain needs a FOLDER with backups and --keep-last, --max-age or "
                       "both"});
  }
  const auto store = run.OpenStore();
  if (!store.ok()) return run.Failed(store.error());
  run.stage = Stage::kStore;
  const auto entries = backup::snapshot::List(**store, FolderOf(flags));
  if (!entries.ok()) return run.Failed(entries.error());
  for (const auto& location :
       backup::snapshot::Expired(*entries, retention, session.clock().WallNow())) {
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
      {"encryption-keys", &flags.keys.folder, "folder with a file for each key of 32 bytes"},
      {"encryption-key-command", &flags.keys.command,
       "program that prints the key {key}, instead of a folder"},
      {"encryption-key", &flags.encryption_key, "name of the key for new backups"},
      {"allow-unencrypted", &flags.keys.allow_unencrypted,
       "restore what is not encrypted although there are keys"},
      {"upload-limit", &flags.upload_limit, "bytes per second, e.g. 10Mi (no limit)"},
      {"compression-level", &flags.save.compression_level,
       "1 (fast) to 19 (small), as of zstd (3)"},
      {"termination-log", &flags.report, "write the outcome to this file as one line of JSON"},
  };
  shared.insert(shared.end(), more.begin(), more.end());
  return shared;
}

cli::Command SaveCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command save{.name = "save", .summary = "Streams a snapshot of a follower into the store"};
  save.flags = {
      {"cluster-namespace", &flags->save.name_space, "first part of the location"},
      {"cluster-name", &flags->save.cluster_name, "second part of the location"},
      {"cluster-uid", &flags->save.cluster_uid, "third part of the location (the cluster's id)"},
      {"from-leader", &flags->save.from_leader, "read from the leader"},
      {"allow-lower-revision", &flags->save.allow_lower_revision,
       "store it although the newest backup of the cluster has a higher revision"},
      {"recovered-at", &flags->recovered_at,
       "when the cluster was last recovered without some changes: starts a timeline"},
  };
  save.details =
      "Give all members as --endpoints: a healthy follower is chosen. Nothing is stored on this\n"
      "machine. The backup is complete, or it is not there: its size and its manifest are read\n"
      "back from the store, so the credentials must be allowed to list and read.\n\n"
      "With --encryption-keys=DIR --encryption-key=NAME the backup is encrypted on this machine\n"
      "by AES-256-GCM. Whoever restores it needs the same key; without the key it is lost.\n\n"
      "  head -c 32 /dev/urandom > keys/2027-01\n"
      "  quoratectl backup save --store s3://backups/prod --encryption-keys=keys \\\n"
      "      --encryption-key=2027-01 --upload-limit=20Mi\n\n"
      "A program can give the keys instead, so that they are in no file:\n\n"
      "  quoratectl backup save --store s3://backups/prod --encryption-key=2027-01 \\\n"
      "      --encryption-key-command='pass show backups/{key}'";
  save.run = [flags](cli::Session& s) { return SaveBackup(s, *flags); };
  return save;
}

cli::Command ListCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command list{.name = "list",
                    .arguments = "[folder]",
                    .summary = "Lists complete backups, oldest first",
                    .words = &flags->words};
  list.details =
      "Only those below the folder, if one is named.\n"
      "Simple output: location, created, revision, size, stored size, server version.";
  list.run = [flags](cli::Session& s) { return ListBackups(s, *flags); };
  return list;
}

cli::Command DeleteBackupCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command remove{.name = "delete",
                      .arguments = "<location>",
                      .summary = "Deletes one backup",
                      .words = &flags->words};
  remove.run = [flags](cli::Session& s) { return DeleteBackup(s, *flags); };
  return remove;
}

cli::Command RetainCommand(const std::shared_ptr<BackupFlags>& flags) {
  cli::Command retain{.name = "retain",
                      .arguments = "<folder>",
                      .summary = "Deletes backups that no rule keeps",
                      .words = &flags->words};
  retain.flags = {
      {"keep-last", &flags->keep_last, "so many of each cluster's newest stay"},
      {"max-age", &flags->max_age, "younger ones stay, e.g. 720h"},
      {"dry-run", &flags->dry_run, "only say what would be deleted"},
  };
  retain.details =
      "The rules count for each cluster below the folder by itself: with --keep-last=7, each of\n"
      "them keeps its newest seven. A cluster that was deleted and made anew under the same name\n"
      "has another UID and counts as another. The newest good backup of each always stays, and so\n"
      "does anything that is not ours. Where times and revisions disagree about the order, more\n"
      "backups stay: a clock was wrong, or the cluster has gone back.";
  retain.run = [flags](cli::Session& s) { return RetainBackups(s, *flags); };
  return retain;
}

}  // namespace

std::vector<cli::Flag> AllStoreFlags(backup::objectstore::StoreFlags& flags) {
  std::vector<cli::Flag> all = {
      {"store", &flags.store, "s3://BUCKET[/PREFIX], gs://.., azure://.. or dir:///PATH"},
      {"s3-endpoint", &flags.s3_endpoint, "https://HOST[:PORT] (AWS)"},
      {"s3-region", &flags.s3_region, "(AWS_REGION or us-east-1)"},
      {"s3-ca", &flags.s3_ca, "file with the CA certificates of the endpoint"},
  };
  for (cli::Flag& flag : MoreStoreFlags(flags)) all.push_back(std::move(flag));
  return all;
}

cli::Command BackupCommands() {
  auto flags = std::make_shared<BackupFlags>();
  cli::Command group{.name = "backup", .summary = "Backups in object stores and directories"};
  group.flags = SharedFlags(*flags);
  group.commands = {
      SaveCommand(flags),          ListCommand(flags),      VerifyBackupCommand(flags),
      RestoreBackupCommand(flags), PutBackCommand(flags),   CopyBackupCommand(flags),
      DeleteBackupCommand(flags),  RetainCommand(flags),    ArchiveCommand(flags),
      MomentsCommand(flags),       CheckStoreCommand(flags)};
  group.details =
      "Credentials, profile, region, endpoint and CA come from where AWS' own tools take them:\n"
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
