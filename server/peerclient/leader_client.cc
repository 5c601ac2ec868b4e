#include "server/peerclient/leader_client.h"

#include <utility>

#include "foundation/base/etcd_errors.h"

namespace quorate::server::peerclient {
namespace {

constexpr auto kAskAgainAfter = std::chrono::milliseconds(50);

bool IsAnswer(const Result<std::string>& result) {
  return result.ok() || result.error().code == Code::kNotFound ||
         result.error().code == Code::kFailedPrecondition;
}

}  // namespace

// On the loop. One timer serves all pending requests: during an election there may be thousands.
struct LeaderClient::State : std::enable_shared_from_this<State> {
  struct PendingRequest {
    Request request;
    Answered done;
    std::chrono::steady_clock::time_point deadline;
  };

  explicit State(Parts given) : parts(std::move(given)) {}

  void Ask(PendingRequest request) {
    if (parts.stopped()) return request.done(errors::Stopped());
    const bool late = net::EventLoop::Now() >= request.deadline;
    auto urls = parts.leader_urls();
    if (!urls) {
      if (late) return request.done(errors::NoLeader());
      return Wait(std::move(request));
    }
    if (late) return request.done(errors::TimedOut());
    auto asked = std::make_shared<PendingRequest>(std::move(request));
    parts.post(std::move(*urls), asked->request,
               [self = shared_from_this(), asked](Result<std::string> answer) {
                 if (IsAnswer(answer)) return asked->done(std::move(answer));
                 self->parts.loop->Post([self, asked] { self->Wait(std::move(*asked)); });
               });
  }

  void Wait(PendingRequest request) {
    waiting.push_back(std::move(request));
    if (waiting.size() > 1) return;
    auto timer = std::make_shared<net::Timer>(*parts.loop);
    timer->Set(kAskAgainAfter, [timer, self = shared_from_this()] {
      for (PendingRequest& each : std::exchange(self->waiting, {})) self->Ask(std::move(each));
    });
  }

  const Parts parts;
  std::vector<PendingRequest> waiting;
};

LeaderClient::LeaderClient(Parts parts) : state_(std::make_shared<State>(std::move(parts))) {}

void LeaderClient::Ask(Request request, Answered done) {
  State::PendingRequest pending{std::move(request), std::move(done),
                                net::EventLoop::Now() + state_->parts.patience};
  state_->parts.loop->Dispatch(
      [state = state_, asked = std::make_shared<State::PendingRequest>(std::move(pending))] {
        state->Ask(std::move(*asked));
      });
}

}  // namespace quorate::server::peerclient
