#include "server/api/health_service.h"

#include <memory>
#include <string>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "proto/health.pb.h"
#include "server/api/gate.h"

namespace quorate::server::api {
namespace {

using grpc::health::v1::HealthCheckRequest;
using grpc::health::v1::HealthCheckResponse;

HealthCheckResponse StatusOf(const std::string& service) {
  HealthCheckResponse response;
  response.set_status(service.empty() ? HealthCheckResponse::SERVING
                                      : HealthCheckResponse::SERVICE_UNKNOWN);
  return response;
}

void CheckHealth(const Context& /*context*/, const CallPtr& call,
                 const HealthCheckRequest& request) {
  const HealthCheckResponse response = StatusOf(request.service());
  if (response.status() == HealthCheckResponse::SERVICE_UNKNOWN) {
    return call->Fail({Code::kNotFound, "unknown service"});
  }
  call->Reply(response.SerializeAsString());
}

void ListHealth(const Context& /*context*/, const CallPtr& call,
                const grpc::health::v1::HealthListRequest& /*request*/) {
  grpc::health::v1::HealthListResponse response;
  (*response.mutable_statuses())[""] = StatusOf("");
  call->Reply(response.SerializeAsString());
}

// The status never changes while the member serves, so the first response is the only one. The
// stream stays open until the client cancels it.
void WatchHealth(LeaderWatch& leader_watch, const StreamPtr& stream) {
  const std::weak_ptr<rpc::Stream> weak = stream;
  leader_watch.Register(stream, [weak] {
    if (const auto open = weak.lock()) open->Finish(errors::NoLeader());
  });
  stream->OnMessage([weak, started = false](const std::string& message) mutable {
    const auto open = weak.lock();
    if (open == nullptr || std::exchange(started, true)) return;
    HealthCheckRequest request;
    if (!request.ParseFromString(message)) return open->Finish(Malformed());
    open->Send(StatusOf(request.service()).SerializeAsString());
  });
  stream->OnCancel([stream] {});  // keeps the stream open
}

}  // namespace

void RegisterGrpcHealth(rpc::Router& router, const Context& context, LeaderWatch& leader_watch) {
  const Gate gate(router, context, "grpc.health.v1.Health");
  gate.Unary<CheckHealth>("Check", Served::kByVoters);
  gate.Unary<ListHealth>("List", Served::kByVoters);
  gate.Stream(
      "Watch", Served::kByVoters,
      [&leader_watch](const StreamPtr& stream) { WatchHealth(leader_watch, stream); },
      /*endless=*/true);
}

}  // namespace quorate::server::api
