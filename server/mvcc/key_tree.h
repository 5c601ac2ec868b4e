// KeyTree: an ordered set of key entries: a B+tree of pointers with a piece of each key beside it.
//
// A node stores how many first bytes all its keys share, and beside each pointer the next eight
// bytes of that key. Keys of one application usually begin alike, so a search can compare these
// eight bytes and seldom has to read a key itself. Ascending inserts fill nodes to the end.
//
// Invariants: the separator of every child but the leftmost is the first entry of that child.
// Ownership: borrows the entries; an entry must not move or change its key while it is in the tree.
// Thread: one.
#pragma once

#include <array>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "foundation/base/bytes.h"
#include "server/mvcc/entry_arena.h"

namespace quorate::server::mvcc {

class KeyTree {
  struct Node;
  struct Leaf;
  struct Inner;

 public:
  KeyTree();
  ~KeyTree();
  KeyTree(const KeyTree&) = delete;
  KeyTree& operator=(const KeyTree&) = delete;

  // Cursor: stands on an entry while Valid(). Any change of the tree invalidates it.
  class Cursor {
   public:
    bool Valid() const { return leaf_ != nullptr; }
    const KeyEntry& entry() const;
    void Next();

   private:
    friend class KeyTree;
    Cursor(const Leaf* leaf, std::size_t slot);
    const Leaf* leaf_;
    std::size_t slot_;
  };

  KeyEntry* Find(std::string_view key) const;
  Cursor LowerBound(std::string_view key) const;
  // Returns the entry of the key. If there is none, returns null and remembers the place where
  // Insert will add it.
  KeyEntry* FindForInsert(std::string_view key);
  // REQUIRES: the last call was FindForInsert(entry->key()) and returned null; entry->latest is
  // set.
  void Insert(KeyEntry* entry);
  // Must be called when the entry that FindForInsert has just returned gets a new latest stamp.
  // `was_live`: whether the former stamp was not a tombstone.
  void Changed(const KeyEntry& entry, bool was_live);
  // Adds an entry behind all others, for a tree that is built from sorted keys: this is cheaper
  // than Insert and leaves full nodes. Call nothing else but Append until FinishAppends().
  // REQUIRES: the entry's key is greater than every other.
  void Append(KeyEntry* entry);
  void FinishAppends();
  // REQUIRES: the key is there.
  void Erase(std::string_view key);

  // How many entries of etcd's range exist at `at`, according to `exists`. A leaf that
  // lies wholly in the range and has not changed since `at` is counted without looking at its
  // entries.
  struct Counted {
    std::int64_t count = 0;
    std::size_t steps = 0;  // leaves and entries that were looked at
    bool complete = true;
    std::string next;  // where the next call must begin if this one is not complete
  };
  using Exists = bool (*)(const KeyEntry& entry, RevisionId at);
  Counted Count(const KeyRange& range, RevisionId at, Exists exists, std::size_t steps_max) const;

  std::size_t size() const { return size_; }
  // Visits every entry in order; the owner frees them this way.
  void ForEach(const std::function<void(KeyEntry&)>& visit) const;
  // CHECKs every invariant. For tests.
  void Verify() const;

 private:
  static constexpr std::size_t kSlots = 64;
  static constexpr std::size_t kDepthMax = 12;

  struct Slot {
    std::uint64_t piece;  // the eight key bytes behind the node's common bytes, big-endian
    KeyEntry* entry;
  };
  // Tail: the sixteen key bytes behind the piece. Only inner nodes have tails: their keys lie far
  // apart and so share few first bytes, which leaves many of them equal in the piece, too.
  struct Tail {
    std::uint64_t high = 0;
    std::uint64_t low = 0;
    auto operator<=>(const Tail&) const = default;
  };
  struct Step {
    Inner* inner;
    std::size_t child;
  };

  static std::uint64_t Piece(std::string_view key, std::size_t from);
  static Tail TailOf(std::string_view key, std::size_t from);
  static int CompareSlot(const Node& node, std::size_t at, std::string_view key, const Tail& tail);
  static int CompareFrom(std::string_view a, std::string_view b, std::size_t from);
  // Returns the first slot in [first, count) whose key is >= `key`, or > `key` when `after`. Slot 0
  // of an inner node has no key, so `first` is 1 there and 0 in a leaf.
  static std::size_t Search(const Node& node, std::size_t first, std::string_view key, bool after);
  // These three restore `common`, `prefix`, pieces and tails of a node; key_tree.cc says when each
  // is enough.
  static void SetPieces(Node& node, std::size_t at);
  static void Refresh(Node& node, std::size_t first, std::size_t at);
  static void Recount(Node& node, std::size_t first);
  static int ComparePrefix(const Node& node, std::size_t first, std::string_view key);
  static void AddSlot(Node& node, std::size_t first, std::size_t at, KeyEntry* entry);
  static void RemoveSlot(Node& node, std::size_t at);

  Leaf* Descend(std::string_view key) const;
  Leaf* DescendWithPath(std::string_view key);
  Leaf* DescendToLast();  // also sets path_
  // `level` is the number of inner nodes above the child in question: its parent is path_[level -
  // 1].
  void AddChild(std::size_t level, Node* left, Node* right, KeyEntry* first);
  void RemoveChild(std::size_t level);
  void ReplaceSeparator(std::size_t level, KeyEntry* first);
  static void TakeOut(Inner& inner, std::size_t child);
  static Inner* SplitInner(Inner& inner, std::size_t from, KeyEntry** first);
  void MergeIfSmall(Leaf* leaf);
  void CollapseRoot();
  static void Unlink(Leaf* leaf);
  static void Tally(Leaf& leaf);
  static void FreeNode(Node* node, std::size_t height);
  static void VerifyNode(const Node* node, std::size_t height, const KeyEntry* low,
                         const KeyEntry* high, std::size_t* count);

  Node* root_;
  std::size_t height_ = 0;  // inner levels above the leaves
  std::size_t size_ = 0;
  std::array<Step, kDepthMax> path_;  // of the last DescendWithPath, root first
  Leaf* found_leaf_ = nullptr;        // of the last FindForInsert
  // The leaf that Append fills; null: no Append since FinishAppends().
  Leaf* append_leaf_ = nullptr;
  std::size_t found_slot_ = 0;
};

}  // namespace quorate::server::mvcc
