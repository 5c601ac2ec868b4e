// Gate: registers gRPC methods, and checks every call before its method runs.
//
//   const Gate gate(router, context, "etcdserverpb.KV");
//   gate.Unary<Txn>("Txn", Served::kByVoters);
//   gate.Unary<Compact>("Compact", Served::kByVoters, Needs::kRoot);
//
// All methods of all services are registered here, so no call can miss the checks by accident. The
// order of the checks is etcd's: a learner refuses all methods but those that need only its own
// data; the call is counted; a call that demands a leader (metadata `hasleader`) is refused while
// there is none (for streams, see leader_watch.h); then comes the user who calls, if authentication
// is on. A read-only member refuses every change before it asks who calls (read_only.h), and an
// unfit one turns some calls away (draining.h).
//
// Ownership: borrows the router; the context must outlive the last call.
// Thread: registration before the router is used; handlers on their connection's loop. Those that
// need root run on the raft+apply loop while authentication is on.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/result.h"
#include "server/api/admission/observed_call.h"
#include "server/api/context.h"
#include "server/apply/request.h"
#include "server/rpc/call.h"
#include "server/rpc/router.h"

namespace google::protobuf {
class Message;
}  // namespace google::protobuf

namespace quorate::server::api {

using CallPtr = std::shared_ptr<rpc::UnaryCall>;
using StreamPtr = std::shared_ptr<rpc::Stream>;

// Served: which calls of a method run.
enum class Served : std::uint8_t {
  kAlways,       // all, without any check: the answer never depends on the member or the caller
  kByAnyMember,  // those that pass the checks, on a learner too
  kByVoters,     // those that pass the checks, but none on a learner
};

// Needs: which user a method needs while authentication is on.
enum class Needs : std::uint8_t {
  kNothing,  // any call runs: the handler checks it, or every member does when it applies the entry
  kClient,   // any user that exists, or a verified certificate even if it names none
  kUser,     // any user that exists
  kRoot,     // a user with the role root
};

class Gate {
 public:
  // service: "etcdserverpb.KV".
  Gate(rpc::Router& router, const Context& context, std::string_view service)
      : router_(router), context_(context), prefix_("/" + std::string(service) + "/") {}

  // Registers a unary method. kHandler is a function of one of these types:
  //   void(const Context&, CallPtr, Request)  gets the decoded request
  //   void(const Context&, CallPtr)           reads call->request() itself
  template <auto kHandler>
  void Unary(std::string_view method, Served served, Needs needs = Needs::kNothing) const;
  // Does the same for a method whose request decides who serves it: kServed(request). So the
  // request is decoded before the checks.
  template <auto kHandler, auto kServed>
  void Unary(std::string_view method) const;

  // Registers a streaming method. endless: see rpc::Router::Streaming.
  void Stream(std::string_view method, Served served, std::function<void(const StreamPtr&)> handler,
              bool endless = false) const;

 private:
  using Handler = void (*)(const Context&, CallPtr);

  template <auto kHandler>
  static void Run(const Context& context, CallPtr call);
  // Returns false if it has ended the call.
  static bool Admit(const Context& context, rpc::UnaryCall& call, Served served);
  // Runs the handler once the call's token is known here, and its user may use the method.
  static void RunForUser(const Context& context, CallPtr call, Needs needs, Handler handler);

  rpc::Router& router_;
  const Context& context_;
  const std::string prefix_;
};

// The error that grpc-go gives for bytes that are not the expected message.
Error Malformed();

inline node::Consistency ConsistencyOf(bool serializable) {
  return serializable ? node::Consistency::kSerializable : node::Consistency::kLinearizable;
}

// Proposes a request to the log for the user who calls, and answers the call with the result of
// applying it. The log gets what this member has understood of the client's bytes, and no unknown
// fields: a member of etcd may read those in another way, and it ends when it cannot read an entry.
// The request waits while that user has its share of proposals in flight, and is subject to the
// quotas of its keys (quota_enforcer.h).
void ProposeFor(const Context& context, CallPtr call, apply::RequestField field,
                google::protobuf::Message& request);
// Does the same for the encoded message. REQUIRES: it has no unknown fields, and each field once.
void ProposeFor(const Context& context, CallPtr call, apply::RequestField field,
                std::string_view message);
// Does the same for the user that the caller has found out.
void ProposeAs(const auth::Caller& caller, const Context& context, CallPtr call,
               apply::RequestField field, std::string_view message);

// The handler is a template argument, not a value, so that calling it costs no indirect call.

template <typename Handler>
struct RequestOf;
template <typename Call, typename Request>
struct RequestOf<void (*)(const Context&, Call, Request)> {
  using Type = std::remove_cvref_t<Request>;
};

template <auto kHandler>
// NOLINTNEXTLINE(performance-unnecessary-value-param): some handlers take it over
void Gate::Run(const Context& context, CallPtr call) {
  if constexpr (std::is_invocable_v<decltype(kHandler), const Context&, CallPtr>) {
    kHandler(context, std::move(call));
  } else {
    typename RequestOf<decltype(kHandler)>::Type request;
    if (!request.ParseFromString(call->request())) return call->Fail(Malformed());
    kHandler(context, std::move(call), std::move(request));
  }
}

template <auto kHandler>
void Gate::Unary(std::string_view method, Served served, Needs needs) const {
  const std::string path = prefix_ + std::string(method);
  const load::RequestKind kind = load::KindOfMethod(path);
  router_.Unary(path, [&context = context_, kind, served, needs](CallPtr received) {
    CallPtr call = Observe(context, kind, std::move(received));
    if (!Admit(context, *call, served)) return;
    if (served != Served::kAlways && context.tokens->enabled()) {
      return RunForUser(context, std::move(call), needs, &Run<kHandler>);
    }
    Run<kHandler>(context, std::move(call));
  });
}

template <auto kHandler, auto kServed>
void Gate::Unary(std::string_view method) const {
  const std::string path = prefix_ + std::string(method);
  router_.Unary(path, [&context = context_, kind = load::KindOfMethod(path)](CallPtr received) {
    CallPtr call = Observe(context, kind, std::move(received));
    typename RequestOf<decltype(kHandler)>::Type request;
    if (!request.ParseFromString(call->request())) return call->Fail(Malformed());
    if (!Admit(context, *call, kServed(request))) return;
    if (context.tokens->enabled()) {
      return RunForUser(context, std::move(call), Needs::kNothing, &Run<kHandler>);
    }
    kHandler(context, std::move(call), std::move(request));
  });
}

}  // namespace quorate::server::api
