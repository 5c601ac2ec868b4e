// Watchers: any number of watchers on one stream, of whose responses only the number matters.
//
// Errors: kUnavailable if the stream ends or is silent for a minute.
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"
#include "proto/rpc.pb.h"

namespace quorate::bench {

class Watchers {
 public:
  static Result<std::unique_ptr<Watchers>> Open(const etcdclient::Options& options);

  // The watcher may not exist before the next AwaitCreated.
  Status Create(etcdserverpb::WatchCreateRequest create);
  Status AwaitCreated() { return Await(created_, requested_); }
  // Returns when all watchers together have had this many events.
  Status AwaitEvents(std::uint64_t count) { return Await(events_, count); }
  // Cancels the watchers one by one.
  Status CancelAll();

 private:
  // So many requests may be unanswered. With more, both sides could wait for the other to read.
  static constexpr std::uint64_t kUnansweredMax = 100;

  explicit Watchers(std::unique_ptr<etcdclient::Client> client) : client_(std::move(client)) {}
  // Reads responses until `counter`, one of the members, has reached `count`.
  Status Await(const std::uint64_t& counter, std::uint64_t count);

  const std::unique_ptr<etcdclient::Client> client_;
  std::unique_ptr<etcdclient::Stream> stream_;
  std::uint64_t requested_ = 0;  // the IDs are 1 to this
  std::uint64_t created_ = 0;
  std::uint64_t events_ = 0;
  std::uint64_t cancelled_ = 0;
};

}  // namespace quorate::bench
