#include "operator/backup_plan/retention.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "backup/contract/contract.h"
#include "operator/api/cluster_identity.h"
#include "operator/backup_plan/scheduled_runs.h"
#include "operator/model/backup_tracking.h"
#include "operator/model/restore_record.h"
#include "operator/model/timeline.h"

namespace quorate::op::backup_plan {
namespace {

using backup::retention::Backup;
using backup::retention::Verification;

Backup ToRetentionBackup(const api::EtcdBackup& run) {
  Backup out{run.meta.name, run.status.revision, run.status.completion_time.value_or(Time{}),
             run.status.stored_bytes};
  if (run.spec.verify != api::VerifyMode::kNone && !VerificationResultOf(run)) {
    out.verification = Verification::kPending;
  }
  if (VerificationResultOf(run) == false) out.verification = Verification::kDamaged;
  if (PassedTestRestore(run)) out.verification = Verification::kRestored;
  const auto& copy = run.status.copy;
  out.copied = !run.spec.copy_store_ref || (copy && copy->phase == api::BackupPhase::kCompleted);
  return out;
}

// The sources of restores come first, in the order of their timelines. Then come the cluster IDs
// that restores have replaced, which are on record, newest last. A re-created cluster may not know
// the oldest ones. Each ID has two eras, because a quorum recovery also sets the revision back.
std::ptrdiff_t EraOf(const api::EtcdBackup& run, const api::EtcdCluster& cluster,
                     const model::History& history) {
  const std::vector<std::string>& past = history.last_restore.past;
  const std::vector<model::Timeline>& timelines = history.timelines;
  const std::string& id = run.status.cluster_id;
  const auto found = std::ranges::find(past, id);
  const std::string current = model::RecordedClusterId(cluster, history);
  if (found == past.end() && !current.empty() && id != current) {
    // The source of a restore is later than its own ancestors, whatever their clocks said. Only
    // its first use shows that: a later restore may have gone back to it, and may have been undone.
    const auto first = std::ranges::find(timelines, id, &model::Timeline::source_cluster);
    return id.empty() || first == timelines.end() ? 0 : first - timelines.begin() + 1;
  }
  const bool later = history.recovered_at && run.status.completion_time >= history.recovered_at;
  return std::ssize(timelines) + 2 * (found - past.begin() + 1) + (later ? 1 : 0);
}

// Whether the backup may have writes that the cluster lacks, and that the user has not given up.
bool MayBeOfOtherCopy(const api::EtcdBackup& run, const api::EtcdBackupSchedule& schedule,
                      const api::EtcdCluster& cluster, const model::PositionRecord& position) {
  if (run.status.cluster_uid == cluster.meta.uid) return false;
  const model::Comparison& comparison = position.comparison;
  // A store that the schedule no longer names is never compared.
  const bool awaits_comparison =
      position.origin.kind == backup_contract::kOriginVolumes &&
      run.spec.store_ref == schedule.spec.store_ref &&
      std::ranges::count(comparison.stores, run.spec.store_ref.name) == 0;
  return awaits_comparison || !comparison.others.empty();
}

// A cluster that was re-created with a new UID may run on older volumes, so that forks history too.
bool IsOnTimeline(const api::EtcdBackup& run, const api::EtcdCluster& cluster,
                  const std::string& timeline) {
  const std::string& own = run.status.timeline;
  return run.status.cluster_uid == cluster.meta.uid &&
         (own.empty() ? backup_contract::kInitialTimeline : own) == timeline;
}

bool IsAvailable(const api::EtcdCluster& cluster) {
  const auto& conditions = cluster.status.conditions;
  const auto it = std::ranges::find(conditions, "Available", &api::Condition::type);
  return it != conditions.end() && it->status == api::ConditionStatus::kTrue;
}

}  // namespace

std::vector<std::string> Expired(const api::RetentionSpec& spec, std::vector<Backup> backups,
                                 const schedule::TimeZone& zone, Time now, bool verifying) {
  const auto count = [](std::int32_t value) {
    return static_cast<std::size_t>(std::max(value, 0));
  };
  const auto local_day = [&zone](Time time) {
    return std::chrono::local_days(
        std::chrono::floor<std::chrono::days>(zone.ToLocal(time)).time_since_epoch());
  };
  backup::retention::Policy policy{.keep_last = count(spec.keep_last),
                                   .daily = count(spec.daily),
                                   .weekly = count(spec.weekly),
                                   .monthly = count(spec.monthly),
                                   .yearly = count(spec.yearly),
                                   .local_day = local_day,
                                   .min_keep = count(spec.min_keep),
                                   .max_total_bytes = spec.max_total_size.Units(),
                                   .verifying = verifying};
  // Ages are whole seconds, so rounding up keeps the same backups.
  if (spec.max_age) policy.max_age = std::chrono::ceil<std::chrono::seconds>(*spec.max_age);
  return backup::retention::Expired(policy, std::move(backups), now);
}

std::vector<std::string> ExpiredFailures(std::vector<Backup> failed, std::int32_t limit) {
  std::sort(failed.begin(), failed.end(), [](const Backup& a, const Backup& b) {
    return a.time != b.time ? a.time > b.time : a.name > b.name;
  });
  std::vector<std::string> expired;
  for (std::size_t i = failed.size(); i-- > static_cast<std::size_t>(std::max(limit, 0));) {
    expired.push_back(failed[i].name);
  }
  return expired;
}

std::vector<ExpiredRun> Surplus(const api::EtcdBackupSchedule& schedule,
                                const api::EtcdCluster& cluster,
                                const std::vector<api::EtcdBackup>& runs,
                                const schedule::TimeZone& zone, Time now) {
  if (!IsAvailable(cluster)) return {};
  const auto& verification = schedule.spec.verification;
  const bool verifying = verification && verification->mode == api::VerifyMode::kRestore;
  std::vector<Backup> good;
  std::vector<Backup> failed;
  const std::optional<Time> served = LastDueTime(runs);
  const model::History history = model::HistoryOf(cluster);
  const std::optional<Time> recovered = history.recovered_at;
  const std::string timeline = model::CurrentTimelineId(history);
  // EraOf() is less than this.
  const auto eras = std::ssize(history.timelines) + 2 * (std::ssize(history.last_restore.past) + 2);
  std::map<std::string, std::set<std::string>> inherited;  // by store
  for (const api::EtcdBackup& run : runs) {
    const std::string& store = run.spec.store_ref.name;
    if (!inherited.contains(store)) inherited[store] = model::InheritedUids(cluster, store, runs);
  }
  for (const api::EtcdBackup& run : runs) {
    if (run.meta.deleted || !run.status.completion_time) continue;
    // With a selector, the newest run is the only record that its time was served.
    const bool record = schedule.spec.cluster_selector && served && DueTimeOf(run) == served;
    if (run.status.phase == api::BackupPhase::kFailed && !record)
      failed.push_back(ToRetentionBackup(run));
    const std::string& uid = run.status.cluster_uid;
    const bool ours =
        run.status.phase == api::BackupPhase::kCompleted &&
        (api::HadUid(cluster, uid) || inherited[run.spec.store_ref.name].contains(uid)) &&
        run.spec.deletion_policy == api::Reclaim::kDelete;
    if (!ours || MayBeOfOtherCopy(run, schedule, cluster, history.position)) continue;
    good.push_back(ToRetentionBackup(run));
    // Without test restores, a backup that counts as damaged would never expire.
    if (run.status.obstacle)
      good.back().verification = verifying ? Verification::kDamaged : Backup{}.verification;
    const bool current = IsOnTimeline(run, cluster, timeline);
    good.back().era = EraOf(run, cluster, history) + (current ? eras : 0);
    // Revisions of different timelines cannot be compared, so among the older ones only the time
    // counts. Recoveries by operator 0.2.0 have no timeline, and only the last one is on record.
    const bool before_recovery = recovered && run.status.completion_time < recovered;
    if (!current || before_recovery) good.back().revision = 0;
  }
  std::vector<ExpiredRun> out;
  for (std::string& name :
       Expired(schedule.spec.retention, std::move(good), zone, now, verifying)) {
    out.push_back({std::move(name), "retention keeps newer ones"});
  }
  for (std::string& name : ExpiredFailures(std::move(failed), schedule.spec.failed_history_limit)) {
    out.push_back({std::move(name), "failedHistoryLimit"});
  }
  return out;
}

}  // namespace quorate::op::backup_plan
