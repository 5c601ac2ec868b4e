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

// On the loop. One timer serves all questions that wait: during an election there may be thousands.
struct LeaderClient::State : std::enable_shared_from_this<State> {
  struct Question {
    std::string path;
    std::string body;
    Answered done;
    std::chrono::steady_clock::time_point deadline;
  };

  explicit State(Parts given) : parts(std::move(given)) {}

  void Ask(Question question) {
    if (parts.stopped()) return question.done(errors::Stopped());
    const bool late = net::EventLoop::Now() >= question.deadline;
    auto urls = parts.leader_urls();
    if (!urls) {
      if (late) return question.done(errors::NoLeader());
      return Wait(std::move(question));
    }
    if (late) return question.done(errors::TimedOut());
    auto asked = std::make_shared<Question>(std::move(question));
    parts.post(std::move(*urls), asked->path, asked->body,
               [self = shared_from_this(), asked](Result<std::string> answer) {
                 if (IsAnswer(answer)) return asked->done(std::move(answer));
                 self->parts.loop->Post([self, asked] { self->Wait(std::move(*asked)); });
               });
  }

  void Wait(Question question) {
    waiting.push_back(std::move(question));
    if (waiting.size() > 1) return;
    auto timer = std::make_shared<net::Timer>(*parts.loop);
    timer->Set(kAskAgainAfter, [timer, self = shared_from_this()] {
      for (Question& each : std::exchange(self->waiting, {})) self->Ask(std::move(each));
    });
  }

  const Parts parts;
  std::vector<Question> waiting;
};

LeaderClient::LeaderClient(Parts parts) : state_(std::make_shared<State>(std::move(parts))) {}

void LeaderClient::Ask(std::string path, std::string body, Answered done) {
  State::Question question{std::move(path), std::move(body), std::move(done),
                           net::EventLoop::Now() + state_->parts.patience};
  state_->parts.loop->Dispatch([state = state_, asked = std::make_shared<State::Question>(std::move(
                                                    question))] { state->Ask(std::move(*asked)); });
}

}  // namespace quorate::server::peerclient
