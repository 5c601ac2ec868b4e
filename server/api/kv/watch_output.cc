#include "server/api/kv/watch_output.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "server/api/caller_identity.h"

namespace quorate::server::api {
namespace {

constexpr std::size_t kEventsQueuedBytesMax = std::size_t{4} << 20U;
// The watcher that has waited for memory may have been cancelled since.
constexpr auto kUnusedGrantTimeout = std::chrono::seconds(1);

}  // namespace

WatchOutput::WatchOutput(const Context& context, rpc::Stream& stream, RecentBatches& batches,
                         std::atomic<bool>& awaits_drain, std::function<void()> resume)
    : context_(context),
      stream_(stream),
      batches_(batches),
      awaits_drain_(awaits_drain),
      resume_(std::move(resume)),
      client_(ClientOf("", stream)) {}

bool WatchOutput::HasRoom() {
  if (stream_.buffered_bytes() < kEventsQueuedBytesMax) return true;
  AwaitDrain(kEventsQueuedBytesMax);
  return false;
}

// Small responses are reserved afterwards and together, which keeps the pool's lock off their path.
bool WatchOutput::AdmitSmall(std::size_t bytes) {
  if (!HasRoom()) return false;
  unreserved_bytes_ = std::min(unreserved_bytes_, stream_.buffered_bytes());
  if (unreserved_bytes_ >= kSmallBytes) {
    // A short message takes about as much again in the queue.
    const auto memory = ReserveBacklog(unreserved_bytes_ * (1 + stream_.memory_factor()));
    if (memory == nullptr) return false;
    stream_.Hold(memory);
    unreserved_bytes_ = 0;
  }
  unreserved_bytes_ += bytes;
  return true;
}

EventBatchPtr WatchOutput::AdmitLarge(const std::vector<watch::EventBytes>& events,
                                      std::size_t bytes) {
  if (!HasRoom()) return nullptr;
  // A slow stream must not keep much of the memory that a fast one has reserved.
  const bool shares =
      stream_.memory_factor() == 1 && stream_.buffered_bytes() < context_.memory.watch_round_bytes;
  if (EventBatchPtr shared = shares ? batches_.Find(events) : nullptr) {
    granted_ = nullptr;
    return shared;
  }
  budget::ReservationPtr memory = ReserveLarge(bytes);
  if (memory == nullptr) return nullptr;
  auto batch = std::make_shared<const EventBatch>(EventBatch{events, std::move(memory)});
  batches_.Add(batch);
  return batch;
}

budget::ReservationPtr WatchOutput::ReserveLarge(std::size_t bytes) {
  if (granted_ != nullptr) return std::move(granted_);
  const std::size_t factor = stream_.memory_factor();
  if (stream_.buffered_bytes() >= kSmallBytes) return ReserveBacklog(bytes * factor);
  budget::ReservationPtr memory = context_.memory.watch_events->TryReserve(client_, bytes * factor);
  // By the time of the grant, the watcher may be a whole round behind.
  if (memory == nullptr) AwaitMemory(std::max(bytes, context_.memory.watch_round_bytes) * factor);
  return memory;
}

budget::ReservationPtr WatchOutput::ReserveBacklog(std::size_t bytes) {
  budget::ReservationPtr memory = context_.memory.watch_backlog->TryReserve(client_, bytes);
  if (memory == nullptr) AwaitDrain(kSmallBytes);
  return memory;
}

void WatchOutput::AwaitDrain(std::size_t below_bytes) {
  resume_below_bytes_ = below_bytes;
  // The stream may have drained before the flag was set, so look again.
  awaits_drain_.exchange(true);
  if (stream_.buffered_bytes() >= below_bytes) return;
  context_.node->Post([weak = weak_from_this()] {
    if (const auto self = weak.lock()) self->resume_();
  });
}

void WatchOutput::Drained() {
  if (stream_.buffered_bytes() >= resume_below_bytes_) return AwaitDrain(resume_below_bytes_);
  resume_();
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
  resume_();
  context_.environment->After(kUnusedGrantTimeout,
                              [weak = weak_from_this(), unused = std::weak_ptr(memory)] {
                                const auto self = weak.lock();
                                if (self != nullptr && self->granted_ == unused.lock())
                                  self->granted_ = nullptr;
                              });
}

}  // namespace quorate::server::api
