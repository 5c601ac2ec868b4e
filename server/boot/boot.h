// Boot: from a data directory and flags to a member that can run: log replayed, store open,
// identity known.
//
//   <data-dir>/member/wal     the log (or --wal-dir)
//   <data-dir>/member/store   the store
//   <data-dir>/member/snap    received snapshots; the database of an etcd that ran here before
//   <data-dir>/member/LOCK    held while a process uses the directory
//   <data-dir>/member/recollection.json   what is remembered from one start to the next
//                                         (incarnation_log.h)
//
// An interruption at any point leaves a directory that boots: the log is created completely before
// anything else, and an interrupted bootstrap is repeated with the same ids.
//
// Errors: an ExitReason with the exit code 11 for data that does not fit together, 12 for the data
// of another cluster or member, 13 for a full disk, 1 when the directory is in use; those of
// formation.h; or the final verdict that the recollection holds.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "foundation/io/disk.h"
#include "server/boot/disk_reserve.h"
#include "server/boot/formation.h"
#include "server/config/options.h"
#include "server/guard/incarnation_log.h"
#include "server/membership/cluster.h"
#include "server/process/exit.h"
#include "server/raft/core.h"
#include "server/storage/backend.h"
#include "server/wal/writer.h"

namespace quorate::server::boot {

struct Boot {
  ClusterId cluster;
  MemberId self;
  std::unique_ptr<io::File> lock;
  std::unique_ptr<guard::IncarnationLog> incarnation_log;
  std::shared_ptr<DiskReserve> reserve;
  std::unique_ptr<storage::Backend> backend;
  std::unique_ptr<wal::Writer> writer;
  wal::SnapshotMark mark;  // where the replay began
  raft::Start start;
  // Of a fresh member: the members to contact until the log names them.
  std::vector<membership::Member> known_members;
  // As of the last committed entry. The store lacks the changes since its last flush.
  std::vector<membership::Member> committed_members;
};

// Sleeps so long. False when a signal has come; the start then ends with ExitCode::kOk.
using Pause = std::function<bool(std::chrono::milliseconds)>;

std::variant<Boot, guard::ExitReason> BootMember(const config::Options& options, io::Disk& disk,
                                                 const AskMembers& ask, const FindMembers& find,
                                                 const membership::LookUp& look_up,
                                                 const Pause& pause);

std::string SnapshotDirectory(const config::Options& options);

// Which exit an error of disk, log or store stands for.
guard::ExitReason ToExitReason(const Error& error);

// Refuses a directory in which a restore is running or was interrupted. It has no member yet, so a
// start would bootstrap an empty cluster.
Result<std::optional<guard::ExitReason>> RefuseUnfinishedRestore(const config::Options& options,
                                                                 io::Disk& disk);

}  // namespace quorate::server::boot
