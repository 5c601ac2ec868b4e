#include "server/api/kv/watch_output.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "server/api/caller_identity.h"

namespace quorate::server::api {
namespace {

constexpr std::size_t kEventsQueuedBytesMax = std::size_t{4} << 20U;
// etcd buffers so many responses of a stream, and then one more for each watcher.
constexpr std::size_t kSlackRevisions = 128 + 1;
constexpr std::size_t kMessageOverheadBytes = 256;  // of a message that shares its events
// The watcher that has waited for memory may have been cancelled since.
constexpr auto kUnusedGrantTimeout = std::chrono::seconds(1);
// A shortage lasts long enough for paused streams to be reset, unless this one is paused too.
constexpr auto kShortageCheckInterval = std::chrono::seconds(1);
constexpr int kShortageChecksMax = 15;
constexpr int kChecksWithoutReadingMax = 4;

}  // namespace

WatchOutput::WatchOutput(const State& state, rpc::Stream& stream, std::atomic<bool>& awaits_drain,
                         watch::StreamId id)
    : context_(state),
      stream_(stream),
      awaits_drain_(awaits_drain),
      id_(id),
      client_(ClientOf("", stream)) {}

bool WatchOutput::HasRoom() {
  if (stream_.buffered_bytes() < kEventsQueuedBytesMax) return true;
  AwaitDrain(kEventsQueuedBytesMax);
  return false;
}

bool WatchOutput::AdmitCopy(const watch::Response& response, std::size_t bytes) {
  const bool within_slack = IsWithinSlack(response);
  if (!(within_slack || HasRoom()) || !ReserveCopy(bytes, within_slack)) return false;
  NoteQueued(response, bytes);
  return true;
}

std::optional<WatchOutput::Admitted> WatchOutput::AdmitBatch(const watch::Response& response,
                                                             const EventBatch& batch,
                                                             std::size_t bytes) {
  const bool within_slack = IsWithinSlack(response);
  if (!within_slack && !HasRoom()) return std::nullopt;
  Admitted admitted;
  if (bytes >= kSmallBytes || stream_.buffered_bytes() >= kSmallBytes) {
    admitted.memory = ReserveBatch(batch, bytes, within_slack);
    if (admitted.memory == nullptr) return std::nullopt;
  }
  if (!ReserveCopy(kMessageOverheadBytes, within_slack)) return std::nullopt;
  NoteQueued(response, bytes);
  return admitted;
}

bool WatchOutput::IsWithinSlack(const watch::Response& response) const {
  if (!response.is_live) return false;
  if (revision_starts_.size() < kSlackRevisions || response.revision == last_revision_) return true;
  return revision_starts_.front() + stream_.buffered_bytes() < queued_bytes_;
}

void WatchOutput::NoteQueued(const watch::Response& response, std::size_t bytes) {
  if (stream_.buffered_bytes() < kSmallBytes) {
    revision_starts_.clear();
  } else if (response.revision != last_revision_) {
    if (revision_starts_.size() == kSlackRevisions)
      revision_starts_.erase(revision_starts_.begin());
    revision_starts_.push_back(queued_bytes_);
  }
  last_revision_ = response.revision;
  queued_bytes_ += bytes;
}

// Copies are reserved afterwards and together, which keeps the pool's lock off their path.
bool WatchOutput::ReserveCopy(std::size_t bytes, bool within_slack) {
  unreserved_bytes_ = std::min(unreserved_bytes_, stream_.buffered_bytes());
  if (unreserved_bytes_ >= kSmallBytes) {
    // A short message takes about as much again in the queue.
    const auto memory =
        ReserveBacklog(unreserved_bytes_ * (1 + stream_.memory_factor()), within_slack);
    if (memory == nullptr) return false;
    stream_.Hold(memory);
    unreserved_bytes_ = 0;
  }
  unreserved_bytes_ += bytes;
  return true;
}

budget::ReservationPtr WatchOutput::ReserveBatch(const EventBatch& batch, std::size_t bytes,
                                                 bool within_slack) {
  const std::size_t factor = stream_.memory_factor();
  const auto id = factor == 1 ? std::optional(batch.id) : std::nullopt;
  budget::ReservationPtr memory = id == last_batch_ ? last_batch_memory_.lock() : nullptr;
  if (memory != nullptr) return memory;
  if (granted_ != nullptr) {
    memory =
        context_.memory.watch_events->Shrink(std::exchange(granted_, nullptr), bytes * factor, id);
  } else if (stream_.buffered_bytes() >= kSmallBytes || bytes < kSmallBytes) {
    memory = ReserveBacklog(bytes * factor, within_slack, id);
  } else {
    memory = context_.memory.watch_events->TryReserve(client_, bytes * factor, id);
    // By the time of the grant, the watcher may be a whole round behind.
    if (memory == nullptr) AwaitMemory(std::max(bytes, context_.memory.watch_round_bytes) * factor);
    if (memory == nullptr && within_slack) NoteShortage();
  }
  last_batch_ = batch.id;
  last_batch_memory_ = memory;
  return memory;
}

budget::ReservationPtr WatchOutput::ReserveBacklog(std::size_t bytes, bool within_slack,
                                                   std::optional<budget::SharedId> id) {
  budget::ReservationPtr memory = context_.memory.watch_backlog->TryReserve(client_, bytes, id);
  if (memory == nullptr && within_slack) {
    // Lists and writes reset no paused watcher, so the rest stays free for them.
    budget::Pool& pool = *context_.memory.write_responses;
    const std::size_t quarter = pool.capacity() / 4;
    if (bytes <= 2 * quarter && pool.usage().reserved_bytes + bytes <= 3 * quarter)
      memory = pool.TryReserve(client_, bytes, id);
    // A connection gets a third of a pool at most.
    const std::size_t own = stream_.buffered_bytes() * stream_.memory_factor();
    const bool fits_alone =
        3 * own + bytes <= context_.memory.watch_backlog->capacity() + 3 * quarter;
    if (memory == nullptr && fits_alone) NoteShortage();
  }
  if (memory == nullptr) AwaitDrain(kSmallBytes);
  return memory;
}

bool WatchOutput::IsReading() const {
  return sent_at_last_check_ != sent_bytes() || stream_.buffered_bytes() < kSmallBytes;
}

void WatchOutput::NoteShortage() {
  if (!shortage_) {
    if (!IsReading()) return;
    shortage_ = Shortage{};
    CheckShortageLater();
  }
  shortage_->is_refused = true;
}

void WatchOutput::CheckShortageLater() {
  sent_at_last_check_ = sent_bytes();
  context_.environment->After(kShortageCheckInterval, [weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->CheckShortage();
  });
}

void WatchOutput::CheckShortage() {
  if (!shortage_) return;
  Shortage& shortage = *shortage_;
  const bool reads = IsReading();
  shortage.checks_without_reading = reads ? 0 : shortage.checks_without_reading + 1;
  if (++shortage.checks == kShortageChecksMax ||
      shortage.checks_without_reading == kChecksWithoutReadingMax) {
    shortage_.reset();
    return context_.hub->Unpin(id_);
  }
  if (!std::exchange(shortage.is_refused, false)) {
    shortage.demands.clear();
  } else if (reads && shortage.demands.empty()) {
    shortage.demands = {context_.memory.watch_backlog->Demand(client_),
                        context_.memory.write_responses->Demand(client_)};
  }
  CheckShortageLater();
  Resume();
}

void WatchOutput::AwaitDrain(std::size_t below_bytes) {
  resume_below_bytes_ = below_bytes;
  // The stream may have drained before the flag was set, so look again.
  awaits_drain_.exchange(true);
  if (stream_.buffered_bytes() >= below_bytes) return;
  context_.node->Post([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->Resume();
  });
}

void WatchOutput::Drained() {
  if (stream_.buffered_bytes() >= resume_below_bytes_) return AwaitDrain(resume_below_bytes_);
  Resume();
}

void WatchOutput::AwaitMemory(std::size_t bytes) {
  if (std::exchange(awaits_memory_, true)) return;
  context_.memory.watch_events->Reserve(
      client_, bytes,
      [&context = context_, weak = weak_from_this()](budget::ReservationPtr memory) {
        context.node->Post([weak, memory = std::move(memory)] {
          if (const auto self = weak.lock()) self->Granted(memory);
        });
      },
      [weak = weak_from_this()] { return weak.expired(); });
}

void WatchOutput::Granted(const budget::ReservationPtr& memory) {
  awaits_memory_ = false;
  granted_ = memory;
  Resume();
  context_.environment->After(kUnusedGrantTimeout,
                              [weak = weak_from_this(), unused = std::weak_ptr(memory)] {
                                const auto self = weak.lock();
                                if (self != nullptr && self->granted_ == unused.lock())
                                  self->granted_ = nullptr;
                              });
}

}  // namespace quorate::server::api
