// AnyOnItsLoop: tests objects that belong to several event loops, with one task for each loop.
//
// Thread: any but those loops.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <vector>

#include "foundation/net/event_loop.h"

namespace quorate::net {

template <typename Object, typename LoopOf, typename Predicate>
bool AnyOnItsLoop(const std::vector<std::shared_ptr<Object>>& objects, LoopOf loop_of,
                  Predicate holds) {
  std::map<EventLoop*, std::vector<Object*>> by_loop;
  for (const auto& object : objects) by_loop[loop_of(*object)].push_back(object.get());
  return std::ranges::any_of(by_loop, [&holds](const auto& entry) {
    bool found = false;
    entry.first->RunSync([&] {
      found = std::ranges::any_of(entry.second, [&holds](Object* one) { return holds(*one); });
    });
    return found;
  });
}

}  // namespace quorate::net
