// Groups: synced watchers that want the same events, and get them through one FanOut.
//
// In the matcher, one proxy stands for all members of a group. So the work for an event does not
// grow with their number.
//
// Ownership: borrows the matcher and the members.
// Thread: the raft+apply loop.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include "server/watch/matcher.h"
#include "server/watch/sink.h"

namespace quorate::server::watch {

struct Group {
  Watcher proxy;
  const void* fan_out_key = nullptr;
  std::unique_ptr<FanOut> fan_out;
  std::vector<Watcher*> members;
};

class Groups {
 public:
  explicit Groups(Matcher& synced) : synced_(synced) {}

  // Moves a watcher that has collected a revision's events from the matcher into its group, if it
  // can. The proxy of a new group takes those events, and is appended to `touched`.
  bool Join(Watcher& watcher, Sink& sink, std::vector<Watcher*>& touched);
  // Moves the watcher back into the matcher, if it is in a group. A group ends with its last
  // member.
  void Leave(Watcher& watcher);
  // The same for all members, which it returns.
  std::vector<Watcher*> Dissolve(Group& group);
  void DissolveAll();

 private:
  using Key = std::tuple<const void*, std::string, std::string, bool, bool, bool>;
  static Key KeyOf(const Watcher& watcher, const void* fan_out_key);

  Matcher& synced_;
  std::map<Key, Group> groups_;
};

}  // namespace quorate::server::watch
