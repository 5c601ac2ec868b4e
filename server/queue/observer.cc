#include "server/queue/observer.h"

#include <utility>

#include "foundation/proto/queue.h"

namespace quorate::server::queue {
namespace {

etcdserverpb::WatchResponse Decode(const watch::Response& response) {
  std::string bytes;
  for (const auto& event : response.events) bytes += *event;
  etcdserverpb::WatchResponse decoded;
  decoded.ParseFromString(bytes);
  return decoded;
}

}  // namespace

void Observer::Refresh() {
  member_->Ask(proto::MakeFrontRange(name_),
               [self = shared_from_this()](const Result<etcdserverpb::RangeResponse>& answer) {
                 if (self->closed_) return;
                 if (answer.ok()) return self->Found(*answer);
                 self->closed_ = true;
                 self->client_.ended();
               });
}

void Observer::Found(const etcdserverpb::RangeResponse& answer) {
  const Revision now{answer.header().revision()};
  if (answer.kvs().empty()) return AwaitFirst(now + 1);
  client_.leads(now, answer.kvs(0));
  Follow(answer.kvs(0).key(), now + 1);
}

void Observer::AwaitFirst(Revision from) {
  empty_ = true;
  watch::CreateRequest request;
  request.key = proto::QueuePrefix(name_);
  request.range_end = proto::QueueEnd(name_);
  request.start_revision = from.value;
  request.no_delete = true;
  Watch(request);
}

void Observer::Follow(const std::string& key, Revision from) {
  empty_ = false;
  watch::CreateRequest request;
  request.key = key;
  request.start_revision = from.value;
  Watch(request);
}

void Observer::Watch(const watch::CreateRequest& request) {
  moving_ = false;
  watch_ = member_->hub().Open(*this);
  member_->hub().Create(*watch_, request);
}

bool Observer::Offer(watch::Response& response) {
  if (moving_) return true;
  // The history that this watch needs was compacted.
  if (response.canceled) {
    Then(&Observer::Refresh);
    return true;
  }
  if (response.events.empty()) return true;
  if (!HasRoom()) return false;
  const auto decoded = Decode(response);
  for (const mvccpb::Event& event : decoded.events()) {
    if (event.type() == mvccpb::Event::DELETE) {
      Then(&Observer::Refresh);
      return true;
    }
    if (empty_) {
      const Revision put{event.kv().mod_revision()};
      client_.leads(put, event.kv());
      Then([key = event.kv().key(), put](Observer& self) { self.Follow(key, put + 1); });
      return true;
    }
    client_.leads(response.revision, event.kv());
  }
  return true;
}

// Ends this watch and takes the next step, but not from inside Offer.
void Observer::Then(std::function<void(Observer&)> next) {
  moving_ = true;
  member_->Post([self = shared_from_this(), next = std::move(next)] {
    if (self->closed_) return;
    self->StopWatching();
    next(*self);
  });
}

void Observer::StopWatching() {
  if (watch_.has_value()) member_->hub().Close(*watch_);
  watch_.reset();
}

void Observer::HasRoomAgain() {
  if (watch_.has_value()) member_->hub().Resume(*watch_);
}

void Observer::Close() {
  closed_ = true;
  StopWatching();
}

}  // namespace quorate::server::queue
