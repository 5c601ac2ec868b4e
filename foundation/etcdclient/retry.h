// Retry: decides what may be done after a failed attempt, like etcd's own client. Pure.
//
// A repeatable call is tried again whenever the member was unavailable. Any other call is tried
// again only if its request was never sent. For example, a put whose answer was lost may have been
// applied, and only the caller knows whether it may be applied twice.
#pragma once

#include "foundation/base/result.h"
#include "foundation/etcdclient/method.h"

namespace quorate::etcdclient {

enum class AfterFailure {
  kGiveUp,
  kNextEndpoint,  // send the same request to the next endpoint
  kNewToken,      // get a new token, then send the same request again
};

// sent: the request may have reached the member. has_credentials: it is possible to get a new
// token.
AfterFailure Decide(const Method& method, const Error& error, bool sent, bool has_credentials);

}  // namespace quorate::etcdclient
