// InterleavingDisk: runs a test's callback once during a disk operation, as another thread might.
#pragma once

#include <functional>
#include <utility>

#include "foundation/io/disk.h"

namespace quorate::server::wal {

class InterleavingDisk final : public io::Disk {
 public:
  explicit InterleavingDisk(io::Disk& disk) : disk_(disk) {}

  Result<std::unique_ptr<io::File>> Open(std::string_view path, io::OpenMode mode) override {
    auto file = disk_.Open(path, mode);
    if (after_open) std::exchange(after_open, {})();
    return file;
  }
  Status Rename(std::string_view from, std::string_view to) override {
    return disk_.Rename(from, to);
  }
  Result<io::FileInfo> Stat(std::string_view path) override { return disk_.Stat(path); }
  Result<std::vector<std::string>> List(std::string_view path) override { return disk_.List(path); }
  Status Remove(std::string_view path) override {
    Status removed = disk_.Remove(path);
    if (after_remove) std::exchange(after_remove, {})();
    return removed;
  }
  Status MakeDirectories(std::string_view path) override { return disk_.MakeDirectories(path); }
  Status SyncDirectory(std::string_view path) override { return disk_.SyncDirectory(path); }
  Result<io::Space> FreeSpace(std::string_view path) override { return disk_.FreeSpace(path); }

  std::function<void()> after_open;
  std::function<void()> after_remove;

 private:
  io::Disk& disk_;
};

}  // namespace quorate::server::wal
