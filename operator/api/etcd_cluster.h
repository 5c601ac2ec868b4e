// EtcdCluster: the cluster that a user asks for. What the operator does for it in the course of
// time is in cluster_care.h, and its status in cluster_status.h.
//
// Data only. The member initialisers are the defaults, equal to those of crds/etcdclusters.yaml;
// the schema test compares them. Defaults that depend on several fields are in cluster_defaults.h.
//
// Invariants: every field has an effect. An edit is either rolled out, or refused by validation
// with a text that says so.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "operator/api/cluster_care.h"
#include "operator/api/cluster_status.h"
#include "operator/api/meta.h"

namespace quorate::op::api {

struct ImageSpec {
  std::string repository;  // without tag; "": the operator's default repository
  std::string tag;         // "": spec.version
  std::string digest;      // "sha256:..."; has precedence over the tag
  PullPolicy pull_policy = PullPolicy::kIfNotPresent;
  std::vector<LocalRef> pull_secrets;

  bool operator==(const ImageSpec&) const = default;
};

struct ReclaimSpec {
  Reclaim on_scale_down =
      Reclaim::kDelete;  // after the member is out of the member list and quorum is proven
  Reclaim on_delete = Reclaim::kRetain;
  Reclaim on_replace = Reclaim::kRetain;

  bool operator==(const ReclaimSpec&) const = default;
};

// Lets volumes grow before they are full.
struct AutoGrowSpec {
  Quantity limit;               // the largest size; above storage.size
  std::int32_t threshold = 80;  // percent of a volume or of the quota in use, 50..95

  bool operator==(const AutoGrowSpec&) const = default;
};

struct StorageSpec {
  Quantity size{"8Gi"};                           // 64Mi or more; useful from 256Mi on
  std::optional<std::string> storage_class_name;  // nullopt: the default class; "": none
  ReclaimSpec reclaim;
  std::optional<AutoGrowSpec> auto_grow;  // nullopt: volumes grow only with size

  bool operator==(const StorageSpec&) const = default;
};

struct AutoCompactionSpec {
  CompactionMode mode = CompactionMode::kPeriodic;
  std::string retention;  // "1h30m"; with kRevision a number of revisions: "10000"

  bool operator==(const AutoCompactionSpec&) const = default;
};

struct ConfigSpec {
  Quantity quota_backend;                // "": 80 % of storage.size, at most 8Gi
  std::int64_t snapshot_count = 10000;   // entries, 100..10000000
  Duration heartbeat_interval{100};      // 10ms..5s
  Duration election_timeout{1000};       // at least 5 heartbeats, at most 50s
  Quantity max_request_bytes{"1536Ki"};  // 1Ki..10Mi
  LogLevel log_level = LogLevel::kInfo;
  // nullopt: history of a day is kept, or all of it in clusters that were formed before that was so
  std::optional<AutoCompactionSpec> auto_compaction;
  std::int32_t max_txn_ops = 128;  // 1..10000
  bool read_only = false;          // clients may read, and change nothing; with server Quorate only
  // More flags of the server, without dashes. Those that the operator sets itself are refused.
  Labels extra_args;

  bool operator==(const ConfigSpec&) const = default;
};

struct ResourcesSpec {
  std::map<std::string, Quantity> requests = {{"cpu", {"100m"}}, {"memory", {"256Mi"}}};
  std::map<std::string, Quantity> limits;

  bool operator==(const ResourcesSpec&) const = default;
};

struct Toleration {
  std::string key;
  std::string op;  // Exists or Equal; "": Equal
  std::string value;
  std::string effect;
  std::optional<std::int64_t> toleration_seconds;

  bool operator==(const Toleration&) const = default;
};

struct SchedulingSpec {
  AntiAffinity anti_affinity = AntiAffinity::kPreferred;
  std::string topology_key = "kubernetes.io/hostname";
  Labels node_selector;
  std::vector<Toleration> tolerations;
  std::string priority_class_name;
  std::optional<Automation> rebalance;  // moves members to better nodes; nullopt: see Defaults

  bool operator==(const SchedulingSpec&) const = default;
};

struct PodSpec {
  Labels labels;
  Labels annotations;
  std::int64_t termination_grace_period_seconds = 30;  // 1..3600
  std::optional<UserIds> user_ids;                     // nullopt: the operator's default
  // More of a pod's spec, as Kubernetes writes it: it is merged into that of each member. The
  // container `server` is the member's own.
  RawObject spec;

  bool operator==(const PodSpec&) const = default;
};

struct ClientServiceSpec {
  ServiceType type = ServiceType::kClusterIP;
  Labels labels;
  Labels annotations;

  bool operator==(const ClientServiceSpec&) const = default;
};

struct ServicesSpec {
  ClientServiceSpec client;

  bool operator==(const ServicesSpec&) const = default;
};

// Secrets with tls.crt, tls.key and ca.crt, as cert-manager makes them.
struct TlsSecretsSpec {
  LocalRef server;  // the members' certificate for clients
  LocalRef peer;    // for each other
  LocalRef client;  // the operator's own, and that of applications

  bool operator==(const TlsSecretsSpec&) const = default;
};

// An Issuer of cert-manager.
struct IssuerRef {
  std::string name;
  std::string kind = "Issuer";  // or ClusterIssuer
  std::string group = "cert-manager.io";

  bool operator==(const IssuerRef&) const = default;
};

struct TlsSpec {
  TlsMode mode = TlsMode::kSelfSigned;
  PlaintextClients plaintext_clients = PlaintextClients::kWhileUsed;
  // The life of each certificate. After two thirds of it a new one is made.
  Duration cert_duration = std::chrono::hours(2160);
  Duration ca_duration = std::chrono::hours(87600);
  std::int32_t ca_generation = 1;  // raise it to replace the CA
  // How long the former CA is still trusted, and how long the new one is trusted before it signs.
  Duration ca_overlap = std::chrono::hours(24);
  std::vector<std::string> extra_sans;
  std::optional<TlsSecretsSpec> secrets;  // with mode Secrets
  std::optional<IssuerRef> issuer_ref;    // with mode CertManager

  bool operator==(const TlsSpec&) const = default;
};

// With authentication, clients need an EtcdUser. The operator itself is the user root.
struct AuthSpec {
  bool enabled = false;

  bool operator==(const AuthSpec&) const = default;
};

// A backup: by its EtcdBackup object, or by store and path if that object is gone.
struct RestoreSpec {
  std::optional<LocalRef> backup_ref;
  std::optional<LocalRef> store_ref;
  // The backup's folder below the store's prefix; only with store_ref. With time or revision also
  // the folder of all backups of a cluster.
  std::string path;
  // The moment to return to, at most one of them. What came after the backup is taken from the
  // cluster's archive.
  std::optional<PreciseTime> time;
  std::int64_t revision = 0;  // 0: none

  bool operator==(const RestoreSpec&) const = default;
};

// A running etcd cluster that the new members join, so that its data moves in while it serves.
struct MigrateSpec {
  std::vector<std::string> endpoints;  // client URLs
  // With ca.crt, tls.crt and tls.key for the endpoints; nullopt: the cluster speaks plaintext.
  std::optional<LocalRef> secret_ref;

  bool operator==(const MigrateSpec&) const = default;
};

struct BootstrapSpec {
  std::optional<RestoreSpec> restore;
  // Whether to go on with the volumes that an earlier cluster of this name has left. nullopt: if
  // there are any, the operator waits for an answer.
  std::optional<bool> adopt;
  std::optional<MigrateSpec> migrate_from;

  bool operator==(const BootstrapSpec&) const = default;
};

// Pods or addresses that may connect to the members. Empty fields do not restrict.
struct NetworkPeerSpec {
  Labels pods;
  Labels namespaces;
  std::string cidr;  // excludes the others

  bool operator==(const NetworkPeerSpec&) const = default;
};

struct NetworkPolicySpec {
  bool enabled = false;
  std::vector<NetworkPeerSpec> clients;  // none: every pod of the namespace

  bool operator==(const NetworkPolicySpec&) const = default;
};

struct ClusterSpec {
  std::int32_t replicas = 3;  // 0..9; 0: pods stopped, members and volumes kept
  ServerKind server = ServerKind::kQuorate;
  std::string version;  // x.y.z of the server; "": as the cluster's EtcdFleet says
  ImageSpec image;
  StorageSpec storage;
  ConfigSpec config;
  ResourcesSpec resources;
  SchedulingSpec scheduling;
  PodSpec pod;
  ServicesSpec services;
  TlsSpec tls;
  AuthSpec auth;
  std::optional<BootstrapSpec> bootstrap;
  RepairSpec repair;
  DisruptionSpec disruption;
  MaintenanceSpec maintenance;
  UpdateSpec update;
  std::optional<ArchiveSpec> archive;  // nullopt: only backups are kept
  NetworkPolicySpec network_policy;
  DeletionSpec deletion;
  bool paused = false;
  bool deletion_protection = false;  // the chart's admission policy refuses to delete it

  bool operator==(const ClusterSpec&) const = default;
};

// The fields of the spec that a user wrote, as opposed to those that the API server defaulted.
struct WrittenFields {
  std::vector<std::string> paths;  // sorted, such as "storage.reclaim.onDelete"
  bool complete = false;           // every other field is known to be a default

  bool operator==(const WrittenFields&) const = default;
};

struct EtcdCluster {
  ObjectMeta meta;
  ClusterSpec spec;
  ClusterStatus status;
  WrittenFields written{};  // derived from the object's metadata when it is read; never stored

  bool operator==(const EtcdCluster&) const = default;
};

template <>
struct Kind<EtcdCluster> {
  static constexpr std::string_view kName = "EtcdCluster";
  static constexpr std::string_view kPlural = "etcdclusters";
};

}  // namespace quorate::op::api
