#include "operator/controllers/backup/archive_reports.h"

#include <algorithm>
#include <utility>

#include "backup/contract/contract.h"
#include "foundation/base/json_text.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/archive_pod.h"
#include "operator/model/history.h"

namespace quorate::op::controllers::backup {

namespace contract = backup_contract;

namespace {

using kube::Json;

constexpr std::chrono::hours kReportMaxAge{1};

}  // namespace

void ArchiveReports::Record(const std::string& uid, std::string text, Time polled) {
  const MutexLock lock(mutex_);
  reports_[uid] = {std::move(text), polled};
  std::erase_if(reports_, [&](const auto& known) {
    return known.second.polled + kReportMaxAge < polled ||
           known.second.polled > polled + kReportMaxAge;
  });
  std::erase_if(ends_, [&](const auto& end) { return end.second.seen + kReportMaxAge < polled; });
}

void ArchiveReports::KeepWindow(const api::EtcdCluster& cluster, Time now,
                                ArchiveSummary& summary) {
  if (!summary.latest) return;
  const MutexLock lock(mutex_);
  WindowEnd& end = ends_[cluster.meta.uid];
  if (!summary.is_reported && end.first == summary.first && end.latest > *summary.latest) {
    summary.latest = end.latest;
    summary.revision = end.revision;
  }
  // Without a final backup, a closing is stored only once the archive has its revision.
  const auto closing = model::HistoryOf(cluster).position.closing;
  if (closing && closing->stored == true && closing->backup.empty() &&
      closing->revision >= summary.revision) {
    summary.latest = std::max(*summary.latest, closing->time);
    summary.revision = closing->revision;
  }
  end = {summary.first, *summary.latest, summary.revision, now};
}

void ArchiveReports::ApplyNewest(Json& pod) const {
  const MutexLock lock(mutex_);
  const auto found = reports_.find(kube::Uid(pod));
  if (found == reports_.end()) return;
  pod["metadata"]["annotations"][kAnnotationArchive] = found->second.text;
  pod["metadata"]["annotations"][kAnnotationArchiveAsked] = kube::FormatTime(found->second.polled);
}

api::Time ArchiveReports::EnabledAt(const kube::ObjectRef& cluster, api::Time now) {
  const MutexLock lock(mutex_);
  api::Time& enabled = enabled_.try_emplace(kube::ToString(cluster), now).first->second;
  enabled = std::min(enabled, now);  // the clock may have been set back
  return enabled;
}

void ArchiveReports::SetBlocker(const kube::ObjectRef& cluster, std::string blocker) {
  const MutexLock lock(mutex_);
  blockers_[kube::ToString(cluster)] = std::move(blocker);
}

void ArchiveReports::SetBaseBackupBlocker(const kube::ObjectRef& cluster, std::string blocker) {
  const MutexLock lock(mutex_);
  base_blockers_[kube::ToString(cluster)] = std::move(blocker);
}

void ArchiveReports::Forget(const kube::ObjectRef& cluster) {
  const MutexLock lock(mutex_);
  blockers_.erase(kube::ToString(cluster));
  base_blockers_.erase(kube::ToString(cluster));
  enabled_.erase(kube::ToString(cluster));
}

std::string ArchiveReports::BlockerOf(const api::EtcdCluster& cluster) const {
  const kube::ObjectRef ref{cluster.meta.namespace_name, cluster.meta.name};
  const MutexLock lock(mutex_);
  const auto found = blockers_.find(kube::ToString(ref));
  if (found != blockers_.end()) {
    const auto base = base_blockers_.find(found->first);
    return found->second.empty() && base != base_blockers_.end() ? base->second : found->second;
  }
  const api::Condition* before = status::FindCondition(cluster.status.conditions, "BackupHealthy");
  return before != nullptr && before->reason == kArchiveBlocked ? before->message : "";
}

bool IsSignificantChange(const std::string& before, const std::string& text) {
  const Json old = ParseJson(before);
  const Json now = ParseJson(text);
  if (!old.is_object() || !now.is_object()) return before != text;
  for (const std::string& field :
       {contract::Pointer(contract::kClusterIdField), contract::Pointer(contract::kTimelineField),
        contract::Pointer(contract::kGapField), contract::Pointer(contract::kProblemField),
        contract::Pointer(contract::kCopyField, contract::kProblemField),
        contract::Pointer(contract::kCopyField, contract::kDamagedField)}) {
    if (kube::Text(old, field) != kube::Text(now, field)) return true;
  }
  const std::string needs_base = contract::Pointer(contract::kNeedsBaseBackupField);
  return kube::Flag(old, needs_base) != kube::Flag(now, needs_base) ||
         kube::Number(old, contract::Pointer(contract::kFirstRevisionField)) !=
             kube::Number(now, contract::Pointer(contract::kFirstRevisionField));
}

}  // namespace quorate::op::controllers::backup
