#include "server/api/coordination/election_service.h"

#include <memory>
#include <string>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "foundation/proto/queue.h"
#include "proto/election.pb.h"
#include "server/api/admission/gate.h"
#include "server/api/coordination/inner_call.h"
#include "server/api/coordination/queue_member.h"
#include "server/queue/observer.h"

namespace quorate::server::api {
namespace {

using etcdserverpb::TxnResponse;

// How many bytes an Observe stream may have queued before the observer must wait.
constexpr std::size_t kLeadersQueuedBytesMax = 4 << 20;

void Campaign(const Context& context, const CallPtr& call, v3electionpb::CampaignRequest request) {
  const std::string& name = request.name();
  queue::EnqueueRequest enqueue{.name = name,
                                .lease = LeaseId{request.lease()},
                                .value = std::move(*request.mutable_value()),
                                .election = true};
  RespondAtFront(context, call, std::move(enqueue), [name](const queue::Front& front) {
    v3electionpb::CampaignResponse response;
    *response.mutable_header() = front.header;
    response.mutable_leader()->set_name(name);
    response.mutable_leader()->set_key(front.key);
    response.mutable_leader()->set_rev(front.created.value);
    response.mutable_leader()->set_lease(front.lease.value);
    return response.SerializeAsString();
  });
}

void ProclaimWith(const Context& context, const CallPtr& call,
                  const v3electionpb::ProclaimRequest& request, LeaseId lease) {
  const v3electionpb::LeaderKey& leader = request.leader();
  etcdserverpb::TxnRequest txn = proto::IfCreatedAt(leader.key(), leader.rev());
  auto& put = *txn.add_success()->mutable_request_put();
  put.set_key(leader.key());
  put.set_value(request.value());
  put.set_lease(lease.value);
  CallInternally(context, call, txn, [call](const Result<TxnResponse>& answer) {
    if (!answer.ok()) return call->Fail(answer.error());
    if (!answer->succeeded()) return call->Fail(errors::ElectionNotLeader());
    v3electionpb::ProclaimResponse response;
    *response.mutable_header() = answer->header();
    call->Reply(response.SerializeAsString());
  });
}

// Without a lease the value gets a new one, as in etcd, so that it cannot stay forever.
void Proclaim(const Context& context, const CallPtr& call,
              const v3electionpb::ProclaimRequest& request) {
  if (!request.has_leader()) return call->Fail(errors::MissingLeaderKey());
  const LeaseId lease{request.leader().lease()};
  if (lease != LeaseId{}) return ProclaimWith(context, call, request, lease);
  CallInternally(context, call, queue::NewLease(),
                 [&context, call, request](const Result<etcdserverpb::LeaseGrantResponse>& answer) {
                   if (!answer.ok()) return call->Fail(answer.error());
                   ProclaimWith(context, call, request, LeaseId{answer->id()});
                 });
}

void Leader(const Context& context, const CallPtr& call,
            const v3electionpb::LeaderRequest& request) {
  CallInternally(context, call, proto::MakeFrontRange(request.name()),
                 [call](const Result<etcdserverpb::RangeResponse>& answer) {
                   if (!answer.ok()) return call->Fail(answer.error());
                   if (answer->kvs().empty()) return call->Fail(errors::ElectionNoLeader());
                   v3electionpb::LeaderResponse response;
                   *response.mutable_header() = answer->header();
                   *response.mutable_kv() = answer->kvs(0);
                   call->Reply(response.SerializeAsString());
                 });
}

void Resign(const Context& context, const CallPtr& call,
            const v3electionpb::ResignRequest& request) {
  if (!request.has_leader()) return call->Fail(errors::MissingLeaderKey());
  CallInternally(context, call,
                 proto::MakeDequeueTxn(request.leader().key(), request.leader().rev()),
                 [call](const Result<TxnResponse>& answer) {
                   if (!answer.ok()) return call->Fail(answer.error());
                   v3electionpb::ResignResponse response;
                   *response.mutable_header() = answer->header();
                   call->Reply(response.SerializeAsString());
                 });
}

std::shared_ptr<queue::Observer> MakeObserver(const State& state, const StreamPtr& stream,
                                              const std::string& name) {
  return std::make_shared<queue::Observer>(
      std::make_unique<QueueMember>(state, stream), name,
      queue::Observer::Client{
          .leads =
              [&state, stream](Revision revision, const mvccpb::KeyValue& leader) {
                v3electionpb::LeaderResponse response;
                state.FillHeader(response, revision);
                *response.mutable_kv() = leader;
                stream->Send(response.SerializeAsString());
              },
          .has_room = [stream] { return stream->buffered_bytes() < kLeadersQueuedBytesMax; },
          // As in etcd, the client is not told why.
          .ended = [stream] { stream->Finish({}); }});
}

void Observe(const Context& context, LeaderWatch& leader_watch, const StreamPtr& stream) {
  // Null before the request has come. OnCancel keeps the observer, which keeps the stream, until
  // the stream has ended.
  using Slot = std::shared_ptr<queue::Observer>;
  const auto slot = std::make_shared<Slot>();
  const auto on_observer = [&context, slot](auto task) {
    context.OnLoop([slot, task](const State& /*state*/) {
      if (*slot != nullptr) task(**slot);
    });
  };
  leader_watch.Register(stream, [&context, weak_slot = std::weak_ptr<Slot>(slot),
                                 weak = std::weak_ptr<rpc::Stream>(stream)](const Error& error) {
    context.OnLoop([weak_slot, weak, error](const State& /*state*/) {
      const auto observer = weak_slot.lock();
      if (observer != nullptr && *observer != nullptr) (*observer)->Close();
      if (const auto open = weak.lock()) open->Finish(error);
    });
  });
  stream->OnMessage([&context, slot, weak = std::weak_ptr<rpc::Stream>(stream),
                     started = false](const std::string& message) mutable {
    const auto open = weak.lock();
    if (open == nullptr || std::exchange(started, true)) return;
    v3electionpb::LeaderRequest request;
    if (!request.ParseFromString(message)) return open->Finish(Malformed());
    context.OnLoop([slot, open, name = request.name()](const State& state) {
      *slot = MakeObserver(state, open, name);
      (*slot)->Start();
    });
  });
  stream->OnDrained(
      [on_observer] { on_observer([](queue::Observer& observer) { observer.HasRoomAgain(); }); });
  stream->OnCancel(
      [on_observer, stream] { on_observer([](queue::Observer& observer) { observer.Close(); }); });
}

}  // namespace

void RegisterElection(rpc::Router& router, const Context& context, LeaderWatch& leader_watch) {
  const Gate gate(router, context, "v3electionpb.Election");
  gate.Unary<Campaign>("Campaign", Served::kByVoters);
  gate.Unary<Proclaim>("Proclaim", Served::kByVoters);
  gate.Unary<Leader>("Leader", Served::kByVoters);
  gate.Unary<Resign>("Resign", Served::kByVoters);
  gate.Stream(
      "Observe", Served::kByVoters,
      [&context, &leader_watch](const StreamPtr& stream) {
        Observe(context, leader_watch, stream);
      },
      /*endless=*/true);
  router.MakeEndless("/v3electionpb.Election/Campaign");
}

}  // namespace quorate::server::api
