#include "server/api/kv/watch_service.h"

#include <algorithm>
#include <atomic>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/etcd_errors.h"
#include "proto/rpc.pb.h"
#include "server/api/admission/gate.h"
#include "server/api/admission/stream_throttle.h"
#include "server/api/audit.h"
#include "server/api/caller_identity.h"
#include "server/api/kv/watch_fan_out.h"
#include "server/api/kv/watch_output.h"
#include "server/api/kv/watch_response.h"

namespace quorate::server::api {
namespace {

// Up to a tenth of the progress interval is added, so that streams opened together do not fire
// together.
constexpr std::uint64_t kJitterParts = 10;
// A small response is copied, unless more streams than this get it.
constexpr std::size_t kCopiesMax = 16;
constexpr std::int64_t kNoWatch = -1;  // the id of a watch that was refused
constexpr std::string_view kFirstKey("\0", 1);

watch::CreateRequest FromProto(const etcdserverpb::WatchCreateRequest& request) {
  watch::CreateRequest create;
  create.key = request.key();
  create.range_end = request.range_end();
  create.start_revision = request.start_revision();
  create.progress_notify = request.progress_notify();
  create.prev_kv = request.prev_kv();
  create.watch_id = request.watch_id();
  create.fragment = request.fragment();
  for (const int filter : request.filters()) {
    if (filter == etcdserverpb::WatchCreateRequest::NOPUT) create.no_put = true;
    if (filter == etcdserverpb::WatchCreateRequest::NODELETE) create.no_delete = true;
  }
  return create;
}

// An error as grpc-go prints it, of the codes that refuse a watch.
std::string GoText(const Error& error) {
  const char* code = error.code == Code::kUnauthenticated   ? "Unauthenticated"
                     : error.code == Code::kInvalidArgument ? "InvalidArgument"
                                                            : "PermissionDenied";
  return std::string("rpc error: code = ") + code + " desc = " + error.message;
}

Status CheckWatch(const State& state, const etcdserverpb::WatchCreateRequest& request,
                  const rpc::Call& call, const Result<auth::Caller>& known) {
  if (!state.tokens->enabled()) return CheckAdmitted(state, call.tls());  // the stream may be older
  const auth::Caller caller = TRY(Reidentify(state, call, known));
  const std::string_view key = request.key().empty() ? kFirstKey : std::string_view(request.key());
  return state.auth_store().CheckAccess(caller, auth::Access::kRead,
                                        KeyRange::FromEtcd(key, request.range_end()));
}

// WatchStream: one client's stream and its place in the hub.
//
// Thread: everything but throttle() and TakeWasFull on the raft+apply loop.
class WatchStream final : public ClientSink, public std::enable_shared_from_this<WatchStream> {
 public:
  WatchStream(const Context& context, std::shared_ptr<rpc::Stream> stream,
              std::shared_ptr<RecentBatches> batches)
      : context_(context), stream_(std::move(stream)), batches_(std::move(batches)) {}

  void Open(const State& state) {
    id_ = state.hub->Open(*this);
    output_ = std::make_shared<WatchOutput>(state, *stream_, was_full_, id_);
    ScheduleProgress(state);
  }

  StreamThrottle& throttle() { return throttle_; }

  void Take(const State& state, const etcdserverpb::WatchRequest& request, std::size_t bytes,
            const Result<auth::Caller>& caller) {
    if (stream_ == nullptr) return;
    throttle_.Remove(*stream_, bytes);
    if (request.has_create_request()) {
      if (caller.ok()) user_ = caller->user;
      output_->SetClient(ClientOf(user_, *stream_));
      Create(state, request.create_request(), caller);
    } else if (request.has_cancel_request()) {
      state.hub->Cancel(id_, request.cancel_request().watch_id());
    } else if (request.has_progress_request()) {
      state.hub->RequestProgress(id_);
    }
  }

  // Whether watchers may be waiting for the stream to drain. Called on the stream's thread.
  bool TakeWasFull() { return was_full_.exchange(false); }

  void Drained() {
    if (stream_ != nullptr) output_->Drained();
  }

  // Leaves the hub, and ends the stream if its client is still there.
  void Close(const State& state, Status status) {
    if (stream_ == nullptr) return;
    state.hub->Close(id_);
    output_.reset();
    const auto stream = std::exchange(stream_, nullptr);
    stream->Finish(std::move(status));
  }

  bool HasRoom() const override { return stream_ != nullptr && output_->HasRoom(); }

  bool IsShortOfMemory() const override { return stream_ != nullptr && output_->is_short(); }

  const std::shared_ptr<rpc::Stream>& stream() const override { return stream_; }
  void NoteSample(const std::vector<watch::EventBytes>& events) override {
    const std::size_t bytes = SizeOf(events);
    sent_events_ += events.size();
    sent_bytes_ += bytes;
    reported_bytes_ += bytes;
  }
  const void* fan_out_key() const override {
    const bool keeps_up =
        stream_ != nullptr && stream_->buffered_bytes() < WatchOutput::kSmallBytes;
    return keeps_up ? stream_->send_queue() : nullptr;
  }
  std::unique_ptr<watch::FanOut> MakeFanOut() override {
    return std::make_unique<WatchFanOut>(context_, stream_);
  }

  std::string_view user() const override { return ReportedUser(user_, *stream_); }
  std::string_view client() const override { return stream_->remote_address(); }
  std::size_t EstimateQueuedEvents() const override {
    if (sent_events_ == 0) return 0;
    return stream_->buffered_bytes() / std::max<std::size_t>(sent_bytes_ / sent_events_, 1);
  }

  bool Offer(watch::Response& response) override {
    if (stream_ == nullptr) return true;
    const std::size_t bytes = SizeOf(response.events);
    if (bytes >= WatchOutput::kSmallBytes ||
        (bytes > kAlwaysCopiedBytes && batches_->CountOffer(response.events) > kCopiesMax)) {
      return OfferShared(response, bytes);
    }
    std::string out =
        EncodeWatchResponse(context_.Header(response.revision), response, response.events);
    if (bytes > 0 && !output_->AdmitCopy(response, out.size())) return false;
    Count(response.events.size(), out.size());
    stream_->Send(std::move(out));
    return true;
  }

 private:
  // etcd looks at the start revision before it looks at the user.
  void Create(const State& state, const etcdserverpb::WatchCreateRequest& request,
              const Result<auth::Caller>& caller) {
    if (request.start_revision() >= 0) {
      if (const Status allowed = CheckWatch(state, request, *stream_, caller); !allowed.ok()) {
        etcdserverpb::WatchRequest denied;
        *denied.mutable_create_request() = request;
        Audit(state, *stream_, caller, allowed, denied.SerializeAsString());
        const watch::Response refusal{.watch_id = kNoWatch,
                                      .revision = state.store->revision(),
                                      .created = true,
                                      .canceled = true,
                                      .cancel_reason = GoText(allowed.error())};
        return stream_->Send(EncodeWatchResponse(context_.Header(refusal.revision), refusal));
      }
    }
    state.hub->Create(id_, FromProto(request));
  }

  bool OfferShared(const watch::Response& response, std::size_t total_bytes) {
    const EventBatchPtr batch = batches_->FindOrAdd(response.events);
    const auto admitted = output_->AdmitBatch(response, *batch, total_bytes);
    if (!admitted) return false;
    Count(batch->events.size(),
          SendSharedEvents(*stream_, context_.limits, context_.Header(response.revision), response,
                           {batch, batch->events, admitted->memory}));
    return true;
  }

  void Count(std::size_t events, std::size_t bytes) {
    sent_events_ += events;
    sent_bytes_ += bytes;
    if (sent_bytes_ - reported_bytes_ < kReportedEventBytes) return;
    context_.usage->load.Record(net::EventLoop::Now(), {user(), client()},
                                {.read_bytes = sent_bytes_ - reported_bytes_}, {});
    reported_bytes_ = sent_bytes_;
  }

  void ScheduleProgress(const State& state) {
    const auto interval = state.limits.watch_progress_interval;
    const auto jitter =
        interval / kJitterParts * (state.node->NextRequestId() % kJitterParts) / kJitterParts;
    state.environment->After(interval + jitter, [&state, self = weak_from_this()] {
      const auto alive = self.lock();
      if (alive == nullptr || alive->stream_ == nullptr) return;
      state.hub->NotifyProgress(alive->id_);
      alive->ScheduleProgress(state);
    });
  }

  const Context& context_;
  std::shared_ptr<rpc::Stream> stream_;  // null once closed
  const std::shared_ptr<RecentBatches> batches_;
  std::shared_ptr<WatchOutput> output_;  // while it is open
  watch::StreamId id_ = 0;
  std::string user_;  // who has created the latest watcher
  std::size_t sent_events_ = 0;
  std::size_t sent_bytes_ = 0;
  std::size_t reported_bytes_ = 0;
  StreamThrottle throttle_;
  std::atomic<bool> was_full_{false};
};

void Watch(const Context& context, LeaderWatch& leader_watch,
           const std::shared_ptr<RecentBatches>& batches, const StreamPtr& stream) {
  auto watch = std::make_shared<WatchStream>(context, stream, batches);
  const auto on_loop = [&context](auto task) { context.OnLoop(std::move(task)); };
  leader_watch.Register(stream, [on_loop, weak = std::weak_ptr(watch)](const Error& error) {
    on_loop([weak, error](const State& state) {
      if (const auto alive = weak.lock()) alive->Close(state, error);
    });
  });
  on_loop([watch](const State& state) { watch->Open(state); });
  stream->OnMessage([&context, on_loop, watch, weak = std::weak_ptr(stream),
                     open = true](const std::string& message) mutable {
    const StreamPtr call = weak.lock();
    if (!open || call == nullptr) return;  // the stream is closed, or about to be
    auto request = std::make_shared<etcdserverpb::WatchRequest>();
    open = request->ParseFromString(message);
    if (!open) {
      ++context.usage->failed_watch_streams;
      return on_loop([watch](const State& state) { watch->Close(state, Malformed()); });
    }
    watch->throttle().Add(*call, message.size());
    on_loop([watch, request = std::move(request), bytes = message.size(),
             caller = Identify(context, *call)](const State& state) {
      watch->Take(state, *request, bytes, caller);
    });
  });
  // A stream drains after nearly every event, and a task would cost the loop a turn each time.
  stream->OnDrained([on_loop, watch] {
    if (watch->TakeWasFull()) on_loop([watch](const State& /*state*/) { watch->Drained(); });
  });
  // A client that will send no more requests still wants its events. So the half-close is ignored,
  // and only a cancel ends the stream.
  stream->OnCancel([on_loop, watch] {
    on_loop([watch](const State& state) { watch->Close(state, errors::WatchCanceled()); });
  });
}

}  // namespace

void RegisterWatch(rpc::Router& router, const Context& context, LeaderWatch& leader_watch) {
  const Gate gate(router, context, "etcdserverpb.Watch");
  gate.Stream(
      "Watch", Served::kByVoters,
      [&context, &leader_watch, batches = std::make_shared<RecentBatches>()](
          const StreamPtr& stream) { Watch(context, leader_watch, batches, stream); },
      /*endless=*/true);
}

}  // namespace quorate::server::api
