// RequestKeys: finds the keys that a request has read and written, without parsing it into
// messages.
//
// Thread: pure. The keys point into the request.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "server/load/load_tracker.h"

namespace quorate::server::load {

enum class RequestKind : std::uint8_t {
  kRange,
  kPut,
  kDeleteRange,
  kTxn,
  kOtherRead,  // from here on, requests without keys
  kOtherWrite,
  kDiagnostic,
};

// For a gRPC path, such as "/etcdserverpb.KV/Put".
RequestKind KindOfMethod(std::string_view path);

struct Exchange {
  std::string_view request;
  std::string_view response;  // empty for one that was sent in parts
  std::size_t response_bytes = 0;
};

// Appends an access for each operation of a request that has succeeded. Of a transaction, only the
// branch that the response names counts; without a response, that is `success`.
void AppendKeys(RequestKind kind, const Exchange& exchange, std::vector<KeyAccess>& out);

}  // namespace quorate::server::load
