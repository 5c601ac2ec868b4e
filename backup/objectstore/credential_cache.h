// CredentialCache: holds an expiring credential, and refreshes it shortly before it expires.
//
// If the refresh fails, the old credential is used until it expires.
//
// Ownership: borrows the clock.
// Thread: one at a time.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <utility>

#include "foundation/base/result.h"
#include "foundation/io/clock.h"

namespace quorate::backup::objectstore {

template <typename T>
struct Expiring {
  T value;
  std::optional<std::chrono::system_clock::time_point> expires{};  // nullopt: never
};

template <typename T>
class CredentialCache {
 public:
  using Fetch = std::function<Result<Expiring<T>>()>;

  CredentialCache(Fetch fetch, const io::Clock& clock) : fetch_(std::move(fetch)), clock_(clock) {}

  Result<T> Current() {
    if (held_ && IsValidFor(kMargin)) return held_->value;
    auto fetched = fetch_();
    if (fetched.ok()) {
      held_ = std::move(fetched).value();
    } else if (!held_ || !IsValidFor(std::chrono::seconds(0))) {
      return std::move(fetched).error();
    }
    return held_->value;
  }
  void Forget() { held_.reset(); }

 private:
  // A request may start this long after it got its credentials.
  static constexpr std::chrono::minutes kMargin{5};

  bool IsValidFor(std::chrono::seconds time) const {
    return !held_->expires || clock_.WallNow() + time < *held_->expires;
  }

  Fetch fetch_;
  const io::Clock& clock_;
  std::optional<Expiring<T>> held_;
};

}  // namespace quorate::backup::objectstore
