// ChecksummedDisk: a Disk that notices when a block reads differently than it was written or read
// before.
//
// It protects files whose format has no checksums, such as bbolt's. It keeps a CRC-32C of each 4
// KiB block that has passed through it whole, which takes a thousandth of the files' size in
// memory. A read is checked in the blocks that it covers whole.
//
// Errors: kInternal for a block that has changed. It is not kDataLoss, because the source of the
//   file, such as a backup, is not damaged. Also those of the inner Disk.
// Ownership: borrows the inner Disk. Nothing else may change the files meanwhile.
// Thread: one at a time, for the disk and all its files.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/io/disk.h"

namespace quorate::io {

class ChecksummedDisk final : public Disk {
 public:
  static constexpr std::size_t kBlockBytes = 4096;
  using Checksums = std::vector<std::uint32_t>;  // by block; 0: unknown

  explicit ChecksummedDisk(Disk& inner) : inner_(inner) {}

  // Those of one file, for a caller that passes them on to another process.
  Checksums& checksums(std::string_view path) { return *Find(path); }

  Result<std::unique_ptr<File>> Open(std::string_view path, OpenMode mode) override;
  Status Rename(std::string_view from, std::string_view to) override;
  Status Remove(std::string_view path) override;
  Result<FileInfo> Stat(std::string_view path) override { return inner_.Stat(path); }
  Result<std::vector<std::string>> List(std::string_view directory) override {
    return inner_.List(directory);
  }
  Status MakeDirectories(std::string_view path) override { return inner_.MakeDirectories(path); }
  Status SyncDirectory(std::string_view path) override { return inner_.SyncDirectory(path); }
  Result<Space> FreeSpace(std::string_view path) override { return inner_.FreeSpace(path); }

 private:
  const std::shared_ptr<Checksums>& Find(std::string_view path);

  Disk& inner_;
  std::map<std::string, std::shared_ptr<Checksums>> files_;
};

}  // namespace quorate::io
