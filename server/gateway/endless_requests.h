// EndlessRequests: the JSON requests that may stay open for ever, such as watches and lock waiters.
//
// A server that stops aborts them instead of waiting for them. Their clients see a closed
// connection, as on etcd; some would treat an error in the response as fatal.
//
// Ownership: does not keep the requests alive.
// Thread: any.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/http/http_server.h"

namespace quorate::server::gateway {

class EndlessRequests {
 public:
  // Returns false after AbortAll.
  bool Add(const std::shared_ptr<http::HttpExchange>& request);
  void AbortAll();

 private:
  Mutex mutex_;
  std::vector<std::weak_ptr<http::HttpExchange>> requests_ QUORATE_GUARDED_BY(mutex_);
  std::size_t prune_at_ QUORATE_GUARDED_BY(mutex_) = 0;
  bool aborted_ QUORATE_GUARDED_BY(mutex_) = false;
};

}  // namespace quorate::server::gateway
