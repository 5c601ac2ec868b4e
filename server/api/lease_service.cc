#include "server/api/lease_service.h"

#include <atomic>
#include <deque>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/fields.h"
#include "proto/lease.pb.h"
#include "proto/rpc.pb.h"
#include "server/api/caller_identity.h"
#include "server/api/gate.h"
#include "server/api/kv_service.h"
#include "server/api/read_queue.h"
#include "server/apply/auth_requests.h"
#include "server/apply/lease_requests.h"
#include "server/apply/request.h"

namespace quorate::server::api {
namespace {

using etcdserverpb::LeaseKeepAliveRequest;
using etcdserverpb::LeaseKeepAliveResponse;
using etcdserverpb::LeaseTimeToLiveRequest;
using etcdserverpb::LeaseTimeToLiveResponse;

constexpr std::uint64_t kLeaseIdMask = 0x7fffffffffffffffU;
constexpr std::int64_t kUnknownTtl = -1;
constexpr std::uint32_t kInternalResponseField =
    leasepb::LeaseInternalResponse::kLeaseTimeToLiveResponseFieldNumber;
// Requests that one LeaseKeepAlive stream may have waiting.
constexpr std::uint32_t kUnansweredMax = 16'384;
// How often Renew looks at an expired lease.
constexpr auto kEndingLeaseInterval = std::chrono::milliseconds(100);

void Grant(const Context& context, CallPtr call, etcdserverpb::LeaseGrantRequest request) {
  while (request.id() == 0) {
    request.set_id(static_cast<std::int64_t>(context.node->NextRequestId() & kLeaseIdMask));
  }
  if (!context.quota().Admits(apply::kLeaseCost)) {
    RaiseNoSpace(context);
    return call->Fail(errors::NoSpace());
  }
  ProposeFor(context, std::move(call), apply::RequestField::kLeaseGrant, request);
}

void Revoke(const Context& context, const CallPtr& call, etcdserverpb::LeaseRevokeRequest request) {
  ProposeFor(context, call, apply::RequestField::kLeaseRevoke, request);
}

// Whether the caller may read, or write, every key of these leases. `known` is the caller before
// the call waited; returns the caller as he was checked now. A signed token may be older: leases
// without keys need no rights, and etcd asks for none.
Result<auth::Caller> CheckLeases(const State& state, const rpc::Call& call,
                                 const Result<auth::Caller>& known, auth::Access access,
                                 std::span<const LeaseId> leases) {
  if (!state.tokens->enabled()) return auth::Caller{};
  const auth::Caller caller = TRY(Reidentify(state, call, known));
  TRY(state.tokens->CheckUser(caller));
  auth::Caller checked{caller.user, state.auth_store().revision()};
  if (state.auth_store().CheckRoot(caller).ok()) return checked;
  const auth::LeaseKeys keys = apply::KeysOfLeases(*state.lessor);
  for (const LeaseId lease : leases) {
    TRY(auth::CheckLease(state.auth_store(), caller, access, lease, keys));
  }
  return checked;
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
  ReadQueue::Run(state, [answer = std::make_shared<TimeToLiveAnswer>(state, request, form),
                         done = std::move(done)](const State& /*state*/, mvcc::ReadBudget& budget) {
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
      "/leases/internal", internal.SerializeAsString(), /*token=*/"",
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

// Without this, the next leader would end a renewed lease at the time of its checkpoint.
void ClearCheckpoint(const State& state, LeaseId lease, std::int64_t ttl,
                     std::function<void(Result<std::int64_t>)> done) {
  const std::uint64_t id = state.node->NextRequestId();
  const lease::LeaseCheckpoint cleared{lease, 0};
  state.node->ProposeLeading(id, apply::MakeCheckpointRequest({&cleared, 1}, id),
                             [ttl, done = std::move(done)](const Result<std::string>& applied) {
                               done(applied.ok() ? Result<std::int64_t>(ttl) : applied.error());
                             });
}

// Renews a lease if this member is still the leader. A member that was held up (a stopped process,
// a slow disk, a cut network) may have lost the leadership without knowing it, while the new leader
// counts the lease's time from the start of its own term. So a ReadIndex round that begins after
// the request must first confirm the leadership; requests that wait share one round.
//
// If a lease has expired but is not revoked yet, another leader may still keep it. So do not answer
// "not found" yet, but look again after a while.
//
// Errors: not found, "not a primary lessor", and those of a linearizable read. `done` is called on
//   the loop.
void Renew(const State& state, LeaseId id, std::function<void(Result<std::int64_t>)> done) {
  state.node->Read(node::Consistency::kLinearizable,
                   [&state, id, done = std::move(done)](const Status& confirmed) {
                     if (!confirmed.ok() && state.lessor->primary()) {
                       return done(confirmed.error());
                     }
                     auto ttl = state.lessor->Renew(id);
                     if (!ttl.ok() && state.lessor->primary() && state.lessor->Exists(id)) {
                       return state.environment->After(
                           kEndingLeaseInterval, [&state, id, done] { Renew(state, id, done); });
                     }
                     if (ttl.ok() && state.lessor->HasCheckpoint(id)) {
                       return ClearCheckpoint(state, id, *ttl, done);
                     }
                     done(std::move(ttl));
                   });
}

// KeepAlives: one LeaseKeepAlive stream. Requests are answered one after another, in order.
//
// Thread: everything but Admit on the raft+apply loop.
class KeepAlives : public std::enable_shared_from_this<KeepAlives> {
 public:
  explicit KeepAlives(StreamPtr stream) : stream_(std::move(stream)) {}

  // Whether one more request may wait. Called on the stream's thread.
  bool Admit() { return unanswered_.fetch_add(1) < kUnansweredMax; }
  void Take(const State& state, LeaseId id, Result<auth::Caller> caller) {
    waiting_.push_back({id, std::move(caller)});
    if (!busy_) Next(state);
  }
  void HalfClose(const State& state) {
    closed_ = true;
    if (!busy_) Next(state);
  }
  // Finishes the stream with this status, if its client is still there.
  void End(Status status) {
    waiting_.clear();
    if (const auto stream = std::exchange(stream_, nullptr)) stream->Finish(std::move(status));
  }

 private:
  struct Request {
    LeaseId id;
    Result<auth::Caller> caller;  // when the request came
  };

  void Next(const State& state) {
    busy_ = false;
    if (stream_ == nullptr) return;
    if (waiting_.empty()) {
      if (closed_) End({});
      return;
    }
    busy_ = true;
    const Request request = std::move(waiting_.front());
    waiting_.pop_front();
    const LeaseId id = request.id;
    const auto allowed =
        CheckLeases(state, *stream_, request.caller, auth::Access::kWrite, {&id, 1});
    if (!allowed.ok()) return End(allowed.error());
    LeaseKeepAliveResponse response;
    // Etcd also takes the revision before renewing.
    state.FillHeader(response, state.store->revision());
    response.set_id(id.value);
    if (!state.lessor->primary()) return AskLeader(state, id, std::move(response));
    Renew(state, id,
          [&state, self = shared_from_this(), id, response](const Result<std::int64_t>& ttl) {
            self->Renewed(state, id, response, ttl);
          });
  }

  void Renewed(const State& state, LeaseId id, LeaseKeepAliveResponse response,
               const Result<std::int64_t>& ttl) {
    if (!ttl.ok() && !state.lessor->primary()) return AskLeader(state, id, std::move(response));
    if (!ttl.ok() && ttl.error().code != Code::kNotFound) {
      return End(ttl.error());
    }
    response.set_ttl(ttl.ok() ? *ttl : 0);
    Send(state, response);
  }

  void AskLeader(const Context& context, LeaseId id, LeaseKeepAliveResponse response) {
    LeaseKeepAliveRequest request;
    request.set_id(id.value);
    context.environment->AskLeader(
        "/leases", request.SerializeAsString(), /*token=*/"",
        [&context, self = shared_from_this(), response](Result<std::string> body) {
          context.OnLoop([self, response, body = std::move(body)](const State& state) mutable {
            self->Relay(state, std::move(response), body);
          });
        });
  }

  void Relay(const State& state, LeaseKeepAliveResponse response, const Result<std::string>& body) {
    LeaseKeepAliveResponse leaders;
    if (body.ok() && leaders.ParseFromString(*body)) {
      response.set_ttl(leaders.ttl());
    } else if (body.ok() || body.error().code != Code::kNotFound) {
      return End(body.ok() ? errors::TimedOut() : body.error());
    }
    Send(state, response);
  }

  void Send(const State& state, const LeaseKeepAliveResponse& response) {
    --unanswered_;
    if (stream_ != nullptr) stream_->Send(response.SerializeAsString());
    Next(state);
  }

  StreamPtr stream_;  // null once the client is gone
  std::deque<Request> waiting_;
  std::atomic<std::uint32_t> unanswered_{0};
  bool busy_ = false;
  bool closed_ = false;
};

void KeepAlive(const Context& context, LeaderWatch& leader_watch, const StreamPtr& stream) {
  auto alive = std::make_shared<KeepAlives>(stream);
  leader_watch.Register(stream, [&context, renewals = std::weak_ptr(alive)] {
    context.node->Post([renewals] {
      if (const auto open = renewals.lock()) open->End(errors::NoLeader());
    });
  });
  const std::weak_ptr<rpc::Stream> weak = stream;
  stream->OnMessage([&context, alive, weak](const std::string& message) {
    LeaseKeepAliveRequest request;
    const auto open = weak.lock();
    if (open == nullptr) return;
    const bool is_valid = request.ParseFromString(message);
    if (!is_valid || !alive->Admit()) {
      ++context.usage.failed_lease_streams;
      return open->Finish(is_valid ? errors::TooManyRequests() : Malformed());
    }
    context.OnLoop([alive, id = LeaseId{request.id()}, caller = Identify(context, *open)](
                       const State& state) mutable { alive->Take(state, id, std::move(caller)); });
  });
  stream->OnHalfClose([&context, alive] {
    context.OnLoop([alive](const State& state) { alive->HalfClose(state); });
  });
  stream->OnCancel([&context, alive] { context.node->Post([alive] { alive->End({}); }); });
}

}  // namespace

void RegisterLease(rpc::Router& router, const Context& context, LeaderWatch& leader_watch) {
  const Gate gate(router, context, "etcdserverpb.Lease");
  gate.Unary<Grant>("LeaseGrant", Served::kByVoters, Needs::kUser);
  gate.Unary<Revoke>("LeaseRevoke", Served::kByVoters, Needs::kUser);
  gate.Unary<TimeToLive>("LeaseTimeToLive", Served::kByVoters, Needs::kUser);
  gate.Unary<Leases>("LeaseLeases", Served::kByVoters, Needs::kUser);
  gate.Stream("LeaseKeepAlive", Served::kByVoters,
              [&context, &leader_watch](const StreamPtr& stream) {
                KeepAlive(context, leader_watch, stream);
              });
}

void AnswerPeerKeepAlive(const Context& context, std::string_view body, PeerAnswer done) {
  LeaseKeepAliveRequest request;
  if (!request.ParseFromArray(body.data(), static_cast<int>(body.size()))) {
    return done(Error{Code::kInvalidArgument, "error unmarshalling request"});
  }
  const LeaseId id{request.id()};
  context.OnLoop([id, done = std::move(done)](const State& state) mutable {
    if (!state.lessor->primary()) return done(state.lessor->Renew(id).error());
    Renew(state, id, [id, done = std::move(done)](const Result<std::int64_t>& ttl) {
      if (!ttl.ok()) return done(ttl.error());
      LeaseKeepAliveResponse response;
      response.set_id(id.value);
      response.set_ttl(*ttl);
      done(response.SerializeAsString());
    });
  });
}

void AnswerPeerTimeToLive(const Context& context, std::string_view body, PeerAnswer done) {
  leasepb::LeaseInternalRequest request;
  if (!request.ParseFromArray(body.data(), static_cast<int>(body.size()))) {
    return done(Error{Code::kInvalidArgument, "error unmarshalling request"});
  }
  // See AnswerTimeToLiveAsLeader.
  context.Read(node::Consistency::kLinearizable,
               [request = std::move(request), done = std::move(done)](const Status& confirmed,
                                                                      const State* state) {
                 if (!confirmed.ok()) return done(confirmed.error());
                 if (!state->lessor->primary())
                   return done(Error{Code::kUnknown, "not a primary lessor"});
                 const auto& wanted = request.leasetimetoliverequest();
                 if (!state->lessor->Exists(LeaseId{wanted.id()}))
                   return done(errors::LeaseNotFound());
                 TimeToLiveHere(*state, wanted, TimeToLiveAnswer::Form::kForPeer, done);
               });
}

}  // namespace quorate::server::api
