#include "server/apply/reclamation.h"

#include <optional>
#include <utility>

namespace quorate::server::apply {
namespace {

constexpr std::uint64_t kToleratedBytes = std::uint64_t{256} << 20U;

}  // namespace

// RocksDB estimates deleted bytes from the number of deleted rows, so it can overlook a few very
// large ones. The quota has the exact size.
bool Reclamation::FilesTooLarge() const {
  const std::uint64_t used = quota_.used();
  return backend_.disk_bytes() > used + used / 2 + kToleratedBytes;
}

bool Reclamation::Step() {
  if (running_ && !Ended()) return true;
  const Revision finished = store_.finished_compact_revision();
  const bool by_itself = finished != reclaimed_ && (quota_.disk_scarce() || FilesTooLarge());
  if (pending_.empty() && !by_itself) return false;
  if (finished < store_.compact_revision()) return true;  // the rows must be removed first
  served_ = std::exchange(pending_, {});
  reclaimed_ = finished;
  running_ = true;
  backend_.Reclaim();
  return true;
}

// The client that asked will write next. If the disk was nearly full and has not been measured
// since, that write would be refused and raise the alarm again. So wait for two measurements: the
// first may have begun before the space was free.
bool Reclamation::Ended() {
  const std::optional<Status> ended = backend_.reclaimed();
  if (!ended) return false;
  if (answer_at_ == 0) answer_at_ = quota_.disk_looks() + 2;
  if (quota_.disk_scarce() && quota_.disk_looks() < answer_at_) return false;
  answer_at_ = 0;
  running_ = false;
  for (const Done& done : std::exchange(served_, {})) done(*ended);
  return true;
}

}  // namespace quorate::server::apply
