// ObservedCall: measures unary calls for `quoratectl top`, for the metrics and for etcd's warnings
// "request stats" and "apply request took too long". It also gives them to the audit log.
//
// api::Gate wraps every call. The wrapper does its work when the handler responds, from the bytes
// of the request and the response, so no handler has to take part.
//
// Thread: as the wrapped call.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>

#include "server/api/context.h"
#include "server/load/request_keys.h"
#include "server/rpc/call.h"

namespace quorate::server::api {

std::shared_ptr<rpc::UnaryCall> Observe(const Context& context, load::RequestKind kind,
                                        std::shared_ptr<rpc::UnaryCall> call);

// The name under which a call's load is reported: its user, or without one the common name of its
// certificate.
std::string_view ReportedUser(std::string_view user, const rpc::Call& call);

// A request that has ended.
struct EndedRequest {
  const rpc::Call& call;
  std::string_view user;
  std::string_view request;
  std::size_t response_bytes;
  std::string_view error;  // empty: it has succeeded
  bool is_read;            // a range, or a transaction that has not written
  std::chrono::steady_clock::time_point began;
  std::chrono::steady_clock::time_point ended;
};

// Logs the request if it was slow, and offers it to the list of the slowest.
void NoteDuration(const Context& context, const EndedRequest& request);

}  // namespace quorate::server::api
