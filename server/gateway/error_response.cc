#include "server/gateway/error_response.h"

#include "server/gateway/json_text.h"

namespace quorate::server::gateway {

int HttpStatusOf(Code code) {
  switch (code) {
    case Code::kInvalidArgument:
    case Code::kFailedPrecondition:
    case Code::kOutOfRange:
      return 400;
    case Code::kUnauthenticated:
      return 401;
    case Code::kPermissionDenied:
      return 403;
    case Code::kNotFound:
      return 404;
    case Code::kAlreadyExists:
    case Code::kAborted:
      return 409;
    case Code::kResourceExhausted:
      return 429;
    case Code::kCancelled:
      return 499;
    case Code::kUnimplemented:
      return 501;
    case Code::kUnavailable:
      return 503;
    case Code::kDeadlineExceeded:
      return 504;
    case Code::kUnknown:
    case Code::kInternal:
    case Code::kDataLoss:
      break;
  }
  return 500;
}

std::string ErrorJson(const Error& error) {
  std::string json = "{\"code\":" + std::to_string(static_cast<int>(error.code));
  if (!error.message.empty()) {
    json += ",\"message\":";
    AppendJsonText(json, error.message);
  }
  return json + "}";
}

http::HttpResponse ErrorResponse(const Error& error) {
  http::HttpResponse response =
      http::HttpResponse::Json(HttpStatusOf(error.code), ErrorJson(error));
  if (error.code == Code::kUnauthenticated) {
    response.headers.Set("WWW-Authenticate", error.message);
  }
  return response;
}

}  // namespace quorate::server::gateway
