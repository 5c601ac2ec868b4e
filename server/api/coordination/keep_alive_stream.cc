#include "server/api/coordination/keep_alive_stream.h"

#include <deque>
#include <memory>
#include <optional>
#include <utility>

#include "proto/rpc.pb.h"
#include "server/api/admission/draining.h"
#include "server/api/admission/stream_throttle.h"
#include "server/api/audit.h"
#include "server/api/caller_identity.h"
#include "server/api/coordination/lease_renewal.h"

namespace quorate::server::api {
namespace {

// Answers wait while the client has this much to read.
constexpr std::size_t kUnreadRenewalBytesMax = std::size_t{1} << 20U;

class KeepAliveStream : public std::enable_shared_from_this<KeepAliveStream> {
 public:
  KeepAliveStream(StreamPtr stream, RenewalForwarder& forwarder)
      : stream_(std::move(stream)), forwarder_(forwarder) {}

  StreamThrottle& throttle() { return throttle_; }

  void Take(const State& state, LeaseId lease, const Result<auth::Caller>& caller) {
    if (stream_ == nullptr || last_status_) return;
    const auto allowed = CheckLeases(state, *stream_, caller, auth::Access::kWrite, {&lease, 1});
    if (!allowed.ok()) {
      Audit(state, *stream_, caller, allowed.error());
      return EndAfterAnswers(state, allowed.error());
    }
    unanswered_.push_back({lease, state.store->revision(), std::nullopt});
    Renew(state, lease, answered_ + unanswered_.size() - 1);
  }
  void EndAfterAnswers(const State& state, Status status) {
    if (!last_status_) last_status_ = std::move(status);
    SendAnswers(state);
  }
  // Finishes the stream with this status, if its client is still there.
  void End(Status status) {
    if (const auto stream = std::exchange(stream_, nullptr)) stream->Finish(std::move(status));
  }

 private:
  struct Request {
    LeaseId lease;
    Revision revision;  // before the renewal, as in etcd
    std::optional<Result<std::int64_t>> ttl;
  };

  // `number` counts the requests of the stream from 0.
  void Renew(const State& state, LeaseId lease, std::size_t number) {
    forwarder_.Renew(
        state, lease,
        [&state, self = shared_from_this(), lease, number](const Result<std::int64_t>& ttl) {
          self->Renewed(state, lease, number, ttl);
        });
  }

  void Renewed(const State& state, LeaseId lease, std::size_t number,
               const Result<std::int64_t>& ttl) {
    if (stream_ == nullptr) return;
    if (ttl.ok() && *ttl == kLeaseExpiring) {
      return state.environment->After(kRenewalRetryInterval,
                                      [&state, self = shared_from_this(), lease, number] {
                                        self->Renew(state, lease, number);
                                      });
    }
    unanswered_[number - answered_].ttl = ttl;
    SendAnswers(state);
  }

  void SendAnswers(const State& state) {
    while (stream_ != nullptr && !unanswered_.empty()) {
      const Request& request = unanswered_.front();
      if (!request.ttl) return;
      if (!request.ttl->ok()) return End(request.ttl->error());
      if (stream_->buffered_bytes() > kUnreadRenewalBytesMax) return AwaitClient(state);
      etcdserverpb::LeaseKeepAliveResponse response;
      state.FillHeader(response, request.revision);
      response.set_id(request.lease.value);
      response.set_ttl(**request.ttl);
      unanswered_.pop_front();
      ++answered_;
      stream_->Send(response.SerializeAsString());
      throttle_.Remove(*stream_);
    }
    if (last_status_) End(*last_status_);
  }

  void AwaitClient(const State& state) {
    if (std::exchange(awaits_client_, true)) return;
    state.environment->After(kRenewalRetryInterval, [&state, self = shared_from_this()] {
      self->awaits_client_ = false;
      self->SendAnswers(state);
    });
  }

  StreamPtr stream_;  // null once it has ended
  RenewalForwarder& forwarder_;
  StreamThrottle throttle_;
  std::deque<Request> unanswered_;
  std::size_t answered_ = 0;
  std::optional<Status> last_status_;  // set when no further request is taken
  bool awaits_client_ = false;
};

}  // namespace

void ServeKeepAlives(const Context& context, LeaderWatch& leader_watch, RenewalForwarder& forwarder,
                     const StreamPtr& stream) {
  auto alive = std::make_shared<KeepAliveStream>(stream, forwarder);
  leader_watch.Register(stream, [&context, renewals = std::weak_ptr(alive)](const Error& error) {
    context.node->Post([renewals, error] {
      if (const auto open = renewals.lock()) open->End(error);
    });
  });
  stream->OnMessage([&context, alive, weak = std::weak_ptr(stream)](const std::string& message) {
    const StreamPtr open = weak.lock();
    if (open == nullptr) return;
    if (auto reason = ReasonToMove(context.fitness->verdict(), *open)) {
      open->Finish(std::move(*reason));  // here, because the Raft loop may be blocked
      return context.node->Post([alive] { alive->End({}); });
    }
    etcdserverpb::LeaseKeepAliveRequest request;
    if (!request.ParseFromString(message)) {
      ++context.usage->failed_lease_streams;
      open->Finish(Malformed());
      return context.node->Post([alive] { alive->End({}); });
    }
    alive->throttle().Add(*open);
    context.OnLoop([alive, lease = LeaseId{request.id()}, caller = Identify(context, *open)](
                       const State& state) { alive->Take(state, lease, caller); });
  });
  stream->OnHalfClose([&context, alive] {
    context.OnLoop([alive](const State& state) { alive->EndAfterAnswers(state, {}); });
  });
  stream->OnCancel([&context, alive] { context.node->Post([alive] { alive->End({}); }); });
}

}  // namespace quorate::server::api
