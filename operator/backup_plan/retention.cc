#include "operator/backup_plan/retention.h"

#include <algorithm>
#include <set>
#include <utility>

#include "backup/contract/contract.h"
#include "operator/api/cluster_identity.h"
#include "operator/backup_plan/scheduled_runs.h"
#include "operator/model/restore_record.h"
#include "operator/model/timeline.h"

namespace quorate::op::backup_plan {
namespace {

using std::chrono::days;
using std::chrono::year_month_day;

bool IsNewer(const Artifact& a, const Artifact& b) {
  if (a.era != b.era) return a.era > b.era;
  if (a.revision != b.revision) return a.revision > b.revision;
  return a.time != b.time ? a.time > b.time : a.name > b.name;
}

// Keeps the newest artifact of each of the `count` newest groups.
template <typename GroupOf>
void KeepNewestOfGroups(const std::vector<Artifact>& newest_first, std::int32_t count,
                        GroupOf group_of, std::vector<bool>& keep) {
  std::set<std::int64_t> seen;
  for (std::size_t i = 0; i < newest_first.size(); ++i) {
    if (static_cast<std::int32_t>(seen.size()) == count) return;
    if (seen.insert(group_of(newest_first[i])).second) keep[i] = true;
  }
}

std::int64_t DayOf(const schedule::TimeZone& zone, Time time) {
  return std::chrono::floor<days>(zone.ToLocal(time)).time_since_epoch().count();
}

// Monday begins the week; 1970-01-01 was a Thursday.
std::int64_t WeekOf(const schedule::TimeZone& zone, Time time) {
  const std::int64_t since_monday = DayOf(zone, time) + 3;
  return since_monday >= 0 ? since_monday / 7 : (since_monday - 6) / 7;
}

std::int64_t MonthOf(const schedule::TimeZone& zone, Time time) {
  const year_month_day date(std::chrono::floor<days>(zone.ToLocal(time)));
  return static_cast<int>(date.year()) * 12 + static_cast<int>(static_cast<unsigned>(date.month()));
}

std::int64_t YearOf(const schedule::TimeZone& zone, Time time) {
  const year_month_day date(std::chrono::floor<days>(zone.ToLocal(time)));
  return static_cast<int>(date.year());
}

bool HasKeepingRules(const api::RetentionSpec& r) {
  return r.keep_last > 0 || r.max_age || r.daily > 0 || r.weekly > 0 || r.monthly > 0 ||
         r.yearly > 0;
}

// Tells for each backup whether a rule keeps it.
std::vector<bool> Kept(const api::RetentionSpec& retention, const std::vector<Artifact>& good,
                       const schedule::TimeZone& zone, Time now) {
  if (!HasKeepingRules(retention)) return std::vector<bool>(good.size(), true);
  std::vector<bool> keep(good.size(), false);
  for (std::size_t i = 0; i < good.size(); ++i) {
    keep[i] = i < static_cast<std::size_t>(std::max(retention.keep_last, 0)) ||
              (retention.max_age && now - good[i].time < *retention.max_age);
  }
  const auto grouped = [&](std::int32_t count, auto group) {
    KeepNewestOfGroups(
        good, count, [&](const Artifact& a) { return group(zone, a.time); }, keep);
  };
  grouped(retention.daily, DayOf);
  grouped(retention.weekly, WeekOf);
  grouped(retention.monthly, MonthOf);
  grouped(retention.yearly, YearOf);
  return keep;
}

// Tells for each backup whether it stays whatever the rules say.
std::vector<bool> Protected(const api::RetentionSpec& retention, const std::vector<Artifact>& good,
                            bool proving) {
  std::vector<bool> firm(good.size(), false);
  const auto at_least = static_cast<std::size_t>(std::max(retention.min_keep, 1));
  for (std::size_t i = 0; i < good.size() && i < at_least; ++i) firm[i] = true;
  for (std::size_t i = good.size(); i-- > 0;) {
    if (good[i].proof != Proof::kAwaited) continue;
    firm[i] = true;
    break;
  }
  const auto proven = std::ranges::find(good, Proof::kRestored, &Artifact::proof);
  if (proven == good.end()) return firm;
  const auto newest = static_cast<std::size_t>(proven - good.begin());
  for (std::size_t i = proving ? 0 : newest; i <= newest; ++i) firm[i] = true;
  return firm;
}

// What stays of some backups: by the rules, and by those that nothing overrides.
struct Stay {
  std::vector<bool> keep;
  std::vector<bool> firm;
};

Stay Judge(const api::RetentionSpec& retention, const std::vector<Artifact>& good,
           const schedule::TimeZone& zone, Time now, bool proving) {
  Stay stay{Kept(retention, good, zone, now), Protected(retention, good, proving)};
  for (std::size_t i = 0; i < good.size(); ++i) stay.keep[i] = stay.keep[i] || stay.firm[i];
  return stay;
}

// What also stays if only those count whose copies are there.
void KeepForSecondStore(const Stay& of_copied, const std::vector<Artifact>& good, Stay& stay) {
  std::size_t next = 0;
  for (std::size_t i = 0; i < good.size(); ++i) {
    if (!good[i].copied) continue;
    stay.keep[i] = stay.keep[i] || of_copied.keep[next];
    stay.firm[i] = stay.firm[i] || of_copied.firm[next];
    ++next;
  }
}

// Gives the oldest ones up until the others take no more than `most` together.
void FitInto(std::int64_t most, const std::vector<Artifact>& good, const std::vector<bool>& firm,
             std::vector<bool>& keep) {
  std::int64_t total = 0;
  for (std::size_t i = 0; i < good.size(); ++i) total += keep[i] ? good[i].stored_bytes : 0;
  for (std::size_t i = good.size(); i-- > 0 && total > most;) {
    if (!keep[i] || firm[i]) continue;
    keep[i] = false;
    total -= good[i].stored_bytes;
  }
}

Artifact ArtifactOf(const api::EtcdBackup& run) {
  Artifact artifact{run.meta.name, run.status.revision, run.status.completion_time.value_or(Time{}),
                    run.status.stored_bytes};
  if (run.spec.verify != api::VerifyMode::kNone && !VerificationResultOf(run))
    artifact.proof = Proof::kAwaited;
  if (VerificationResultOf(run) == false) artifact.proof = Proof::kDamaged;
  if (PassedTestRestore(run)) artifact.proof = Proof::kRestored;
  const auto& copy = run.status.copy;
  artifact.copied =
      !run.spec.copy_store_ref || (copy && copy->phase == api::BackupPhase::kCompleted);
  return artifact;
}

// Clusters that gave way to an earlier state are on record, the newest last; the present one is not
// among them. Each has two eras, because a recovery from a lost quorum also sets the revision back.
std::ptrdiff_t EraOf(const api::EtcdBackup& run, const model::Incarnation& incarnation,
                     std::optional<Time> recovered) {
  const std::vector<std::string>& past = incarnation.past;
  const bool later = recovered && run.status.completion_time >= recovered;
  return 2 * (std::ranges::find(past, run.status.cluster_id) - past.begin()) + (later ? 1 : 0);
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

std::vector<std::string> Expired(const api::RetentionSpec& retention,
                                 std::vector<Artifact> artifacts, const schedule::TimeZone& zone,
                                 Time now, bool proving) {
  const std::optional<std::int64_t> most = retention.max_total_size.Units();
  if (!HasKeepingRules(retention) && !most) return {};
  std::sort(artifacts.begin(), artifacts.end(), IsNewer);
  std::vector<Artifact> good;
  std::ranges::copy_if(artifacts, std::back_inserter(good),
                       [](const Artifact& a) { return a.proof != Proof::kDamaged; });
  Stay stay = Judge(retention, good, zone, now, proving);
  std::vector<Artifact> copied;
  std::ranges::copy_if(good, std::back_inserter(copied), &Artifact::copied);
  if (copied.size() < good.size()) {
    KeepForSecondStore(Judge(retention, copied, zone, now, proving), good, stay);
  }
  if (most) FitInto(*most, good, stay.firm, stay.keep);
  Stay if_all_good = Judge(retention, artifacts, zone, now, proving);
  if (most) FitInto(*most, artifacts, if_all_good.firm, if_all_good.keep);

  std::vector<std::string> expired;
  std::size_t next = good.size();  // the place in `good` of the one looked at last
  for (std::size_t i = artifacts.size(); i-- > 0;) {
    if (artifacts[i].proof != Proof::kDamaged) {
      if (!stay.keep[--next]) expired.push_back(artifacts[i].name);
      continue;
    }
    const auto newer = artifacts.begin() + static_cast<std::ptrdiff_t>(i);
    const bool replaced = std::any_of(
        artifacts.begin(), newer, [](const Artifact& a) { return a.proof == Proof::kRestored; });
    if (replaced && !if_all_good.keep[i]) expired.push_back(artifacts[i].name);
  }
  return expired;
}

std::vector<std::string> ExpiredFailures(std::vector<Artifact> failed, std::int32_t limit) {
  std::sort(failed.begin(), failed.end(), [](const Artifact& a, const Artifact& b) {
    return a.time != b.time ? a.time > b.time : a.name > b.name;
  });
  std::vector<std::string> expired;
  for (std::size_t i = failed.size(); i-- > static_cast<std::size_t>(std::max(limit, 0));) {
    expired.push_back(failed[i].name);
  }
  return expired;
}

std::vector<LetGo> Surplus(const api::EtcdBackupSchedule& schedule, const api::EtcdCluster& cluster,
                           const std::vector<api::EtcdBackup>& runs, const schedule::TimeZone& zone,
                           Time now) {
  if (!IsAvailable(cluster)) return {};
  std::vector<Artifact> good;
  std::vector<Artifact> failed;
  const std::optional<Time> served = LastDueTime(runs);
  const model::Incarnation incarnation = model::IncarnationOf(cluster);
  const std::optional<Time> recovered = model::RecoveredAt(cluster);
  const std::string timeline = model::CurrentTimelineId(cluster);
  const auto eras = 2 * (std::ssize(incarnation.past) + 1);  // EraOf() is less than this
  for (const api::EtcdBackup& run : runs) {
    if (run.meta.deleted || !run.status.completion_time) continue;
    // With a selector, the newest run is the only record that its time was served.
    const bool record = schedule.spec.cluster_selector && served && DueTimeOf(run) == served;
    if (run.status.phase == api::BackupPhase::kFailed && !record) failed.push_back(ArtifactOf(run));
    const bool ours = run.status.phase == api::BackupPhase::kCompleted &&
                      api::HadUid(cluster, run.status.cluster_uid) &&
                      run.spec.deletion_policy == api::Reclaim::kDelete;
    if (!ours) continue;
    good.push_back(ArtifactOf(run));
    const bool current = IsOnTimeline(run, cluster, timeline);
    good.back().era = EraOf(run, incarnation, recovered) + (current ? eras : 0);
    // Revisions of different timelines cannot be compared, so among the older ones only the time
    // counts. Recoveries by operator 0.2.0 have no timeline, and only the last one is on record.
    const bool before_recovery = recovered && run.status.completion_time < recovered;
    if (!current || before_recovery) good.back().revision = 0;
  }
  const auto& proofs = schedule.spec.verification;
  const bool proving = proofs && proofs->mode == api::VerifyMode::kRestore;
  std::vector<LetGo> out;
  for (std::string& name : Expired(schedule.spec.retention, std::move(good), zone, now, proving)) {
    out.push_back({std::move(name), "retention keeps newer ones"});
  }
  for (std::string& name : ExpiredFailures(std::move(failed), schedule.spec.failed_history_limit)) {
    out.push_back({std::move(name), "failedHistoryLimit"});
  }
  return out;
}

}  // namespace quorate::op::backup_plan
