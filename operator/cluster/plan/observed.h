// Observed: everything about one cluster, read once.
//
// Observed holds facts as their sources reported them, without conclusions. A fact that could not
// be read is absent, and absence is never evidence: if no member answers with the member list,
// `members` is nullopt, not empty.
//
// Invariants: slots are sorted by name. A pod or volume belongs to a slot if its name and its
// cluster UID match; otherwise it is among the strays. Immutable once made.
// Thread: values.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/unfit_reason.h"
#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_member.h"
#include "operator/api/etcd_task.h"
#include "operator/cluster/plan/closing_facts.h"
#include "operator/cluster/plan/gate_facts.h"
#include "operator/cluster/plan/identity_facts.h"
#include "operator/cluster/plan/image_facts.h"
#include "operator/cluster/plan/login_facts.h"
#include "operator/cluster/plan/restore_facts.h"
#include "operator/cluster/plan/space_facts.h"
#include "operator/cluster/plan/volume_facts.h"
#include "operator/model/restore_record.h"

namespace quorate::op::plan {

using api::Time;

struct Exit {
  std::int32_t code = 0;       // an ExitCode (base/exit_code.h), or a number such as 137
  std::string message;         // the server's last words; "": none, as after a kill
  bool out_of_memory = false;  // Kubernetes says OOMKilled
  bool with_node = false;      // its node stopped, so this is no crash

  bool operator==(const Exit&) const = default;
};

enum class PodPhase { kPending, kRunning, kSucceeded, kFailed, kUnknown };

struct PodFacts {
  std::string name;
  std::string uid;
  PodPhase phase = PodPhase::kPending;
  bool terminating = false;
  bool ready = false;                 // its Ready condition
  std::optional<Time> ready_changed;  // when that condition last flipped
  std::optional<Time> created;
  std::string node;                       // "": not scheduled
  std::string endpoint;                   // client URL of its server; "": none yet
  std::optional<Time> node_silent_since;  // its node's kubelet is silent since then, or gone
  bool node_cordoned = false;  // its node accepts no new pods, probably because it is being drained
  std::string revision;        // of the spec it was made from; see IsMadeFrom
  bool other_image = false;    // than the spec asks for
  bool starts_new = false;     // may form a cluster, also because it recovers
  bool recovers = false;       // makes itself the only member
  std::string initial_cluster;  // --initial-cluster, as it was given to the pod
  std::string role;             // its role label
  std::int32_t restarts = 0;
  std::optional<Exit> last_exit;  // of the server container's last termination
  std::string problem;  // why the pod does not start, e.g. "ImagePullBackOff: ..."; "": none known
  std::string image;    // of its server
  api::ServerKind server = api::ServerKind::kQuorate;
  // Of etcd's own server only; 0 and "": not known.
  std::int64_t quota_bytes = 0;  // --quota-backend-bytes
  std::string authorities;       // digest of the CAs that it read when it started
  std::string store_digest;      // RestoreSource::store_digest when it was created; "": none
  RestoreReport restore{};
  ImageFacts pull{};
  std::string zone{};        // of its node; "": not known
  bool is_restored = false;  // Velero has made it from a saved manifest
  // Of its node's Ready condition. They are read only while the pod is not ready.
  bool node_unready = false;
  std::optional<Time> node_ready_since{};

  bool operator==(const PodFacts&) const = default;
};

// The answer of a member's own server in this pass. Absent: it did not answer.
struct ServerFacts {
  MemberId id;
  ClusterId cluster_id;
  MemberId leader;  // 0: it knows none
  Term term;
  LogIndex applied;
  // The last entry of its log that its disk has; 0: not known. Read only while it knows no leader.
  Term log_term;
  LogIndex log_index;
  bool learner = false;
  std::string version;          // comparable to spec.version; "": not known (yet)
  std::string storage_version;  // the oldest etcd that can open its data; "": not known
  bool serves_both = false;  // it can accept TLS and plaintext on one port; told with the version
  bool read_only = false;    // it refuses every change of clients; told with the version
  std::vector<std::string> alarms;
  std::int64_t revision = 0;     // of its store
  std::int64_t store_bytes = 0;  // that count against the quota
  std::int64_t free_bytes = 0;   // of these; a defragmentation gives them back
  std::int64_t quota_bytes = 0;  // 0 or less: not known, or no limit
  // Of the file system that has its data. Read only while the alarm NOSPACE is raised, and now and
  // then if volumes may grow by themselves.
  std::optional<std::int64_t> disk_free_bytes;
  std::optional<std::int64_t> disk_total_bytes;
  bool closed = false;  // to writes, for a planned stop

  bool operator==(const ServerFacts&) const = default;
};

// One entry of the linearizable member list.
struct ListedMember {
  MemberId id;
  std::string name;  // "": never started
  std::vector<std::string> peer_urls;
  std::vector<std::string> client_urls;
  bool learner = false;

  bool operator==(const ListedMember&) const = default;
};

struct Slot {
  api::EtcdMember object;
  std::optional<PodFacts> pod;
  std::optional<VolumeFacts> volume;
  std::optional<ServerFacts> server;
  std::string tls_error{};  // why the operator's TLS handshake with it failed; "": it did not
  std::optional<LoginRefusal> login_refusal{};
  std::optional<UnfitReason> unfit{};  // by its own verdict, which may come without other facts
  bool connection_failed = false;      // the operator's, to its client port

  bool operator==(const Slot&) const = default;
};

// The backup that spec.bootstrap.restore or an approved EtcdRestore names.
struct RestoreSource {
  std::string problem;  // sentence; "": it can be used
  std::string store_name;
  std::string store_digest;  // of that store's spec, the path and the target
  std::string path;          // folder below the store's prefix
  api::RestoreSpec spec{};   // for its target: a time, a revision or the newest state
  std::int64_t revision_bump = model::kRevisionBumpMin;  // added to the restored revision
  // An EtcdBackupStore that has a copy of the backup, for when store_name does not have it; "":
  // none.
  std::string copy_store;
  std::string note;  // sentence: why store_name is the backup's second store; "": it is the first
  bool is_store_reached = false;   // by one of its own pods
  bool lacks_root_secret = false;  // so the restore would give root a new password

  bool operator==(const RestoreSource&) const = default;
};

// A member that the operator did not add, as it answers for itself.
struct OutsideServer {
  std::string endpoint;
  std::string etcd_version;  // "3.5.16"; facts.version stays empty
  ServerFacts facts;

  bool operator==(const OutsideServer&) const = default;
};

// Members that the operator did not add. Read only if spec.bootstrap.migrateFrom is set or
// spec.repair.foreignMembers is Remove.
struct OutsideFacts {
  std::string problem;   // sentence: why the cluster at migrateFrom cannot be read; "": it can
  ClusterId cluster_id;  // of the cluster at migrateFrom; 0: not asked, or it did not answer
  std::vector<OutsideServer> servers;
  // Whether a member of ours has such members on record. Read only while the member list is
  // unknown; nullopt: none of ours answers.
  std::optional<bool> remembered;
  int remembered_voters = 0;  // how many of them vote
  bool is_silent = false;     // every connection to migrateFrom fails, and none just times out

  bool operator==(const OutsideFacts&) const = default;
};

// What speaks against the source of a cluster's initial data. Read only while it has no slots.
struct DataSourceFacts {
  // The applied manifest has spec.bootstrap.migrateFrom, but the stored object does not.
  bool migrate_from_pruned = false;
  // "EtcdCluster a in namespace db", if that object already manages the cluster at migrateFrom.
  std::optional<std::string> managed_by;

  bool operator==(const DataSourceFacts&) const = default;
};

// The cluster's Secrets with certificates. Their content never comes here.
struct CertificateFacts {
  std::string due;          // sentence: what has to be made now; "": nothing
  std::string waiting;      // sentence: what a change of the CA waits for; "": nothing
  std::string problem;      // sentence: why a Secret that the spec names cannot be used; "": it can
  std::string authorities;  // digest of the trusted CAs; "": none
  api::CertificatesStatus dates;
  std::string defect{};  // sentence: what is wrong with a supplied certificate or name; "": nothing
  std::optional<int> ca_phases_done{};  // of the three of a CA rotation; nullopt: there is none

  bool operator==(const CertificateFacts&) const = default;
};

// The clients that speak the way that is to end, TLS or plaintext. Read only while the members
// accept both.
struct FormerClients {
  std::string silent;             // the first member that does not tell; "": all do
  std::vector<std::string> from;  // their addresses, sorted
  std::optional<Time> last;       // when one was seen last; nullopt: none was
  bool authenticated = false;     // etcd asks clients who they are

  bool operator==(const FormerClients&) const = default;
};

// The NetworkPolicies of the members and of the archive pod.
struct NetworkPolicyFacts {
  bool right = true;    // is as spec.networkPolicy asks
  std::string asked;    // JSON: the spec of each policy, by name; "": there should be none
  std::string problem;  // sentence: why it cannot be kept; "": it can

  bool operator==(const NetworkPolicyFacts&) const = default;
};

// A step that the API server refused in this pass. The planner treats it as a wait, not as a step,
// so that the other rules get their turn.
struct Refusal {
  std::string step;     // its name
  std::string subject;  // the slot or pod it was about; "": the cluster
  std::string why;      // the API server's message
  bool namespace_terminating = false;

  bool operator==(const Refusal&) const = default;
};

struct Observed {
  std::vector<Slot> slots;
  std::optional<std::vector<ListedMember>> members;  // nullopt: no quorum answered
  std::string members_error;                         // why, when nullopt
  std::vector<PodFacts> stray_pods;  // pods with this cluster's UID, but without a slot
  std::vector<VolumeFacts> stray_volumes;
  std::vector<VolumeFacts> kept_volumes;  // left by earlier clusters of this name
  std::string annotated_cluster_id;       // on the EtcdCluster, hex
  IdentityFacts identity;
  bool has_finalizer = false;
  bool peer_service = false;  // exists and is as it should be
  bool client_service = false;
  std::string service_problem;  // another object has the Service's name; "": none
  NetworkPolicyFacts network_policy;
  CertificateFacts certificates;
  std::string tls_problem;    // sentence: failed TLS handshakes hide whether there is a quorum
  std::string auth_problem;   // sentence: why spec.auth.enabled is not in effect; "": it is
  bool auth_is_open = false;  // that gives clients more access than the spec does
  FormerClients former_clients;
  std::optional<DatabaseFacts> database;  // only while it is nearly full
  std::optional<QuotaFacts> quotas;       // only while the operator manages them
  std::optional<std::int32_t> budget;     // minAvailable of our PodDisruptionBudget; nullopt: none
  std::vector<std::string> overlapping_budgets;  // of others; a member with two cannot be evicted
  // Read only while members wait for another image or volume and spec.update.backupStoreRef is set.
  PlannedBackup update_backup;
  std::optional<UnneededBackup> unneeded_backup;
  // Read only while a planned stop needs a final backup.
  PlannedBackup last_backup;
  LossFacts loss;
  ClosingFacts closing;
  WindowFacts window;
  FleetFacts fleet;
  std::vector<std::string> disruptive_tasks;  // EtcdTasks that restart or replace healthy members
  std::optional<api::EtcdTask> member_task;   // the one that is running
  // Nodes that could run members of this cluster, and those of them that take pods now and run no
  // member. They are counted only while members share a node or a zone, and for one or two members;
  // 0: not counted. Beyond nine free nodes, the count is not exact.
  std::int32_t member_nodes = 0;
  std::int32_t free_nodes = 0;
  std::set<std::string> free_zones;  // those of the free nodes
  bool nodes_forbidden = false;      // so the facts about nodes are unset, also in pods and volumes
  RestoreSource restore;             // read only before the cluster is formed, or if it returns
  OutsideFacts outside;
  DataSourceFacts data_source;
  std::string fresh_name;         // an unused name for the next slot
  std::vector<Refusal> refusals;  // in this pass

  bool operator==(const Observed&) const = default;
};

}  // namespace quorate::op::plan
