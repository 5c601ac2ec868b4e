// IsHandshakeFailure: distinguishes a failed TLS handshake from an unreachable server.
//
// gRPC reports both with the code Unavailable and offers no typed cause, so this adapter is the
// only code that inspects the message.
//
// Thread: pure.
#pragma once

#include "foundation/base/result.h"

namespace quorate::etcdclient {

// Whether a server accepted the connection, and one side then rejected the other's certificate.
// REQUIRES: the error is from a call to an endpoint with TLS.
bool IsHandshakeFailure(const Error& error);

}  // namespace quorate::etcdclient
