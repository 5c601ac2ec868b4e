#include "foundation/base/result.h"

#include <stdexcept>

namespace quorate {

std::string_view ToString(Code code) {
  switch (code) {
    case Code::kCancelled:
      return "CANCELLED";
    case Code::kUnknown:
      return "UNKNOWN";
    case Code::kInvalidArgument:
      return "INVALID_ARGUMENT";
    case Code::kDeadlineExceeded:
      return "DEADLINE_EXCEEDED";
    case Code::kNotFound:
      return "NOT_FOUND";
    case Code::kAlreadyExists:
      return "ALREADY_EXISTS";
    case Code::kPermissionDenied:
      return "PERMISSION_DENIED";
    case Code::kResourceExhausted:
      return "RESOURCE_EXHAUSTED";
    case Code::kFailedPrecondition:
      return "FAILED_PRECONDITION";
    case Code::kAborted:
      return "ABORTED";
    case Code::kOutOfRange:
      return "OUT_OF_RANGE";
    case Code::kUnimplemented:
      return "UNIMPLEMENTED";
    case Code::kInternal:
      return "INTERNAL";
    case Code::kUnavailable:
      return "UNAVAILABLE";
    case Code::kDataLoss:
      return "DATA_LOSS";
    case Code::kUnauthenticated:
      return "UNAUTHENTICATED";
  }
  return "INVALID_CODE";
}

Error Annotate(Error error, std::string_view context) {
  std::string message(context);
  message += ": ";
  message += error.message;
  return Error{error.code, std::move(message), error.reason};
}

void internal::ResultHasNoValue(const Error& error) {
  throw std::logic_error("the value of a failed result was read: " + error.message);
}

void internal::ResultHasNoError() {
  throw std::logic_error("the error of a successful result was read");
}

}  // namespace quorate
