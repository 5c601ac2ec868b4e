// LeaderWatch: ends streams that demand a leader when there has been none for a while.
//
// A stream demands a leader by its metadata `hasleader`. etcd's client does not reopen a watch that
// has failed with "no leader", so an ordinary election must neither end nor refuse such a stream.
//
// Thread: any.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "foundation/base/mutex.h"
#include "server/api/context.h"
#include "server/rpc/call.h"

namespace quorate::server::api {

class LeaderWatch {
 public:
  explicit LeaderWatch(const Context& context) : context_(context) {}

  // Adds the stream if it demands a leader. `end` must finish the stream with its argument;
  // the stream's owner provides it, because more than the stream may have to end. `end` must not
  // keep the stream alive.
  using End = std::function<void(const Error&)>;
  void Register(const std::shared_ptr<rpc::Stream>& stream, End end);

  // Call once in each election timeout. After three calls without a leader the streams end with
  // "etcdserver: no leader", or with an error after which their clients resume them (draining.h).
  void Poll();

  // Whether a new stream that demands a leader must be refused. The clients of a dead leader
  // reconnect just when its followers have noticed the closed connections and elect a successor.
  // etcd's followers notice only after one or two election timeouts, so this waits as long.
  static bool RefusesStreams(const Context& context);

 private:
  static constexpr int kPollsUntilRefusal = 2;
  static constexpr int kPollsWithoutLeaderMax = 3;

  struct Watched {
    std::weak_ptr<rpc::Stream> stream;
    End end;
  };

  const Context& context_;
  Mutex mutex_;
  std::vector<Watched> streams_ QUORATE_GUARDED_BY(mutex_);
  std::size_t prune_at_ QUORATE_GUARDED_BY(mutex_) = 0;
};

}  // namespace quorate::server::api
