// FetchSnapshot: receives one member's whole store and passes it to a sink.
//
// The bytes are a bbolt file and its SHA-256 (32 bytes), as `etcdctl snapshot save` writes them.
// The sink gets all of them. The call returns ok only if the hash is right.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"

namespace quorate::etcdclient {

struct SnapshotSummary {
  std::uint64_t bytes = 0;  // including the SHA-256
  std::string version;      // storage version, such as "3.6.0"; empty from servers before 3.6
  std::string sha256;       // of the bbolt file, 32 raw bytes
};

// remaining: how many bytes are still to come, as the server says. An Error from the sink ends the
// stream and is returned.
using SnapshotSink = std::function<Status(std::string_view chunk, std::uint64_t remaining)>;

// Waits without a limit for the server; a timeout in the options applies only to connecting.
// Errors: kDataLoss when the stream ended early or its SHA-256 is wrong.
Result<SnapshotSummary> FetchSnapshot(Client& client, const std::string& endpoint,
                                      const SnapshotSink& sink, CallOptions options = {});

}  // namespace quorate::etcdclient
