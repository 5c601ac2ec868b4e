// DataModel: what clients have written, and which of it the backup store could give back.
//
// The writes form a tree, because a cluster continues from an earlier state after a restore. The
// model knows nothing of timelines or revisions: a state is restorable if an intact snapshot has
// it, or if its parent is restorable and an intact segment has the write.
//
// Thread: one at a time.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/sim/disk.h"

namespace quorate::op::disasters {

// Names a write and the state after it; 0: the empty state. A child is greater than its parent.
using WriteId = std::size_t;
using KeyValues = std::map<std::string, std::string>;

// Every write stores its ID in this key.
inline constexpr const char* kLastWriteKey = "last";
WriteId LastWriteIn(const KeyValues& state);

class DataModel {
 public:
  // Returns the changes of a new write. An empty value deletes its key.
  KeyValues AddWrite(WriteId parent);
  const KeyValues& StateAfter(WriteId write) const { return writes_.at(write).state; }
  // Whether `write` is `state` or one of its ancestors.
  bool Includes(WriteId state, WriteId write) const;

  void AddSnapshot(const std::string& path, WriteId state);
  void AddSegment(const std::string& path, std::set<WriteId> writes);
  // Flips a bit in one of the newest objects, and returns its path.
  std::optional<std::string> DamageObject(sim::Prng& random);
  void LoseAllObjects();
  bool has_lost_objects() const { return has_lost_objects_; }

  // The newest restorable state that `state` includes.
  std::optional<WriteId> FindNewestRestorable(WriteId state);

  sim::Disk disk{1};  // of all pods; it has the store

 private:
  struct Write {
    WriteId parent = 0;
    KeyValues state{};
  };
  struct Object {
    std::string path;
    bool is_snapshot = false;
    std::set<WriteId> writes;
  };

  void ForgetDeletedObjects();

  std::vector<Write> writes_{Write{0, {}}};
  std::vector<Object> intact_;  // oldest first
  bool has_lost_objects_ = false;
};

}  // namespace quorate::op::disasters
