// ChangeStream: a watch of all keys, on one connection to one member.
//
// Unlike the client's Watch, it returns the fragments of a large response as they arrive, so that a
// thousand large changes need not fit in memory. It does not fail over to another member, and it
// ends when its member has no leader.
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
  // Starts with the changes of this revision.
  static Result<std::unique_ptr<ChangeStream>> Open(etcdclient::Client& client,
                                                    const std::string& endpoint,
                                                    std::int64_t revision);

  // Returns the next response, or nullopt after the timeout. If fragment() is set, the last
  // revision may continue in the next response. Errors: kUnavailable when the stream has ended; the
  // server's own.
  Result<std::optional<etcdserverpb::WatchResponse>> Next(std::chrono::milliseconds timeout);

 private:
  explicit ChangeStream(std::unique_ptr<etcdclient::Stream> stream) : stream_(std::move(stream)) {}

  std::unique_ptr<etcdclient::Stream> stream_;
};

// The change as a segment stores it.
std::string RecordOf(const mvccpb::Event& event);

}  // namespace quorate::backup::archive
