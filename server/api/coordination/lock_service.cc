#include "server/api/coordination/lock_service.h"

#include <string>
#include <utility>

#include "proto/lock.pb.h"
#include "server/api/admission/gate.h"
#include "server/api/coordination/inner_call.h"
#include "server/api/coordination/queue_member.h"

namespace quorate::server::api {
namespace {

void Lock(const Context& context, const CallPtr& call, v3lockpb::LockRequest request) {
  queue::EnqueueRequest enqueue{.name = std::move(*request.mutable_name()),
                                .lease = LeaseId{request.lease()}};
  RespondAtFront(context, call, std::move(enqueue), [](const queue::Front& front) {
    v3lockpb::LockResponse response;
    *response.mutable_header() = front.header;
    response.set_key(front.key);
    return response.SerializeAsString();
  });
}

void Unlock(const Context& context, const CallPtr& call, const v3lockpb::UnlockRequest& request) {
  etcdserverpb::DeleteRangeRequest deletion;
  deletion.set_key(request.key());
  CallInternally(context, call, deletion,
                 [call](const Result<etcdserverpb::DeleteRangeResponse>& answer) {
                   if (!answer.ok()) return call->Fail(answer.error());
                   v3lockpb::UnlockResponse response;
                   *response.mutable_header() = answer->header();
                   call->Reply(response.SerializeAsString());
                 });
}

}  // namespace

void RegisterLock(rpc::Router& router, const Context& context) {
  const Gate gate(router, context, "v3lockpb.Lock");
  gate.Unary<Lock>("Lock", Served::kByVoters);
  gate.Unary<Unlock>("Unlock", Served::kByVoters);
  router.MakeEndless("/v3lockpb.Lock/Lock");
}

}  // namespace quorate::server::api
