// DataModel: what clients have written, and which of it the backup stores could give back.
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

#include "tests/operator/disasters/accounts.h"
#include "tests/sim/disk.h"

namespace quorate::op::disasters {

// Names a write and the state after it; 0: the empty state. A child is greater than its parent.
using WriteId = std::size_t;
using KeyValues = std::map<std::string, std::string>;

// Every write stores its ID in this key.
inline constexpr const char* kLastWriteKey = "last";
WriteId LastWriteIn(const KeyValues& state);
std::string Describe(const std::optional<WriteId>& write);

// The names of the EtcdBackupStores, and where pods have them and the Secret with their key.
inline constexpr const char* kFirstStore = "s";
inline constexpr const char* kSecondStore = "far";
std::string DirectoryOf(const std::string& store);
inline constexpr const char* kKeysDirectory = "/etc/quorate/backup-keys";

class DataModel {
 public:
  DataModel();

  // Returns the changes of a new write. An empty value deletes its key.
  KeyValues AddWrite(WriteId parent);
  const KeyValues& StateAfter(WriteId write) const { return writes_.at(write).state; }
  WriteId ParentOf(WriteId write) const { return writes_.at(write).parent; }
  // Whether `write` is `state` or one of its ancestors.
  bool Includes(WriteId state, WriteId write) const;

  // Objects are written to the first store.
  void AddSnapshot(const std::string& key, WriteId state, bool is_scheduled);
  void AddSegment(const std::string& key, std::set<WriteId> writes);
  void AddCopies();  // those that have appeared in the second store
  // Flips a bit in one of the newest objects, and returns its path.
  std::optional<std::string> DamageObject(sim::Prng& random);
  void DamageNewestSegment();
  void EraseStore(const std::string& store);
  void EraseFolder(const std::string& folder);  // of the first store
  void ReplaceKey();                            // no encrypted object can be read afterwards
  const std::string& key() const { return key_; }
  void SetStoreReachable(bool reachable);  // the first one
  bool store_reachable() const { return store_reachable_; }
  bool has_lost_objects() const { return has_lost_objects_; }

  // The newest restorable state that `state` includes.
  std::optional<WriteId> FindNewestRestorable(WriteId state, const std::string& store);

  // Whether the first store has the write under this revision, and not only in a later timeline.
  bool HasRevision(WriteId write, std::int64_t revision) const;
  bool IsArchived(WriteId write) const { return HasRevision(write, 0); }
  // The oldest of the last `count` scheduled backups that `state` includes, or else `state`. It is
  // 0 if there were no more than `count`.
  WriteId FindRetentionStart(std::size_t count, WriteId state) const;
  // Whether a scheduled backup has this state, and at least `count` came after it.
  bool IsExpiring(WriteId state, std::size_t count) const;

  std::optional<WriteId> StateOfBackup(const std::string& location) const;
  // The key of a snapshot that is gone, although fewer than `count` scheduled ones came after it.
  std::optional<std::string> FindDeletedAmongNewestScheduled(std::size_t count);
  // The user has exempted this scheduled backup from retention.
  void Retain(const std::string& location);
  std::optional<std::string> FindDeletedRetained();
  // The stored scheduled snapshots below `folder` that `state` includes, oldest first.
  std::vector<std::string> ListScheduled(const std::string& folder, WriteId state);
  // Retention ranks the backups of an undone timeline below those of the one that continues.
  void NoteUndo() { scheduled_before_undo_ = scheduled_.size(); }

  bool writes_origins = true;  // false: the pods get only what an operator of 0.6 tells them
  sim::Disk disk{1};           // of all pods; it has the stores
  std::map<std::string, Accounts> saved_accounts;  // by the location of their backup

 private:
  struct Write {
    WriteId parent = 0;
    KeyValues state{};
  };
  struct Object {
    std::string path() const { return io::JoinPath(DirectoryOf(store), key); }

    std::string store;
    std::string key;
    bool is_snapshot = false;
    std::set<WriteId> writes;
    bool is_copied = false;
  };

  void ForgetDeletedObjects();

  std::vector<Write> writes_{Write{0, {}}};
  std::vector<Object> intact_;              // oldest first
  std::map<std::string, WriteId> backups_;  // by location
  std::vector<std::string> scheduled_;      // keys of snapshots, oldest first
  std::vector<std::string> retained_;       // likewise
  std::size_t scheduled_before_undo_ = 0;
  bool has_lost_objects_ = false;
  bool store_reachable_ = true;
  std::string key_ = std::string(32, 'a');
};

}  // namespace quorate::op::disasters
