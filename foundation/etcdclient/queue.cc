#include "foundation/etcdclient/queue.h"

#include <utility>

#include "foundation/etcdclient/outage.h"
#include "foundation/etcdclient/watch.h"
#include "foundation/proto/queue.h"

namespace quorate::etcdclient {
namespace {

constexpr std::chrono::milliseconds kAskAfter{200};  // the longest time between two calls of GoOn

using OnEvent =
    std::function<Result<bool>(const etcdserverpb::WatchResponse&, const mvccpb::Event&)>;

Result<etcdserverpb::RangeResponse> ReadRange(Client& client,
                                              const etcdserverpb::RangeRequest& request,
                                              const Place::GoOn& go_on) {
  return RepeatDuringOutage(go_on, [&] { return client.Range(request); });
}

// Watches the range and passes its events to `take`, until `take` returns true.
Status Follow(Client& client, const etcdserverpb::WatchCreateRequest& request,
              const Place::GoOn& go_on, const OnEvent& take) {
  const auto start = [&] { return Watch::Start(client, request); };
  auto watch = TRY(RepeatDuringOutage(go_on, start));
  while (true) {
    TRY(go_on());
    const auto response = TRY(watch->Next(kAskAfter, [&go_on] { return !go_on().ok(); }));
    if (!response.has_value()) continue;
    if (response->canceled()) return WhyEnded(*response);
    for (const auto& event : response->events()) {
      if (TRY(take(*response, event))) return {};
    }
  }
}

// Waits until `key` is deleted after revision `from`.
Status AwaitDeleted(Client& client, const std::string& key, Revision from,
                    const Place::GoOn& go_on) {
  etcdserverpb::WatchCreateRequest request;
  request.set_key(key);
  request.set_start_revision(from.value + 1);
  const OnEvent take = [](const etcdserverpb::WatchResponse&,
                          const mvccpb::Event& event) -> Result<bool> {
    return event.type() == mvccpb::Event::DELETE;
  };
  return Follow(client, request, go_on, take);
}

}  // namespace

Place::Place(Client& client, std::string name, LeaseId lease)
    : client_(&client), name_(std::move(name)), key_(proto::WaiterKey(name_, lease.value)) {}

Result<Place> Place::Take(Client& client, const std::string& name, LeaseId lease,
                          std::string value) {
  Place place(client, name, lease);
  const auto txn = proto::MakeEnqueueTxn(name, lease.value, std::move(value));
  const auto answer = TRY(client.Txn(txn));
  place.created_ = Revision{answer.header().revision()};
  if (!answer.succeeded()) {
    if (answer.responses(0).response_range().kvs().empty()) {
      return Error{Code::kInternal, "the server answered a transaction without its range"};
    }
    place.created_ = Revision{answer.responses(0).response_range().kvs(0).create_revision()};
  }
  return place;
}

Result<etcdserverpb::RangeResponse> Place::AwaitFront(const GoOn& go_on) {
  while (true) {
    const auto before =
        TRY(ReadRange(*client_, proto::MakePredecessorRange(name_, created_.value), go_on));
    if (before.kvs().empty()) break;
    TRY(AwaitDeleted(*client_, before.kvs(0).key(), Revision{before.header().revision()}, go_on));
  }
  etcdserverpb::RangeRequest own;
  own.set_key(key_);
  auto answer = TRY(ReadRange(*client_, own, go_on));
  if (answer.kvs().empty() || answer.kvs(0).create_revision() != created_.value) {
    return Error{Code::kFailedPrecondition, "session is expired"};
  }
  return answer;
}

Status Place::Leave() {
  TRY(client_->Txn(proto::MakeDequeueTxn(key_, created_.value)));
  return {};
}

Status ObserveFront(Client& client, const std::string& name,
                    const std::function<Status(const etcdserverpb::RangeResponse&)>& leads,
                    const Place::GoOn& go_on) {
  const etcdserverpb::RangeRequest range = proto::MakeFrontRange(name);
  for (bool first = true;; first = false) {
    auto front = TRY(first ? client.Range(range) : ReadRange(client, range, go_on));
    etcdserverpb::WatchCreateRequest request;
    request.set_start_revision(front.header().revision() + 1);
    if (front.kvs().empty()) {
      request.set_key(proto::QueuePrefix(name));
      request.set_range_end(proto::QueueEnd(name));
      const OnEvent take = [](const etcdserverpb::WatchResponse&,
                              const mvccpb::Event& event) -> Result<bool> {
        return event.type() == mvccpb::Event::PUT;
      };
      TRY(Follow(client, request, go_on, take));
      continue;
    }
    TRY(leads(front));
    request.set_key(front.kvs(0).key());
    const OnEvent take = [&](const etcdserverpb::WatchResponse& response,
                             const mvccpb::Event& event) -> Result<bool> {
      if (event.type() == mvccpb::Event::DELETE) return true;
      *front.mutable_header() = response.header();
      *front.mutable_kvs(0) = event.kv();
      TRY(leads(front));
      return false;
    };
    TRY(Follow(client, request, go_on, take));
  }
}

}  // namespace quorate::etcdclient
