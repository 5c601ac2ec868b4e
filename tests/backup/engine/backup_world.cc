#include "tests/backup/engine/backup_world.h"

#include <utility>

#include "backup/archive/segment_keys.h"
#include "backup/contract/failure.h"
#include "backup/offline/hash_kv.h"
#include "backup/offline/history_rows.h"
#include "backup/restore/archive_history.h"
#include "backup/restore/restore.h"
#include "backup/snapshot/save.h"
#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "server/bolt/reader.h"
#include "tests/backup/engine/no_progress.h"

namespace quorate::backup {

BackupWorld::BackupWorld() {
  cluster.idle = [this] { Advance(); };
  options.find_key = [this](const std::string& name, std::string_view id) {
    return MakeKeys().Find(name, id);
  };
}

void BackupWorld::Play(const std::vector<Step>& steps) {
  steps_ = steps;
  half_steps_ = 0;
  while (half_steps_ < 2 * steps_.size()) {
    if (!archiver_off) RunArchiver();
    if (archiver_off || !archiver_result.ok()) Advance();
  }
}

void BackupWorld::Wait(std::chrono::seconds duration) {
  Play(std::vector<Step>(static_cast<std::size_t>(duration / pause), [] {}));
}

void BackupWorld::Advance() {
  if (half_steps_ == 2 * steps_.size()) return;
  const std::size_t half = half_steps_++;
  if (half % 2 == 0) return clock.Advance(pause);
  steps_[half / 2]();
}

void BackupWorld::RunArchiver() {
  restart_ = false;
  archive::ArchiveOptions own = options;
  own.timelines = announced;
  own.sealed_only = MakeKeys().sealed_only();
  if (!key_name_.empty()) {
    own.key = MakeKeys().Read(key_name_).value();
    own.reload_key = [this, name = key_name_] { return MakeKeys().Read(name); };
  }
  const auto interrupted = [this](std::chrono::milliseconds wait) {
    const auto is_over = [&] {
      return restart_ || archiver_off || half_steps_ == 2 * steps_.size();
    };
    if (wait.count() > 0 && !is_over()) Advance();
    return is_over();
  };
  const auto on_progress = [this](const archive::ArchiveProgress& now) {
    progress = now;
    reported_at = Now();
  };
  const auto note = [this](const std::string& text) { notes += text + "\n"; };
  const Status result =
      archive::Archiver(cluster, store, clock, own, {interrupted, on_progress, note}).Run();
  archiver_result = interrupted({}) ? Status() : result;
}

snapshot::ArchiveTime BackupWorld::Now() const {
  return std::chrono::floor<std::chrono::milliseconds>(clock.WallNow());
}

std::int64_t BackupWorld::Write(int revisions) {
  for (int i = 0; i < revisions; ++i) {
    ++counter_;
    cluster.Write({{"k" + std::to_string(counter_ % 7), "v" + std::to_string(counter_)}});
  }
  return cluster.current().revision();
}

std::string BackupWorld::Backup() {
  snapshot::SaveOptions save{.name_space = options.name_space,
                             .cluster_name = options.cluster_name,
                             .cluster_uid = options.cluster_uid,
                             .timelines = announced};
  save.tool = tool;
  if (!key_name_.empty()) save.key = MakeKeys().Read(key_name_).value();
  const auto saved = snapshot::Save(cluster, store, save, clock.WallNow(), Ignore);
  return saved.ok() ? saved->location : "";
}

void BackupWorld::Announce() {
  announced = cluster.timelines();
  RestartArchiver();
}

void BackupWorld::UseKey(const std::string& name) {
  if (name != key_name_) RestartArchiver();
  key_name_ = name;
}

void BackupWorld::SetKey(const std::string& name) {
  UseKey(name);
  std::string bytes = std::to_string(++counter_);
  bytes.resize(codec::kSealKeyBytes, 'k');
  CHECK(keys_disk.MakeDirectories("keys").ok());
  CHECK(io::WriteFile(keys_disk, "keys/" + name, AsBytes(bytes)).ok());
}

codec::Keys BackupWorld::MakeKeys() {
  return {keys_disk, key_name_.empty() ? "" : "keys", allow_unencrypted};
}

archive::KeyCheck BackupWorld::MakeKeyCheck() {
  return archive::MakeKeyCheck(options.find_key, MakeKeys().sealed_only());
}

Outcome BackupWorld::Restore(const archive::RestoreTarget& target, const std::string& location,
                             std::unique_ptr<archive::StorePool> pool) {
  Outcome outcome;
  const Status restored = RestoreInto(target, location, std::move(pool), outcome);
  if (restored.ok()) return outcome;
  return {failure::ReasonOf(restored.error()), restored.error().message};
}

Status BackupWorld::RestoreInto(const archive::RestoreTarget& target, const std::string& location,
                                std::unique_ptr<archive::StorePool> pool, Outcome& outcome) {
  const restore::SourceOptions access{MakeKeys(), {}, [&](std::size_t) { return std::move(pool); }};
  const restore::Source source = TRY(restore::OpenSource(store, location, target, access));
  const auto& later = source.later;
  outcome.revision = source.Restored().revision;
  offline::RestoreOptions restore;
  restore.data_directory = "data";
  restore.later = later.get();
  restore.mark_compacted = outcome.revision % 2 == 0;  // the archive is then replayed twice
  restore.bump_revision = restore.mark_compacted ? ModelCluster::kBump : 0;
  sim::Disk disk(1);
  TRY(restore::Restore(store, source.entry, disk, restore, false, Ignore));
  // The restored cluster's own backups must not look incomplete.
  if (const auto defect = TRY(offline::CheckCompleteness(disk, "data/member/snap/db", {})).defect)
    return failure::Damaged(*defect);
  const auto keep = [&](const offline::LaterRow& row) -> Result<bool> {
    const std::string key(offline::KeyOfRecord(row.record));
    outcome.state.erase(key);
    if (!row.deleted && !key.empty()) outcome.state[key] = row.record;
    return true;
  };
  const auto reader = TRY(server::bolt::Reader::Open(disk, "data/member/snap/db"));
  outcome.timeline = source.timeline;
  outcome.users_changed = later != nullptr && later->users_changed();
  return offline::ForEachChange(*reader, keep);
}

backup_contract::Resolution BackupWorld::Resolve(const archive::RestoreTarget& target,
                                                 const std::string& folder) {
  return restore::Resolve(store, folder, target, {MakeKeys()})->resolution;
}

std::vector<archive::RecoveryRange> BackupWorld::Ranges() {
  archive::StoreContents contents = archive::ReadContents(store, kFolder).value();
  CHECK(archive::ExcludeUnusableKeys(store, MakeKeyCheck(), contents).ok());
  return archive::FindRecoveryRanges(contents);
}

}  // namespace quorate::backup
