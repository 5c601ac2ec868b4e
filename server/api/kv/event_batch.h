// EventBatch: the events of one watch response, shared by all streams that send them.
//
// Thread: RecentBatches on the raft+apply loop. A batch never changes, so any thread may read it.
#pragma once

#include <array>
#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/byte_source.h"
#include "server/budget/pool.h"
#include "server/watch/event.h"

namespace quorate::server::api {

struct EventBatch {
  budget::SharedId id;
  std::vector<watch::EventBytes> events;
};
using EventBatchPtr = std::shared_ptr<const EventBatch>;

// A message of `head` and `events`, which are not copied. REQUIRES: they are a part of the batch.
std::shared_ptr<ByteSource> MakeEventMessage(std::string head, EventBatchPtr batch,
                                             std::span<const watch::EventBytes> events);

// The hub offers the same events to one stream after another, so a few batches are enough.
class RecentBatches {
 public:
  EventBatchPtr FindOrAdd(const std::vector<watch::EventBytes>& events);

  // Returns how many streams in a row have been offered these events.
  std::size_t CountOffer(const std::vector<watch::EventBytes>& events) {
    if (std::exchange(last_offered_, events.front()) != events.front()) offers_ = 0;
    return ++offers_;
  }

 private:
  std::array<std::weak_ptr<const EventBatch>, 8> batches_;
  budget::SharedId next_id_ = 0;
  watch::EventBytes last_offered_;
  std::size_t offers_ = 0;
};

}  // namespace quorate::server::api
