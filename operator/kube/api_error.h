// Reason: why the API server refused a request, as an enum.
//
// Every failure of Client is a base Error, so TRY and Annotate work as usual. Each reason has an
// error code of its own, and ReasonOf() returns the reason, so nobody has to compare texts.
//
// Source: metav1.Status and its StatusReason values.
#pragma once

#include <cstdint>
#include <string_view>

#include "foundation/base/result.h"
#include "operator/kube/http.h"

namespace quorate::op::kube {

enum class Reason : std::uint8_t {
  kUnknown,       // code kUnknown
  kUnauthorized,  // kUnauthenticated
  // kPermissionDenied: no permission, or refused by an admission plugin (quota, Pod Security,
  // webhooks)
  kForbidden,
  // kDataLoss: the namespace is being deleted with everything in it, and no object can be created
  // there
  kNamespaceTerminating,
  kNotFound,       // kNotFound
  kAlreadyExists,  // kAlreadyExists
  // kAborted: stale resourceVersion, failed precondition, or another field manager's field
  kConflict,
  kGone,     // kOutOfRange: the resourceVersion or continue token is too old: list again
  kInvalid,  // kInvalidArgument: the object or the request is malformed
  // kResourceExhausted: 429, or not sent because of an earlier Retry-After
  kTooManyRequests,
  kMethodNotAllowed,    // kUnimplemented
  kTimeout,             // kDeadlineExceeded: the outcome of a write is unknown
  kServiceUnavailable,  // kUnavailable: not reached, or 503; the outcome of a write is unknown
  kInternal,            // kInternal
  // kFailedPrecondition: this process may not write now (Client::Options::may_write)
  kNotLeading,
  kCancelled,  // kCancelled
};

std::string_view ToString(Reason reason);
Reason ReasonOf(const Error& error);

inline bool IsNotFound(const Error& error) {
  return error.code == Code::kNotFound;
}
inline bool IsConflict(const Error& error) {
  return error.code == Code::kAborted;
}
inline bool IsAlreadyExists(const Error& error) {
  return error.code == Code::kAlreadyExists;
}
inline bool IsForbidden(const Error& error) {
  return error.code == Code::kPermissionDenied;
}
inline bool IsGone(const Error& error) {
  return error.code == Code::kOutOfRange;
}
// The server answered neither yes nor no, so a write may or may not have happened. Read the object
// before trying again.
inline bool IsOutcomeUnknown(const Error& error) {
  return error.code == Code::kUnavailable || error.code == Code::kDeadlineExceeded ||
         error.code == Code::kInternal || error.code == Code::kUnknown;
}

// The Error for an answer with status >= 400. If the body is a Status object, its reason and
// message are used. `what` names the request: "get pods default/a".
Error MakeApiError(const HttpResponse& response, std::string_view what);

// The Error for a Status object; the text of a watch's ERROR event is one.
Error MakeStatusError(std::string_view status_json, std::string_view what);

}  // namespace quorate::op::kube
