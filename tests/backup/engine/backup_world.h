// BackupWorld: runs the real Save, Archiver and Restore between a ModelCluster and a MemoryStore.
//
//   world.Play({[&] { world.Write(3); }, [&] { world.Backup(); }});
//
// The archiver runs on the test's thread, in simulated time. Whenever it waits, BackupWorld either
// advances the clock or runs the next step.
//
// Thread: one.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "backup/archive/archiver.h"
#include "backup/restore/source.h"
#include "tests/backup/engine/memory_store.h"
#include "tests/backup/engine/model_cluster.h"
#include "tests/sim/clock.h"
#include "tests/sim/disk.h"

namespace quorate::backup {

// Outcome: the result of a restore.
struct Outcome {
  std::string reason{};  // as in the report; empty: it succeeded
  std::string message{};
  std::string timeline{};
  std::int64_t revision = 0;
  KeyState state{};
  bool users_changed = false;
};

class BackupWorld {
 public:
  using Step = std::function<void()>;
  static constexpr const char* kFolder = "ns/db/u";

  BackupWorld();

  // Runs the steps, with `pause` before each. An archiver runs meanwhile, unless it is off.
  void Play(const std::vector<Step>& steps);
  // Runs empty steps until this much time has passed.
  void Wait(std::chrono::seconds duration);

  snapshot::ArchiveTime Now() const;
  // Returns the last revision.
  std::int64_t Write(int revisions);
  // Returns the location; "": it failed. Both this and a new archiver get `announced`.
  std::string Backup();
  // Acts like the operator: passes all timelines to later pods, and restarts the archiver.
  void Announce();
  void RestartArchiver() { restart_ = true; }
  // Puts a new key under this name, and encrypts with it from now on.
  void SetKey(const std::string& name);
  // Encrypts with an existing key from now on.
  void UseKey(const std::string& name);

  // Restores like `backup restore`. pool: as for ArchivedHistory.
  Outcome Restore(const archive::RestoreTarget& target, const std::string& location = kFolder,
                  std::unique_ptr<archive::StorePool> pool = nullptr);
  // Answers like `backup resolve`.
  backup_contract::Resolution Resolve(const archive::RestoreTarget& target = {},
                                      const std::string& folder = kFolder);
  Outcome RestorePoint(const backup_contract::RestorePoint& point) {
    return Restore({point.revision, std::nullopt, point.timeline}, point.location);
  }
  // Returns the ranges that `backup ranges` lists when it is given the keys.
  std::vector<archive::RecoveryRange> Ranges();

  sim::Clock clock;
  sim::Disk keys_disk{1};  // has the folder "keys"
  Bucket bucket;
  MemoryStore store{bucket};
  ModelCluster cluster{clock};
  std::chrono::seconds pause{4};  // at least 2
  std::string tool;               // as in a manifest
  bool archiver_off = false;
  bool allow_unencrypted = true;
  archive::ArchiveOptions options{.name_space = "ns", .cluster_name = "db", .cluster_uid = "u"};
  std::vector<backup_contract::Timeline> announced;
  archive::ArchiveProgress progress;  // as last reported
  snapshot::ArchiveTime reported_at;
  Status archiver_result;  // of the last archiver that stopped by itself
  std::string notes;

 private:
  void Advance();
  void RunArchiver();
  codec::Keys MakeKeys();
  archive::KeyCheck MakeKeyCheck();
  Status RestoreInto(const archive::RestoreTarget& target, const std::string& location,
                     std::unique_ptr<archive::StorePool> pool, Outcome& outcome);

  std::vector<Step> steps_;
  std::size_t half_steps_ = 0;  // each step counts twice: its pause, and the step itself
  bool restart_ = false;
  std::string key_name_;
  int counter_ = 0;  // makes values and keys unique
};

}  // namespace quorate::backup
