// Matcher: finds the watchers of a key. PURE.
//
// Watchers of single keys are found by hash. Watchers of ranges are in a treap that is ordered by
// the beginnings of the ranges. Each of its nodes knows the furthest end in its subtree, so that a
// search can skip subtrees whose ranges all end before the key.
//
// Ownership: borrows the watchers.
// Thread: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "foundation/base/ids.h"
#include "server/mvcc/read_view.h"
#include "server/watch/event.h"

namespace quorate::server::watch {

struct Group;

// Watcher: one watch of one stream.
struct Watcher {
  std::uint64_t stream = 0;
  std::int64_t id = 0;
  std::string key;
  std::string range_end;  // empty: only `key`; "\0": all keys from `key` on
  Revision start;         // as requested; 0: from the present on
  Revision next;          // the first revision it has not been sent yet
  bool no_put = false;
  bool no_delete = false;
  bool prev_kv = false;
  bool fragment = false;
  bool progress_notify = false;
  bool heard = false;    // got an event since the last progress notice
  bool lagging = false;  // gets its events from the history, not as they are applied
  bool in_round = false;
  std::shared_ptr<mvcc::ReadPin> pin;  // keeps the history from `next` on; see hub.h
  Group* group = nullptr;              // of which it is a member or the proxy
  std::uint64_t lagging_since = 0;     // a number that rises: smaller means lagging for longer
  std::size_t slot = 0;  // among the matcher's watchers of the same key or range, or in its group
  std::vector<EventBytes> events;  // found but not sent yet, while a revision or a round is matched

  bool Wants(bool deleted) const { return deleted ? !no_delete : !no_put; }
};

class Matcher {
 public:
  Matcher();
  ~Matcher();
  Matcher(const Matcher&) = delete;
  Matcher& operator=(const Matcher&) = delete;

  void Add(Watcher* watcher);
  // REQUIRES: the watcher was last added to this matcher, and its key and range_end are unchanged.
  void Remove(Watcher* watcher);
  // Appends every watcher whose key or range contains the key.
  void Match(std::string_view key, std::vector<Watcher*>& out) const;
  bool empty() const { return singles_.empty() && root_ == nullptr; }

 private:
  struct Node;
  using NodePtr = std::unique_ptr<Node>;
  struct TextHash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const noexcept {
      return std::hash<std::string_view>{}(text);
    }
  };

  static void Insert(NodePtr& at, NodePtr node);
  static void Split(NodePtr root, const Node& at, NodePtr* left, NodePtr* right);
  static NodePtr Merge(NodePtr left, NodePtr right);
  static Node* Find(Node* root, std::string_view begin, std::string_view end);
  static bool EraseNode(NodePtr& at, const Node& target);
  static void Visit(const Node* node, std::string_view key, std::vector<Watcher*>& out);

  std::unordered_map<std::string, std::vector<Watcher*>, TextHash, std::equal_to<>> singles_;
  NodePtr root_;
  std::uint64_t draws_ = 0;  // for priorities: a fixed sequence serves as well as chance
};

}  // namespace quorate::server::watch
