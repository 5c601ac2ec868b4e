// Memory, TtlCache: what was found about objects a short while ago, so that it need not be asked
// again.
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
  explicit FingerprintCache(api::Duration life) : life_(life) {}

  // How much longer the finding counts; 0: there is none, or another one.
  api::Duration Remaining(const std::string& object, const std::string& finding,
                          api::Time now) const {
    MutexLock lock(mutex_);
    const auto found = findings_.find(object);
    if (found == findings_.end() || found->second.first != finding) return api::Duration(0);
    const api::Duration age = now - found->second.second;
    return age < life_ ? life_ - age : api::Duration(0);
  }
  void Store(const std::string& object, std::string finding, api::Time now) {
    MutexLock lock(mutex_);
    findings_[object] = {std::move(finding), now};
  }
  void Forget(const std::string& object) {
    MutexLock lock(mutex_);
    findings_.erase(object);
  }

 private:
  const api::Duration life_;
  mutable Mutex mutex_;
  std::map<std::string, std::pair<std::string, api::Time>> findings_ QUORATE_GUARDED_BY(mutex_);
};

// Recent: texts that are asked for again when they are older than `life`.
class TtlCache {
 public:
  // Answers nullopt if nobody can tell at present. Then the former text counts on.
  using Ask = std::function<std::optional<std::string>()>;

  explicit TtlCache(api::Duration life) : life_(life) {}

  // "": nobody could tell yet.
  std::string Of(const std::string& object, api::Time now, const Ask& ask) {
    {
      MutexLock lock(mutex_);
      const auto found = texts_.find(object);
      if (found != texts_.end() && now - found->second.second < life_) return found->second.first;
    }
    std::optional<std::string> answer = ask();
    MutexLock lock(mutex_);
    auto& [text, asked] = texts_[object];
    if (answer) text = *std::move(answer);
    asked = now;
    return text;
  }
  void Forget(const std::string& object) {
    MutexLock lock(mutex_);
    texts_.erase(object);
  }

 private:
  const api::Duration life_;
  Mutex mutex_;
  std::map<std::string, std::pair<std::string, api::Time>> texts_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::op::access
