// UnsentParts: counts the bytes of a response that the transport still has.
//
// Ownership: must be in a shared_ptr. The parts may outlive it.
// Thread: any.
#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <utility>

#include "foundation/base/byte_source.h"

namespace quorate::server::reads {

class UnsentParts : public std::enable_shared_from_this<UnsentParts> {
 public:
  // `wake` is called when they fall to half of `bytes_max`.
  UnsentParts(std::size_t bytes_max, std::function<void()> wake)
      : bytes_max_(bytes_max), wake_(std::move(wake)) {}

  bool full() const { return bytes_ > bytes_max_; }

  std::shared_ptr<ByteSource> Track(std::unique_ptr<ByteSource> part) {
    bytes_ += part->size();
    return {part.release(), [weak = weak_from_this()](ByteSource* sent) {
              const std::size_t bytes = std::unique_ptr<ByteSource>(sent)->size();
              if (const auto self = weak.lock()) self->Remove(bytes);
            }};
  }

 private:
  void Remove(std::size_t bytes) {
    const std::size_t before = bytes_.fetch_sub(bytes);
    if (before > bytes_max_ / 2 && before - bytes <= bytes_max_ / 2) wake_();
  }

  const std::size_t bytes_max_;
  const std::function<void()> wake_;
  std::atomic<std::size_t> bytes_{0};
};

}  // namespace quorate::server::reads
