// FingerprintCache, TtlCache: per-object caches with a time to live, which save repeated requests
// to etcd and Kubernetes.
//
// Thread: any.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "foundation/base/mutex.h"
#include "operator/api/values.h"

namespace quorate::op::access {

class FingerprintCache {
 public:
  explicit FingerprintCache(api::Duration ttl) : ttl_(ttl) {}

  // Returns how much longer this fingerprint is valid, or 0 if none or a different one is stored.
  api::Duration Remaining(const std::string& object, const std::string& fingerprint,
                          api::Time now) const {
    MutexLock lock(mutex_);
    const auto found = fingerprints_.find(object);
    if (found == fingerprints_.end() || found->second.first != fingerprint) return api::Duration(0);
    const api::Duration age = now - found->second.second;
    return age < ttl_ ? ttl_ - age : api::Duration(0);
  }
  void Store(const std::string& object, std::string fingerprint, api::Time now) {
    MutexLock lock(mutex_);
    fingerprints_[object] = {std::move(fingerprint), now};
  }
  void Forget(const std::string& object) {
    MutexLock lock(mutex_);
    fingerprints_.erase(object);
  }

 private:
  const api::Duration ttl_;
  mutable Mutex mutex_;
  std::map<std::string, std::pair<std::string, api::Time>> fingerprints_ QUORATE_GUARDED_BY(mutex_);
};

// TtlCache: one string per object, fetched again when it is older than `ttl`.
class TtlCache {
 public:
  // Returns nullopt if the value is unavailable. The cached value then stays in use.
  using Fetch = std::function<std::optional<std::string>()>;

  explicit TtlCache(api::Duration ttl) : ttl_(ttl) {}

  // Returns "" if no fetch has succeeded yet.
  std::string Of(const std::string& object, api::Time now, const Fetch& fetch) {
    {
      MutexLock lock(mutex_);
      const auto found = values_.find(object);
      if (found != values_.end() && now - found->second.second < ttl_) return found->second.first;
    }
    std::optional<std::string> answer = fetch();
    MutexLock lock(mutex_);
    auto& [text, fetched_at] = values_[object];
    if (answer) text = *std::move(answer);
    fetched_at = now;
    return text;
  }
  void Forget(const std::string& object) {
    MutexLock lock(mutex_);
    values_.erase(object);
  }

 private:
  const api::Duration ttl_;
  Mutex mutex_;
  std::map<std::string, std::pair<std::string, api::Time>> values_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::op::access
