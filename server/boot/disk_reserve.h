// DiskReserve: keeps enough space free that a full disk can be cleaned up.
//
// A member whose disk is full to the last byte cannot even apply the deletion that would make room.
// So the member refuses its own clients' writes when less space is free than the reserve; deletions
// and compactions go on and use the rest. Other programs may fill the disk too, so a file,
// `member/reserve`, occupies as much space again. The file is removed when less than half of the
// reserve is left.
//
//   free space            writes    the file
//   3 x reserve or more   taken     is made (again)
//   below 1 x reserve     refused   stays; writes are taken again when 2 x are free
//   below 1/2             refused   is removed
//
// Before writes are refused, old segments of the log are deleted: the member needs none of them,
// and keeps some (--max-wals) only because etcd does.
//
// Writes must be refused before they fill the disk, so the free space is looked at more often the
// less of it there is: see next_look().
//
// If the process is interrupted while it makes the file, the file is too short, and the next Look()
// makes it anew.
//
// Errors: Look returns the Disk's errors. The caller only logs them, because a member without a
// reserve still works.
// Thread: one at a time; scarce() any.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <string>

#include "foundation/base/result.h"
#include "foundation/io/disk.h"

namespace quorate::server::boot {

class DiskReserve {
 public:
  // directory: the member's. reserve_bytes: 0 switches the reserve off.
  DiskReserve(io::Disk& disk, std::string directory, std::uint64_t reserve_bytes);

  // At a start, before anything is written: removes the file if the disk is full, so that the start
  // itself succeeds.
  Status Prepare();
  // Compares the free space with the table above, and acts.
  // makes_file: false for a process that has just started, since many processes end soon.
  Status Look(bool makes_file = true);
  // How long to wait for the next Look: a second, but not longer than a fast disk needs for half of
  // the space that writes may still use.
  std::chrono::milliseconds next_look() const { return next_look_; }

  // Whether writes must be refused.
  bool scarce() const { return scarce_.load(std::memory_order_relaxed); }
  std::string path() const { return path_; }

 private:
  Result<std::uint64_t> Available();
  void PlanNextLook(std::uint64_t available);
  Status Give();
  Status Make();
  Result<bool> Whole();  // the file is there, with all its bytes

  io::Disk& disk_;
  const std::string directory_;
  const std::string path_;
  const std::uint64_t reserve_bytes_;
  std::atomic<bool> scarce_{false};
  std::chrono::milliseconds next_look_{1000};
};

}  // namespace quorate::server::boot
