// CallRecipient: gives the response of a read to a client's call.
//
// Thread: the raft+apply loop.
#pragma once

#include <memory>
#include <utility>

#include "server/api/caller_identity.h"
#include "server/api/context.h"
#include "server/reads/range_read.h"

namespace quorate::server::api {

// The part that unary calls and streams share.
template <typename Call>
class CallRecipient : public reads::Recipient {
 public:
  CallRecipient(const State& state, std::shared_ptr<Call> call, auth::Caller caller)
      : state_(state), call_(std::move(call)), caller_(std::move(caller)) {}

  budget::Client client() const override { return ClientOf(caller_.user, *call_); }
  bool cancelled() const override { return call_->cancelled(); }
  Status CheckPermitted() const override { return state_.auth_store().CheckUnchanged(caller_); }
  void Hold(const budget::ReservationPtr& memory) override { call_->Hold(memory); }

 protected:
  const State& state_;
  const std::shared_ptr<Call> call_;
  const auth::Caller caller_;
};

class UnaryRecipient final : public CallRecipient<rpc::UnaryCall> {
 public:
  using CallRecipient::CallRecipient;

  void Send(std::string response) override { call_->Reply(std::move(response)); }
  void SendPart(std::size_t total, const std::shared_ptr<ByteSource>& part) override {
    call_->ReplyPart(total, part);
  }
  void Fail(Error error) override { call_->Fail(std::move(error)); }
};

inline reads::Member ReadingMember(const State& state) {
  return {state.read_queue, &state.applier->reads(), state.node, &state.memory};
}

}  // namespace quorate::server::api
