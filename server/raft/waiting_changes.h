// WaitingChanges: configuration changes that reached the leader while another was not applied yet.
//
// Changes are made one at a time. A follower may apply a change and answer its client before the
// leader has applied it, so the client's next change can reach the leader too early. Such a change
// waits here instead of being ignored. It is dropped after two election timeouts at most: by then
// its client has given up, and must not be surprised when a lost majority returns and makes the
// change.
#pragma once

#include <cstddef>
#include <deque>
#include <string>

#include "server/raft/types.h"

namespace quorate::server::raft {

class WaitingChanges {
 public:
  static constexpr std::size_t kMax = 16;

  // False: too many wait.
  bool Add(Entry change);
  bool empty() const { return changes_.empty(); }
  Entry& first() { return changes_.front().entry; }  // REQUIRES: !empty()
  void RemoveFirst() { changes_.pop_front(); }
  // Called once in each election timeout. Drops the changes that have waited for a whole one;
  // returns how many.
  std::size_t Age();
  void AppendState(std::string& out) const;  // see Core::AppendState

 private:
  struct Change {
    Entry entry;
    bool old = false;  // has been through an Age
  };
  std::deque<Change> changes_;
};

}  // namespace quorate::server::raft
