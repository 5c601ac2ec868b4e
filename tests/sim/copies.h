// Copies: explores several continuations of one state, each in a fork of this process.
//
// The steps leading to that state run only once. A copy begins where Fork() returns true; it goes
// on with everything that this process has in memory, and ends in End(). Copies may be copied
// again.
//
// REQUIRES: no other threads, and nothing open that a copy must not use.
// Thread: one.
#pragma once

#include <string>
#include <vector>

namespace quorate::sim {

class Copies {
 public:
  // True in the copy. This process waits until the copy has ended, and keeps what it tells.
  bool Fork(const std::string& name);
  // Ends a copy. trouble: what it has to tell; "": all is well. Does nothing in the first process.
  void End(const std::string& trouble);

  bool is_copy() const { return report_ >= 0; }
  std::size_t count() const { return count_; }  // of copies, and theirs
  // "name: trouble" of every copy that had any.
  const std::vector<std::string>& troubles() const { return troubles_; }

 private:
  int report_ = -1;  // where this copy tells its trouble
  std::size_t count_ = 0;
  std::vector<std::string> troubles_;
};

}  // namespace quorate::sim
