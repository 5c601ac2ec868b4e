#include "operator/controllers/backup/archive_summary.h"

#include <algorithm>

#include "backup/contract/contract.h"
#include "foundation/base/check.h"
#include "foundation/base/json_text.h"
#include "operator/api/names.h"
#include "operator/backup_plan/restorable.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/archive_pod.h"
#include "operator/controllers/backup/archive_reports.h"
#include "operator/controllers/backup/job_pod.h"
#include "operator/model/restore_record.h"
#include "operator/model/timeline.h"

namespace quorate::op::controllers::backup {

namespace contract = backup_contract;

namespace {

using kube::Json;

// How far the archive may lag before that is a problem. The pod is polled regularly, and
// re-created once a day.
constexpr std::chrono::minutes kArchiveLagMax{5};
// The same, by the archiver's own clock, while it reports an error or revisions that it lacks.
constexpr std::chrono::seconds kArchiveKnownLagMax{30};
constexpr std::chrono::minutes kClockAheadMax{1};  // of the node that the archive runs on
constexpr std::chrono::minutes kCurrentLagMax{2};  // allows for the time between two polls
constexpr std::chrono::minutes kWrittenMaxAge{10};
constexpr std::chrono::minutes kCopyLagMax{15};  // while the second store has a problem

// The oldest full backup that the archive continues without a gap. A restored cluster has a new ID,
// and its archive does not continue the backups from before the restore. `is_there` says whether
// the relevant store has the backup.
template <typename Predicate>
const api::EtcdBackup* FirstBase(const std::vector<api::EtcdBackup>& backups,
                                 const api::EtcdCluster& cluster, const Json& report,
                                 const Predicate& is_there) {
  const std::int64_t first_revision =
      kube::Number(report, contract::Pointer(contract::kFirstRevisionField));
  const std::string id = kube::Text(report, contract::Pointer(contract::kClusterIdField));
  const std::optional<api::Time> branched = model::BranchTimeOf(cluster);
  const api::EtcdBackup* first = nullptr;
  for (const api::EtcdBackup& backup : backups) {
    const api::BackupStatus& status = backup.status;
    // A new timeline may use the revisions of the one before it again.
    if (branched && status.completion_time < branched) continue;
    const bool usable = backup_plan::IsRestorable(backup) &&
                        status.cluster_uid == cluster.meta.uid &&
                        (status.cluster_id == id || status.cluster_id.empty() || id.empty()) &&
                        is_there(backup) && status.revision + 1 >= first_revision;
    if (usable && (first == nullptr || status.revision < first->status.revision)) first = &backup;
  }
  return first;
}

// Whether the archiver itself says that it is falling behind.
bool ReportsLag(const Json& report, api::Duration interval) {
  const Json* const lag = kube::Find(report, contract::Pointer(contract::kLagSecondsField));
  const bool behind = !kube::Text(report, contract::Pointer(contract::kProblemField)).empty() ||
                      kube::Number(report, contract::Pointer(contract::kClusterRevisionField)) >
                          kube::Number(report, contract::Pointer(contract::kRevisionField));
  return behind && lag != nullptr && lag->is_number() &&
         std::chrono::duration<double>(lag->get<double>()) > interval + kArchiveKnownLagMax;
}

// False for the report of a pod that has not been replaced since a restore or a recovery.
bool FollowsCurrentTimeline(const Json& report, const api::EtcdCluster& cluster) {
  const std::string timeline = kube::Text(report, contract::Pointer(contract::kTimelineField));
  return kube::Text(report, contract::Pointer(contract::kClusterIdField)) ==
             model::RecordedClusterId(cluster) &&
         (timeline.empty() || timeline == model::CurrentTimelineId(cluster));
}

// An archiver that reports ranges has read the store, so they override what the EtcdBackups
// suggest. For the range that it is extending, the rest of the report has a more recent end.
void UseNewestRange(const Json& report, bool has_base, ArchiveSummary& summary) {
  const Json* const ranges = kube::Find(report, contract::Pointer(contract::kRangesField));
  if (ranges == nullptr || !ranges->is_array()) return;
  summary.first.reset();
  if (ranges->empty()) return;
  const Json& range = ranges->back();
  const auto from =
      api::ParsePreciseTime(kube::Text(range, contract::Pointer(contract::kFromField)));
  if (from) summary.first = std::chrono::ceil<std::chrono::seconds>(*from);
  const std::string timeline = contract::Pointer(contract::kTimelineField);
  if (has_base && kube::Text(range, timeline) == kube::Text(report, timeline)) return;
  summary.latest = api::ParseTime(kube::Text(range, contract::Pointer(contract::kUntilField)));
  summary.revision = kube::Number(range, contract::Pointer(contract::kLastRevisionField));
}

std::string ArchiveProblemOf(const ArchiveSummary& summary, const Json& report, bool has_base,
                             api::Time now, const api::EtcdCluster& cluster) {
  const std::string why = kube::Text(report, contract::Pointer(contract::kProblemField));
  if (summary.ahead && !why.empty()) return "the archive is not advancing: " + why;
  if (!summary.latest) {
    return why.empty() ? "the archive has stored nothing yet"
                       : "the archiver cannot store new revisions: " + why;
  }
  const api::Duration interval = cluster.spec.archive->interval;
  if (now - *summary.latest > kArchiveLagMax + interval || ReportsLag(report, interval)) {
    return "the archive ends at " + api::FormatTime(*summary.latest) +
           (why.empty() ? "; see the log of pod " + ArchivePodName(cluster.meta.name) : ": " + why);
  }
  if (has_base) return {};
  return "there is no base backup for the archive, which starts at revision " +
         std::to_string(kube::Number(report, contract::Pointer(contract::kFirstRevisionField))) +
         "; the operator is taking one in EtcdBackupStore " + cluster.spec.archive->store_ref.name;
}

// Sets summary.copied. Returns what is wrong with the copy in the second store, as a sentence.
std::string SummarizeCopy(const api::EtcdCluster& cluster, const Json& pod, const Json& report,
                          const std::vector<api::EtcdBackup>& backups, api::Time now,
                          ArchiveSummary& summary) {
  const auto& second = cluster.spec.archive->copy_store_ref;
  if (!second) return {};
  summary.copied = cluster.status.backup.latest_copied_time;
  // A pod from before the spec changed is about to be replaced.
  if (kube::Annotation(pod, kAnnotationArchiveCopy) != second->name) return {};
  const std::string name = "EtcdBackupStore " + second->name;
  const Json* const copy = kube::Find(report, contract::Pointer(contract::kCopyField));
  if (copy == nullptr) {
    return "the archive is not copied to " + name +
           ": see the events of the cluster, or update its spec.version";
  }
  const auto until =
      api::ParseTime(kube::Text(*copy, contract::Pointer(contract::kCompleteUntilField)));
  if (until) summary.copied = std::min(*until, now);
  const std::string why = kube::Text(*copy, contract::Pointer(contract::kProblemField));
  if (!why.empty() && (!until || now - *until > kCopyLagMax)) {
    return "the copy of the archive in " + name +
           (until ? " ends at " + api::FormatTime(*until) : " has not started") + ": " + why +
           "; if you have changed the store's Secret, delete pod " +
           ArchivePodName(cluster.meta.name);
  }
  if (const std::string damaged = kube::Text(*copy, contract::Pointer(contract::kDamagedField));
      !damaged.empty()) {
    return "the copy of the archive in " + name + " is incomplete: " + damaged +
           "; take a new full backup";
  }
  const auto is_copied = [&](const api::EtcdBackup& backup) {
    return backup.spec.copy_store_ref == second && backup.status.copy &&
           backup.status.copy->phase == api::BackupPhase::kCompleted;
  };
  if (FirstBase(backups, cluster, report, is_copied) != nullptr) return {};
  summary.copied.reset();
  return "there is no base backup in " + name +
         " for the copy of the archive; the operator takes one, at most once a day";
}

// After a restore or a recovery, the archiver needs some time to reach the new members, and the new
// timeline to get its base backup.
bool IsStartingTimeline(const api::EtcdCluster& cluster, api::Time now) {
  const auto branched = model::BranchTimeOf(cluster);
  return branched && *branched <= now + kClockAheadMax && now - *branched <= kArchiveLagMax;
}

bool HasBeenAvailableSince(const api::EtcdCluster& cluster, api::Time since) {
  const api::Condition* available = status::FindCondition(cluster.status.conditions, "Available");
  return available != nullptr && available->status == api::ConditionStatus::kTrue &&
         available->last_transition < since;
}

// Whether the archiver has reached the new timeline, and has been failing on it for too long.
bool FailsOnNewTimeline(const Json& report, const api::EtcdCluster& cluster, api::Time now) {
  const api::Duration interval = cluster.spec.archive->interval;
  const api::Time since =
      now - std::chrono::floor<std::chrono::seconds>(interval) - kArchiveKnownLagMax;
  if (kube::Text(report, contract::Pointer(contract::kProblemField)).empty()) return false;
  if (model::BranchTimeOf(cluster) >= since) return false;
  if (FollowsCurrentTimeline(report, cluster) && ReportsLag(report, interval)) return true;
  // An archiver that has never reached its store knows neither a timeline nor a lag.
  return kube::Text(report, contract::Pointer(contract::kCompleteUntilField)).empty() &&
         HasBeenAvailableSince(cluster, since);
}

bool HadTimeToStart(const Json& pod, api::Time now) {
  const auto created = api::ParseTime(kube::Text(pod, "/metadata/creationTimestamp"));
  return created && now - *created > kArchiveLagMax;
}

// A new pod or a new operator gets time to start, but does not clear a problem that way.
bool HasKnownProblem(const api::EtcdCluster& cluster) {
  const api::Condition* healthy = status::FindCondition(cluster.status.conditions, "BackupHealthy");
  return healthy != nullptr && healthy->status == api::ConditionStatus::kFalse &&
         healthy->reason != kArchiveBlocked;
}

// Whether an archiver without a report has had enough time to start. A pod that fails is
// re-created, so its age is not enough.
bool IsOverdue(const api::EtcdCluster& cluster, const Json* pod, api::Time now,
               std::optional<api::Time> enabled) {
  if (HasKnownProblem(cluster)) return true;
  if (pod == nullptr) return false;
  if (HadTimeToStart(*pod, now)) return true;
  const api::Time since = now - kArchiveLagMax;
  return enabled && *enabled < since && HasBeenAvailableSince(cluster, since);
}

// The time as of which a report is judged. Until a new operator has polled the pod, it has only the
// report in the pod's annotations, whose age is no sign of a problem.
api::Time TimeToJudgeAt(const api::EtcdCluster& cluster, std::optional<api::Time> asked,
                        api::Time now, std::optional<api::Time> enabled) {
  if (!asked || !enabled || HasKnownProblem(cluster)) return now;
  const bool awaits_poll = *asked < *enabled && now - *enabled <= kCurrentLagMax &&
                           now - *asked <= kWrittenMaxAge + kCurrentLagMax;
  return awaits_poll ? *asked : now;
}

// The problem while there is no report. A hibernated or new cluster has no archive that could lag.
std::string WhySilent(const api::EtcdCluster& cluster, api::Time now) {
  const auto& latest = cluster.status.backup.latest_recoverable_time;
  const auto since = std::max(latest ? latest : cluster.meta.created, model::BranchTimeOf(cluster));
  // KeepRecentStatus() lets the end of a current archive lag in the status.
  const auto allowed =
      cluster.status.backup.archive_current ? kWrittenMaxAge + kArchiveLagMax : kArchiveLagMax;
  if (cluster.spec.replicas == 0 || !since || now - *since <= allowed) return {};
  return "the archiver has not been running since " + api::FormatTime(*since) +
         "; see the events of the cluster and the log of pod " + ArchivePodName(cluster.meta.name);
}

std::string DescribeUnreached(const Json& pod) {
  return "pod " + kube::Name(pod) + " is running, but the operator cannot connect to its port " +
         std::to_string(api::kMetricsPort) +
         ", so the recovery window is not known; check NetworkPolicies and the service mesh";
}

}  // namespace

std::optional<api::Time> UnreachedSince(const Json& pod, api::Time now) {
  constexpr std::chrono::seconds kFirstReportWithin{30};
  const Json* status = JobContainerStatus(pod);
  const auto started =
      api::ParseTime(status ? kube::Text(*status, "/state/running/startedAt") : "");
  if (!started || kube::IsDeleting(pod)) return std::nullopt;
  const auto asked = api::ParseTime(kube::Annotation(pod, kAnnotationArchiveAsked));
  // After a restart of the operator, only the report on the pod is known.
  const api::Time due =
      asked ? *asked + kWrittenMaxAge + kCurrentLagMax : *started + kFirstReportWithin;
  return due <= now ? std::optional(due) : std::nullopt;
}

ArchiveSummary SummarizeArchive(const api::EtcdCluster& cluster, const Json* pod,
                                const std::vector<api::EtcdBackup>& backups, api::Time now,
                                std::optional<api::Time> enabled) {
  CHECK(cluster.spec.archive.has_value());
  ArchiveSummary summary;
  // Until a new pod has reported, the status keeps the values of the previous pod.
  const api::LastBackupStatus& before = cluster.status.backup;
  const std::string text = pod == nullptr ? "" : kube::Annotation(*pod, kAnnotationArchive);
  const Json report = ParseJson(text);
  if (!report.is_object()) {
    summary.first = before.first_recoverable_time;
    summary.latest = before.latest_recoverable_time;
    summary.revision = before.archived_revision;
    if (cluster.spec.archive->copy_store_ref) summary.copied = before.latest_copied_time;
    summary.overdue = IsOverdue(cluster, pod, now, enabled);
    const bool is_new =
        !summary.latest && !summary.overdue && enabled && now - *enabled <= kArchiveLagMax;
    if (pod != nullptr && UnreachedSince(*pod, now)) {
      summary.problem = DescribeUnreached(*pod);
    } else if (!is_new) {
      summary.problem = WhySilent(cluster, now);
    }
    return summary;
  }
  summary.is_reported = true;
  summary.revision = kube::Number(report, contract::Pointer(contract::kRevisionField));
  summary.latest =
      api::ParseTime(kube::Text(report, contract::Pointer(contract::kCompleteUntilField)));
  summary.overdue = HasKnownProblem(cluster) || (!summary.latest && HadTimeToStart(*pod, now));
  // The archiver's clock was ahead. Until real time has caught up, the archive's timestamps do not
  // show whether it lags. It does not if it has the newest revision or reports no problem.
  if (summary.latest && *summary.latest > now + kClockAheadMax) {
    summary.ahead = true;
    summary.latest = now;
  }
  const auto is_stored = [&](const api::EtcdBackup& backup) {
    return backup.spec.store_ref == cluster.spec.archive->store_ref;
  };
  const api::EtcdBackup* const base = FirstBase(backups, cluster, report, is_stored);
  if (base != nullptr) summary.first = base->status.completion_time;
  const Json* const needs = kube::Find(report, contract::Pointer(contract::kNeedsBaseBackupField));
  const bool has_base =
      needs != nullptr && needs->is_boolean() ? !needs->get<bool>() : base != nullptr;
  summary.needs_base_backup =
      !has_base && summary.latest && FollowsCurrentTimeline(report, cluster);
  const auto asked = api::ParseTime(kube::Annotation(*pod, kAnnotationArchiveAsked));
  const api::Time judged = TimeToJudgeAt(cluster, asked, now, enabled);
  summary.problem = ArchiveProblemOf(summary, report, has_base, judged, cluster);
  if (!summary.problem.empty() && asked && judged - *asked > kArchiveLagMax &&
      kube::Text(*pod, "/status/phase") == "Running")
    summary.problem = DescribeUnreached(*pod);
  const std::string wrong_copy = SummarizeCopy(cluster, *pod, report, backups, now, summary);
  if (summary.problem.empty()) summary.problem = wrong_copy;
  if (IsStartingTimeline(cluster, now) && !FailsOnNewTimeline(report, cluster, now))
    summary.problem.clear();
  UseNewestRange(report, has_base, summary);
  // There is no restore point without a base backup, or before the archive has caught up with it.
  if (!summary.first || summary.latest < summary.first) {
    summary.first.reset();
    summary.latest.reset();
  }
  if (!kube::Text(report, contract::Pointer(contract::kProblemField)).empty()) return summary;
  summary.starting = !HasKnownProblem(cluster) && !HadTimeToStart(*pod, now) &&
                     now - before.first_recoverable_time.value_or(now) <= kArchiveLagMax;
  const api::Duration interval = cluster.spec.archive->interval;
  summary.current = has_base && summary.latest &&
                    now - *summary.latest <= kCurrentLagMax + interval &&
                    !ReportsLag(report, interval);
  return summary;
}

void KeepRecentStatus(const api::LastBackupStatus& written, api::LastBackupStatus& current) {
  const auto& copied = written.latest_copied_time;
  if (copied && current.latest_copied_time >= copied &&
      *current.latest_copied_time - *copied < kWrittenMaxAge) {
    current.latest_copied_time = copied;
  }
  const auto& before = written.latest_recoverable_time;
  const auto& now = current.latest_recoverable_time;
  const bool same = written.first_recoverable_time == current.first_recoverable_time;
  if (!same || !before || !now || *now < *before || *now - *before >= kWrittenMaxAge) return;
  if (current.archived_revision < written.archived_revision) return;
  if (current.archive_current != written.archive_current) return;
  if (current.newest_restorable_time == now && written.newest_restorable_time >= before) {
    current.newest_restorable_time = written.newest_restorable_time;
  }
  current.latest_recoverable_time = before;
  current.archived_revision = written.archived_revision;
}

void AddArchive(const ArchiveSummary& archive, status::BackupSummary& backups) {
  backups.wanted = true;
  backups.last.first_recoverable_time = archive.first;
  backups.last.latest_recoverable_time = archive.latest;
  backups.last.archived_revision = archive.revision;
  backups.last.latest_copied_time = archive.copied;
  // The archiver does not read its segments back, so it knows nothing of damage.
  if (backups.archive_damaged) {
    backups.last.first_recoverable_time.reset();
    backups.last.latest_recoverable_time.reset();
  } else {
    backups.last.archive_current = archive.current;
    backups.last.newest_restorable_time =
        std::max(backups.last.newest_restorable_time, archive.latest);
  }
  if (!backups.problem.empty()) return;
  if (!archive.blocker.empty()) {
    backups.reason = kArchiveBlocked;
    backups.problem = archive.blocker;
    return;
  }
  if (archive.starting) return;
  // While the archive starts and gets its first backup, the condition says that there is none.
  if (archive.first || archive.overdue || !backups.last.last_successful_name.empty()) {
    backups.problem = archive.problem;
  }
}

}  // namespace quorate::op::controllers::backup
