#include "server/reads/part_memory.h"

#include <algorithm>

#include "foundation/base/check.h"

namespace quorate::server::reads {

void PartMemory::StopWaking() {
  const MutexLock lock(mutex_);
  wake_ = nullptr;
}

void PartMemory::Open(budget::ReservationPtr memory, std::size_t bytes) {
  const MutexLock lock(mutex_);
  CHECK(held_.empty() || held_.back().end != kOpen);
  held_.push_back({std::move(memory), bytes});
  held_bytes_ += bytes;
}

void PartMemory::Close(std::uint64_t position) {
  {
    const MutexLock lock(mutex_);
    if (held_.empty() || held_.back().end != kOpen) return;
    held_.back().end = position;
  }
  ReleaseTo(0);  // its rows may have been sent already
}

std::shared_ptr<ByteSource> PartMemory::Track(std::unique_ptr<ByteSource> part,
                                              std::uint64_t position) {
  return {part.release(), [self = shared_from_this(), position](ByteSource* sent) {
            std::default_delete<ByteSource>()(sent);
            self->ReleaseTo(position);
          }};
}

void PartMemory::ReleaseTo(std::uint64_t position) {
  std::list<Held> released;  // destroyed without the lock, because the pool then serves others
  const MutexLock lock(mutex_);
  sent_position_ = std::max(sent_position_, position);
  while (!held_.empty() && held_.front().end <= sent_position_) {
    held_bytes_ -= held_.front().bytes;
    released.splice(released.end(), held_, held_.begin());
  }
  if (!released.empty() && wake_) wake_();
}

std::size_t PartMemory::held_bytes() const {
  const MutexLock lock(mutex_);
  return held_bytes_;
}

// All reservations are of one client in one pool, so the oldest stands for them.
bool PartMemory::IsWanted(std::optional<std::uint64_t> ignored_connection) const {
  budget::ReservationPtr oldest;
  {
    const MutexLock lock(mutex_);
    if (!held_.empty()) oldest = held_.front().memory;
  }
  return oldest != nullptr && oldest->IsWanted(ignored_connection);
}

}  // namespace quorate::server::reads
