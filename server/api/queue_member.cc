#include "server/api/queue_member.h"

#include <memory>

#include "server/queue/waiter.h"

namespace quorate::server::api {

void RespondAtFront(const Context& context, const CallPtr& call, queue::EnqueueRequest enqueue,
                    std::function<std::string(const queue::Front&)> encode) {
  // OnCancel keeps the waiter, which keeps the call, until the call has ended.
  const auto waiter = std::make_shared<std::shared_ptr<queue::Waiter>>();
  context.OnLoop([waiter, call, enqueue = std::move(enqueue),
                  encode = std::move(encode)](const State& state) mutable {
    *waiter = std::make_shared<queue::Waiter>(
        std::make_unique<QueueMember>(state, call), std::move(enqueue),
        [call, encode = std::move(encode)](const Result<queue::Front>& front) {
          if (!front.ok()) return call->Fail(front.error());
          call->Reply(encode(*front));
        });
    (*waiter)->Start();
  });
  call->OnCancel([&context, waiter] {
    context.OnLoop([waiter](const State& /*state*/) { (*waiter)->GiveUp(); });
  });
}

}  // namespace quorate::server::api
