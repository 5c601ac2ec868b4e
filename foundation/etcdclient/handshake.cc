#include "foundation/etcdclient/handshake.h"

#include <string_view>

#include "foundation/tls/verify.h"

namespace quorate::etcdclient {

bool IsHandshakeFailure(const Error& error) {
  const auto has = [&error](std::string_view part) {
    return error.message.find(part) != std::string::npos;
  };
  if (!has("failed to connect to all addresses")) return false;
  if (has("Tls handshake failed") || has(tls::kVerificationFailed)) return true;
  // The connection ended before the server sent its certificate, as behind a proxy without backend.
  if (has("Handshake read failed") || has("Handshake write failed")) return false;
  // In TLS 1.3 a server rejects a client after the client has finished its part of the handshake.
  return has("Socket closed") || has("Endpoint read failed") || has("Unwrap failed");
}

}  // namespace quorate::etcdclient
