// RoundRobin: a queue in which keys take turns, and each key's items keep their order.
//
// Thread: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <unordered_map>
#include <utility>

namespace quorate::server::budget {

template <typename Item>
class RoundRobin {
 public:
  using Key = std::uint64_t;

  bool empty() const { return size_ == 0; }
  std::size_t size() const { return size_; }
  std::size_t count(Key key) const {
    const auto found = queues_.find(key);
    return found == queues_.end() ? 0 : found->second.items.size();
  }
  // The keys that have items, in the order of their turns.
  const std::list<Key>& turns() const { return turns_; }
  const Item& front(Key key) const { return queues_.at(key).items.front(); }

  void Push(Key key, Item item) {
    const auto [queue, is_new] = queues_.try_emplace(key);
    if (is_new) queue->second.turn = turns_.insert(turns_.end(), key);
    queue->second.items.push_back(std::move(item));
    ++size_;
  }

  Item Pop() { return Pop(turns_.front()); }
  // Uses up this key's turn.
  Item Pop(Key key) {
    Queue& queue = queues_.at(key);
    Item item = std::move(queue.items.front());
    queue.items.pop_front();
    --size_;
    turns_.splice(turns_.end(), turns_, queue.turn);
    if (queue.items.empty()) {
      turns_.pop_back();
      queues_.erase(key);
    }
    return item;
  }

  // Removes and returns the matching items. No key loses its turn.
  template <typename Predicate>
  std::list<Item> ExtractIf(Predicate matches) {
    std::list<Item> extracted;
    turns_.remove_if([&](Key key) {
      std::list<Item>& items = queues_.at(key).items;
      for (auto next = items.begin(); next != items.end();) {
        const auto item = next++;
        if (matches(*item)) extracted.splice(extracted.end(), items, item);
      }
      return items.empty() && queues_.erase(key) == 1;
    });
    size_ -= extracted.size();
    return extracted;
  }

 private:
  struct Queue {
    std::list<Item> items;
    std::list<Key>::iterator turn;
  };

  std::unordered_map<Key, Queue> queues_;
  std::list<Key> turns_;
  std::size_t size_ = 0;
};

}  // namespace quorate::server::budget
