// Fields: the only list of every kind's fields, with their JSON names. Each other kind has a file
// of its own, such as access_fields.h.
//
// A visitor v is called once for each field, as v("jsonName", member). The reader and the writer
// (json.cc) and the schema test are such visitors. A field that is not in this list does not exist
// in the API.
#pragma once

#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_member.h"

namespace quorate::op::api {

template <typename V>
void Fields(V& v, OwnerReference& o) {
  v("apiVersion", o.api_version);
  v("kind", o.kind);
  v("name", o.name);
  v("uid", o.uid);
  v("controller", o.controller);
  v("blockOwnerDeletion", o.block_owner_deletion);
}

template <typename V>
void Fields(V& v, ObjectMeta& m) {
  v("name", m.name);
  v("namespace", m.namespace_name);
  v("uid", m.uid);
  v("resourceVersion", m.resource_version);
  v("generation", m.generation);
  v("creationTimestamp", m.created);
  v("deletionTimestamp", m.deleted);
  v("labels", m.labels);
  v("annotations", m.annotations);
  v("finalizers", m.finalizers);
  v("ownerReferences", m.owners);
}

template <typename V>
void Fields(V& v, Condition& c) {
  v("type", c.type);
  v("status", c.status);
  v("observedGeneration", c.observed_generation);
  v("lastTransitionTime", c.last_transition);
  v("reason", c.reason);
  v("message", c.message);
}

template <typename V>
void Fields(V& v, LocalRef& r) {
  v("name", r.name);
}

template <typename V>
void Fields(V& v, SecretKeyRef& r) {
  v("name", r.name);
  v("key", r.key);
}

// EtcdCluster and its parts.

template <typename V>
void Fields(V& v, ImageSpec& s) {
  v("repository", s.repository);
  v("tag", s.tag);
  v("digest", s.digest);
  v("pullPolicy", s.pull_policy);
  v("pullSecrets", s.pull_secrets);
}

template <typename V>
void Fields(V& v, ReclaimSpec& s) {
  v("onScaleDown", s.on_scale_down);
  v("onDelete", s.on_delete);
  v("onReplace", s.on_replace);
}

template <typename V>
void Fields(V& v, AutoGrowSpec& s) {
  v("limit", s.limit);
  v("threshold", s.threshold);
}

template <typename V>
void Fields(V& v, StorageSpec& s) {
  v("size", s.size);
  v("storageClassName", s.storage_class_name);
  v("reclaim", s.reclaim);
  v("autoGrow", s.auto_grow);
}

template <typename V>
void Fields(V& v, AutoCompactionSpec& s) {
  v("mode", s.mode);
  v("retention", s.retention);
}

template <typename V>
void Fields(V& v, ConfigSpec& s) {
  v("quotaBackend", s.quota_backend);
  v("snapshotCount", s.snapshot_count);
  v("heartbeatInterval", s.heartbeat_interval);
  v("electionTimeout", s.election_timeout);
  v("maxRequestBytes", s.max_request_bytes);
  v("logLevel", s.log_level);
  v("autoCompaction", s.auto_compaction);
  v("maxTxnOps", s.max_txn_ops);
  v("readOnly", s.read_only);
  v("extraArgs", s.extra_args);
}

template <typename V>
void Fields(V& v, ResourcesSpec& s) {
  v("requests", s.requests);
  v("limits", s.limits);
}

template <typename V>
void Fields(V& v, Toleration& s) {
  v("key", s.key);
  v("operator", s.op);
  v("value", s.value);
  v("effect", s.effect);
  v("tolerationSeconds", s.toleration_seconds);
}

template <typename V>
void Fields(V& v, SchedulingSpec& s) {
  v("antiAffinity", s.anti_affinity);
  v("topologyKey", s.topology_key);
  v("nodeSelector", s.node_selector);
  v("tolerations", s.tolerations);
  v("priorityClassName", s.priority_class_name);
  v("rebalance", s.rebalance);
}

template <typename V>
void Fields(V& v, PodSpec& s) {
  v("labels", s.labels);
  v("annotations", s.annotations);
  v("terminationGracePeriodSeconds", s.termination_grace_period_seconds);
  v("userIDs", s.user_ids);
  v("spec", s.spec);
}

template <typename V>
void Fields(V& v, ClientServiceSpec& s) {
  v("type", s.type);
  v("labels", s.labels);
  v("annotations", s.annotations);
}

template <typename V>
void Fields(V& v, ServicesSpec& s) {
  v("client", s.client);
}

template <typename V>
void Fields(V& v, TlsSecretsSpec& s) {
  v("server", s.server);
  v("peer", s.peer);
  v("client", s.client);
}

template <typename V>
void Fields(V& v, IssuerRef& s) {
  v("name", s.name);
  v("kind", s.kind);
  v("group", s.group);
}

template <typename V>
void Fields(V& v, TlsSpec& s) {
  v("mode", s.mode);
  v("plaintextClients", s.plaintext_clients);
  v("certDuration", s.cert_duration);
  v("caDuration", s.ca_duration);
  v("caGeneration", s.ca_generation);
  v("caOverlap", s.ca_overlap);
  v("extraSANs", s.extra_sans);
  v("secrets", s.secrets);
  v("issuerRef", s.issuer_ref);
}

template <typename V>
void Fields(V& v, AuthSpec& s) {
  v("enabled", s.enabled);
}

template <typename V>
void Fields(V& v, RestoreSpec& s) {
  v("backupRef", s.backup_ref);
  v("storeRef", s.store_ref);
  v("path", s.path);
  v("time", s.time);
  v("revision", s.revision);
}

template <typename V>
void Fields(V& v, MigrateSpec& s) {
  v("endpoints", s.endpoints);
  v("secretRef", s.secret_ref);
}

template <typename V>
void Fields(V& v, BootstrapSpec& s) {
  v("restore", s.restore);
  v("adopt", s.adopt);
  v("migrateFrom", s.migrate_from);
}

template <typename V>
void Fields(V& v, RepairSpec& s) {
  v("policy", s.policy);
  v("gracePeriod", s.grace_period);
  v("nodeLossAfter", s.node_loss_after);
  v("maxReplacementsPerHour", s.max_replacements_per_hour);
  v("quorumLoss", s.quorum_loss);
  v("totalLoss", s.total_loss);
  v("foreignMembers", s.foreign_members);
}

template <typename V>
void Fields(V& v, DisruptionSpec& s) {
  v("pdb", s.pdb);
}

template <typename V>
void Fields(V& v, WindowSpec& s) {
  v("schedule", s.schedule);
  v("timeZone", s.time_zone);
  v("duration", s.duration);
}

template <typename V>
void Fields(V& v, MaintenanceSpec& s) {
  v("noSpace", s.no_space);
  v("windows", s.windows);
}

template <typename V>
void Fields(V& v, UpdateSpec& s) {
  v("policy", s.policy);
  v("canary", s.canary);
  v("backupStoreRef", s.backup_store_ref);
  v("rollback", s.rollback);
}

template <typename V>
void Fields(V& v, DeletionSpec& s) {
  v("backupStoreRef", s.backup_store_ref);
}

template <typename V>
void Fields(V& v, ArchiveSpec& s) {
  v("storeRef", s.store_ref);
  v("interval", s.interval);
  v("keepFor", s.keep_for);
  v("copyStoreRef", s.copy_store_ref);
}

template <typename V>
void Fields(V& v, NetworkPeerSpec& s) {
  v("pods", s.pods);
  v("namespaces", s.namespaces);
  v("cidr", s.cidr);
}

template <typename V>
void Fields(V& v, NetworkPolicySpec& s) {
  v("enabled", s.enabled);
  v("clients", s.clients);
}

template <typename V>
void Fields(V& v, ClusterSpec& s) {
  v("replicas", s.replicas);
  v("server", s.server);
  v("version", s.version);
  v("image", s.image);
  v("storage", s.storage);
  v("config", s.config);
  v("resources", s.resources);
  v("scheduling", s.scheduling);
  v("pod", s.pod);
  v("services", s.services);
  v("tls", s.tls);
  v("auth", s.auth);
  v("bootstrap", s.bootstrap);
  v("repair", s.repair);
  v("disruption", s.disruption);
  v("maintenance", s.maintenance);
  v("update", s.update);
  v("archive", s.archive);
  v("networkPolicy", s.network_policy);
  v("deletion", s.deletion);
  v("paused", s.paused);
  v("deletionProtection", s.deletion_protection);
}

template <typename V>
void Fields(V& v, PlanStatus& s) {
  v("operation", s.operation);
  v("step", s.step);
  v("member", s.member);
  v("reason", s.reason);
  v("waitingFor", s.waiting_for);
  v("waitReason", s.wait_reason);
  v("next", s.next);
  v("since", s.since);
}

template <typename V>
void Fields(V& v, OperationStatus& s) {
  v("type", s.type);
  v("done", s.done);
  v("total", s.total);
  v("message", s.message);
  v("member", s.member);
  v("startTime", s.start_time);
}

template <typename V>
void Fields(V& v, MemberSummary& s) {
  v("name", s.name);
  v("id", s.id);
  v("role", s.role);
  v("phase", s.phase);
  v("ready", s.ready);
  v("version", s.version);
  v("node", s.node);
  v("pvcName", s.pvc_name);
  v("alarms", s.alarms);
  v("reason", s.reason);
}

template <typename V>
void Fields(V& v, EndpointsStatus& s) {
  v("client", s.client);
  v("secretName", s.secret_name);
  v("members", s.members);
}

template <typename V>
void Fields(V& v, CertificatesStatus& s) {
  v("expires", s.expires);
  v("caExpires", s.ca_expires);
  v("caGeneration", s.ca_generation);
}

template <typename V>
void Fields(V& v, EncryptionStatus& s) {
  v("phase", s.phase);
  v("waitingFor", s.waiting_for);
  v("clients", s.clients);
  v("from", s.from);
  v("lastClient", s.last_client);
}

template <typename V>
void Fields(V& v, LastBackupStatus& s) {
  v("lastSuccessfulName", s.last_successful_name);
  v("lastSuccessfulTime", s.last_successful_time);
  v("lastSuccessfulRevision", s.last_successful_revision);
  v("lastVerifiedName", s.last_verified_name);
  v("lastVerifiedTime", s.last_verified_time);
  v("firstRecoverableTime", s.first_recoverable_time);
  v("latestRecoverableTime", s.latest_recoverable_time);
  v("archivedRevision", s.archived_revision);
  v("latestCopiedTime", s.latest_copied_time);
}

template <typename V>
void Fields(V& v, FullStoreStatus& s) {
  v("since", s.since);
  v("revision", s.revision);
  v("compacted", s.compacted);
  v("disarmed", s.disarmed);
}

template <typename V>
void Fields(V& v, GrowthStatus& s) {
  v("size", s.size);
  v("time", s.time);
  v("reason", s.reason);
}

template <typename V>
void Fields(V& v, TaskAdmission& s) {
  v("name", s.name);
  v("admitted", s.admitted);
  v("waitingFor", s.waiting_for);
}

template <typename V>
void Fields(V& v, UpdateStatus& s) {
  v("served", s.served);
  v("servedSpec", s.served_spec);
  v("failed", s.failed);
  v("member", s.member);
  v("reason", s.reason);
  v("time", s.time);
  v("expiredApproval", s.expired_approval);
  v("pendingBackup", s.pending_backup);
  v("tasks", s.tasks);
}

template <typename V>
void Fields(V& v, ClusterFleetStatus& s) {
  v("name", s.name);
  v("defaults", s.defaults);
  v("problem", s.problem);
}

template <typename V>
void Fields(V& v, ClusterStatus& s) {
  v("observedGeneration", s.observed_generation);
  v("clusterID", s.cluster_id);
  v("phase", s.phase);
  v("summary", s.summary);
  v("message", s.message);
  v("ready", s.ready);
  v("replicas", s.replicas);
  v("readyReplicas", s.ready_replicas);
  v("voters", s.voters);
  v("learners", s.learners);
  v("updatedReplicas", s.updated_replicas);
  v("selector", s.selector);
  v("leader", s.leader);
  v("server", s.server);
  v("currentVersion", s.current_version);
  v("newestVersion", s.newest_version);
  v("volumeSize", s.volume_size);
  v("defaults", s.defaults);
  v("operation", s.operation);
  v("plan", s.plan);
  v("members", s.members);
  v("endpoints", s.endpoints);
  v("certificates", s.certificates);
  v("encryption", s.encryption);
  v("backup", s.backup);
  v("fullStore", s.full_store);
  v("growth", s.growth);
  v("update", s.update);
  v("fleet", s.fleet);
  v("conditions", s.conditions);
}

// EtcdMember and its parts.

template <typename V>
void Fields(V& v, LeaveSpec& s) {
  v("reason", s.reason);
  v("message", s.message);
  v("memberID", s.member_id);
  v("time", s.time);
}

template <typename V>
void Fields(V& v, MemberSpec& s) {
  v("clusterName", s.cluster_name);
  v("clusterUID", s.cluster_uid);
  v("joinMode", s.join_mode);
  v("reason", s.reason);
  v("replaces", s.replaces);
  v("storageSize", s.storage_size);
  v("storageClassName", s.storage_class_name);
  v("leave", s.leave);
}

template <typename V>
void Fields(V& v, ServerReport& s) {
  v("exitCode", s.exit_code);
  v("message", s.message);
}

template <typename V>
void Fields(V& v, MemberServer& s) {
  v("kind", s.kind);
  v("version", s.version);
  v("image", s.image);
}

template <typename V>
void Fields(V& v, MemberStatus& s) {
  v("observedGeneration", s.observed_generation);
  v("phase", s.phase);
  v("memberID", s.member_id);
  v("clusterID", s.cluster_id);
  v("podUID", s.pod_uid);
  v("pvcUID", s.pvc_uid);
  v("nodeName", s.node_name);
  v("ready", s.ready);
  v("unhealthySince", s.unhealthy_since);
  v("serverReport", s.server_report);
  v("server", s.server);
  v("message", s.message);
}

}  // namespace quorate::op::api
