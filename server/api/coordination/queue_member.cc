#include "server/api/coordination/queue_member.h"

#include <memory>

#include "server/auth/tokens.h"
#include "server/queue/waiter.h"

namespace quorate::server::api {
namespace {

constexpr auto kDequeueRetryInterval = std::chrono::milliseconds(500);

void ProposeDequeue(const State& state, std::string_view txn, std::string retry) {
  const std::uint64_t id = state.node->NextRequestId();
  state.node->Propose(
      id, apply::MakeRequest(apply::RequestField::kTxn, txn, id, state.tokens->Root()),
      [&state, retry = std::move(retry)](const Result<std::string>& applied) {
        if (applied.ok()) return;
        const std::string& error = applied.error().message;
        if (error == errors::kStopped || error == errors::kRequestTooLarge) return;
        state.environment->After(kDequeueRetryInterval,
                                 [&state, retry] { ProposeDequeue(state, retry, retry); });
      });
}

}  // namespace

void QueueMember::CleanUp(queue::Dequeue dequeue) {
  ProposeDequeue(state_, dequeue.first.SerializeAsString(), dequeue.retry.SerializeAsString());
}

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
