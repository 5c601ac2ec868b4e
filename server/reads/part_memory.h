// PartMemory: the reservations for the parts of one response that are being read or are unsent.
//
// A position counts the bytes that the response has spent on rows (mvcc::WriteAllowance). Each
// reservation covers the rows up to a position, and is released when the transport has destroyed
// the parts up to there. The call holds this object in place of the single reservations, so that
// the transport can tell whether a stalled client is in somebody's way.
//
// Ownership: must be in a shared_ptr, which the parts share.
// Thread: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <utility>

#include "foundation/base/byte_source.h"
#include "foundation/base/mutex.h"
#include "server/budget/pool.h"

namespace quorate::server::reads {

class PartMemory final : public budget::Reservation,
                         public std::enable_shared_from_this<PartMemory> {
 public:
  // `wake` is called when a reservation is released, until StopWaking.
  explicit PartMemory(std::function<void()> wake) : wake_(std::move(wake)) {}
  void StopWaking();

  // For the rows that are selected from now on. REQUIRES: the previous one is closed.
  void Open(budget::ReservationPtr memory, std::size_t bytes);
  // No row after this position uses the open reservation. Does nothing if there is none.
  void Close(std::uint64_t position);
  // `position`: where the rows of this part end.
  std::shared_ptr<ByteSource> Track(std::unique_ptr<ByteSource> part, std::uint64_t position);

  std::size_t held_bytes() const;
  bool IsWanted(std::optional<std::uint64_t> ignored_connection) const override;

 private:
  static constexpr std::uint64_t kOpen = UINT64_MAX;
  struct Held {
    budget::ReservationPtr memory;
    std::size_t bytes;
    std::uint64_t end = kOpen;
  };

  void ReleaseTo(std::uint64_t position);

  mutable Mutex mutex_;
  std::function<void()> wake_ QUORATE_GUARDED_BY(mutex_);
  std::list<Held> held_ QUORATE_GUARDED_BY(mutex_);  // the oldest first
  std::size_t held_bytes_ QUORATE_GUARDED_BY(mutex_) = 0;
  std::uint64_t sent_position_ QUORATE_GUARDED_BY(mutex_) = 0;
};

}  // namespace quorate::server::reads
