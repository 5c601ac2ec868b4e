#include "server/api/admission/gate.h"

#include <google/protobuf/message.h>

#include "server/api/admission/draining.h"
#include "server/api/admission/leader_watch.h"
#include "server/api/admission/quota_enforcer.h"
#include "server/api/admission/read_only.h"
#include "server/api/audit.h"
#include "server/api/caller_identity.h"
#include "server/auth/tokens.h"

namespace quorate::server::api {
namespace {

using Type = ClientVersions::Type;

constexpr std::size_t kSmallWriteBytesMax = std::size_t{64} << 10U;
constexpr std::size_t kProposalOverheadBytes = 2048;  // the call, its stream, and the log entry

Status CheckCall(const Context& context, const rpc::Call& call, Served served, Type type) {
  if (served == Served::kAlways) return {};
  TRY(CheckAdmitted(context, call.tls()));
  if (served == Served::kByVoters && context.node->is_learner()) {
    return errors::NotSupportedForLearner();
  }
  const std::string_view version = call.metadata("client-api-version");
  if (!context.usage->versions.Count(version.empty() ? "unknown" : version, type)) {
    return errors::InvalidClientVersion();
  }
  const bool leaderless =
      type == Type::kStream ? LeaderWatch::RefusesStreams(context) : context.node->is_leaderless();
  if (leaderless && call.metadata("hasleader") == "true") return errors::NoLeader();
  return {};
}

// Whether an entry that is not applied here yet may make the call's token known.
bool TokenIsNew(const Context& context, const rpc::Call& call) {
  if (!context.tokens->enabled()) return false;
  const auth::Credentials credentials = CredentialsOf(context, call);
  if (!credentials.token) return false;
  const LogIndex entry = context.tokens->EntryToAwait(*credentials.token);
  return entry != LogIndex{} && entry > context.node->status().applied;
}

void RunIfAllowed(const Context& context, CallPtr call, Needs needs,
                  void (*handler)(const Context&, CallPtr)) {
  if (needs == Needs::kRoot) {
    return RunIfRoot(context, call, [&context, call, handler] { handler(context, call); });
  }
  Status allowed;
  if (needs == Needs::kClient) allowed = CheckKnownClient(context, *call);
  if (needs == Needs::kUser) allowed = CheckAuthenticated(context, *call);
  if (!allowed.ok()) return call->Fail(std::move(allowed).error());
  handler(context, std::move(call));
}

bool IsAuthChangeWhileClosed(const Context& context, rpc::UnaryCall& call) {
  return IsAuthChangeByClient(call) && context.IsClosedToWrites();
}

void ProposeInTurn(const Context& context, CallPtr call, budget::Client client, std::uint64_t id,
                   std::string request, QuotaEnforcer::Permit permit) {
  const std::size_t cost = request.size() + kProposalOverheadBytes;
  budget::Pool& pool =
      *(cost <= kSmallWriteBytesMax ? context.memory.small_writes : context.memory.large_writes);
  const auto is_cancelled = [&waiting = *call] { return waiting.cancelled(); };
  auto propose = [&context, id, call = std::move(call), permit = std::move(permit),
                  request = std::move(request)](budget::ReservationPtr memory) mutable {
    if (call->cancelled()) return;
    context.node->Propose(id, std::move(request),
                          [&context, call = std::move(call), permit = std::move(permit),
                           memory = std::move(memory)](Result<std::string> answer) {
                            // The final backup may lack a change that the closing has overtaken.
                            if (answer.ok() && IsAuthChangeWhileClosed(context, *call))
                              return call->Fail(apply::ClosedToWrites());
                            call->Answer(std::move(answer));
                          });
  };
  if (auto reserved = pool.TryReserve(client, cost)) return propose(std::move(reserved));
  pool.Reserve(client, cost, std::move(propose), is_cancelled);
}

}  // namespace

void Gate::RunForUser(const Context& context, CallPtr call, Needs needs, Handler handler) {
  if (!TokenIsNew(context, *call)) return RunIfAllowed(context, std::move(call), needs, handler);
  context.Read(node::Consistency::kLinearizable,
               [&context, call = std::move(call), needs, handler](Status status, const State*) {
                 if (!status.ok()) return call->Fail(std::move(status).error());
                 call->loop().Post([&context, call, needs, handler] {
                   RunIfAllowed(context, call, needs, handler);
                 });
               });
}

bool Gate::Admit(const Context& context, rpc::UnaryCall& call, Served served) {
  Status status = CheckCall(context, call, served, Type::kUnary);
  if (status.ok() && context.limits.read_only && served != Served::kAlways)
    status = CheckReadOnly(call);
  if (status.ok()) return !TurnAway(context.fitness->verdict(), call, served);
  call.Fail(std::move(status).error());
  return false;
}

void Gate::Stream(std::string_view method, Served served,
                  std::function<void(const StreamPtr&)> handler, bool endless) const {
  router_.Streaming(
      prefix_ + std::string(method),
      [&context = context_, served, handler = std::move(handler)](const StreamPtr& stream) {
        Status status = CheckCall(context, *stream, served, Type::kStream);
        if (!status.ok()) {
          Audit(context, *stream, auth::Caller(), status);
          return stream->Finish(std::move(status));
        }
        if (served != Served::kAlways && TokenIsNew(context, *stream)) {
          stream->PauseMessages();
          context.Read(node::Consistency::kLinearizable,
                       [stream](const Status&, const State*) { stream->ResumeMessages(); });
        }
        handler(stream);
      },
      endless);
}

Error Malformed() {
  return Error{
      Code::kInternal,
      "grpc: error unmarshalling request: the message is malformed or nested more than 100 deep"};
}

void ProposeFor(const Context& context, CallPtr call, apply::RequestField field,
                google::protobuf::Message& request) {
  request.DiscardUnknownFields();
  ProposeFor(context, std::move(call), field, request.SerializeAsString());
}

void ProposeFor(const Context& context, CallPtr call, apply::RequestField field,
                std::string_view message) {
  const auto caller = Identify(context, *call);
  if (!caller.ok()) return call->Fail(caller.error());
  ProposeAs(*caller, context, std::move(call), field, message);
}

void ProposeAs(const auth::Caller& caller, const Context& context, CallPtr call,
               apply::RequestField field, std::string_view message) {
  if (IsAuthChangeWhileClosed(context, *call)) return call->Fail(apply::ClosedToWrites());
  const std::uint64_t id = context.node->NextRequestId();
  std::string request = apply::MakeRequest(field, message, id, caller);
  if (request.size() > context.limits.request_bytes_max) {
    return call->Fail(errors::RequestTooLarge());
  }
  const budget::Client client = ClientOf(caller.user, *call);
  quota::Puts puts = context.quotas->enabled() ? quota::PutsOf(field, message) : quota::Puts();
  if (puts.empty())
    return ProposeInTurn(context, std::move(call), client, id, std::move(request), nullptr);
  QuotaEnforcer::Write write{call, std::move(puts), request.size() + kProposalOverheadBytes,
                             nullptr};
  write.propose = [&context, call, client, id,
                   request = std::move(request)](QuotaEnforcer::Permit permit) mutable {
    ProposeInTurn(context, std::move(call), client, id, std::move(request), std::move(permit));
  };
  context.OnLoop([caller, write = std::move(write)](const State& state) mutable {
    state.quotas->Submit(state, caller, std::move(write));
  });
}

}  // namespace quorate::server::api
