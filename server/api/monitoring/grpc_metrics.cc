#include "server/api/monitoring/grpc_metrics.h"

#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

namespace quorate::server::api {
namespace {

// The codes by number, spelled as in Go.
constexpr std::array<const char*, rpc::MethodCounters::kCodes> kCodeNames = {
    "OK",       "Canceled",       "Unknown",          "InvalidArgument",   "DeadlineExceeded",
    "NotFound", "AlreadyExists",  "PermissionDenied", "ResourceExhausted", "FailedPrecondition",
    "Aborted",  "OutOfRange",     "Unimplemented",    "Internal",          "Unavailable",
    "DataLoss", "Unauthenticated"};

struct Names {
  std::string type;
  std::string service;
  std::string method;
};

const char* TypeOf(const std::string& full_name, bool streaming) {
  const auto* found =
      google::protobuf::DescriptorPool::generated_pool()->FindMethodByName(full_name);
  if (found == nullptr) return streaming ? "bidi_stream" : "unary";
  if (found->client_streaming()) return found->server_streaming() ? "bidi_stream" : "client_stream";
  return found->server_streaming() ? "server_stream" : "unary";
}

// path: "/package.Service/Method".
Names NamesOf(const std::string& path, bool streaming) {
  const std::size_t slash = path.rfind('/');
  Names names{.service = path.substr(1, slash - 1), .method = path.substr(slash + 1)};
  names.type = TypeOf(names.service + "." + names.method, streaming);
  return names;
}

void CollectDurations(const rpc::MethodCounters& counters, const Names& names, Exposition& out) {
  std::array<std::uint64_t, rpc::MethodCounters::kBounds.size() + 1> counts{};
  std::copy(counters.durations.begin(), counters.durations.end(), counts.begin());
  const bool any = std::any_of(counts.begin(), counts.end(), [](auto count) { return count > 0; });
  if (!any) return;
  out.Histogram(
      "grpc_server_handling_seconds", "Duration of gRPC calls in seconds.",
      rpc::MethodCounters::kBounds, counts,
      static_cast<double>(counters.nanoseconds.load()) * kNanosecond,
      {{"grpc_type", names.type}, {"grpc_service", names.service}, {"grpc_method", names.method}});
}

}  // namespace

void CollectGrpc(const rpc::Router& router, GrpcSeries series, Exposition& out) {
  const bool is_sparse = series == GrpcSeries::kUsed;
  for (const auto& [path, method] : router.methods()) {
    const Names names = NamesOf(path, method.streaming != nullptr);
    const rpc::MethodCounters& counters = *method.counters;
    // etcd's dashboard subtracts the ended streams from the started ones, and needs both.
    if (is_sparse && counters.started == 0 && method.streaming == nullptr) continue;
    const auto count = [&](const char* name, const char* help, std::uint64_t value) {
      out.Counter(name, help, static_cast<double>(value),
                  {{"grpc_type", names.type},
                   {"grpc_service", names.service},
                   {"grpc_method", names.method}});
    };
    count("grpc_server_started_total", "Number of gRPC calls started.", counters.started);
    count("grpc_server_msg_received_total", "Number of gRPC messages received.", counters.received);
    count("grpc_server_msg_sent_total", "Number of gRPC messages sent.", counters.sent);
    for (std::size_t code = 0; code < kCodeNames.size(); ++code) {
      if (is_sparse && code != 0 && counters.handled[code] == 0) continue;
      out.Counter("grpc_server_handled_total", "Number of gRPC calls completed, by status code.",
                  static_cast<double>(counters.handled[code]),
                  {{"grpc_type", names.type},
                   {"grpc_service", names.service},
                   {"grpc_method", names.method},
                   {"grpc_code", kCodeNames[code]}});
    }
    CollectDurations(counters, names, out);
  }
}

}  // namespace quorate::server::api
