#include "operator/controllers/backup/base_backup.h"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstdint>
#include <string>
#include <tuple>

#include "operator/api/cluster_identity.h"
#include "operator/api/names.h"
#include "operator/api/truncated_name.h"
#include "operator/backup_plan/restorable.h"
#include "operator/backup_plan/run.h"
#include "operator/backup_plan/scheduled_runs.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/backup_record.h"
#include "operator/controllers/backup/second_store_ref.h"
#include "operator/controllers/backup/store_keys.h"
#include "operator/model/abandoned_backups.h"
#include "operator/model/account_record.h"
#include "operator/model/backup_tracking.h"
#include "operator/model/timeline.h"

namespace quorate::op::controllers::backup {
namespace {

using api::BackupPhase;
using api::EtcdBackup;

constexpr std::ptrdiff_t kBaseBackupsMax = 5;
// The pause after a base backup that failed, or that the archive does not continue.
constexpr std::chrono::minutes kBaseBackupPause{10};
// If a timeline older than this has no backups, the user has deleted them on purpose.
constexpr std::chrono::hours kNewTimelineAge{24};
// The archiver looks for new backups every ten seconds, and the clocks of nodes differ.
constexpr std::chrono::seconds kArchiverNoticesWithin{30};

constexpr std::chrono::minutes kAccountsPause{15};
// If the archive fails after a base backup too, more of them are unlikely to help.
constexpr std::chrono::hours kArchiveProblemPause{24};
// Longer than a week, so that a weekly schedule with a short keepFor needs no renewal.
constexpr std::chrono::days kRenewalAgeMin{8};

using backup_plan::IsRestorable;

bool IsForAccounts(const EtcdBackup& backup) {
  return backup.meta.annotations.contains(kAnnotationForAccounts);
}

// An obstacle can be removed again, so such a backup is no waste.
bool MayBeRestored(const EtcdBackup& backup) {
  return IsRestorable(backup) || backup.status.obstacle;
}

// The cluster's backups, newest first. One that has not begun has no cluster UID yet.
std::vector<EtcdBackup> NewestFirst(const BaseBackupInput& input) {
  std::vector<EtcdBackup> backups = input.backups;
  std::erase_if(backups, [&](const EtcdBackup& backup) {
    const std::string& uid = backup.status.cluster_uid;
    if (backup.meta.deleted) return true;
    return !uid.empty() && !api::HadUid(input.cluster, uid) &&
           !model::InheritedUids(input.cluster, backup.spec.store_ref.name, input.backups)
                .contains(uid);
  });
  const auto order = [&](const EtcdBackup& backup) {
    // The clock of an earlier cluster's site may have been ahead.
    const std::string& uid = backup.status.cluster_uid;
    return std::tuple(uid.empty() || uid == input.cluster.meta.uid,
                      backup.status.completion_time.value_or(input.now), backup.meta.name);
  };
  std::ranges::sort(backups, [&](const auto& a, const auto& b) { return order(a) > order(b); });
  return backups;
}

// Whether it holds, or is going to hold, the current timeline in the cluster's current folder.
bool IsOfCurrentTimeline(const EtcdBackup& backup, const api::EtcdCluster& cluster) {
  const api::BackupStatus& status = backup.status;
  if (!status.cluster_uid.empty() && status.cluster_uid != cluster.meta.uid) return false;
  return !status.completion_time || status.completion_time > model::BranchTimeOf(cluster);
}

bool IsActive(const api::EtcdBackupSchedule& schedule) {
  return !schedule.spec.suspend && !schedule.meta.deleted;
}

bool Exists(const BaseBackupInput& input, const std::optional<api::LocalRef>& store) {
  const auto is_named = [&](const auto& one) { return one.meta.name == store->name; };
  return store && std::ranges::any_of(input.stores, is_named);
}

std::optional<api::LocalRef> StoreForBase(const BaseBackupInput& input,
                                          const std::vector<EtcdBackup>& newest_first) {
  const api::EtcdCluster& cluster = input.cluster;
  if (cluster.spec.archive) return cluster.spec.archive->store_ref;
  const auto newest = std::ranges::find_if(newest_first, MayBeRestored);
  if (newest != newest_first.end()) return newest->spec.store_ref;
  const auto schedule = std::ranges::find_if(input.schedules, IsActive);
  if (schedule != input.schedules.end()) return schedule->spec.store_ref;
  // Otherwise a moved cluster would have only the final backup in the folder of its source.
  const auto& bootstrap = cluster.spec.bootstrap;
  if (!bootstrap || bootstrap->handover.empty() || !bootstrap->restore) return std::nullopt;
  const std::optional<api::LocalRef>& store = bootstrap->restore->store_ref;
  return Exists(input, store) ? store : std::nullopt;
}

// `current`: the backups of the current timeline in the store, newest first.
bool NeedsBase(const BaseBackupInput& input, const std::vector<EtcdBackup>& current) {
  const auto newest = std::ranges::find_if(current, IsRestorable);
  if (input.archive_lacked_base) {
    return newest == current.end() ||
           *newest->status.completion_time + kArchiverNoticesWithin < *input.archive_lacked_base;
  }
  const auto branched = model::BranchTimeOf(input.cluster);
  return newest == current.end() && branched && input.now - *branched < kNewTimelineAge;
}

bool HasStoreChanged(const BaseBackupInput& input, const EtcdBackup& newest) {
  return std::ranges::any_of(input.stores, [&](const api::EtcdBackupStore& store) {
    const bool is_usable = store.status.observed_generation == store.meta.generation &&
                           status::IsTrue(store.status.conditions, "Ready");
    const auto stored = backup_plan::StoredWith(newest, store);
    return store.meta.name == newest.spec.store_ref.name && is_usable && stored &&
           *stored != SettingsOf(store);
  });
}

bool HasArchiveFailed(const BaseBackupInput& input, const std::vector<EtcdBackup>& current) {
  const auto tested = std::ranges::find_if(current, [](const EtcdBackup& backup) {
    return backup.status.phase == BackupPhase::kCompleted &&
           backup.spec.verify == api::VerifyMode::kRestore;
  });
  const auto has_failed = [](const EtcdBackup& backup) {
    return backup.status.renewal && !backup.status.renewal->archive_problem.empty();
  };
  if (tested == current.end() || !has_failed(*tested)) return false;
  return std::none_of(tested + 1, current.end(), has_failed) ||
         tested->status.completion_time < input.now - kArchiveProblemPause;
}

bool HaveAccountsChanged(const BaseBackupInput& input, const EtcdBackup& newest) {
  // Times are whole seconds, so the new backup must start in a later one than the change.
  const auto changed = model::AccountRecordOf(input.cluster).changed;
  if (!changed || changed < newest.status.start_time || *changed >= input.now) return false;
  return !IsForAccounts(newest) || newest.status.completion_time <= input.now - kAccountsPause;
}

bool IsCopied(const EtcdBackup& backup) {
  return backup.status.copy && backup.status.copy->phase == BackupPhase::kCompleted;
}

// What a backup does for the copy of the archive. It replaces no backup that does more. A base
// backup counts before it is copied, so that an outage of the second store causes no further ones.
enum class CopyRank : std::uint8_t { kNone, kUncopiedBase, kCopied };

CopyRank CopyRankOf(const EtcdBackup& backup, const api::EtcdCluster& cluster) {
  const auto& archive = cluster.spec.archive;
  if (!archive || !archive->copy_store_ref || backup.spec.copy_store_ref != archive->copy_store_ref)
    return CopyRank::kNone;
  if (IsCopied(backup)) return CopyRank::kCopied;
  return model::IsBaseBackup(backup) ? CopyRank::kUncopiedBase : CopyRank::kNone;
}

// Only the first store's data is verified. If that was damaged later, the copy may be intact.
bool MayHaveIntactCopy(const EtcdBackup& backup, const api::EtcdCluster& cluster) {
  const bool was_damaged_later = backup.status.renewal || backup.status.damage_reported_time;
  return was_damaged_later && CopyRankOf(backup, cluster) == CopyRank::kCopied;
}

// Whether the archive's second store has no backup to start from, and none is on its way.
bool CopyNeedsBase(const BaseBackupInput& input, const std::vector<EtcdBackup>& current) {
  const auto& archive = input.cluster.spec.archive;
  if (!archive || !Exists(input, archive->copy_store_ref)) return false;
  return std::ranges::none_of(current, [&](const EtcdBackup& backup) {
    if (backup.spec.copy_store_ref != archive->copy_store_ref) return false;
    const auto& completed = backup.status.completion_time;
    if (!completed) return true;
    if (model::IsBaseBackup(backup) && input.now - *completed < kArchiveProblemPause) return true;
    if (backup.status.revision + 1 < input.archive_first_revision) return false;
    return MayBeRestored(backup) && (IsCopied(backup) || !backup_plan::IsCopyFinished(backup));
  });
}

// The archive keeps every change since the newest backup before the window. If no schedule keeps a
// backup for as long as the window, only a new base backup can take over from that one.
bool HoldsExpiredChanges(const BaseBackupInput& input, const std::vector<EtcdBackup>& in_store) {
  const api::Duration keep_for = input.cluster.spec.archive.value().keep_for;
  for (const EtcdBackup& backup : in_store) {
    const auto age = input.now - backup.status.completion_time.value_or(input.now);
    if (IsRestorable(backup) && age >= keep_for)
      return age >= 2 * keep_for && age >= kRenewalAgeMin;
    const bool is_successor = model::IsBaseBackup(backup) && !IsForAccounts(backup);
    if (is_successor && (IsRestorable(backup) || age < kArchiveProblemPause)) return false;
  }
  return false;
}

bool NeedsRenewal(const BaseBackupInput& input, const std::vector<EtcdBackup>& current) {
  if (!input.cluster.spec.archive) return false;
  std::vector<EtcdBackup> copies = current;
  std::erase_if(copies, [&](const EtcdBackup& backup) {
    return CopyRankOf(backup, input.cluster) == CopyRank::kNone;
  });
  return HoldsExpiredChanges(input, current) || HoldsExpiredChanges(input, copies);
}

bool MustWait(const BaseBackupInput& input, const std::vector<EtcdBackup>& current) {
  int recent = 0;
  for (const EtcdBackup& backup : current) {
    if (backup.status.phase == BackupPhase::kRunning) return true;
    if (!model::IsBaseBackup(backup)) continue;
    if (!backup.status.completion_time) return true;
    if (input.now - *backup.status.completion_time >= kBaseBackupPause) continue;
    // The first one of a timeline may precede the archiver's start, so a second follows at once.
    if (!MayBeRestored(backup) || ++recent == 2) return true;
  }
  return false;
}

// The name contains the minute, so that a reconcile with a stale cache does not create a second
// one.
EtcdBackup MakeBaseBackup(const BaseBackupInput& input, const api::LocalRef& store,
                          const std::vector<EtcdBackup>& newest_first) {
  const api::EtcdCluster& cluster = input.cluster;
  std::string minute = api::FormatTime(input.now);
  minute.erase(minute.rfind(':'));
  std::erase_if(minute, [](unsigned char c) { return std::isdigit(c) == 0; });
  EtcdBackup backup;
  backup.meta.name =
      api::TruncatedName(cluster.meta.name + "-base-" + minute, api::kBackupNameBytesMax);
  backup.meta.namespace_name = cluster.meta.namespace_name;
  backup.meta.labels = {{std::string(api::kLabelManagedBy), std::string(api::kManagedBy)},
                        {std::string(model::kLabelBaseBackup), cluster.meta.name}};
  backup.spec.cluster_ref.name = cluster.meta.name;
  backup.spec.store_ref = store;
  const auto second = SecondStoreOf(cluster, store, input.schedules, newest_first);
  const bool is_archived_there = cluster.spec.archive && cluster.spec.archive->copy_store_ref;
  if (is_archived_there || Exists(input, second)) backup.spec.copy_store_ref = second;
  backup.spec.verify = api::VerifyMode::kRestore;
  backup.spec.deletion_policy = api::Reclaim::kDelete;
  return backup;
}

std::vector<EtcdBackup> FindExpiredBases(const BaseBackupInput& input,
                                         const std::vector<EtcdBackup>& newest_first) {
  const auto& archive = input.cluster.spec.archive;
  const auto window_start = input.now - (archive ? archive->keep_for : api::Duration(0));
  const auto source = model::HistoryOf(input.cluster).last_restore.source;
  std::vector<EtcdBackup> expired;
  for (auto at = newest_first.begin(); at != newest_first.end(); ++at) {
    if (!model::IsBaseBackup(*at) || !at->status.completion_time) continue;
    if (source && model::IsSource(*at, *source)) continue;
    const auto can_replace = [&](const EtcdBackup& newer) {
      return IsRestorable(newer) &&
             CopyRankOf(newer, input.cluster) >= CopyRankOf(*at, input.cluster);
    };
    const auto is_good_base = [&](const EtcdBackup& newer) {
      return model::IsBaseBackup(newer) && can_replace(newer) &&
             (IsForAccounts(*at) || !IsForAccounts(newer));
    };
    const auto covers_window = [&](const EtcdBackup& newer) {
      // The newest verified or copied backup stays until its successor is verified or copied too.
      const bool is_as_good =
          (backup_plan::PassedTestRestore(newer) || !backup_plan::PassedTestRestore(*at)) &&
          (IsCopied(newer) || !IsCopied(*at) || !newer.spec.copy_store_ref);
      return can_replace(newer) && (!model::IsBaseBackup(newer) || is_as_good) &&
             newer.spec.store_ref == at->spec.store_ref &&
             *newer.status.completion_time <= window_start;
    };
    const auto begin = newest_first.begin();
    const bool starts_window = archive && at->spec.store_ref == archive->store_ref &&
                               *at->status.completion_time <= window_start;
    const bool is_displaced =
        !starts_window && std::count_if(begin, at, is_good_base) >= kBaseBackupsMax;
    const bool superseded = MayBeRestored(*at) || MayHaveIntactCopy(*at, input.cluster)
                                ? is_displaced || std::any_of(begin, at, covers_window)
                                : std::any_of(begin, at, model::IsBaseBackup);
    if (superseded) expired.push_back(*at);
  }
  return expired;
}

}  // namespace

BaseBackupDecision DecideBaseBackups(const BaseBackupInput& input) {
  const std::vector<EtcdBackup> backups = NewestFirst(input);
  BaseBackupDecision decision;
  decision.expired = FindExpiredBases(input, backups);
  const auto store = StoreForBase(input, backups);
  if (!store) return decision;
  std::vector<EtcdBackup> current = backups;
  std::erase_if(current, [&](const EtcdBackup& backup) {
    return backup.spec.store_ref != *store || !IsOfCurrentTimeline(backup, input.cluster);
  });
  if (MustWait(input, current)) return decision;
  if (NeedsBase(input, current)) {
    decision.create = MakeBaseBackup(input, *store, backups);
    return decision;
  }
  const auto newest = std::ranges::find_if(current, MayBeRestored);
  if (newest == current.end()) return decision;
  decision.is_for_copy = CopyNeedsBase(input, current);
  const bool is_outdated =
      decision.is_for_copy || HasStoreChanged(input, *newest) || HasArchiveFailed(input, current);
  decision.is_renewal = !is_outdated && NeedsRenewal(input, current);
  const bool is_for_accounts = !is_outdated && !decision.is_renewal;
  if (is_for_accounts && !HaveAccountsChanged(input, *newest)) return decision;
  EtcdBackup& backup = decision.create.emplace(MakeBaseBackup(input, *store, backups));
  if (is_for_accounts) backup.meta.annotations[kAnnotationForAccounts] = "true";
  decision.can_wait = true;
  return decision;
}

}  // namespace quorate::op::controllers::backup
