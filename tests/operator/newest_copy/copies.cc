#include "tests/operator/newest_copy/copies.h"

#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "operator/cluster/plan/other_copies.h"
#include "operator/model/origin.h"
#include "operator/model/timeline.h"

namespace quorate::op::newest_copy {
namespace {

namespace archive = backup::archive;
namespace snapshot = backup::snapshot;
using backup_contract::FolderPosition;

std::string UidOf(const Cluster& cluster) {
  return cluster.folder.substr(cluster.folder.rfind('/') + 1);
}

backup_contract::Position PositionIn(const std::vector<model::Timeline>& records,
                                     const Data& data) {
  return backup_contract::MakePosition(records, model::CurrentTimelineId(data.history),
                                       data.cluster_id, data.revision);
}

}  // namespace

Copies::Copies(std::uint64_t seed) : random_(seed) {
  current_ = &StartEmpty();
  Cause(Event::kWrite);
  Cause(Event::kWrite);
}

bool Copies::Cause(Event event) {
  now_ += std::chrono::minutes(1);
  const std::optional<Data> earlier = current_->before_last_write;
  switch (event) {
    case Event::kWrite:
      Write(*current_);
      return true;
    case Event::kWriteOfOther:
      if (other_ != nullptr) Write(*other_);
      return other_ != nullptr;
    case Event::kBackupOfOther:
      if (other_ != nullptr) BackUp(*other_);
      return other_ != nullptr;
    case Event::kSwitchToOther:
      if (other_ != nullptr) SwitchTo(*other_);
      return other_ != nullptr;
    case Event::kRehearsal:
      other_ = &StartFrom(current_->data);
      return true;
    case Event::kRebuild:
      SwitchTo(StartFrom(current_->data));
      return true;
    case Event::kRebuildFromEarlierBackup:
      if (earlier) SwitchTo(StartFrom(*earlier));
      return earlier.has_value();
    case Event::kEmptyStart:
      SwitchTo(StartEmpty());
      return true;
    case Event::kReinstallation:
      current_ = &ResumeOn(current_->data);
      current_->before_last_write = earlier;
      return true;
    case Event::kCloneOfVolumes:
      SwitchTo(ResumeOn(current_->data));
      return true;
    case Event::kRollbackOfVolumes:
      if (earlier) SwitchTo(ResumeOn(*earlier));
      return earlier.has_value();
    case Event::kRecovery:
      if (!earlier || model::CurrentTimelineId(earlier->history) !=
                          model::CurrentTimelineId(current_->data.history))
        return false;
      Recover();
      return true;
    case Event::kRestoreOfEarlierBackup:
      if (earlier) RestoreInPlace(*earlier);
      return earlier.has_value();
    case Event::kRestoreOfOther:
      if (other_ != nullptr) RestoreInPlace(other_->data);
      return other_ != nullptr;
    case Event::kGivingUpOthers:
      return GiveUpOthers();
  }
  return false;
}

// The UIDs are in no order.
Cluster& Copies::AddCluster() {
  const std::string uid =
      std::to_string(random_.Below(10)) + "-" + std::to_string(clusters_.size());
  return clusters_.emplace_back(Cluster{"db/a/" + uid, std::chrono::minutes(random_.Below(61))});
}

void Copies::SwitchTo(Cluster& cluster) {
  other_ = std::exchange(current_, &cluster);
}

void Copies::BackUp(Cluster& cluster) {
  Data& data = cluster.data;
  backup::MemoryStore store(bucket_);
  const std::size_t objects = bucket_.objects.size();
  CHECK(snapshot::StoreOrigin(store, data.history.position.origin).ok());
  if (bucket_.objects.size() != objects)
    contents_.origins[cluster.folder] = snapshot::ReadOrigin(store, cluster.folder).value();
  for (const model::Timeline& record : data.history.timelines) {
    const bool is_stored = std::ranges::any_of(contents_.timelines, [&](const auto& stored) {
      return stored.folder == cluster.folder && stored.id == record.id;
    });
    if (is_stored) continue;
    contents_.timelines.push_back(
        {cluster.folder, api::ParseTime(record.start).value_or(api::Time()), record.id, 1, record});
  }

  snapshot::Entry entry{cluster.folder + "/" + std::to_string(contents_.entries.size())};
  entry.manifest.created = api::FormatTime(TimeAt(cluster) + std::chrono::seconds(30));
  entry.manifest.cluster_id = data.cluster_id;
  entry.manifest.timeline = model::CurrentTimelineId(data.history);
  entry.manifest.revision = data.revision;
  data.backup = entry.location;
  data.folders.insert(cluster.folder);
  const auto later = std::ranges::upper_bound(
      contents_.entries, entry.manifest.created, {},
      [](const snapshot::Entry& one) -> const std::string& { return one.manifest.created; });
  contents_.entries.insert(later, std::move(entry));
  archive::AssignTimelines(contents_.entries, contents_.timelines);
}

void Copies::Write(Cluster& cluster) {
  Data& data = cluster.data;
  cluster.before_last_write = data;
  for (std::uint64_t count = 1 + random_.Below(4); count > 0; --count) {
    data.writes.set(write_count_++);
    ++data.revision;
  }
  cluster.is_given_up = false;
  BackUp(cluster);
}

Cluster& Copies::StartEmpty() {
  Cluster& cluster = AddCluster();
  cluster.data.cluster_id = ToHex(++cluster_ids_);
  model::BeginOrigin(cluster.data.history, cluster.folder, backup_contract::kOriginEmpty);
  BackUp(cluster);
  return cluster;
}

// As with spec.bootstrap.restore.
Cluster& Copies::StartFrom(const Data& source) {
  Cluster& cluster = AddCluster();
  model::BeginOrigin(cluster.data.history, cluster.folder, backup_contract::kOriginRestore);
  Restore(cluster, source, "");
  BackUp(cluster);
  return cluster;
}

// The user does not answer a warning, as a released manifest allows.
Cluster& Copies::ResumeOn(const Data& volumes) {
  Cluster& cluster = AddCluster();
  cluster.data = volumes;
  model::History& history = cluster.data.history;
  model::ResumeOrigin(history, cluster.folder, volumes.cluster_id, TimeAt(cluster));
  model::RecordRevision(history, volumes.revision);
  history.position.comparison = {.others = CompareWith(cluster, Resolve())};
  if (!history.position.comparison.others.empty())
    model::ForkAtOrigin(history, UidOf(cluster), volumes.cluster_id);
  BackUp(cluster);
  return cluster;
}

void Copies::Recover() {
  Data& data = current_->data;
  const Data survivor = std::exchange(current_->before_last_write, {}).value_or(data);
  NoteGivenUp(data, survivor.writes);
  data.decisions.set(decision_count_++);
  model::StartRecoveryTimeline(data.history, UidOf(*current_), data.cluster_id, TimeAt(*current_));
  model::RecordRevision(data.history, survivor.revision);
  data.revision = survivor.revision;
  data.writes = survivor.writes;
  current_->is_given_up = false;
  BackUp(*current_);
}

void Copies::Restore(Cluster& cluster, const Data& source, const std::string& replaced_id) {
  Data& data = cluster.data;
  const std::string folder = snapshot::FolderAbove(source.backup);
  if (folder != cluster.folder) {
    model::AddAncestor(data.history,
                       {folder, PositionIn(archive::CompleteRecords(contents_), source),
                        api::FormatTime(TimeAt(cluster))});
  }
  data.revision = std::max(data.revision, source.revision) + model::kRevisionBumpMin;
  model::StartTimeline(data.history, UidOf(cluster),
                       {.cause = backup_contract::kCauseRestore,
                        .branch_revision = source.revision,
                        .source = source.backup,
                        .source_timeline = model::CurrentTimelineId(source.history),
                        .start_revision = data.revision,
                        .source_cluster = source.cluster_id,
                        .parent_cluster = replaced_id},
                       TimeAt(cluster));
  data.cluster_id = ToHex(++cluster_ids_);
  data.writes = source.writes;
  data.decisions |= source.decisions;
  data.folders.insert(source.folders.begin(), source.folders.end());
}

// A restore of another folder is a decision against all other copies of the name.
void Copies::RestoreInPlace(const Data& source) {
  const bool is_own = snapshot::FolderAbove(source.backup) == current_->folder;
  std::vector<FolderPosition> declined;
  if (!is_own) {
    for (const backup_contract::Copy& copy : Resolve().copies)
      declined.push_back({copy.folder, copy.position});
  }
  for (const Cluster& cluster : clusters_) {
    if (!is_own || &cluster == current_) NoteGivenUp(cluster.data, source.writes);
  }
  Restore(*current_, source, std::string(current_->data.cluster_id));
  model::GiveUp(current_->data.history, declined);
  current_->data.decisions.set(decision_count_++);
  current_->before_last_write.reset();
  current_->is_given_up = false;
  BackUp(*current_);
}

// As by removing the annotation quorate.dev/newer-backup.
bool Copies::GiveUpOthers() {
  model::History& history = current_->data.history;
  const std::vector<FolderPosition> others = CompareWith(*current_, Resolve());
  if (others.empty() || current_->is_given_up) return false;
  for (const Cluster& cluster : clusters_) {
    if (IsNamedIn(others, cluster.folder)) NoteGivenUp(cluster.data, current_->data.writes);
  }
  for (const Cluster& cluster : clusters_) {
    has_opposite_decisions_ |=
        IsNamedIn(cluster.data.history.position.origin.given_up, current_->folder);
  }
  history.position.comparison.others = others;
  model::GiveUpOtherCopies(history);
  current_->data.decisions.set(decision_count_++);
  BackUp(*current_);
  return true;
}

// The decision also concerns the folders that the state came from, unless they have run on.
void Copies::NoteGivenUp(const Data& state, const Writes& kept) {
  has_opposite_decisions_ |= (kept & given_up_).any();
  given_up_ |= state.writes & ~kept;
  for (Cluster& cluster : clusters_) {
    if (state.folders.contains(cluster.folder) && HasAll(state.writes, cluster.data.writes) &&
        HasAll(state.decisions, cluster.data.decisions) && !HasAll(kept, cluster.data.writes))
      cluster.is_given_up = true;
  }
}

archive::NewestStates Copies::Resolve() const {
  return archive::ResolveNewest(contents_, TimeAt(clusters_.back()) + std::chrono::minutes(1));
}

std::vector<FolderPosition> Copies::CompareWith(const Cluster& cluster,
                                                const archive::NewestStates& newest) const {
  plan::Observed observed;
  observed.annotated_cluster_id = cluster.data.cluster_id;
  observed.loss.stores.push_back({"s", backup_contract::Resolution{.copies = newest.copies}});
  const plan::Desired desired;
  const model::History& history = cluster.data.history;
  const plan::OwnData own{history.position.origin, PositionIn(history.timelines, cluster.data)};
  std::vector<FolderPosition> others;
  for (const plan::OtherCopy& other : FindOtherCopies({desired, observed, TimeAt(cluster)}, own))
    others.push_back({other.copy.folder, other.copy.position});
  return others;
}

std::vector<std::string> Copies::FindOtherFolders(const Cluster& cluster,
                                                  const archive::NewestStates& newest) const {
  std::vector<std::string> folders;
  for (const FolderPosition& other : CompareWith(cluster, newest)) folders.push_back(other.folder);
  return folders;
}

std::string Copies::Describe() const {
  std::string text;
  for (const Cluster& cluster : clusters_) {
    text += cluster.folder + (cluster.is_given_up ? " (given up)" : "") + " has the writes";
    for (std::size_t write = 0; write < write_count_; ++write) {
      if (cluster.data.writes[write])
        text += " " + std::to_string(write) + (given_up_[write] ? "*" : "");
    }
    text += " at " + FormatPosition(PositionIn(archive::CompleteRecords(contents_), cluster.data)) +
            "\n  " + FormatFolderOrigin(contents_.origins.at(cluster.folder)) + "\n";
  }
  return text + "*: given up\n";
}

}  // namespace quorate::op::newest_copy
