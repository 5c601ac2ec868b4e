#include "server/api/coordination/lease_service.h"

#include <optional>
#include <utility>
#include <vector>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/fields.h"
#include "proto/lease.pb.h"
#include "proto/rpc.pb.h"
#include "server/api/admission/gate.h"
#include "server/api/admission/space.h"
#include "server/api/caller_identity.h"
#include "server/api/coordination/keep_alive_stream.h"
#include "server/api/coordination/lease_renewal.h"
#include "server/apply/request.h"
#include "server/reads/read_queue.h"

namespace quorate::server::api {
namespace {

using etcdserverpb::LeaseTimeToLiveRequest;
using etcdserverpb::LeaseTimeToLiveResponse;

constexpr std::uint64_t kLeaseIdMask = 0x7fffffffffffffffU;
constexpr std::int64_t kUnknownTtl = -1;
constexpr std::uint32_t kInternalResponseField =
    leasepb::LeaseInternalResponse::kLeaseTimeToLiveResponseFieldNumber;

void Grant(const Context& context, CallPtr call, etcdserverpb::LeaseGrantRequest request) {
  while (request.id() == 0) {
    request.set_id(static_cast<std::int64_t>(context.node->NextRequestId() & kLeaseIdMask));
  }
  if (!HasSpace(context, apply::kLeaseCost)) {
    return call->Fail(RefuseForSpace(context, apply::kLeaseCost));
  }
  ProposeFor(context, std::move(call), apply::RequestField::kLeaseGrant, request);
}

void Revoke(const Context& context, const CallPtr& call, etcdserverpb::LeaseRevokeRequest request) {
  ProposeFor(context, call, apply::RequestField::kLeaseRevoke, request);
}

// TimeToLiveAnswer: the encoded response to TimeToLive, whose keys are appended in slices.
class TimeToLiveAnswer {
 public:
  enum class Form : std::uint8_t { kForClient, kForPeer };  // a peer gets a LeaseInternalResponse

  // REQUIRES: this member leads.
  TimeToLiveAnswer(const State& state, const LeaseTimeToLiveRequest& request, Form form) {
    LeaseTimeToLiveResponse response;
    state.FillHeader(response, state.store->revision());
    response.set_id(request.id());
    response.set_ttl(kUnknownTtl);
    if (auto view = state.lessor->Find(LeaseId{request.id()}, request.keys())) {
      response.set_ttl(view->remaining_ttl);
      response.set_grantedttl(view->granted_ttl);
      keys_ = std::move(view->keys);
      next_ = keys_.begin();
    }
    const std::size_t size = response.ByteSizeLong() + keys_.encoded_bytes();
    bytes_.reserve(fields::TextSize(size));
    if (form == Form::kForPeer) fields::AppendLength(bytes_, kInternalResponseField, size);
    response.AppendToString(&bytes_);
  }

  // Returns true when the answer is complete.
  bool Step(mvcc::ReadBudget& budget) {
    const auto end = keys_.end();
    for (; next_ != end && !budget.spent(); ++next_) {
      fields::AppendText(bytes_, LeaseTimeToLiveResponse::kKeysFieldNumber, *next_);
      budget.Spend(1);
      budget.SpendOnBytes((*next_).size());
    }
    return next_ == end;
  }
  std::string Take() { return std::move(bytes_); }

 private:
  lease::KeyList keys_;
  lease::KeyList::Iterator next_ = keys_.begin();
  std::string bytes_;
};

// The answer shows the lease as it is now, also if it changes before `done` is called.
void TimeToLiveHere(const State& state, const LeaseTimeToLiveRequest& request,
                    TimeToLiveAnswer::Form form, std::function<void(std::string)> done) {
  state.read_queue->Run(budget::kServerFlow,
                        [answer = std::make_shared<TimeToLiveAnswer>(state, request, form),
                         done = std::move(done)](mvcc::ReadBudget& budget) {
                          if (!answer->Step(budget)) return false;
                          done(answer->Take());
                          return true;
                        });
}

// The encoded fields of the leader's answer, without its header; nullopt if it is malformed. The
// keys may be many, so they are not parsed into a message.
std::optional<std::string_view> FieldsAfterHeader(std::string_view internal_response) {
  fields::Reader outer(internal_response);
  if (!outer.Next() || outer.field() != kInternalResponseField) return std::nullopt;
  std::string_view rest = outer.text();
  fields::Reader inner(rest);
  if (inner.Next() && inner.field() == LeaseTimeToLiveResponse::kHeaderFieldNumber &&
      inner.is_text()) {
    const std::string_view header = inner.text();
    rest.remove_prefix(static_cast<std::size_t>(header.data() - rest.data()) + header.size());
  }
  while (inner.Next()) {
  }
  if (inner.malformed()) return std::nullopt;
  return rest;
}

// Answers with this member's header, and the rest of the leader's answer.
void RelayTimeToLive(const State& state, rpc::UnaryCall& call, std::string_view internal_response,
                     const auth::Caller& caller) {
  const std::optional<std::string_view> rest = FieldsAfterHeader(internal_response);
  if (!rest) return call.Fail(errors::TimedOut());
  const Status unchanged = state.auth_store().CheckUnchanged(caller);
  if (!unchanged.ok()) return call.Fail(unchanged.error());
  call.Reply(apply::MakeAnswer(state.Header(state.store->revision()), *rest));
}

// The keys in the answer are only for a caller whose rights have not changed since `caller` was
// checked.
void AskLeaderForTimeToLive(const Context& context, CallPtr call,
                            const LeaseTimeToLiveRequest& request, const auth::Caller& caller) {
  leasepb::LeaseInternalRequest internal;
  *internal.mutable_leasetimetoliverequest() = request;
  context.environment->AskLeader(
      "/leases/internal?" + FollowerQuery(context.identity.member, context.node->term()),
      internal.SerializeAsString(), /*token=*/"",
      [&context, call, id = request.id(), caller](Result<std::string> body) {
        if (body.ok()) {
          return context.OnLoop([call, body = std::move(*body), caller](const State& state) {
            RelayTimeToLive(state, *call, body, caller);
          });
        }
        if (body.error().code != Code::kNotFound) return call->Fail(body.error());
        context.OnLoop([call, id](const State& state) {
          LeaseTimeToLiveResponse unknown;
          unknown.set_id(id);
          unknown.set_ttl(kUnknownTtl);
          state.FillHeader(unknown, state.store->revision());
          call->Reply(unknown.SerializeAsString());
        });
      });
}

// A leader whose disk is slow applies entries later than its followers, which may have shown them
// to clients already. So it answers only after a linearizable read.
void AnswerTimeToLiveAsLeader(const Context& context, const CallPtr& call,
                              const LeaseTimeToLiveRequest& request, const auth::Caller& caller) {
  context.Read(node::Consistency::kLinearizable,
               [call, request, caller](const Status& confirmed, const State* state) {
                 if (!confirmed.ok()) return call->Fail(confirmed.error());
                 if (!state->lessor->primary()) {
                   return AskLeaderForTimeToLive(*state, call, request, caller);
                 }
                 const Status unchanged = state->auth_store().CheckUnchanged(caller);
                 if (!unchanged.ok()) return call->Fail(unchanged.error());
                 TimeToLiveHere(*state, request, TimeToLiveAnswer::Form::kForClient,
                                [call](std::string answer) { call->Reply(std::move(answer)); });
               });
}

void TimeToLive(const Context& context, CallPtr call, LeaseTimeToLiveRequest request) {
  auto known = Identify(context, *call);
  context.OnLoop([call = std::move(call), request = std::move(request),
                  known = std::move(known)](const State& state) {
    auth::Caller caller;
    if (request.keys()) {
      const LeaseId lease{request.id()};
      auto allowed = CheckLeases(state, *call, known, auth::Access::kRead, {&lease, 1});
      if (!allowed.ok()) return call->Fail(std::move(allowed).error());
      caller = std::move(*allowed);
    }
    if (state.lessor->primary()) return AnswerTimeToLiveAsLeader(state, call, request, caller);
    AskLeaderForTimeToLive(state, call, request, caller);
  });
}

void Leases(const Context& context, CallPtr call,
            const etcdserverpb::LeaseLeasesRequest& /*request*/) {
  auto known = Identify(context, *call);
  context.OnLoop([call = std::move(call), known = std::move(known)](const State& state) {
    const std::vector<LeaseId> leases = state.lessor->List();
    const auto allowed = CheckLeases(state, *call, known, auth::Access::kRead, leases);
    if (!allowed.ok()) return call->Fail(allowed.error());
    etcdserverpb::LeaseLeasesResponse response;
    state.FillHeader(response, state.store->revision());
    for (const LeaseId id : leases) response.add_leases()->set_id(id.value);
    call->Reply(response.SerializeAsString());
  });
}

}  // namespace

void RegisterLease(rpc::Router& router, const Context& context, LeaderWatch& leader_watch,
                   std::chrono::nanoseconds request_timeout) {
  const Gate gate(router, context, "etcdserverpb.Lease");
  gate.Unary<Grant>("LeaseGrant", Served::kByVoters, Needs::kUser);
  gate.Unary<Revoke>("LeaseRevoke", Served::kByVoters, Needs::kUser);
  gate.Unary<TimeToLive>("LeaseTimeToLive", Served::kByVoters, Needs::kUser);
  gate.Unary<Leases>("LeaseLeases", Served::kByVoters, Needs::kUser);
  gate.Stream(
      "LeaseKeepAlive", Served::kByVoters,
      [&context, &leader_watch, forwarder = std::make_shared<RenewalForwarder>(request_timeout)](
          const StreamPtr& stream) { ServeKeepAlives(context, leader_watch, *forwarder, stream); });
}

void AnswerPeerTimeToLive(const Context& context, std::string_view query, std::string_view body,
                          PeerAnswer done) {
  leasepb::LeaseInternalRequest request;
  if (!request.ParseFromArray(body.data(), static_cast<int>(body.size()))) {
    return done(Error{Code::kInvalidArgument, "error unmarshalling request"});
  }
  auto answer = [request = std::move(request), done = std::move(done)](const Status& confirmed,
                                                                       const State* state) {
    if (!confirmed.ok()) return done(confirmed.error());
    if (!state->lessor->primary()) return done(Error{Code::kUnknown, "not a primary lessor"});
    const auto& wanted = request.leasetimetoliverequest();
    if (!state->lessor->Exists(LeaseId{wanted.id()})) return done(errors::LeaseNotFound());
    TimeToLiveHere(*state, wanted, TimeToLiveAnswer::Form::kForPeer, done);
  };
  context.OnLoop([query = std::string(query), answer = std::move(answer)](const State& state) {
    if (IsConfirmedByFollower(state, query)) return answer({}, &state);
    state.Read(node::Consistency::kLinearizable, answer);  // see AnswerTimeToLiveAsLeader
  });
}

}  // namespace quorate::server::api
