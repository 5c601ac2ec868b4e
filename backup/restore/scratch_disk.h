// ScratchDisk: a Disk that never syncs, for files that are deleted before the process ends.
//
// The kernel need not write such files at all while it has memory for them. A failed write-back
// goes unreported, so read them through an io::ChecksummedDisk.
//
// Ownership: borrows the inner Disk.
// Thread: as the inner Disk.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/io/disk.h"

namespace quorate::backup::restore {

class ScratchDisk final : public io::Disk {
 public:
  explicit ScratchDisk(io::Disk& inner) : inner_(inner) {}

  Result<std::unique_ptr<io::File>> Open(std::string_view path, io::OpenMode mode) override;
  Status SyncDirectory(std::string_view /*path*/) override { return {}; }
  Status Rename(std::string_view from, std::string_view to) override {
    return inner_.Rename(from, to);
  }
  Status Remove(std::string_view path) override { return inner_.Remove(path); }
  Result<io::FileInfo> Stat(std::string_view path) override { return inner_.Stat(path); }
  Result<std::vector<std::string>> List(std::string_view directory) override {
    return inner_.List(directory);
  }
  Status MakeDirectories(std::string_view path) override { return inner_.MakeDirectories(path); }
  Result<io::Space> FreeSpace(std::string_view path) override { return inner_.FreeSpace(path); }

 private:
  io::Disk& inner_;
};

}  // namespace quorate::backup::restore
