// LeaderWatch: ends streams that demand a leader when there has been none for a while.
//
// A stream demands a leader by its metadata `hasleader`.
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

  // Adds the stream if it demands a leader. `end` must finish the stream with errors::NoLeader();
  // the stream's owner provides it, because more than the stream may have to end. `end` must not
  // keep the stream alive.
  void Register(const std::shared_ptr<rpc::Stream>& stream, std::function<void()> end);

  // Call once in each election timeout. After three calls without a leader the streams end with
  // "etcdserver: no leader".
  void Poll();

 private:
  static constexpr int kPollsWithoutLeaderMax = 3;

  struct Watched {
    std::weak_ptr<rpc::Stream> stream;
    std::function<void()> end;
  };

  const Context& context_;
  Mutex mutex_;
  int polls_without_leader_ QUORATE_GUARDED_BY(mutex_) = 0;
  std::vector<Watched> streams_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::server::api
