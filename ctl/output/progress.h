// Progress: decides when to report on a long transfer, and makes the line. Pure.
//
// The caller passes the time and prints the line, such as:
//
//   12 MB of 40 MB (30%), 8.1 MB/s
//
// Nothing is reported in the first second. After that there is one line in each second on a
// terminal, and otherwise one in ten seconds.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace quorate::ctl::output {

class Progress {
 public:
  Progress(std::string label, bool terminal) : label_(std::move(label)), terminal_(terminal) {}

  // total 0: unknown.
  std::optional<std::string> Update(std::chrono::nanoseconds elapsed, std::uint64_t done,
                                    std::uint64_t total);
  // Whether a line was reported. On a terminal, the last one must then be ended.
  bool spoke() const { return next_ > std::chrono::seconds(1); }

 private:
  std::string label_;
  bool terminal_;
  std::chrono::nanoseconds next_ = std::chrono::seconds(1);  // when the next line is due
};

}  // namespace quorate::ctl::output
