#include "backup/restore/disk_space.h"

namespace quorate::backup::restore {
namespace {

constexpr std::uint64_t kMebibyte = 1U << 20U;

// The total size of the files below the path. Unreadable entries, such as a volume's lost+found,
// count as zero.
std::uint64_t BytesBelow(io::Disk& disk, const std::string& path) {
  const auto names = disk.List(path);
  if (!names.ok()) return 0;
  std::uint64_t bytes = 0;
  for (const std::string& name : *names) {
    const std::string child = io::JoinPath(path, name);
    const auto info = disk.Stat(child);
    if (info.ok()) bytes += info->directory ? BytesBelow(disk, child) : info->size;
  }
  return bytes;
}

}  // namespace

Status CheckDiskSpace(io::Disk& disk, const std::string& directory, const snapshot::Entry& entry) {
  const std::uint64_t snapshot =
      entry.plain ? entry.manifest.stored_bytes : entry.manifest.size_bytes;
  const io::Space space = TRY(disk.FreeSpace(directory));
  const std::uint64_t free = space.available + BytesBelow(disk, directory);
  if (free / 2 >= snapshot) return {};
  return Error{
      Code::kResourceExhausted,
      "the volume of " + directory + " has " + std::to_string(free / kMebibyte) +
          " MiB free, and this backup needs " + std::to_string(snapshot / kMebibyte * 2 + 1) +
          " MiB, for the snapshot and the restored database; restore into a larger volume"};
}

}  // namespace quorate::backup::restore
