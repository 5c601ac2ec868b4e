// Copies: the clusters that have had one name, their backup store, and the writes that each has.
//
// An event changes a cluster's History with the functions of operator/model, in the order in which
// the operator's steps call them. No controller runs. The cluster is then backed up, by the clock
// of its own site. Beside that, each cluster has a plain set of writes for the judge (judge.h).
//
// Thread: one.
#pragma once

#include <array>
#include <bitset>
#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "backup/archive/resolver.h"
#include "operator/model/history.h"
#include "tests/backup/engine/memory_store.h"
#include "tests/sim/prng.h"

namespace quorate::op::newest_copy {

// The events concern the cluster that clients use. The other cluster is the last one that they
// have left, or the last rehearsal.
enum class Event : std::uint8_t {
  kWrite,
  kWriteOfOther,
  kBackupOfOther,  // without a write, like a final backup
  kSwitchToOther,
  kRehearsal,
  kRebuild,
  kRebuildFromEarlierBackup,
  kEmptyStart,
  kReinstallation,     // on its volumes
  kCloneOfVolumes,     // the original becomes the other cluster
  kRollbackOfVolumes,  // likewise, but the volumes are from before the last write
  kRecovery,           // from a survivor that lacks the last write
  kRestoreOfEarlierBackup,
  kRestoreOfOther,
  kGivingUpOthers,
};
inline constexpr auto kEventNames =
    std::to_array({"write", "write of the other", "backup of the other", "switch to the other",
                   "rehearsal", "rebuild", "rebuild from an earlier backup", "empty start",
                   "reinstallation", "clone of the volumes", "rollback of the volumes", "recovery",
                   "restore of an earlier backup", "restore of the other", "giving up the others"});

using Writes = std::bitset<256>;

inline bool HasAll(const Writes& writes, const Writes& wanted) {
  return (wanted & ~writes).none();
}

// What a volume or a backup has.
struct Data {
  model::History history{};
  std::string cluster_id{};
  std::int64_t revision = 1;
  Writes writes{};
  Writes decisions{};  // the restores, recoveries and cases of giving up that have led to it
  std::set<std::string> folders{};  // that it has been in
  std::string backup{};             // its location
};

struct Cluster {
  std::string folder{};
  std::chrono::minutes clock_ahead{0};
  Data data{};
  std::optional<Data> before_last_write{};
  bool is_given_up = false;  // by the user, and it has not changed since
};

class Copies {
 public:
  // The first cluster has started empty, and has been backed up after each of two writes.
  explicit Copies(std::uint64_t seed);

  // Returns false, and does nothing, if the event is impossible.
  bool Cause(Event event);

  backup::archive::NewestStates Resolve() const;
  // The folders whose writes the cluster lacks, according to plan::FindOtherCopies.
  std::vector<std::string> FindOtherFolders(const Cluster& cluster,
                                            const backup::archive::NewestStates& newest) const;

  const std::deque<Cluster>& clusters() const { return clusters_; }
  const Cluster& current() const { return *current_; }
  const Writes& given_up() const { return given_up_; }
  // Whether a cluster that had been declined has itself declined other data.
  bool has_opposite_decisions() const { return has_opposite_decisions_; }
  const backup::archive::StoreContents& contents() const { return contents_; }
  std::string Describe() const;

 private:
  api::Time TimeAt(const Cluster& cluster) const { return now_ + cluster.clock_ahead; }
  std::vector<backup_contract::FolderPosition> CompareWith(
      const Cluster& cluster, const backup::archive::NewestStates& newest) const;

  Cluster& AddCluster();
  void SwitchTo(Cluster& cluster);
  void BackUp(Cluster& cluster);
  void Write(Cluster& cluster);
  Cluster& StartEmpty();
  Cluster& StartFrom(const Data& source);
  Cluster& ResumeOn(const Data& volumes);
  void Recover();
  void Restore(Cluster& cluster, const Data& source, const std::string& replaced_id);
  void RestoreInPlace(const Data& source);
  bool GiveUpOthers();
  void NoteGivenUp(const Data& state, const Writes& kept);

  sim::Prng random_;
  api::Time now_{std::chrono::days(20'000)};
  std::deque<Cluster> clusters_;
  Cluster* current_ = nullptr;
  Cluster* other_ = nullptr;
  std::size_t write_count_ = 0;
  std::size_t decision_count_ = 0;
  std::uint64_t cluster_ids_ = 0;
  Writes given_up_;
  bool has_opposite_decisions_ = false;
  backup::Bucket bucket_;  // has only the origins
  backup::archive::StoreContents contents_;
};

}  // namespace quorate::op::newest_copy
