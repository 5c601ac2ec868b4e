// PublishedFitness: this member's latest verdict on itself, for the services.
//
// Thread: Publish from one; the rest from any.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "server/fitness/verdict.h"
#include "server/rpc/call.h"

namespace quorate::server::api {

// Unavailable, with the reason and its tag.
Error UnfitError(UnfitReason reason);

class PublishedFitness {
 public:
  void Publish(const fitness::Verdict& verdict, const fitness::Report& report);

  fitness::Verdict verdict() const;  // takes no lock while the member is fit
  fitness::Report report() const;
  // These return UnfitError while the member drains its clients, and while its Raft loop is
  // blocked.
  Status CheckServes() const;
  Status CheckLoopRuns() const;

  // Calls `notify` on the stream's loop whenever the member starts or stops draining.
  void Subscribe(const std::shared_ptr<rpc::Stream>& stream, std::function<void()> notify);

 private:
  using Subscriber = std::pair<std::weak_ptr<rpc::Stream>, std::function<void()>>;

  std::atomic<bool> is_unfit_{false};
  mutable Mutex mutex_;
  fitness::Verdict verdict_ QUORATE_GUARDED_BY(mutex_);
  fitness::Report report_ QUORATE_GUARDED_BY(mutex_) = {
      .troubled = true};  // until it serves clients
  std::vector<Subscriber> subscribers_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::server::api
