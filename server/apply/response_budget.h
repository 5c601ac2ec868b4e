// ResponseBudget: how much a write may still read for its response.
//
// Ranges and prev_kv inside a write change nothing, so members may differ in whether they read
// them. Only the member whose client waits does, and only up to a limit. The other members, and all
// members when they replay their log, make the same changes without reading.
//
// Thread: values.
#pragma once

#include <cstddef>

namespace quorate::server::apply {

// The default of --quorate-max-write-response-bytes.
inline constexpr std::size_t kWriteResponseBytesDefault = std::size_t{64} << 20U;

class ResponseBudget {
 public:
  // limit: in bytes; 0: no client waits for the response.
  explicit ResponseBudget(std::size_t limit) : limit_(limit) {}

  // Whether the response is still being built.
  bool open() const { return limit_ > 0 && !exceeded_; }
  bool exceeded() const { return exceeded_; }
  std::size_t limit() const { return limit_; }
  std::size_t left() const { return limit_ - spent_; }

  void Spend(std::size_t bytes) {
    if (bytes > left()) return Exceed();
    spent_ += bytes;
  }
  void Exceed() { exceeded_ = limit_ > 0; }

 private:
  const std::size_t limit_;
  std::size_t spent_ = 0;
  bool exceeded_ = false;
};

}  // namespace quorate::server::apply
