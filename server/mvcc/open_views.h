// OpenViews: the views of the backend that other threads still read.
//
// Ownership: each view shares it, so it must be in a shared_ptr.
// Thread: any.
#pragma once

#include <cstdint>
#include <memory>
#include <set>
#include <utility>

#include "foundation/base/ids.h"
#include "foundation/base/mutex.h"
#include "server/storage/backend.h"

namespace quorate::server::mvcc {

class OpenViews : public std::enable_shared_from_this<OpenViews> {
 public:
  // `pinned`: the oldest revision that a live view reads. A consistent view needs no pin.
  std::shared_ptr<storage::Reader> Track(std::unique_ptr<storage::Reader> view,
                                         Revision pinned = Revision{INT64_MAX}) {
    const MutexLock lock(mutex_);
    return {view.release(),
            [self = shared_from_this(), pin = pins_.insert(pinned)](storage::Reader* ended) {
              std::default_delete<storage::Reader>()(ended);
              const MutexLock relock(self->mutex_);
              self->pins_.erase(pin);
            }};
  }

  int count() const {
    const MutexLock lock(mutex_);
    return static_cast<int>(pins_.size());
  }
  bool PinsBelow(Revision revision) const {
    const MutexLock lock(mutex_);
    return !pins_.empty() && *pins_.begin() < revision;
  }

 private:
  mutable Mutex mutex_;
  std::multiset<Revision> pins_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::server::mvcc
