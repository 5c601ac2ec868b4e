#include "server/api/kv/event_batch.h"

#include <string_view>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::server::api {
namespace {

class EventMessage final : public ByteSource {
 public:
  EventMessage(std::string head, EventBatchPtr batch, std::span<const watch::EventBytes> events)
      : head_(std::move(head)), batch_(std::move(batch)), events_(events) {
    for (const watch::EventBytes& event : events_) size_ += event->size();
  }

  std::size_t size() const override { return size_; }
  void Read(std::span<char> out) override {
    while (!out.empty()) {
      if (unread_.empty()) {
        CHECK(!events_.empty());
        unread_ = *events_.front();
        events_ = events_.subspan(1);
      }
      const std::size_t count = unread_.copy(out.data(), out.size());
      unread_.remove_prefix(count);
      out = out.subspan(count);
    }
  }

 private:
  const std::string head_;
  const EventBatchPtr batch_;
  std::span<const watch::EventBytes> events_;  // those that have not been begun
  std::string_view unread_ = head_;
  std::size_t size_ = head_.size();
};

}  // namespace

std::shared_ptr<ByteSource> MakeEventMessage(std::string head, EventBatchPtr batch,
                                             std::span<const watch::EventBytes> events) {
  return std::make_shared<EventMessage>(std::move(head), std::move(batch), events);
}

EventBatchPtr RecentBatches::FindOrAdd(const std::vector<watch::EventBytes>& events) {
  for (std::size_t age = 1; age <= batches_.size(); ++age) {
    EventBatchPtr batch = batches_[(next_id_ - age) % batches_.size()].lock();
    if (batch != nullptr && batch->events == events) return batch;
  }
  auto batch = std::make_shared<const EventBatch>(EventBatch{next_id_++, events});
  batches_[batch->id % batches_.size()] = batch;
  return batch;
}

}  // namespace quorate::server::api
