#include "server/storage/compaction_space.h"

#include <chrono>
#include <filesystem>
#include <system_error>
#include <utility>

namespace quorate::server::storage {
namespace {

constexpr std::uint64_t kCheckEveryBytes = std::uint64_t{1}
                                           << 20;  // bytes written between two checks
constexpr int kWaitSecondsMax = 60;

// Output: a file that a compaction writes.
class Output final : public rocksdb::FSWritableFileOwnerWrapper {
 public:
  Output(std::unique_ptr<rocksdb::FSWritableFile>&& file,
         std::shared_ptr<CompactionSpace> compaction_space)
      : FSWritableFileOwnerWrapper(std::move(file)),
        compaction_space_(std::move(compaction_space)) {}

  rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                           rocksdb::IODebugContext* debug) override {
    if (!MayTake(data.size())) return NoSpaceError();
    return FSWritableFileWrapper::Append(data, options, debug);
  }
  rocksdb::IOStatus Append(const rocksdb::Slice& data, const rocksdb::IOOptions& options,
                           const rocksdb::DataVerificationInfo& verification,
                           rocksdb::IODebugContext* debug) override {
    if (!MayTake(data.size())) return NoSpaceError();
    return FSWritableFileWrapper::Append(data, options, verification, debug);
  }

 private:
  static rocksdb::IOStatus NoSpaceError() {
    return rocksdb::IOStatus::NoSpace("a compaction would fill the disk");
  }
  bool MayTake(std::size_t bytes) {
    since_check_ += bytes;
    if (since_check_ < kCheckEveryBytes) return true;
    since_check_ = 0;
    return compaction_space_->Enough();
  }

  const std::shared_ptr<CompactionSpace> compaction_space_;
  std::uint64_t since_check_ = kCheckEveryBytes;
};

class SpaceCheckingFileSystem final : public rocksdb::FileSystemWrapper {
 public:
  explicit SpaceCheckingFileSystem(std::shared_ptr<CompactionSpace> compaction_space)
      : FileSystemWrapper(rocksdb::FileSystem::Default()),
        compaction_space_(std::move(compaction_space)) {}
  const char* Name() const override { return "QuorateFileSystem"; }

  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* file,
                                    rocksdb::IODebugContext* debug) override {
    const bool of_compaction = compaction_space_->Announced(path);
    rocksdb::IOStatus status = FileSystemWrapper::NewWritableFile(path, options, file, debug);
    if (status.ok() && of_compaction)
      *file = std::make_unique<Output>(std::move(*file), compaction_space_);
    return status;
  }

 private:
  const std::shared_ptr<CompactionSpace> compaction_space_;
};

}  // namespace

CompactionSpace::CompactionSpace(std::string directory, std::uint64_t kept_bytes)
    : directory_(std::move(directory)), kept_bytes_(kept_bytes) {}

void CompactionSpace::Await() {
  for (int second = 0; second < kWaitSecondsMax; ++second) {
    const std::uint64_t free = Free();
    MutexLock lock(mutex_);
    found_bytes_ = free;
    if (closed_ || urgent_ || free >= wanted_bytes_) break;
    changed_.wait_for(mutex_, std::chrono::seconds(1));
  }
  MutexLock lock(mutex_);
  wanted_bytes_ = 0;
}

void CompactionSpace::Announce(const std::string& path) {
  MutexLock lock(mutex_);
  announced_.insert(path);
}

bool CompactionSpace::Announced(const std::string& path) {
  MutexLock lock(mutex_);
  return announced_.erase(path) > 0;
}

bool CompactionSpace::Enough() {
  return Free() >= kept_bytes_;
}

void CompactionSpace::Stopped() {
  MutexLock lock(mutex_);
  // With as much space as before, the same compaction would be stopped again.
  wanted_bytes_ = found_bytes_ + found_bytes_ / 4 + 1;
}

void CompactionSpace::SetUrgent(bool urgent) {
  MutexLock lock(mutex_);
  urgent_ = urgent;
  changed_.notify_all();
}

void CompactionSpace::Close() {
  MutexLock lock(mutex_);
  closed_ = true;
  changed_.notify_all();
}

// If the free space is unknown, the disk does not count as full.
std::uint64_t CompactionSpace::Free() const {
  std::error_code failed;
  const std::filesystem::space_info space = std::filesystem::space(directory_, failed);
  return failed ? UINT64_MAX : space.available;
}

std::shared_ptr<rocksdb::FileSystem> MakeFileSystem(
    std::shared_ptr<CompactionSpace> compaction_space) {
  return std::make_shared<SpaceCheckingFileSystem>(std::move(compaction_space));
}

}  // namespace quorate::server::storage
