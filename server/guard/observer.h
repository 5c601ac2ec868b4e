// Observer: what the guards count, for metrics.
//
// Thread: HellosUnknown on the thread that starts the member, everything else on the raft+apply
//   loop; nothing may block.
#pragma once

#include <cstddef>

namespace quorate::server::guard {

class Observer {
 public:
  virtual ~Observer() = default;

  // Members that did not respond to this member's hello at startup.
  virtual void HellosUnknown(std::size_t members) = 0;
  // The effects of one window of entries are equal on every member.
  virtual void StateHashEqual() = 0;
  // Some member could not compare a window.
  virtual void StateHashUnknown() = 0;
  // HashKV is equal on every member.
  virtual void HashCheckEqual() = 0;
  // A member gave no comparable HashKV.
  virtual void HashCheckUnknown() = 0;
  // A HashKV check was given up after its last attempt.
  virtual void HashCheckFailed() = 0;
  // The hashes of members differ.
  virtual void Diverged() = 0;
};

}  // namespace quorate::server::guard
