#include "server/api/admin/health_service.h"

#include <memory>
#include <string>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "proto/health.pb.h"
#include "server/api/admission/gate.h"

namespace quorate::server::api {
namespace {

using grpc::health::v1::HealthCheckRequest;
using grpc::health::v1::HealthCheckResponse;

HealthCheckResponse StatusOf(const Context& context, const std::string& service) {
  HealthCheckResponse response;
  response.set_status(context.fitness->verdict().drains ? HealthCheckResponse::NOT_SERVING
                                                        : HealthCheckResponse::SERVING);
  if (!service.empty()) response.set_status(HealthCheckResponse::SERVICE_UNKNOWN);
  return response;
}

void CheckHealth(const Context& context, const CallPtr& call, const HealthCheckRequest& request) {
  const HealthCheckResponse response = StatusOf(context, request.service());
  if (response.status() == HealthCheckResponse::SERVICE_UNKNOWN) {
    return call->Fail({Code::kNotFound, "unknown service"});
  }
  call->Reply(response.SerializeAsString());
}

void ListHealth(const Context& context, const CallPtr& call,
                const grpc::health::v1::HealthListRequest& /*request*/) {
  grpc::health::v1::HealthListResponse response;
  (*response.mutable_statuses())[""] = StatusOf(context, "");
  call->Reply(response.SerializeAsString());
}

// The stream stays open until the client cancels it.
void WatchHealth(const Context& context, LeaderWatch& leader_watch, const StreamPtr& stream) {
  const std::weak_ptr<rpc::Stream> weak = stream;
  leader_watch.Register(stream, [weak](const Error& error) {
    if (const auto open = weak.lock()) open->Finish(error);
  });
  stream->OnMessage([&context, weak, started = false](const std::string& message) mutable {
    const auto open = weak.lock();
    if (open == nullptr || std::exchange(started, true)) return;
    HealthCheckRequest request;
    if (!request.ParseFromString(message)) return open->Finish(Malformed());
    const auto send = [&context, weak, service = request.service()] {
      if (const auto call = weak.lock()) call->Send(StatusOf(context, service).SerializeAsString());
    };
    if (request.service().empty()) context.fitness->Subscribe(open, send);
    send();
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
      [&context, &leader_watch](const StreamPtr& stream) {
        WatchHealth(context, leader_watch, stream);
      },
      /*endless=*/true);
}

}  // namespace quorate::server::api
