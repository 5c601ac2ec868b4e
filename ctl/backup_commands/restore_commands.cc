#include <algorithm>
#include <limits>
#include <memory>
#include <ostream>
#include <utility>

#include "backup/contract/closing.h"
#include "backup/contract/contract.h"
#include "backup/contract/database_format.h"
#include "backup/contract/failure.h"
#include "backup/restore/deleted_accounts.h"
#include "backup/restore/restore.h"
#include "ctl/backup_commands/backup_run.h"
#include "ctl/backup_commands/closing_commands.h"
#include "ctl/backup_commands/kept_report.h"
#include "ctl/backup_commands/restore_receipt.h"
#include "ctl/backup_commands/restore_source.h"
#include "ctl/backup_commands/second_store.h"
#include "ctl/cli/restore_flags.h"
#include "foundation/base/bytes.h"

namespace quorate::ctl::backup_commands {
namespace {

std::string HowVerified(const Source& source, const backup::restore::VerifyResult& verified) {
  std::string how = source.entry.plain ? "the snapshot file is intact, up to revision " +
                                             std::to_string(verified.revision)
                                       : "SHA-256 matches";
  if (verified.restored) how += ", restored";
  if (!verified.same.empty()) how += " with the same " + backup::snapshot::ListOf(verified.same);
  if (verified.key_count) how += ", key count " + std::to_string(*verified.key_count) + " matches";
  if (verified.later_hash.has_value()) {
    how += ", HashKV " + std::to_string(*verified.later_hash) + " at revision " +
           std::to_string(source.later->last());
  } else if (verified.hash.has_value()) {
    how += ", HashKV " + std::to_string(*verified.hash) + " at revision " +
           std::to_string(source.entry.manifest.revision) + " matches";
  } else if (verified.restored && !source.entry.plain) {
    how +=
        ", HashKV not compared (the cluster had compacted the revision of the backup, or runs an "
        "etcd older "
        "than 3.6)";
  }
  return how;
}

bool ChecksRootPassword(const BackupRun& run) {
  return run.Variable(backup_contract::kCheckRootPasswordVariable) == "true";
}

bool SetsRootPassword(const BackupRun& run) {
  return run.Variable(backup_contract::kSetRootPasswordVariable) == "true";
}

Status CheckRootPassword(const BackupRun& run, const backup::offline::RootLogin& login) {
  const std::string password = run.Variable(backup_contract::kRootPasswordVariable);
  if (login.Accepts(password)) return {};
  const char* problem =
      password.empty()
          ? "the backup has authentication enabled, and the operator could not log in; set "
            "spec.auth.enabled and spec.auth.useRootPassword, or enable TLS"
      : login.hash.empty()
          ? "root has no password in the backup; enable TLS before you restore it"
          : "root has another password in the backup than in the cluster's root Secret; put the "
            "backup's password there, after etcdctl user passwd root if the cluster has another";
  return Error{Code::kFailedPrecondition, problem, backup_contract::kReasonRootPasswordMismatch};
}

Result<std::string> ChooseRootHash(const BackupRun& run, const backup::offline::RootLogin& login,
                                   const std::string& cluster_token) {
  const std::string password = run.Variable(backup_contract::kRootPasswordVariable);
  if (!SetsRootPassword(run) || password.empty()) {
    TRY(CheckRootPassword(run, login));
    return login.hash;
  }
  auto hash = login.HashFor(password, cluster_token);
  if (hash.ok()) return hash;
  return backup::failure::BadArguments(
      Annotate(hash.error(), backup_contract::kRootPasswordVariable).message);
}

cli::Exit VerifyBackup(cli::Session& session, const BackupFlags& flags,
                       const RestoreTargetFlags& target) {
  BackupRun run(session, flags);
  const auto found = FindStoreOf(run, session, flags);
  if (!found.ok()) return run.Failed(found.error());
  backup::objectstore::ObjectStore& store = *found->store;
  const auto source = FindSource(run, session, *found, target);
  if (!source.ok()) return run.Failed(source.error());
  const auto cluster = ReadTargetCluster(run, store);
  if (!cluster.ok()) return run.Failed(cluster.error());
  const std::string temporary = session.doors().environment("TMPDIR").value_or("/tmp");
  // The HashKV at the restore point is only printed, so the operator does not wait for it.
  const bool with_hash = source->later != nullptr && !source->later->crosses_fork() &&
                         !target.newest &&
                         run.Variable(backup_contract::kTargetClusterVariable).empty();
  const auto begin = session.clock().Now();
  auto verified = [&] {
    cli::ProgressLine progress(session, "Verifying");
    return backup::restore::Verify(
        store, source->entry, session.disk(), flags.scratch.empty() ? temporary : flags.scratch,
        flags.checksum_only, Show(progress), {source->later.get(), with_hash});
  }();
  if (!verified.ok()) return run.Failed(verified.error());
  if (ChecksRootPassword(run) && !SetsRootPassword(run)) {
    const Status login = CheckRootPassword(run, verified->root_login);
    if (!login.ok()) return run.Failed(login.error());
  }
  const auto seconds = std::chrono::ceil<std::chrono::seconds>(session.clock().Now() - begin);
  backup::snapshot::Manifest manifest = source->Restored();
  if (source->entry.plain) manifest.revision = verified->revision;
  session.out() << "Backup " << source->Describe()
                << " is good: " << HowVerified(*source, *verified) << "\n";
  // The hash is that of the backup, and the report has another revision.
  if (source->later != nullptr && !target.newest) verified->hash.reset();
  std::vector<std::pair<std::string, std::string>> more = {
      {backup_contract::kVerifiedField, verified->hash.has_value()
                                            ? backup_contract::kVerifiedByHashKv
                                        : verified->restored ? "restore"
                                                             : "checksum"},
      {backup_contract::kHashField,
       verified->hash.has_value() ? std::to_string(*verified->hash) : ""}};
  if (verified->restored) {
    more.emplace_back(backup_contract::kRestoreSecondsField, std::to_string(seconds.count()));
    const auto until =
        source->later != nullptr ? source->later->FindCompleteUntil() : source->until;
    if (until.ok() && !source->entry.plain)
      more.emplace_back(backup_contract::kRestoredUntilField, backup::snapshot::ToText(*until));
  }
  if (verified->content_hash) {
    more.emplace_back(backup_contract::kContentHashField, std::to_string(*verified->content_hash));
  }
  for (const auto& [what, count] : verified->same) more.emplace_back(what, std::to_string(count));
  for (auto& field : NewerDataFields(run, *cluster, *source)) more.push_back(std::move(field));
  if (!found->copy.empty()) more.emplace_back(backup_contract::kCopyField, found->copy);
  return DoneWithReceipt(run, session, store,
                         backup::snapshot::SuccessReport(source->entry.location, manifest, more));
}

// What the store has of all clusters that have had the name of the source or of the target.
struct RelatedClusters {
  std::vector<backup::snapshot::Entry> backups;
  std::int64_t highest_revision = 0;
};

Result<RelatedClusters> ReadRelatedClusters(const BackupRun& run,
                                            backup::objectstore::ObjectStore& store,
                                            const Source& source,
                                            const backup::archive::StoreContents& target) {
  RelatedClusters related{{}, source.Restored().revision};
  const auto add = [&](const backup::archive::StoreContents& contents) {
    related.highest_revision =
        std::max(related.highest_revision, backup::archive::HighestRevision(contents));
    for (const backup::snapshot::Entry& entry : contents.entries) {
      if (!contents.foreign.contains(backup::snapshot::FolderAbove(entry.location)))
        related.backups.push_back(entry);
    }
  };
  add(target);
  // The restored timeline may be in another folder than its base backup.
  std::set<std::string> folders;
  for (const std::string& own :
       {backup::snapshot::FolderAbove(source.entry.location), source.folder}) {
    if (own.empty() || source.entry.plain) continue;
    folders.insert(source.entry.manifest.cluster_name.empty() ? own
                                                              : backup::snapshot::FolderAbove(own));
  }
  folders.erase(run.Variable(backup_contract::kTargetClusterVariable));
  for (const std::string& folder : folders) {
    const auto contents = backup::archive::ReadContents(store, folder);
    if (!contents.ok() && contents.error().code != Code::kPermissionDenied) return contents.error();
    if (contents.ok()) add(*contents);
  }
  return related;
}

// Clients may have seen revisions that never reached the store, so a margin is added. The bump
// counts from `restored`, not from the last row: the first revision of a timeline has no row.
Status StartAbove(std::int64_t restored, std::int64_t highest,
                  backup::offline::RestoreOptions& options) {
  constexpr std::int64_t kMargin = backup_contract::kRestoreRevisionMargin;
  constexpr std::int64_t kSummandMax = std::numeric_limits<std::int64_t>::max() / 2;
  if (options.bump_revision > kSummandMax) {
    return backup::failure::BadArguments("--bump-revision is too large; the limit is " +
                                         std::to_string(kSummandMax));
  }
  if (highest > kSummandMax) {
    return backup::failure::BadArguments(
        "the store names revision " + std::to_string(highest) +
        ", which is too high to start above; delete the object with that number");
  }
  options.bump_revision = std::max<std::uint64_t>(options.bump_revision, kMargin);
  options.mark_compacted = true;
  options.bumped_revision_min =
      std::max(highest + kMargin, restored + static_cast<std::int64_t>(options.bump_revision));
  return {};
}

// These options depend on what the store holds now, so members that are restored one by one could
// get different data. They are for the operator, which restores one member and lets the others
// join.
Status AddOptionsFromStore(BackupRun& run, cli::Session& session,
                           backup::objectstore::ObjectStore& store, const Source& source,
                           const backup::archive::StoreContents& target,
                           backup::offline::RestoreOptions& options) {
  const bool starts_above = run.Variable(backup_contract::kStartAboveStoreVariable) == "true";
  const std::string record = run.Variable(backup_contract::kDeletedAccountsVariable);
  if (!starts_above && record.empty()) return {};
  const RelatedClusters related = TRY(ReadRelatedClusters(run, store, source, target));
  if (starts_above) TRY(StartAbove(source.Restored().revision, related.highest_revision, options));
  if (record.empty()) return {};
  const auto deleted =
      TRY(backup::restore::FindDeletedAccounts(store, source, related.backups, run.Keys(), record));
  for (const Error& obstacle : deleted.obstacles)
    session.err() << "deleted users and roles may be restored: " << obstacle.message << "\n";
  options.dropped_accounts = deleted.names;
  return {};
}

Result<backup::offline::DatabaseFormat> ReadDatabaseFormat(const BackupRun& run,
                                                           const BackupFlags& flags) {
  const bool has_flag = !flags.database_format.empty();
  const std::string name =
      has_flag ? flags.database_format : run.Variable(backup_contract::kDatabaseFormatVariable);
  if (name.empty() || name == backup_contract::kEtcdDatabaseFormat)
    return backup::offline::DatabaseFormat::kEtcd;
  if (name == backup_contract::kQuorateDatabaseFormat)
    return backup::offline::DatabaseFormat::kQuorate;
  const std::string origin =
      has_flag ? "--database-format" : backup_contract::kDatabaseFormatVariable;
  return backup::failure::BadArguments(origin + " must be etcd or quorate, not \"" + name + "\"");
}

std::string RestoreReport(const Source& source, const backup::offline::Restored& restored,
                          const ReportFields& about_source) {
  backup::snapshot::Manifest manifest = source.Restored();
  if (source.entry.plain) manifest.revision = restored.revision;
  // A snapshot may have more revisions than its manifest says, and its last ones may have no row.
  const std::int64_t branch = std::max(manifest.revision, restored.revision);
  ReportFields more = {{backup_contract::kBranchRevisionField, std::to_string(branch)},
                       {backup_contract::kStartRevisionField,
                        std::to_string(std::max(branch, restored.revision_bumped))},
                       {"newClusterId", ToHex(restored.cluster.value)},
                       {"newMemberId", ToHex(restored.self.value)}};
  more.insert(more.end(), about_source.begin(), about_source.end());
  return backup::snapshot::SuccessReport(source.entry.location, manifest, more);
}

cli::Exit RestoreBackup(cli::Session& session, const BackupFlags& flags,
                        const RestoreTargetFlags& target) {
  BackupRun run(session, flags);
  backup::offline::RestoreOptions options = flags.restore;
  if (options.data_directory.empty()) options.data_directory = options.name + ".etcd";
  const auto format = ReadDatabaseFormat(run, flags);
  if (!format.ok()) return run.Failed(format.error());
  options.format = *format;
  // A pod that restarts long after the restore must not need the backup or its key any more.
  const std::string member = io::JoinPath(options.data_directory, "member");
  const auto exists = io::Exists(session.disk(), member);
  if (flags.skip_existing && exists.ok() && *exists) {
    const auto store = run.OpenStore();
    if (!store.ok()) return run.Failed(store.error());
    const auto kept = backup::restore::Restore(**store, {}, session.disk(), options,
                                               /*keep_existing=*/true, {});
    if (!kept.ok()) return run.Failed(kept.error());
    const auto report = RepeatReport(session.disk(), options.data_directory);
    if (!report.ok()) return run.Failed(report.error());
    session.out() << options.data_directory << " already holds a member: left unchanged\n";
    return run.Done(*report);
  }
  const auto found = FindStoreOf(run, session, flags);
  if (!found.ok()) return run.Failed(found.error());
  backup::objectstore::ObjectStore& store = *found->store;
  const bool is_move = target.newest && !run.Variable(backup_contract::kHandoverVariable).empty();
  const auto source = is_move ? FindHandoverSource(run, session, *found, target, options)
                              : FindSource(run, session, *found, target);
  if (!source.ok()) return run.Failed(source.error());
  const auto cluster = ReadTargetCluster(run, store);
  if (!cluster.ok()) return run.Failed(cluster.error());
  const Status added = AddOptionsFromStore(run, session, store, *source, *cluster, options);
  if (!added.ok()) return run.Failed(added.error());
  options.later = source->later.get();
  if (ChecksRootPassword(run) || SetsRootPassword(run)) {
    options.choose_root_hash = [&](const backup::offline::RootLogin& login) {
      return ChooseRootHash(run, login, options.initial_cluster_token);
    };
  }
  // The source knows its restore point only after the archive has been replayed.
  const auto make_report = [&](const backup::offline::Restored& restored) {
    // Other data under the name of a move's target is that of trial copies and earlier moves.
    ReportFields more = is_move ? ReportFields() : NewerDataFields(run, *cluster, *source);
    if (!found->copy.empty()) more.emplace_back(backup_contract::kCopyField, found->copy);
    for (auto& field : StateFields(run, *cluster, *source)) more.push_back(std::move(field));
    return RestoreReport(*source, restored, more);
  };
  if (flags.skip_existing) {
    options.before_completion = [&, take_handover = options.before_completion](
                                    const backup::offline::Restored& restored) -> Status {
      TRY(KeepReport(session.disk(), restored.data_directory, make_report(restored)));
      return take_handover ? take_handover(restored) : Status();
    };
  }
  const auto result = [&] {
    cli::ProgressLine progress(session, "Restoring");
    return backup::restore::Restore(store, source->entry, session.disk(), options,
                                    flags.skip_existing, Show(progress));
  }();
  if (!result.ok()) return run.Failed(result.error());
  for (const std::string& bucket : result->restored.ignored_buckets)
    session.err() << "Warning: skipped the unknown bucket " << bucket << "\n";
  session.out() << "Restored " << source->Describe() << ": " << cli::Describe(result->restored)
                << "\n";
  return run.Done(make_report(result->restored));
}

}  // namespace

cli::Command VerifyBackupCommand(const std::shared_ptr<BackupFlags>& flags) {
  const auto target = std::make_shared<RestoreTargetFlags>();
  cli::Command verify{.name = backup_contract::kVerifyCommand,
                      .arguments = "<location>",
                      .summary = "Verifies a backup with a test restore",
                      .flags = FlagsOf(*target),
                      .words = &flags->words};
  verify.flags.push_back({backup_contract::kChecksumOnlyFlag, &flags->checksum_only,
                          "only compare checksums; skip the test restore"});
  verify.flags.push_back(
      {"scratch", &flags->scratch, "directory to restore into (TMPDIR or /tmp)"});
  verify.details =
      std::string(kLocation) +
      "\n"
      "Downloads the backup, checks its checksums and restores it into a scratch directory. Then\n"
      "looks for missing revisions, and compares the key count, HashKV, leases, users, roles and\n"
      "alarms with those of the cluster at backup time.\n"
      "With --revision or --time, restores to that point and prints its HashKV. With --newest,\n"
      "also replays the archive to its end.";
  verify.run = [flags, target](cli::Session& s) { return VerifyBackup(s, *flags, *target); };
  return verify;
}

cli::Command RestoreBackupCommand(const std::shared_ptr<BackupFlags>& flags) {
  const auto target = std::make_shared<RestoreTargetFlags>();
  cli::Command restore{.name = backup_contract::kRestoreCommand,
                       .arguments = "<location>",
                       .summary = "Restores a backup into the data directory of a new member",
                       .flags = cli::RestoreFlags(flags->restore),
                       .words = &flags->words};
  for (cli::Flag& flag : FlagsOf(*target)) restore.flags.push_back(std::move(flag));
  restore.flags.push_back({backup_contract::kSkipExistingFlag, &flags->skip_existing,
                           "succeed without changes if the data directory already holds a member"});
  restore.flags.push_back(
      {.name = backup_contract::kDatabaseFormatFlag,
       .target = &flags->database_format,
       .help = "etcd, which both servers can start from, or quorate, which is faster "
               "(QUORATE_DATABASE_FORMAT or etcd)",
       .choices = {backup_contract::kEtcdDatabaseFormat, backup_contract::kQuorateDatabaseFormat}});
  restore.details =
      std::string(kLocation) +
      "\n"
      "The restored cluster gets new cluster and member IDs; use a new --initial-cluster-token. A\n"
      "damaged backup is refused and leaves no files behind. An interrupted restore can be\n"
      "repeated; until then, the server refuses to start in that directory.\n"
      "For point-in-time recovery with --revision or --time, LOCATION may be the folder of a\n"
      "cluster's backups. The newest backup before that point is restored, and the later changes\n"
      "are replayed from the archive. With --newest, the folder's newest state is restored, or "
      "the\n"
      "command fails and says why; see \"backup resolve\".";
  restore.run = [flags, target](cli::Session& s) { return RestoreBackup(s, *flags, *target); };
  return restore;
}

}  // namespace quorate::ctl::backup_commands
