#include "server/statemachine/snapshot_file.h"

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/log.h"
#include "foundation/base/site.h"
#include "server/snapshot/export.h"

namespace quorate::server::statemachine {
namespace {

constexpr std::uint64_t kFreeAfterCopyMax = std::uint64_t{16} << 20U;

// A copy that fills the disk would make the next write of the WAL fail, and the leader exit. So it
// must leave as much free as it takes, up to 16 MiB.
Status CheckSpaceForCopy(io::Disk& disk, const std::string& directory, std::uint64_t bytes) {
  const std::uint64_t needed = bytes + std::min(bytes, kFreeAfterCopyMax);
  const std::uint64_t available = TRY(disk.FreeSpace(directory)).available;
  if (available >= needed) return {};
  return Error{Code::kResourceExhausted,
               "a snapshot needs " + std::to_string(needed) + " free bytes in " + directory +
                   ", which has " + std::to_string(available) +
                   "; enlarge the volume, compact, or move the leadership to another member"};
}

}  // namespace

SnapshotFile::SnapshotFile(std::shared_ptr<storage::Reader> view, std::string data, io::Disk& disk,
                           std::string path)
    : view_(std::move(view)), data_(std::move(data)), disk_(disk), path_(std::move(path)) {}

SnapshotFile::~SnapshotFile() {
  file_.reset();
  const Status removed = disk_.Remove(path_);
  if (!removed.ok() && removed.error().code != Code::kNotFound) {
    log::Warn("failed to remove a temporary snapshot",
              {{"path", path_}, {"error", removed.error().message}});
  }
}

Result<std::uint64_t> SnapshotFile::Prepare() {
  const std::shared_ptr<storage::Reader> view = std::move(view_);
  CHECK(view != nullptr);
  const bolt::Layout layout = TRY(snapshot::Measure(*view));
  TRY(CheckSpaceForCopy(disk_, std::string(io::ParentOf(path_)), layout.bytes()));
  sha256_ = TRY(snapshot::WriteFile(*view, layout, disk_, path_, false));
  QUORATE_CRASH_SITE("app.snapshot_written");
  file_ = TRY(disk_.Open(path_, io::OpenMode::kRead));
  return file_->Size();
}

Result<std::size_t> SnapshotFile::Read(std::span<std::byte> out) {
  CHECK(file_ != nullptr);
  const std::size_t got = TRY(file_->ReadAt(offset_, out));
  offset_ += got;
  return got;
}

}  // namespace quorate::server::statemachine
