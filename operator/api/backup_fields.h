// Fields of EtcdBackup, EtcdBackupSchedule and their parts; see fields.h.
#pragma once

#include "operator/api/backup_kinds.h"
#include "operator/api/fields.h"

namespace quorate::op::api {

template <typename V>
void Fields(V& v, BackupSpec& s) {
  v("clusterRef", s.cluster_ref);
  v("storeRef", s.store_ref);
  v("copyStoreRef", s.copy_store_ref);
  v("deadline", s.deadline);
  v("retries", s.retries);
  v("verify", s.verify);
  v("deletionPolicy", s.deletion_policy);
}

template <typename V>
void Fields(V& v, VerificationStatus& s) {
  v("phase", s.phase);
  v("mode", s.mode);
  v("attempt", s.attempt);
  v("time", s.time);
  v("hash", s.hash);
  v("contentHash", s.content_hash);
  v("reason", s.reason);
  v("message", s.message);
}

template <typename V>
void Fields(V& v, CopyStatus& s) {
  v("phase", s.phase);
  v("attempt", s.attempt);
  v("time", s.time);
  v("reason", s.reason);
  v("message", s.message);
}

template <typename V>
void Fields(V& v, BackupStatus& s) {
  v("observedGeneration", s.observed_generation);
  v("phase", s.phase);
  v("startTime", s.start_time);
  v("completionTime", s.completion_time);
  v("attempt", s.attempt);
  v("podName", s.pod_name);
  v("member", s.member);
  v("clusterID", s.cluster_id);
  v("clusterUID", s.cluster_uid);
  v("revision", s.revision);
  v("sizeBytes", s.size_bytes);
  v("storedBytes", s.stored_bytes);
  v("sha256", s.sha256);
  v("serverVersion", s.server_version);
  v("quorateVersion", s.quorate_version);
  v("location", s.location);
  v("timeline", s.timeline);
  v("earlierClusterBackup", s.earlier_cluster_backup);
  v("reason", s.reason);
  v("message", s.message);
  v("verification", s.verification);
  v("copy", s.copy);
  v("conditions", s.conditions);
}

template <typename V>
void Fields(V& v, RetentionSpec& s) {
  v("keepLast", s.keep_last);
  v("maxAge", s.max_age);
  v("daily", s.daily);
  v("weekly", s.weekly);
  v("monthly", s.monthly);
  v("yearly", s.yearly);
  v("maxTotalSize", s.max_total_size);
  v("minKeep", s.min_keep);
}

template <typename V>
void Fields(V& v, VerificationSpec& s) {
  v("mode", s.mode);
  v("every", s.every);
}

template <typename V>
void Fields(V& v, ClusterSelector& s) {
  v("matchLabels", s.match_labels);
}

template <typename V>
void Fields(V& v, BackupScheduleSpec& s) {
  v("clusterRef", s.cluster_ref);
  v("clusterSelector", s.cluster_selector);
  v("storeRef", s.store_ref);
  v("copyStoreRef", s.copy_store_ref);
  v("schedule", s.schedule);
  v("timeZone", s.time_zone);
  v("jitter", s.jitter);
  v("suspend", s.suspend);
  v("concurrencyPolicy", s.concurrency_policy);
  v("startingDeadlineSeconds", s.starting_deadline_seconds);
  v("deadline", s.deadline);
  v("retries", s.retries);
  v("verification", s.verification);
  v("retention", s.retention);
  v("failedHistoryLimit", s.failed_history_limit);
}

template <typename V>
void Fields(V& v, BackupScheduleStatus& s) {
  v("observedGeneration", s.observed_generation);
  v("lastScheduleTime", s.last_schedule_time);
  v("lastSuccessfulTime", s.last_successful_time);
  v("nextScheduleTime", s.next_schedule_time);
  v("missedRuns", s.missed_runs);
  v("active", s.active);
  v("conditions", s.conditions);
}

}  // namespace quorate::op::api
