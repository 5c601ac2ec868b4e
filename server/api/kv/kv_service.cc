#include "server/api/kv/kv_service.h"

#include <memory>
#include <string>
#include <utility>

#include "proto/rpc.pb.h"
#include "server/api/admission/gate.h"
#include "server/api/admission/space.h"
#include "server/api/caller_identity.h"
#include "server/api/kv/call_recipient.h"
#include "server/api/kv/client_read.h"
#include "server/api/kv/range_stream.h"
#include "server/apply/auth_requests.h"
#include "server/apply/check.h"
#include "server/apply/request.h"
#include "server/apply/revision_check.h"
#include "server/apply/write_size.h"
#include "server/reads/read_queue.h"

namespace quorate::server::api {
namespace {

using rpc::UnaryCall;
using Caller = Result<auth::Caller>;

// The read failed because no majority confirmed that this member's state is up to date.
void FailRead(const Context& context, UnaryCall& call, Status status) {
  context.usage->reads_failed.fetch_add(1, std::memory_order_relaxed);
  call.Fail(std::move(status).error());
}

void ReadRange(const State& state, CallPtr call, const etcdserverpb::RangeRequest& request,
               const Caller& known) {
  Caller caller = Reidentify(state, *call, known);
  if (!caller.ok()) return call->Fail(std::move(caller).error());
  const Status allowed = state.auth_store().CheckAccess(
      *caller, auth::Access::kRead, KeyRange::FromEtcd(request.key(), request.range_end()));
  if (!allowed.ok()) return call->Fail(allowed.error());
  reads::ServeRange(ReadingMember(state), request,
                    std::make_unique<UnaryRecipient>(state, std::move(call), std::move(*caller)));
}

Status CheckRights(const State& state, const Caller& caller,
                   const etcdserverpb::TxnRequest& request) {
  if (!state.auth_store().enabled()) return {};
  return auth::CheckTxn(state.auth_store(), *caller, request, apply::KeysOfLeases(*state.lessor));
}

void ReadTxn(const State& state, const CallPtr& call, etcdserverpb::TxnRequest request,
             const Caller& known) {
  const Caller caller = Reidentify(state, *call, known);
  if (!caller.ok()) return call->Fail(caller.error());
  const Status allowed = CheckRights(state, caller, request);
  if (!allowed.ok()) return call->Fail(allowed.error());
  // A transaction without keys asks for no permission, but a signed token can still be too old.
  const Status unchanged = state.auth_store().CheckUnchanged(*caller);
  if (!unchanged.ok()) return call->Fail(unchanged.error());
  auto start = [&state, request = std::move(request)] {
    return state.applier->reads().StartTxn(request, state.node->term());
  };
  reads::ServeResponse(ReadingMember(state), std::move(start),
                       std::make_unique<UnaryRecipient>(state, call, *caller));
}

// A learner can answer a range from its own data only.
Served RangeServed(const etcdserverpb::RangeRequest& request) {
  return request.serializable() ? Served::kByAnyMember : Served::kByVoters;
}

void Range(const Context& context, CallPtr call, etcdserverpb::RangeRequest request) {
  if (Status status = apply::CheckRange(request); !status.ok()) {
    return call->Fail(std::move(status).error());
  }
  const auto consistency = ConsistencyOf(request.serializable());
  Caller caller = Identify(context, *call);
  const rpc::Call& asked = *call;
  ReadForClient(context, asked, consistency,
                [&context, call = std::move(call), request = std::move(request),
                 caller = std::move(caller)](Status status, const State* state) {
                  if (!status.ok()) return FailRead(context, *call, std::move(status));
                  ReadRange(*state, call, request, caller);
                });
}

// Refuses a write that does not fit the quota, and raises the alarm. The alarm stops the writes of
// all clients, so only a caller who may make this write raises it: check(state, caller) says so.
template <typename Check>
void RefuseOverQuota(const Context& context, const CallPtr& call, std::uint64_t cost, Check check) {
  const auto refuse = [&context, call, cost] { call->Fail(RefuseForSpace(context, cost)); };
  if (!context.tokens->enabled()) return refuse();
  context.OnLoop([call, refuse, check = std::move(check),
                  known = Identify(context, *call)](const State& state) {
    const Caller caller = Reidentify(state, *call, known);
    if (!caller.ok()) return call->Fail(caller.error());
    const Status allowed = check(state, *caller);
    if (!allowed.ok()) return call->Fail(allowed.error());
    refuse();
  });
}

apply::WriteLimits WriteLimitsOf(const Context& context) {
  return {.request_bytes_max = context.limits.request_bytes_max,
          .response_bytes_max = context.limits.write_response_bytes_max};
}

// Proposes the message if the transaction, which reads as much as the message, is within the
// limits.
void ProposeIfSmallEnough(const State& state, CallPtr call, auth::Caller caller,
                          apply::RequestField field, std::string message,
                          etcdserverpb::TxnRequest transaction) {
  auto check = std::make_shared<apply::WriteSizeCheck>(std::move(transaction), *state.store,
                                                       WriteLimitsOf(state));
  const budget::Flow flow = ClientOf(caller.user, *call).flow;
  state.read_queue->Run(
      flow, [&state, call = std::move(call), caller = std::move(caller), field,
             message = std::move(message), check = std::move(check)](mvcc::ReadBudget& budget) {
        if (call->cancelled()) return true;
        const Result<bool> fits = check->Step(budget);
        if (!fits.ok()) call->Fail(fits.error());
        if (fits.ok() && *fits) ProposeAs(caller, state, call, field, message);
        return !fits.ok() || *fits;
      });
}

// Reads the request in place, because puts are the most frequent requests.
void Put(const Context& context, const CallPtr& call) {
  const auto put = apply::DecodePut(call->request());
  if (!put) return call->Fail(Malformed());
  if (Status status = apply::CheckPut(*put); !status.ok()) {
    return call->Fail(std::move(status).error());
  }
  const std::uint64_t cost = apply::PutCost(put->key.size(), put->value.size());
  if (!HasSpace(context, cost)) {
    // The key points into the call.
    const auth::PutFacts facts{.key = put->key, .lease = put->lease, .prev_kv = put->prev_kv};
    return RefuseOverQuota(context, call, cost,
                           [facts](const State& state, const auth::Caller& caller) {
                             return auth::CheckPut(state.auth_store(), caller, facts,
                                                   apply::KeysOfLeases(*state.lessor));
                           });
  }
  // Nearly always the client's own bytes are exactly what was understood of them.
  if (call->request().size() != apply::PutSize(*put)) call->request() = apply::EncodePut(*put);
  ProposeFor(context, call, apply::RequestField::kPut, call->request());
}

// A caller who may not read the keys must not learn their size. Every member refuses that caller
// when it applies the entry, and reads nothing.
void ProposeLargeDelete(const State& state, const CallPtr& call,
                        const etcdserverpb::DeleteRangeRequest& request, const Caller& known) {
  const Caller caller = Reidentify(state, *call, known);
  if (!caller.ok()) return call->Fail(caller.error());
  const KeyRange keys = KeyRange::FromEtcd(request.key(), request.range_end());
  constexpr auto kField = apply::RequestField::kDeleteRange;
  if (!state.auth_store().CheckAccess(*caller, auth::Access::kRead, keys).ok()) {
    return ProposeAs(*caller, state, call, kField, request.SerializeAsString());
  }
  etcdserverpb::TxnRequest transaction;
  *transaction.add_success()->mutable_request_delete_range() = request;
  ProposeIfSmallEnough(state, call, *caller, kField, request.SerializeAsString(),
                       std::move(transaction));
}

void DeleteRange(const Context& context, const CallPtr& call,
                 etcdserverpb::DeleteRangeRequest request) {
  if (Status status = apply::CheckDeleteRange(request); !status.ok()) {
    return call->Fail(std::move(status).error());
  }
  if (!apply::MayBeTooLarge(request, WriteLimitsOf(context))) {
    return ProposeFor(context, call, apply::RequestField::kDeleteRange, request);
  }
  request.DiscardUnknownFields();
  context.OnLoop([call, request = std::move(request), known = Identify(context, *call)](
                     const State& state) { ProposeLargeDelete(state, call, request, known); });
}

// Whether the alarms that are raised refuse the transaction on every member. etcd looks at them
// before it looks at the user.
bool AlarmsRefuse(const Context& context, const etcdserverpb::TxnRequest& request) {
  return context.Raised(apply::AlarmKind::kCorrupt) || context.IsClosedToWrites() ||
         (context.Raised(apply::AlarmKind::kNoSpace) && apply::TxnCost(request) > 0);
}

// Members of etcd that were not asked themselves leave the ranges out of a transaction before they
// check its user. So they would carry out what all others refuse because of a range, and their data
// would differ from then on (etcd-io/etcd#18667). Such a transaction must not come into the log. If
// rights change before it is applied, every member refuses the revision in its header.
// A transaction that would read too much (apply/write_size.h) must not come into the log either.
void ProposeAllowed(const State& state, const CallPtr& call,
                    const etcdserverpb::TxnRequest& request, const Caller& known) {
  const Caller caller = Reidentify(state, *call, known);
  if (!caller.ok()) return call->Fail(caller.error());
  if (!AlarmsRefuse(state, request)) {
    const Status allowed = CheckRights(state, caller, request);
    if (!allowed.ok()) return call->Fail(allowed.error());
    if (apply::MayBeTooLarge(request, WriteLimitsOf(state))) {
      return ProposeIfSmallEnough(state, call, *caller, apply::RequestField::kTxn,
                                  request.SerializeAsString(), request);
    }
  }
  ProposeAs(*caller, state, call, apply::RequestField::kTxn, request.SerializeAsString());
}

// Nor must one that reads at an impossible revision. Alarms and rights come first, as in etcd.
void ProposeIfRevisionsExist(const State& state, const CallPtr& call,
                             etcdserverpb::TxnRequest request, const Caller& known) {
  const Caller caller = Reidentify(state, *call, known);
  if (!caller.ok() || AlarmsRefuse(state, request) || !CheckRights(state, caller, request).ok()) {
    return ProposeAllowed(state, call, request, known);
  }
  const auto check =
      std::make_shared<apply::RevisionCheck>(std::move(request), *state.store, *state.lessor);
  state.read_queue->Run(ClientOf(caller->user, *call).flow,
                        [&state, call, known, check](mvcc::ReadBudget& budget) {
                          if (call->cancelled()) return true;
                          const Result<bool> exist = check->Step(budget);
                          if (!exist.ok()) call->Fail(exist.error());
                          if (exist.ok() && *exist) {
                            state.OnLoop([call, known, check](const State& later) {
                              ProposeAllowed(later, call, check->request(), known);
                            });
                          }
                          return !exist.ok() || *exist;
                        });
}

void Txn(const Context& context, const CallPtr& call, etcdserverpb::TxnRequest request) {
  if (Status status = apply::CheckTxn(request, context.limits.txn_ops_max); !status.ok()) {
    return call->Fail(std::move(status).error());
  }
  // Without a key there is no permission to check, so anybody could fill the log.
  if (!apply::NamesKey(request) && !apply::IsReadOnly(request)) {
    if (Status named = CheckAuthenticated(context, *call); !named.ok()) {
      return call->Fail(std::move(named).error());
    }
  }
  if (apply::IsReadOnly(request)) {
    const auto consistency = ConsistencyOf(apply::IsSerializable(request));
    Caller caller = Identify(context, *call);
    const rpc::Call& asked = *call;
    ReadForClient(context, asked, consistency,
                  [&context, call, request = std::move(request), caller = std::move(caller)](
                      Status status, const State* state) mutable {
                    if (!status.ok()) return FailRead(context, *call, std::move(status));
                    ReadTxn(*state, call, std::move(request), caller);
                  });
    return;
  }
  if (const std::uint64_t cost = apply::TxnCost(request); !HasSpace(context, cost)) {
    return RefuseOverQuota(
        context, call, cost,
        [request = std::move(request)](const State& state, const Caller& caller) {
          return CheckRights(state, caller, request);
        });
  }
  // To discard unknown fields costs more than all the rest, and hardly any request has one.
  if (apply::HasUnknownFields(request)) request.DiscardUnknownFields();
  if (apply::ReadsAtRevision(request)) {
    return context.Read(
        node::Consistency::kLinearizable,
        [&context, call, request = std::move(request), known = Identify(context, *call)](
            Status status, const State* state) mutable {
          if (!status.ok()) return FailRead(context, *call, std::move(status));
          ProposeIfRevisionsExist(*state, call, std::move(request), known);
        });
  }
  if ((context.tokens->enabled() && apply::HasRange(request)) ||
      apply::MayBeTooLarge(request, WriteLimitsOf(context))) {
    return context.OnLoop([call, request = std::move(request), known = Identify(context, *call)](
                              const State& state) { ProposeAllowed(state, call, request, known); });
  }
  ProposeFor(context, call, apply::RequestField::kTxn, request.SerializeAsString());
}

void Compact(const Context& context, const CallPtr& call, etcdserverpb::CompactionRequest request) {
  ProposeFor(context, call, apply::RequestField::kCompaction, request);
}

}  // namespace

void RegisterKv(rpc::Router& router, const Context& context) {
  const Gate gate(router, context, "etcdserverpb.KV");
  gate.Unary<Range, RangeServed>("Range");
  gate.Stream(
      "RangeStream", Served::kByVoters,
      [&context](const StreamPtr& stream) { RangeStream(context, stream); }, /*endless=*/true);
  gate.Unary<Put>("Put", Served::kByVoters);
  gate.Unary<DeleteRange>("DeleteRange", Served::kByVoters);
  gate.Unary<Txn>("Txn", Served::kByVoters);
  gate.Unary<Compact>("Compact", Served::kByVoters, Needs::kRoot);
}

}  // namespace quorate::server::api
