#include "server/watch/groups.h"

#include <cstddef>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::server::watch {
namespace {

// So many watchers of one range get their events directly, which saves a hand-over between threads.
constexpr std::size_t kUngroupedWatchers = 16;

}  // namespace

Groups::Key Groups::KeyOf(const Watcher& watcher, const void* fan_out_key) {
  return {fan_out_key,    watcher.key,       watcher.range_end,
          watcher.no_put, watcher.no_delete, watcher.prev_kv};
}

bool Groups::Join(Watcher& watcher, Sink& sink, std::vector<Watcher*>& touched) {
  const void* const fan_out_key = watcher.slot < kUngroupedWatchers ? nullptr : sink.fan_out_key();
  if (fan_out_key == nullptr) return false;
  const auto [found, is_new] = groups_.try_emplace(KeyOf(watcher, fan_out_key));
  Group& group = found->second;
  if (is_new) {
    group.fan_out_key = fan_out_key;
    group.fan_out = sink.MakeFanOut();
    group.proxy = watcher;
    group.proxy.group = &group;
    synced_.Add(&group.proxy);
    touched.push_back(&group.proxy);
  } else if (!group.fan_out->AdmitsWatchers()) {
    return false;
  }
  synced_.Remove(&watcher);
  watcher.heard = true;
  watcher.group = &group;
  watcher.slot = group.members.size();
  group.members.push_back(&watcher);
  group.fan_out->Add(sink, watcher);
  watcher.events.clear();
  return true;
}

void Groups::Leave(Watcher& watcher) {
  Group* const group = std::exchange(watcher.group, nullptr);
  if (group == nullptr) return;
  CHECK(group->members.at(watcher.slot) == &watcher);
  group->members.back()->slot = watcher.slot;
  group->members[watcher.slot] = group->members.back();
  group->members.pop_back();
  group->fan_out->Remove(watcher);
  synced_.Add(&watcher);
  if (!group->members.empty()) return;
  synced_.Remove(&group->proxy);
  groups_.erase(KeyOf(group->proxy, group->fan_out_key));
}

std::vector<Watcher*> Groups::Dissolve(Group& group) {
  std::vector<Watcher*> members = group.members;
  for (Watcher* member : members) Leave(*member);
  return members;
}

void Groups::DissolveAll() {
  while (!groups_.empty()) Dissolve(groups_.begin()->second);
}

}  // namespace quorate::server::watch
