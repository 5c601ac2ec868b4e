#include "server/gateway/endless_requests.h"

namespace quorate::server::gateway {

bool EndlessRequests::Add(const std::shared_ptr<http::HttpExchange>& request) {
  const MutexLock lock(mutex_);
  if (aborted_) return false;
  if (requests_.size() >= prune_at_) {
    std::erase_if(requests_, [](const auto& one) { return one.expired(); });
    prune_at_ = 2 * requests_.size();
  }
  requests_.push_back(request);
  return true;
}

void EndlessRequests::AbortAll() {
  std::vector<std::weak_ptr<http::HttpExchange>> requests;
  {
    const MutexLock lock(mutex_);
    aborted_ = true;
    requests.swap(requests_);
  }
  for (const auto& request : requests) {
    if (const auto open = request.lock()) open->Abort();
  }
}

}  // namespace quorate::server::gateway
