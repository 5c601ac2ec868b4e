#include "server/snapshot/etcd_barrier.h"

#include <string>

namespace quorate::server::snapshot {
namespace {

constexpr std::string_view kBarrierName = ".touch";
constexpr std::string_view kBarrierReadme =
    "This directory keeps etcd from starting here. The data belongs to a Quorate member and is in\n"
    "member/store, which etcd cannot read: etcd would serve only a part of the keys.\n"
    "\n"
    "To move the data to etcd, run `quoratectl snapshot save --data-dir DIR FILE`, and restore "
    "FILE\n"
    "into an empty directory with `etcdutl snapshot restore`.\n"
    "\n"
    "Delete this directory only if member/snap/db and the WAL are etcd's own and belong "
    "together.\n";

}  // namespace

Status CreateEtcdBarrier(io::Disk& disk, std::string_view directory) {
  const std::string barrier = io::JoinPath(directory, kBarrierName);
  // etcd leaves its file behind if it is killed during the test.
  if (const auto found = disk.Stat(barrier); found.ok() && !found->directory) {
    TRY(disk.Remove(barrier));
  }
  TRY(disk.MakeDirectories(barrier));
  const std::string readme = io::JoinPath(barrier, "README");
  if (TRY(io::Exists(disk, readme))) return {};
  return io::WriteFile(disk, readme, AsBytes(kBarrierReadme));
}

Status RemoveEtcdBarrier(io::Disk& disk, std::string_view directory) {
  TRY(io::RemoveTree(disk, io::JoinPath(directory, kBarrierName)));
  return disk.SyncDirectory(directory);
}

}  // namespace quorate::server::snapshot
