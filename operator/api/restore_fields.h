// Fields of EtcdRestore and its parts; see fields.h.
#pragma once

#include "operator/api/access_fields.h"
#include "operator/api/etcd_restore.h"
#include "operator/api/fields.h"

namespace quorate::op::api {

template <typename V>
void Fields(V& v, SafetyBackupSpec& s) {
  v("policy", s.policy);
  v("storeRef", s.store_ref);
}

template <typename V>
void Fields(V& v, KeySelection& s) {
  v("encoding", s.encoding);
  v("key", s.key);
  v("prefix", s.prefix);
  v("range", s.range);
}

template <typename V>
void Fields(V& v, EtcdRestoreSpec& s) {
  v("clusterRef", s.cluster_ref);
  v("mode", s.mode);
  v("source", s.source);
  v("undo", s.undo);
  v("keys", s.keys);
  v("safetyBackup", s.safety_backup);
  v("approveWithin", s.approve_within);
  v("keepVolumesFor", s.keep_volumes_for);
}

template <typename V>
void Fields(V& v, KeysStatus& s) {
  v("plannedAt", s.planned_at);
  v("created", s.created);
  v("changed", s.changed);
  v("deleted", s.deleted);
  v("leased", s.leased);
  v("conflicts", s.conflicts);
  v("revision", s.revision);
  v("names", s.names);
}

template <typename V>
void Fields(V& v, TestRestoreStatus& s) {
  v("path", s.path);
  v("copy", s.copy);
  v("completionTime", s.completion_time);
  v("approval", s.approval);
}

template <typename V>
void Fields(V& v, EtcdRestoreStatus& s) {
  v("observedGeneration", s.observed_generation);
  v("phase", s.phase);
  v("plan", s.plan);
  v("planID", s.plan_id);
  v("planIDRequired", s.plan_id_required);
  v("fromRevision", s.from_revision);
  v("toRevision", s.to_revision);
  v("toTime", s.to_time);
  v("safetyBackup", s.safety_backup);
  v("contentHash", s.content_hash);
  v("testRestore", s.test_restore);
  v("keys", s.keys);
  v("completionTime", s.completion_time);
  v("message", s.message);
  v("conditions", s.conditions);
}

}  // namespace quorate::op::api
