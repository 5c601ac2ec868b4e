#include "server/boot/boot.h"

#include <optional>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "server/boot/damage_marker.h"
#include "server/boot/etcd_import.h"
#include "server/boot/force_new_cluster.h"
#include "server/boot/logged_members.h"
#include "server/boot/member_budget.h"
#include "server/guard/ownership.h"
#include "server/process/file_owner.h"
#include "server/raft/core.h"
#include "server/snapshot/database_checksums.h"
#include "server/snapshot/etcd_barrier.h"
#include "server/snapshot/member_rows.h"
#include "server/snapshot/restore_files.h"
#include "server/statemachine/incoming.h"
#include "server/statemachine/replay.h"
#include "server/storage/rocks_backend.h"
#include "server/wal/segment.h"

namespace quorate::server::boot {
namespace {

using membership::Member;
using Step = std::optional<guard::ExitReason>;  // nothing: go on

constexpr std::chrono::milliseconds kLockPause{100};
constexpr std::chrono::seconds kStopTakes{10};  // at most, after the shutdown delay

std::string MemberDirectory(const config::Options& options) {
  return options.data_dir + "/member";
}

class Booting {
 public:
  Booting(const config::Options& options, io::Disk& disk, const AskMembers& ask,
          const FindMembers& find, const membership::LookUp& look_up, const Pause& pause)
      : options_(options), disk_(disk), ask_(ask), find_(find), look_up_(look_up), pause_(pause) {}

  std::variant<Boot, guard::ExitReason> Run() {
    Result<Step> outcome = Go();
    if (!outcome.ok()) return ToExitReason(WithOwner(outcome.error()));
    if (*outcome) return **outcome;
    return std::move(boot_);
  }

 private:
  Error WithOwner(Error error) const {
    if (error.code != Code::kPermissionDenied) return error;
    auto owner = process::DescribeForeignOwner(MemberDirectory(options_));
    if (!owner) owner = process::DescribeForeignOwner(options_.wal_dir);
    error.message += "; " + owner.value_or(process::DescribeNeededAccess(options_.data_dir));
    return error;
  }

  Result<Step> Go() {
    // This comes before Lock, which creates the directory that the restore has to create.
    if (Step step = TRY(RefuseUnfinishedRestore(options_, disk_))) return step;
    if (Step step = TRY(Lock())) return step;
    boot_.incarnation_log =
        TRY(guard::IncarnationLog::Open(disk_, MemberDirectory(options_) + "/recollection.json"));
    const bool rolls_back = !options_.accept_rollback.empty() &&
                            options_.accept_rollback != boot_.incarnation_log->rollback().label;
    if (Step verdict = boot_.incarnation_log->verdict()) {
      if (!rolls_back || verdict->code != ExitCode::kDataRolledBack) return verdict;
    }
    const bool has_log = TRY(wal::HasLog(disk_, options_.wal_dir));
    if (!has_log) {
      if (Step step = TRY(RefuseOrphans())) return step;
      if (Step step = TRY(CreateLog())) return step;
    }
    if (Step step = TRY(OpenStore())) return step;
    TRY(ReplayAll());
    if (Step step = guard::RefuseOtherCluster(options_.expected_cluster_id, boot_.cluster,
                                              options_.data_dir)) {
      return step;
    }
    if (blank_) {
      if (Step step = TRY(FinishFormation())) return step;
    } else if (options_.discovery.registers()) {
      log::Warn(
          "discovery token is ignored since cluster already initialized; valid logs are found",
          {{"wal-dir", options_.wal_dir}});
    }
    boot_.mark = replayed_.mark;
    boot_.start = std::move(replayed_.start);
    boot_.writer = std::move(replayed_.writer);
    // A new directory has no cluster to save. If the flag counted there, this member would begin a
    // cluster of its own beside that of the others, under the same id.
    if (options_.force_new_cluster && !blank_) TRY(Force());
    boot_.start.applied = boot_.backend->position().index;
    boot_.committed_members = TRY(ListCommittedMembers());
    const guard::PodIdentity pod{options_.pod.owner, options_.pod.serial, options_.pod.uid};
    if (rolls_back) {
      if (Step step = BeginRollback()) return step;
    } else if (!blank_ && guard::MayBeRestored(boot_.incarnation_log->pod(), pod)) {
      BeginRestoredStart(pod);
    }
    boot_.incarnation_log->SetPod(pod);
    return Step();
  }

  Result<std::vector<Member>> ListCommittedMembers() const {
    const raft::Start& start = boot_.start;
    membership::Cluster cluster(boot_.cluster, options_.max_learners);
    if (Status loaded = cluster.Load(*boot_.backend); !loaded.ok()) {
      return DescribeDamage(loaded.error());
    }
    for (const raft::Entry& entry : start.entries) {
      if (entry.type != raft::EntryType::kConfChange || entry.index <= start.applied) continue;
      // The node reports a malformed entry when it applies it.
      if (entry.index > start.hard_state.commit || !FollowMembers(entry, cluster).ok()) break;
    }
    return cluster.roster()->List();
  }

  guard::RollbackState MakePendingRollback() const {
    const auto& entries = boot_.start.entries;
    raft::Position last = boot_.start.compacted;
    if (!entries.empty()) last = {entries.back().index, entries.back().term};
    guard::RollbackState pending{options_.accept_rollback, true, last.term, last.index};
    for (const Member& member : boot_.committed_members) {
      if (!member.is_learner) pending.other_voters[member.id] = member.peer_urls;
    }
    return pending;
  }

  void BeginRestoredStart(const guard::PodIdentity& pod) {
    guard::RollbackState pending = MakePendingRollback();
    // The number of volumes in a saved manifest is out of date.
    const bool is_saved = boot_.incarnation_log->pod().serial == pod.serial;
    pending.restored_copies = is_saved ? pending.other_voters.size() : options_.pod.volumes;
    if (pending.other_voters.erase(boot_.self) == 0) pending.other_voters.clear();  // a learner
    boot_.incarnation_log->BeginRollback(std::move(pending));
  }

  Step BeginRollback() {
    guard::RollbackState pending = MakePendingRollback();
    if (blank_) pending.other_voters.clear();  // a new member only records the label
    if (blank_ || pending.other_voters.erase(boot_.self) != 0) {
      boot_.incarnation_log->BeginRollback(std::move(pending));
      return Step();
    }
    return Step(guard::ExitReason{
        ExitCode::kBadConfiguration,
        "--quorate-accept-rollback is for voters, because a learner's copy may be newer than all "
        "of "
        "theirs; remove this member and add it again with an empty data directory"});
  }

  Result<Step> Lock() {
    TRY(disk_.MakeDirectories(SnapshotDirectory(options_)));
    if (Step step = TRY(AwaitLock())) return step;
    boot_.reserve = std::make_shared<DiskReserve>(disk_, MemberDirectory(options_),
                                                  options_.disk_reserve_bytes);
    TRY(boot_.reserve->Prepare());
    return Step();
  }

  // The previous process may still be stopping, or serving for its --quorate-shutdown-delay.
  Result<Step> AwaitLock() {
    const std::int64_t pauses = (options_.shutdown_delay + kStopTakes) / kLockPause;
    for (std::int64_t paused = 0;; ++paused) {
      boot_.lock = TRY(guard::LockDirectory(disk_, MemberDirectory(options_)));
      if (boot_.lock != nullptr) return Step();
      if (paused == pauses) break;
      if (paused == 0) {
        log::Warn("waiting for the data directory, which another process still uses",
                  {{"data-dir", options_.data_dir}});
      }
      if (!pause_(kLockPause)) return Step(guard::ExitReason{ExitCode::kOk, "stopped by a signal"});
    }
    return Step(guard::ExitReason{ExitCode::kStartFailed,
                                  "the data directory " + options_.data_dir +
                                      " is in use by another process; stop that one first"});
  }

  // A store or an etcd database without a log is not a new member's directory.
  Result<Step> RefuseOrphans() {
    for (const std::string& path :
         {StorePath(), SnapshotDirectory(options_) + "/db", options_.wal_dir + ".broken"}) {
      if (!TRY(io::Exists(disk_, path))) continue;
      return Step(guard::ExitReason{
          ExitCode::kDataUnusable,
          "there is " + path + " but no log in " + options_.wal_dir +
              "; restore the WAL, or add a new member and start it with an empty data directory"});
    }
    return Step();
  }

  Result<Step> CreateLog() {
    if (!options_.refused_when_new.empty()) {
      return Step(guard::ExitReason{ExitCode::kBadConfiguration, options_.refused_when_new});
    }
    auto formed = FindAndForm(options_, find_, false, ask_, look_up_);
    if (auto* ending = std::get_if<guard::ExitReason>(&formed)) return Step(*ending);
    formation_ = std::move(std::get<Formation>(formed));
    TRY(disk_.MakeDirectories(io::ParentOf(options_.wal_dir)));
    auto writer =
        TRY(wal::Writer::Create(disk_, options_.wal_dir, {formation_->self, formation_->cluster}));
    log::Info("starting local member", {{"local-member-id", ToHex(formation_->self.value)},
                                        {"cluster-id", ToHex(formation_->cluster.value)},
                                        {"joins", formation_->joins}});
    return Step();
  }

  Result<Step> OpenStore() {
    const MemberBudget budget = ReadMemberBudget(options_);
    const storage::Options store{.write_buffer_bytes = budget.write_buffer_bytes,
                                 .block_cache_bytes = budget.block_cache_bytes,
                                 .open_files_max = budget.open_files_max};
    log::Info("opening the database", {{"block-cache-bytes", budget.block_cache_bytes},
                                       {"record-cache-bytes", budget.record_cache_bytes}});
    if (TRY(io::Exists(disk_, SnapshotDirectory(options_) + "/db"))) return Import(store);
    TRY(statemachine::RemovePartial(disk_, SnapshotDirectory(options_)));
    TRY(disk_.SyncDirectory(SnapshotDirectory(options_)));  // an import's marker must not return
    // A full disk must not keep the member from starting, and the next start tries again.
    if (Status made = snapshot::CreateEtcdBarrier(disk_, SnapshotDirectory(options_)); !made.ok()) {
      log::Warn("failed to protect the data directory from etcd",
                {{"error", made.error().message}});
    }
    auto opened = storage::OpenRocksBackend(StorePath(), store);
    if (!opened.ok()) return DescribeDamage(opened.error());
    boot_.backend = std::move(*opened);
    return Step();
  }

  Result<Step> Import(const storage::Options& store) {
    io::ChecksummedDisk disk(disk_);
    TRY(snapshot::LoadChecksums(disk, SnapshotDirectory(options_) + "/db"));
    const EtcdDirectory found = TRY(InspectEtcdDirectory(options_, disk));
    if (Step step = guard::RefuseOtherCluster(options_.expected_cluster_id, found.identity.cluster,
                                              options_.data_dir)) {
      return step;
    }
    // --force-new-cluster removes the member that has this name.
    if (!options_.force_new_cluster) {
      if (Step step = guard::RefuseForeignName(options_.name, found.committed, {},
                                               found.identity.member, options_.data_dir)) {
        return step;
      }
    }
    boot_.backend = TRY(ImportEtcdDirectory(options_, disk, found, store));
    return Step();
  }

  Status ReplayAll() {
    statemachine::Replayed replayed = TRY(statemachine::ReplayLog(
        disk_, options_.wal_dir, SnapshotDirectory(options_), *boot_.backend));
    // The snapshot that the WAL refers to is installed now. Raft never recorded a later one.
    statemachine::RemoveReceived(disk_, SnapshotDirectory(options_), LogIndex{UINT64_MAX});
    TRY(snapshot::CorrectMemberRows(*boot_.backend));
    blank_ = statemachine::IsBlank(replayed, *boot_.backend);
    boot_.self = replayed.identity.member;
    boot_.cluster = replayed.identity.cluster;
    replayed_ = std::move(replayed);
    return {};
  }

  Result<Step> FinishFormation() {
    if (!formation_) {
      // An earlier start was interrupted. Form the cluster again; the ids must come out the same.
      auto formed = FindAndForm(options_, find_, true, ask_, look_up_);
      if (auto* ending = std::get_if<guard::ExitReason>(&formed)) return Step(*ending);
      formation_ = std::move(std::get<Formation>(formed));
      if (formation_->self != boot_.self || formation_->cluster != boot_.cluster) {
        return Step(guard::ExitReason{
            ExitCode::kWrongIdentity,
            "the data directory was initialized as member " + ToHex(boot_.self.value) +
                " of cluster " + ToHex(boot_.cluster.value) + ", but the flags now make it " +
                ToHex(formation_->self.value) + " of " + ToHex(formation_->cluster.value) +
                "; empty the directory, which holds no data yet, or correct the flags"});
      }
    }
    boot_.known_members = formation_->members;
    if (formation_->joins) return Step();
    TRY(statemachine::Bootstrap(formation_->members, replayed_));
    return Step();
  }

  Status Force() {
    const storage::LogPosition position = boot_.backend->position();
    const LogIndex committed = std::max(position.index, boot_.start.hard_state.commit);
    if (committed > boot_.writer->last_index()) {
      return Error{Code::kDataLoss,
                   "cannot force a new cluster: index " + std::to_string(committed.value) +
                       " is committed, but the log ends at " +
                       std::to_string(boot_.writer->last_index().value) +
                       "; use another member's data directory, or restore a backup"};
    }
    ForcedLog forced =
        TRY(ForceNewCluster(boot_.self, boot_.start.conf_state, position.index,
                            boot_.start.hard_state, boot_.start.entries, position.term));
    log::Warn("forcing a new one-member cluster", {{"commit-index", forced.hard_state.commit}});
    auto& entries = boot_.start.entries;
    entries.insert(entries.end(), forced.appended.begin(), forced.appended.end());
    boot_.start.hard_state = forced.hard_state;
    boot_.writer->Append(forced.appended, &forced.hard_state);
    return boot_.writer->Sync();
  }

  std::string StorePath() const { return MemberDirectory(options_) + "/store"; }

  const config::Options& options_;
  io::Disk& disk_;
  const AskMembers& ask_;
  const FindMembers& find_;
  const membership::LookUp& look_up_;
  const Pause& pause_;
  std::optional<Formation> formation_;
  statemachine::Replayed replayed_;
  bool blank_ = false;  // the log was created but nothing has happened in it yet
  Boot boot_;
};

}  // namespace

std::variant<Boot, guard::ExitReason> BootMember(const config::Options& options, io::Disk& disk,
                                                 const AskMembers& ask, const FindMembers& find,
                                                 const membership::LookUp& look_up,
                                                 const Pause& pause) {
  return Booting(options, disk, ask, find, look_up, pause).Run();
}

std::string SnapshotDirectory(const config::Options& options) {
  return MemberDirectory(options) + "/snap";
}

guard::ExitReason ToExitReason(const Error& error) {
  switch (error.code) {
    case Code::kResourceExhausted:
      return {ExitCode::kDiskFull, error.message + "; free up space on the volume and start again"};
    case Code::kDataLoss:
      return {ExitCode::kDataUnusable, error.message};
    case Code::kUnimplemented:
      return {ExitCode::kDataUnusable, error.message};
    default:
      return {ExitCode::kStartFailed, error.message};
  }
}

Result<std::optional<guard::ExitReason>> RefuseUnfinishedRestore(const config::Options& options,
                                                                 io::Disk& disk) {
  if (TRY(io::Exists(disk, MemberDirectory(options)))) return Step();
  for (const char* name : {snapshot::kFetchedSnapshotName, snapshot::kRestoringMemberName}) {
    const std::string path = io::JoinPath(options.data_dir, name);
    if (!TRY(io::Exists(disk, path))) continue;
    return Step(guard::ExitReason{ExitCode::kDataUnusable,
                                  "a restore into " + options.data_dir +
                                      " has not finished; run it again, or delete " + path +
                                      " to start without the restored data"});
  }
  return Step();
}

}  // namespace quorate::server::boot
