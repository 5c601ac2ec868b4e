#include "server/snapshot/database_checksums.h"

#include <bit>
#include <span>
#include <utility>
#include <vector>

namespace quorate::server::snapshot {

static_assert(std::endian::native == std::endian::little, "the checksums are stored as they are");

std::string ChecksumsPathOf(const std::string& database) {
  return database + ".checksums";
}

Status SaveChecksums(io::ChecksummedDisk& disk, const std::string& database) {
  return io::WriteFile(disk, ChecksumsPathOf(database),
                       std::as_bytes(std::span(disk.checksums(database))));
}

Status LoadChecksums(io::ChecksummedDisk& disk, const std::string& database) {
  if (!TRY(io::Exists(disk, ChecksumsPathOf(database)))) return {};
  const auto file = TRY(disk.Open(ChecksumsPathOf(database), io::OpenMode::kRead));
  io::ChecksummedDisk::Checksums stored(TRY(file->Size()) / sizeof(std::uint32_t));
  TRY(file->ReadAt(0, std::as_writable_bytes(std::span(stored))));

  // Every transaction of etcd rewrites one of the two meta pages.
  std::vector<std::byte> meta_pages(2 * io::ChecksummedDisk::kBlockBytes);
  const auto database_file = TRY(disk.Open(database, io::OpenMode::kRead));
  TRY(database_file->ReadAt(0, meta_pages));
  io::ChecksummedDisk::Checksums& known = disk.checksums(database);
  const bool unchanged =
      stored.size() >= 2 && known.size() >= 2 && stored[0] == known[0] && stored[1] == known[1];
  if (unchanged) known = std::move(stored);
  return {};
}

}  // namespace quorate::server::snapshot
