// Copies: explores several continuations of one state, each in a fork of this process.
//
// The steps leading to that state run only once. A copy starts where Fork() returns true, continues
// with this process's memory, and exits in End(). A copy may fork again.
//
// REQUIRES: no other threads, and nothing open that a copy must not use.
// Thread: one.
#pragma once

#include <string>
#include <vector>

namespace quorate::sim {

class Copies {
 public:
  // Returns true in the copy. The parent waits for the copy to exit and collects its report.
  bool Fork(const std::string& name);
  // Exits a copy and reports `trouble` ("" for success). Does nothing in the original process.
  void End(const std::string& trouble);

  bool is_copy() const { return report_ >= 0; }
  std::size_t count() const { return count_; }  // includes nested copies
  // "name: trouble" for every copy that reported a failure.
  const std::vector<std::string>& troubles() const { return troubles_; }

 private:
  int report_ = -1;  // where this copy writes its report
  std::size_t count_ = 0;
  std::vector<std::string> troubles_;
};

}  // namespace quorate::sim
