// QueueMember: implements queue::Member for the Lock and Election services.
//
// Thread: the raft+apply loop.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "server/api/admission/gate.h"
#include "server/api/context.h"
#include "server/api/coordination/inner_call.h"
#include "server/queue/contender.h"
#include "server/queue/member.h"

namespace quorate::server::api {

class QueueMember final : public queue::Member {
 public:
  QueueMember(const State& state, OuterCall call) : state_(state), call_(std::move(call)) {}

  void Ask(const etcdserverpb::RangeRequest& request,
           Answer<etcdserverpb::RangeResponse> answer) override {
    AskOnLoop(request, std::move(answer));
  }
  void Ask(const etcdserverpb::TxnRequest& request,
           Answer<etcdserverpb::TxnResponse> answer) override {
    AskOnLoop(request, std::move(answer));
  }
  void Ask(const etcdserverpb::LeaseGrantRequest& request,
           Answer<etcdserverpb::LeaseGrantResponse> answer) override {
    AskOnLoop(request, std::move(answer));
  }
  void CleanUp(queue::Dequeue dequeue) override;
  void Post(std::function<void()> task) override { state_.node->Post(std::move(task)); }
  watch::Hub& hub() override { return *state_.hub; }

 private:
  template <typename Request, typename Response>
  void AskOnLoop(const Request& request, Answer<Response> answer) {
    CallInternally(state_, call_, request,
                   [&state = state_, answer = std::move(answer)](const Result<Response>& result) {
                     state.node->Post([answer, result] { answer(result); });
                   });
  }

  const State& state_;
  const OuterCall call_;
};

// Enqueues the client, and responds with encode(front) when it reaches the front. If the client
// cancels first, its key is deleted. Call it inside the handler.
void RespondAtFront(const Context& context, const CallPtr& call, queue::EnqueueRequest enqueue,
                    std::function<std::string(const queue::Front&)> encode);

}  // namespace quorate::server::api
