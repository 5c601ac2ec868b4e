#include "server/boot/disk_reserve.h"

#include <algorithm>
#include <utility>

#include "foundation/base/log.h"
#include "server/wal/segment.h"

namespace quorate::server::boot {
namespace {

constexpr std::chrono::milliseconds kLookMin{20};
constexpr std::chrono::milliseconds kLookMax{1000};
// No member fills its disk faster: the log and the store write every byte at least twice.
constexpr std::uint64_t kBytesPerMillisecondMax = 1'000'000;

}  // namespace

DiskReserve::DiskReserve(io::Disk& disk, std::string directory, std::uint64_t reserve_bytes)
    : disk_(disk),
      directory_(std::move(directory)),
      path_(io::JoinPath(directory_, "reserve")),
      reserve_bytes_(reserve_bytes) {}

Status DiskReserve::Prepare() {
  if (reserve_bytes_ == 0) return TRY(io::Exists(disk_, path_)) ? Give() : Status();
  const io::Space space = TRY(disk_.FreeSpace(directory_));
  if (space.available < reserve_bytes_) scarce_ = true;
  PlanNextLook(space.available);
  if (space.available < reserve_bytes_ / 2 && TRY(io::Exists(disk_, path_))) return Give();
  return {};
}

Status DiskReserve::Look(bool makes_file) {
  if (reserve_bytes_ == 0) return {};
  const std::uint64_t available = TRY(Available());
  if (available < reserve_bytes_ && !scarce_.exchange(true)) {
    log::Warn("the disk is nearly full; this member rejects writes until space is freed",
              {{"available-bytes", available}, {"reserve-bytes", reserve_bytes_}});
  }
  if (available >= 2 * reserve_bytes_ && scarce_.exchange(false)) {
    log::Info("the disk has free space again; if the NOSPACE alarm is raised, disarm it",
              {{"available-bytes", available}});
  }
  PlanNextLook(available);
  const bool whole = TRY(Whole());
  if (available < reserve_bytes_ / 2 && whole) return Give();
  if (makes_file && available >= 3 * reserve_bytes_ && !whole) return Make();
  return {};
}

void DiskReserve::PlanNextLook(std::uint64_t available) {
  next_look_ = kLookMax;
  if (scarce_ || available < reserve_bytes_) return;  // nothing is written that could fill the disk
  const std::uint64_t patience = (available - reserve_bytes_) / 2 / kBytesPerMillisecondMax;
  if (patience < static_cast<std::uint64_t>(kLookMax.count())) {
    next_look_ = std::max(kLookMin, std::chrono::milliseconds(patience));
  }
}

// The free space, after deleting log segments that are not needed if there is too little.
Result<std::uint64_t> DiskReserve::Available() {
  const std::uint64_t available = TRY(disk_.FreeSpace(directory_)).available;
  const std::string log = io::JoinPath(directory_, "wal");
  const bool enough = available >= (scarce_ ? 2 : 1) * reserve_bytes_;
  if (enough || !TRY(io::Exists(disk_, log))) return available;
  if (TRY(wal::PurgeSegments(disk_, log, 1)) == 0) return available;
  return TRY(disk_.FreeSpace(directory_)).available;
}

Status DiskReserve::Give() {
  TRY(disk_.Remove(path_));
  log::Warn("released the disk reserve", {{"path", path_}});
  return disk_.SyncDirectory(directory_);
}

Status DiskReserve::Make() {
  const auto file = TRY(disk_.Open(path_, io::OpenMode::kTruncate));
  TRY(file->Reserve(reserve_bytes_));
  TRY(file->Sync());
  return disk_.SyncDirectory(directory_);
}

Result<bool> DiskReserve::Whole() {
  if (!TRY(io::Exists(disk_, path_))) return false;
  return TRY(disk_.Stat(path_)).size >= reserve_bytes_;
}

}  // namespace quorate::server::boot
