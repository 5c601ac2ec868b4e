#include <memory>
#include <ostream>
#include <utility>

#include "backup/offline/completeness.h"
#include "backup/offline/directory_snapshot.h"
#include "backup/offline/hash_kv.h"
#include "backup/offline/restore.h"
#include "backup/offline/snapshot_status.h"
#include "ctl/cli/progress_line.h"
#include "ctl/cli/restore_flags.h"
#include "ctl/cli/session.h"
#include "ctl/etcd_commands/commands.h"
#include "ctl/output/print.h"
#include "ctl/output/text.h"
#include "foundation/base/bytes.h"
#include "foundation/base/strings.h"
#include "foundation/etcdclient/snapshot.h"

namespace quorate::ctl::etcd_commands {
namespace {

Status RequireComplete(io::Disk& disk, const std::string& path) {
  const auto checked = TRY(backup::offline::CheckCompleteness(disk, path, {}));
  if (!checked.defect) return {};
  return Error{Code::kDataLoss,
               "snapshot " + path + " is incomplete: " + *checked.defect +
                   "; take a snapshot of another member",
               backup_contract::kReasonBackupDamaged};
}

// Writes to path + ".part". The file gets its name only when it is complete and synced.
Result<etcdclient::SnapshotSummary> SaveTo(cli::Session& session, etcdclient::Client& client,
                                           const std::string& endpoint, const std::string& path) {
  if (const auto target = session.disk().Stat(path); target.ok() && target->directory) {
    return Error{Code::kInvalidArgument, path + " is a directory; name the snapshot file to write"};
  }
  const std::string part = path + ".part";
  auto opened = session.disk().Open(part, io::OpenMode::kTruncate);
  if (!opened.ok()) {
    return Error{opened.error().code,
                 "could not open " + part + " (" + opened.error().message + ")"};
  }
  auto file = std::move(opened).value();
  std::uint64_t done = 0;
  auto fetched = [&] {
    cli::ProgressLine progress(session, "Saving snapshot");
    return etcdclient::FetchSnapshot(
        client, endpoint, [&](std::string_view chunk, std::uint64_t remaining) -> Status {
          TRY(file->Append(AsBytes(chunk)));
          done += chunk.size();
          progress.Show(done, done + remaining);
          return {};
        });
  }();
  if (fetched.ok()) {
    if (const Status synced = file->Sync(); !synced.ok()) fetched = synced.error();
  }
  if (!fetched.ok()) {
    file.reset();
    const Status removed = session.disk().Remove(part);
    return removed.ok() ? std::move(fetched).error()
                        : Annotate(std::move(fetched).error(), "left behind " + part);
  }
  file.reset();
  // An incomplete file is kept, because it may be all that a damaged member can still give.
  TRY(RequireComplete(session.disk(), part));
  TRY(session.disk().Rename(part, path));
  TRY(session.disk().SyncDirectory(io::ParentOf(path)));
  return fetched;
}

cli::Exit SaveDirectory(cli::Session& session, const backup::offline::MemberDirectories& source,
                        const std::string& path) {
  const Status settled = session.Settle();
  if (!settled.ok()) return cli::Exit::SetupFailed(settled.error());
  const auto saved =
      backup::offline::SaveDirectorySnapshot(session.disk(), session.clock(), source, path);
  if (!saved.ok()) return cli::Exit::Fail(cli::kExitError, saved.error().message);
  std::ostream& out = session.out();
  if (session.style().format == output::Format::kJson) {
    out << R"({"revision":)" << saved->revision.value << R"(,"committedRevision":)"
        << saved->committed_revision.value << R"(,"walEntries":)" << saved->wal_entries
        << R"(,"unconfirmedEntries":)" << saved->unconfirmed_entries << R"(,"term":)"
        << saved->last_term.value << R"(,"index":)" << saved->last_index.value
        << R"(,"clusterID":")" << ToHex(saved->cluster.value) << R"(","memberID":")"
        << ToHex(saved->member.value) << "\"}\n";
    return cli::Exit::Ok();
  }
  out << "Snapshot saved at " << path << "\nRevision " << saved->revision.value << " (term "
      << saved->last_term.value << ", index " << saved->last_index.value << ")\n"
      << "Entries that only the WAL had: " << saved->wal_entries << "\n"
      << "Entries that are not known to be committed: " << saved->unconfirmed_entries << "\n";
  if (saved->unconfirmed_entries > 0) {
    out << "They are included, because they may have been acknowledged. Revision "
        << saved->committed_revision.value << " is known to be committed.\n";
  }
  return cli::Exit::Ok();
}

// etcd's runbooks use member/snap/db as a snapshot. A file that etcd has left there is still read.
Status RefuseDataDirectory(cli::Session& session, const std::string& path) {
  const auto directory = backup::offline::FindDirectoryBehind(session.disk(), path);
  if (!directory) return {};
  const std::string advice =
      "a Quorate member keeps its data in member/store and its WAL; make a "
      "snapshot with `quoratectl snapshot save --data-dir " +
      *directory + " FILE`";
  if (const auto file = session.disk().Stat(path); !file.ok() || file->directory) {
    return Error{Code::kNotFound, path + " is not a snapshot file: " + advice};
  }
  session.err() << "Warning: " << path << " may be out of date: " << advice << "\n";
  return {};
}

cli::Exit SaveSnapshot(cli::Session& session, const std::vector<std::string>& words,
                       const backup::offline::MemberDirectories& source) {
  if (words.size() != 1) {
    return cli::Exit::BadArguments("snapshot save expects one argument <filename>");
  }
  if (!source.data.empty()) return SaveDirectory(session, source, words[0]);
  if (!source.wal.empty()) return cli::Exit::BadArguments("--wal-dir requires --data-dir");
  const Status found = session.FindEndpoints();
  if (!found.ok()) return cli::Exit::SetupFailed(found.error());
  const auto endpoints = session.Endpoints();
  if (endpoints.size() != 1) {
    return cli::Exit::Fail(cli::kExitInterrupted,
                           "snapshot must be requested to one selected node, not multiple [" +
                               strings::Join(endpoints, " ") + "]");
  }
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto saved = SaveTo(session, **client, endpoints[0], words[0]);
  if (!saved.ok()) {
    // etcdctl reports every failed transfer as interrupted, but does not check for completeness.
    const bool incomplete = saved.error().reason == backup_contract::kReasonBackupDamaged;
    return cli::Exit::Fail(incomplete ? cli::kExitError : cli::kExitInterrupted,
                           saved.error().message);
  }
  session.out() << "Snapshot saved at " << words[0] << "\n";
  if (!saved->version.empty()) session.out() << "Server version " << saved->version << "\n";
  return cli::Exit::Ok();
}

cli::Exit StatusOf(cli::Session& session, const std::vector<std::string>& words) {
  if (words.size() != 1)
    return cli::Exit::BadArguments("snapshot status requires exactly one argument");
  const Status settled = session.Settle();
  if (!settled.ok()) return cli::Exit::SetupFailed(settled.error());
  const Status is_file = RefuseDataDirectory(session, words[0]);
  if (!is_file.ok()) return cli::Exit::Fail(cli::kExitError, is_file.error().message);
  const auto status = backup::offline::ReadSnapshotStatus(session.disk(), words[0]);
  if (!status.ok()) return cli::Exit::Failed(status.error());
  const Status complete = RequireComplete(session.disk(), words[0]);
  if (!complete.ok()) return cli::Exit::Fail(cli::kExitError, complete.error().message);
  return session.Show(output::PrintSnapshotStatus(
      session.style(),
      {status->hash, status->revision, status->keys, status->size, status->version}));
}

cli::Exit HashFile(cli::Session& session, const std::vector<std::string>& words,
                   std::int64_t revision) {
  if (words.size() != 1) {
    return cli::Exit::Fail(cli::kExitError,
                           "accepts 1 arg(s), received " + std::to_string(words.size()));
  }
  const Status settled = session.Settle();
  if (!settled.ok()) return cli::Exit::SetupFailed(settled.error());
  const Status is_file = RefuseDataDirectory(session, words[0]);
  if (!is_file.ok()) return cli::Exit::Fail(cli::kExitError, is_file.error().message);
  const auto hash = backup::offline::HashKvOfFile(session.disk(), words[0], Revision{revision});
  if (!hash.ok()) {
    // etcdutl prints the store's own words, because no server stands in between.
    constexpr std::string_view kServer = "etcdserver: ";
    std::string text = hash.error().message;
    if (text.starts_with(kServer)) text.erase(0, kServer.size());
    return cli::Exit::Fail(cli::kExitError, std::move(text));
  }
  return session.Show(
      output::PrintFileHash(session.style(), {hash->hash, hash->revision, hash->compact_revision}));
}

cli::Exit RestoreMember(cli::Session& session, const std::vector<std::string>& words,
                        const backup::offline::RestoreOptions& options) {
  if (words.size() != 1) {
    return cli::Exit::BadArguments("snapshot restore requires exactly one argument");
  }
  const Status is_file = RefuseDataDirectory(session, words[0]);
  if (!is_file.ok()) return cli::Exit::Fail(cli::kExitError, is_file.error().message);
  const auto restored = backup::offline::RestoreSnapshot(session.disk(), words[0], options);
  if (!restored.ok()) {
    // etcdutl finds only this mistake before it reads any file.
    const bool flags = (options.bump_revision > 0) != options.mark_compacted;
    return cli::Exit::Fail(flags ? cli::kExitBadArguments : cli::kExitError,
                           restored.error().message);
  }
  for (const server::membership::Member& member : restored->members) {
    session.err() << "added member " << ToHex(member.id.value) << " ("
                  << strings::Join(member.peer_urls, ",") << ")\n";
  }
  session.err() << "Restored " << words[0] << ": " << cli::Describe(*restored) << "\n";
  return cli::Exit::Ok();
}

cli::Command StatusCommand(const std::shared_ptr<std::vector<std::string>>& words) {
  cli::Command status{.name = "status",
                      .arguments = "<filename>",
                      .summary = "Gets backend snapshot status of a given file",
                      .words = words.get()};
  status.details =
      "The file is a saved snapshot, or a stopped member's db file.\n"
      "Simple output: hash, revision, total keys, total size, storage version.";
  status.run = [words](cli::Session& s) { return StatusOf(s, *words); };
  return status;
}

cli::Command RestoreCommand(const std::shared_ptr<std::vector<std::string>>& words) {
  struct Flags {
    backup::offline::RestoreOptions options{};
    std::uint64_t memory_map_size = 0;
  };
  auto flags = std::make_shared<Flags>();
  cli::Command restore{.name = "restore",
                       .arguments = "<filename>",
                       .summary = "Restores an etcd member snapshot to an etcd directory",
                       .words = words.get()};
  restore.flags = cli::RestoreFlags(flags->options);
  restore.flags.push_back({"skip-hash-check", &flags->options.skip_hash_check,
                           "skip the checksum; required for a file copied from a data directory"});
  restore.flags.push_back({"initial-memory-map-size", &flags->memory_map_size,
                           "ignored; accepted for compatibility with etcdutl"});
  restore.details =
      "Every member of the new cluster is restored from the same file with the same\n"
      "--initial-cluster and token, each under its own --name.";
  restore.run = [words, flags](cli::Session& s) {
    return RestoreMember(s, *words, flags->options);
  };
  return restore;
}

}  // namespace

cli::Command SnapshotCommands() {
  auto words = std::make_shared<std::vector<std::string>>();
  cli::Command save{.name = "save",
                    .arguments = "<filename>",
                    .summary = "Stores an etcd node backend snapshot to a given file",
                    .words = words.get()};
  save.details =
      "The file is written atomically. Specify exactly one endpoint:\n\n"
      "  snapshot save --endpoints=127.0.0.1:2379 backup.db\n\n"
      "With --data-dir, it reads a stopped member's database and WAL instead, and changes\n"
      "neither. It needs room for a temporary copy of the database beside the file.";
  auto source = std::make_shared<backup::offline::MemberDirectories>();
  save.flags = {
      {"data-dir", &source->data, "data directory of a stopped member"},
      {"wal-dir", &source->wal, "its WAL directory, if that is not in the data directory"}};
  save.run = [words, source](cli::Session& s) { return SaveSnapshot(s, *words, *source); };
  return {.name = "snapshot",
          .summary = "Saves, inspects and restores snapshots of one member",
          .commands = {save, StatusCommand(words), RestoreCommand(words)}};
}

cli::Command HashKvCommand() {
  struct Flags {
    std::vector<std::string> words{};
    std::int64_t revision = 0;
  };
  auto flags = std::make_shared<Flags>();
  cli::Command hash{.name = "hashkv",
                    .arguments = "<filename>",
                    .summary = "Prints the KV history hash of a given file",
                    .words = &flags->words};
  hash.flags = {{"rev", &flags->revision, "hash up to this revision; 0: the latest"}};
  hash.details =
      "The file is a saved snapshot, or a stopped member's db file. A member with the same\n"
      "history prints the same hash for \"endpoint hashkv\" at that revision.";
  hash.run = [flags](cli::Session& s) { return HashFile(s, flags->words, flags->revision); };
  return hash;
}

}  // namespace quorate::ctl::etcd_commands
