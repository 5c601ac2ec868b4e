// WriteChunk: writes a piece of a body whose length is not known before (chunked transfer coding).
//
// Thread: the connection's loop.
#pragma once

#include <string>

#include "foundation/net/connection.h"

namespace quorate::http {

// REQUIRES: bytes are not empty, because an empty chunk means the end.
void WriteChunk(net::Connection& connection, std::string bytes);
void WriteLastChunk(net::Connection& connection);

}  // namespace quorate::http
