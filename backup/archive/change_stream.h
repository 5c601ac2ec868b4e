// ChangeStream: a watch of all keys, on one connection to one member.
//
// Unlike etcdclient::Watch it passes on the parts of a long response as they come, so that a
// thousand large changes need not fit in memory, and it does not go on at another member by itself.
// It ends when its member has no leader.
//
// Ownership: borrows the client.
// Thread: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>

#include "foundation/etcdclient/client.h"

namespace quorate::backup::archive {

class ChangeStream {
 public:
  // Begins with the changes of this revision.
  static Result<std::unique_ptr<ChangeStream>> Open(etcdclient::Client& client,
                                                    const std::string& endpoint,
                                                    std::int64_t revision);

  // The next response; nullopt: none within the timeout. With fragment() its last revision may go
  // on in the next response. Errors: kUnavailable when the stream has ended; the server's own.
  Result<std::optional<etcdserverpb::WatchResponse>> Next(std::chrono::milliseconds timeout);

 private:
  explicit ChangeStream(std::unique_ptr<etcdclient::Stream> stream) : stream_(std::move(stream)) {}

  std::unique_ptr<etcdclient::Stream> stream_;
};

}  // namespace quorate::backup::archive
