#include "tests/bench/watchers.h"

#include <chrono>

namespace quorate::bench {

Result<std::unique_ptr<Watchers>> Watchers::Open(const etcdclient::Options& options) {
  std::unique_ptr<Watchers> watchers(new Watchers(TRY(etcdclient::MakeClient(options))));
  watchers->stream_ = TRY(watchers->client_->Open(etcdclient::kWatch, {}));
  return watchers;
}

Status Watchers::Create(etcdserverpb::WatchCreateRequest create) {
  etcdserverpb::WatchRequest request;
  create.set_watch_id(static_cast<std::int64_t>(++requested_));
  *request.mutable_create_request() = std::move(create);
  TRY(stream_->Write(request));
  return requested_ % kUnansweredMax == 0 ? AwaitCreated() : Status();
}

Status Watchers::CancelAll() {
  etcdserverpb::WatchRequest request;
  for (std::uint64_t id = 1; id <= requested_; ++id) {
    request.mutable_cancel_request()->set_watch_id(static_cast<std::int64_t>(id));
    TRY(stream_->Write(request));
    if (id % kUnansweredMax == 0) TRY(Await(cancelled_, id));
  }
  return Await(cancelled_, requested_);
}

Status Watchers::Await(const std::uint64_t& counter, std::uint64_t count) {
  etcdserverpb::WatchResponse response;
  while (counter < count) {
    const etcdclient::Stream::Read read = TRY(stream_->Next(response, std::chrono::minutes(1)));
    if (read != etcdclient::Stream::Read::kMessage) {
      return Error{Code::kUnavailable, "the watch stream ended or fell silent"};
    }
    if (response.created() && response.canceled()) {
      return Error{Code::kUnavailable, "a watcher was refused: " + response.cancel_reason()};
    }
    if (response.created()) ++created_;
    if (response.canceled()) ++cancelled_;
    events_ += static_cast<std::uint64_t>(response.events_size());
  }
  return {};
}

}  // namespace quorate::bench
