// RotatingFile: a log file that is renamed and started again when it reaches its maximum size.
//
// As in etcd, "etcd.log" becomes "etcd-2026-01-02T15-04-05.000.log", or ".log.gz" if it is
// compressed. A background thread compresses and deletes rotated files, so Write never waits for
// that. A line that cannot be written is dropped, and the next one tries again.
//
// Thread: Write from one thread at a time.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <string_view>

#include "foundation/base/log.h"
#include "server/process/background.h"

namespace quorate::server::process {

class RotatingFile {
 public:
  // Appends to the file if it exists, and creates its directory. Null if it cannot be opened.
  static std::unique_ptr<RotatingFile> Open(const std::filesystem::path& path,
                                            const log::Rotation& rotation);
  ~RotatingFile();
  RotatingFile(const RotatingFile&) = delete;
  RotatingFile& operator=(const RotatingFile&) = delete;

  void Write(std::string_view line);

 private:
  RotatingFile(std::filesystem::path path, const log::Rotation& rotation);
  bool Reopen();
  void Rotate();
  std::string BackupName(std::chrono::system_clock::time_point time) const;
  void CleanUp() const;

  const std::filesystem::path path_;
  const log::Rotation rotation_;
  int descriptor_ = -1;
  std::uint64_t size_ = 0;
  std::chrono::system_clock::time_point rotated_;
  Background cleaner_{"log-rotation", 1, Background::Pace::kGivesWay};
};

}  // namespace quorate::server::process
