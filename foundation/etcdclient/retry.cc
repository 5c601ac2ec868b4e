#include "foundation/etcdclient/retry.h"

#include <string_view>

#include "foundation/base/etcd_errors.h"

namespace quorate::etcdclient {
namespace {

bool TokenIsStale(std::string_view text) {
  return text == errors::kInvalidAuthToken || text == errors::kAuthOldRevision ||
         text == errors::kUserNameEmpty;
}

}  // namespace

AfterFailure Decide(const Method& method, const Error& error, bool sent, bool has_credentials) {
  if (has_credentials && TokenIsStale(error.message)) return AfterFailure::kNewToken;
  if (error.code != Code::kUnavailable) return AfterFailure::kGiveUp;
  return method.repeatable || !sent ? AfterFailure::kNextEndpoint : AfterFailure::kGiveUp;
}

}  // namespace quorate::etcdclient
