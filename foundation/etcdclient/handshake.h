// IsHandshakeFailure: tells a server that TLS keeps the client from, from one that is not there.
//
// gRPC reports both with the code Unavailable and offers no typed cause, so this adapter is the one
// place that reads its text.
//
// Thread: pure.
#pragma once

#include "foundation/base/result.h"

namespace quorate::etcdclient {

// Whether a server accepted the connection, and one side then rejected the other's certificate.
// REQUIRES: the error is from a call to an endpoint with TLS.
bool IsHandshakeFailure(const Error& error);

}  // namespace quorate::etcdclient
