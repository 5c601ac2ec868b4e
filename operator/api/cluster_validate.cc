#include <algorithm>
#include <array>
#include <optional>

#include "operator/api/check.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/extra_args.h"
#include "operator/api/generated/schema_checks.h"
#include "operator/api/metadata_validate.h"
#include "operator/api/pod_overrides.h"
#include "operator/api/reached.h"
#include "operator/api/release.h"
#include "operator/api/server_validate.h"
#include "operator/api/validate.h"

namespace quorate::op::api {
namespace {

const Check::Shape& RetentionShape(CompactionMode mode) {
  static const Check::Shape time("([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?");
  static const Check::Shape revisions("[1-9][0-9]{0,8}");
  return mode == CompactionMode::kRevision ? revisions : time;
}

bool IsPlainRepository(const std::string& repository) {
  const std::size_t last = repository.rfind('/');
  const std::size_t name = last == std::string::npos ? 0 : last + 1;
  return repository.find('@') == std::string::npos &&
         repository.find(':', name) == std::string::npos;
}

void CheckImage(Check& check, const ImageSpec& image) {
  check.KubernetesWants(
      !image.digest.empty() || IsPlainRepository(image.repository), "spec.image.repository",
      "image.repository must not contain a tag or digest; use image.tag or image.digest");
}

void CheckStorage(Check& check, const ClusterSpec& spec) {
  const std::int64_t size = spec.storage.size.Units().value_or(0);
  std::int64_t size_max = size;
  if (const auto& grow = spec.storage.auto_grow) {
    size_max = grow->limit.Units().value_or(0);
    check.That(size_max > size, "spec.storage.autoGrow",
               "storage.autoGrow.limit must be greater than storage.size; increase the limit or "
               "lower the size");
  }
  if (const auto quota = spec.config.quota_backend.Units()) {
    check.That(
        *quota <= size_max, "spec.config.quotaBackend",
        "config.quotaBackend must not exceed storage.size; lower the quota or increase the size");
  }
}

void CheckConfig(Check& check, const ConfigSpec& config) {
  check.That(config.election_timeout >= 5 * config.heartbeat_interval,
             "spec.config.electionTimeout",
             "config.electionTimeout must be at least five times config.heartbeatInterval; "
             "increase the timeout or shorten the interval");
  if (!config.auto_compaction) return;
  const std::string& retention = config.auto_compaction->retention;
  const bool never = retention == "0";
  check.That(
      never || (!retention.empty() && retention.size() <= 32 &&
                std::regex_match(retention, RetentionShape(config.auto_compaction->mode).regex)),
      "spec.config.autoCompaction",
      "config.autoCompaction.retention must be a duration such as 1h30m or, with mode revision, a "
      "number such as \"10000\"; \"0\" keeps all history");
}

void CheckQuotas(Check& check, const QuotasSpec& quotas) {
  for (std::size_t i = 0; i < quotas.prefixes.size(); ++i) {
    const std::int64_t limit = quotas.prefixes[i].limit.Units().value_or(0);
    check.That(limit == 0 || limit >= 1000, Check::Item("spec.quotas.prefixes", i) + ".limit",
               "a limit in quotas.prefixes must be 0, or at least 1k; write megabytes as 400M");
  }
}

void CheckResources(Check& check, const ClusterSpec& spec) {
  const auto requests = RequestsOf(spec);
  const auto& limits = spec.resources.limits;
  const auto is_within_limit = [&](const char* name) {
    const auto request = requests.find(name);
    const auto limit = limits.find(name);
    return request == requests.end() || limit == limits.end() ||
           request->second.Value() <= limit->second.Value();
  };
  check.KubernetesWants(
      is_within_limit("cpu") && is_within_limit("memory") && is_within_limit("ephemeral-storage"),
      "spec.resources.requests",
      "resources.requests must not exceed resources.limits; lower the request or increase the "
      "limit");
}

void CheckPods(Check& check, const ClusterSpec& spec) {
  check.Add(MemberPodOverrides(spec.pod.spec).refused);
  CheckUnreserved(check, spec.pod.labels, "spec.pod.labels", "pod labels");
  CheckUnreserved(check, spec.pod.annotations, "spec.pod.annotations", "pod annotations");
  CheckUnreserved(check, spec.services.client.labels, "spec.services.client.labels",
                  "service labels");
  CheckUnreserved(check, spec.services.client.annotations, "spec.services.client.annotations",
                  "service annotations");
  CheckLabels(check, spec.scheduling.node_selector, "spec.scheduling.nodeSelector",
              "scheduling.nodeSelector");
  CheckLabels(check, spec.pod.labels, "spec.pod.labels", "pod labels");
  CheckAnnotations(check, spec.pod.annotations, "spec.pod.annotations", "pod annotations");
  CheckLabels(check, spec.services.client.labels, "spec.services.client.labels", "service labels");
  CheckAnnotations(check, spec.services.client.annotations, "spec.services.client.annotations",
                   "service annotations");
  if (const auto& inherited = spec.inherited_metadata) {
    CheckLabels(check, inherited->labels, "spec.inheritedMetadata.labels", "inherited labels");
    CheckAnnotations(check, inherited->annotations, "spec.inheritedMetadata.annotations",
                     "inherited annotations");
  }
}

void CheckBootstrap(Check& check, const std::optional<BootstrapSpec>& bootstrap) {
  check.That(!bootstrap || bootstrap->handover.empty() ||
                 (bootstrap->restore && bootstrap->restore->store_ref &&
                  bootstrap->restore->newest == true),
             "spec.bootstrap",
             "bootstrap.handover requires restore with storeRef, the NAMESPACE/NAME of the source "
             "as path, and newest; add them");
  check.That(!bootstrap || !bootstrap->continue_from ||
                 (!bootstrap->restore && !bootstrap->migrate_from && bootstrap->adopt != false),
             "spec.bootstrap",
             "bootstrap.continueFrom excludes restore, migrateFrom and adopt: false; remove one");
  if (!bootstrap || !bootstrap->restore) return;
  const RestoreSpec& restore = *bootstrap->restore;
  check.That(
      restore.backup_ref.has_value() != restore.store_ref.has_value(), "spec.bootstrap.restore",
      "bootstrap.restore needs exactly one of backupRef and storeRef; remove one or add one");
  check.That(restore.store_ref.has_value() == !restore.path.empty(), "spec.bootstrap.restore",
             "bootstrap.restore.path and storeRef require each other; set both or neither");
  check.That(!restore.newest.value_or(false) || (!restore.time && restore.revision == 0),
             "spec.bootstrap.restore",
             "bootstrap.restore.newest excludes time and revision; remove one");
  check.That(!restore.time || restore.revision == 0, "spec.bootstrap.restore",
             "bootstrap.restore.time and revision are mutually exclusive; remove one");
}

void CheckCare(Check& check, const ClusterSpec& spec) {
  if (spec.archive && spec.archive->copy_store_ref) {
    check.That(*spec.archive->copy_store_ref != spec.archive->store_ref, "spec.archive",
               "archive.copyStoreRef must name a different store than archive.storeRef");
  }
  for (const NetworkPeerSpec& client : spec.network_policy.clients) {
    check.That(
        client.cidr.empty() || (client.pods.empty() && client.namespaces.empty()),
        "spec.networkPolicy.clients",
        "a networkPolicy client cannot combine cidr with pods or namespaces; use separate entries");
  }
}

void CheckTls(Check& check, const TlsSpec& tls) {
  check.That(tls.ca_duration >= 2 * tls.cert_duration, "spec.tls.caDuration",
             "tls.caDuration must be at least twice tls.certDuration; increase caDuration or lower "
             "certDuration");
  check.That((tls.mode == TlsMode::kSecrets) == tls.secrets.has_value(), "spec.tls.secrets",
             "tls.secrets and tls.mode Secrets require each other; set both or neither");
  check.That((tls.mode == TlsMode::kCertManager) == tls.issuer_ref.has_value(),
             "spec.tls.issuerRef",
             "tls.issuerRef and tls.mode CertManager require each other; set both or neither");
  check.That(tls.issuer_ref || (!tls.issuer_scope && !tls.private_key), "spec.tls",
             "tls.issuerScope and tls.privateKey apply only to tls.mode CertManager; remove them");
  if (!tls.private_key || !tls.private_key->size) return;
  const bool is_rsa = tls.private_key->algorithm == KeyAlgorithm::kRsa;
  const auto sizes = is_rsa ? std::array{2048, 3072, 4096} : std::array{256, 384, 521};
  check.That(std::ranges::count(sizes, *tls.private_key->size) > 0, "spec.tls.privateKey",
             "tls.privateKey.size must be 2048, 3072 or 4096 for RSA, and 256, 384 or 521 for "
             "ECDSA");
}

void CheckClientAccess(Check& check, const ClusterSpec& spec) {
  constexpr Release kAcceptsPasswordAlone{0, 3, 0};
  check.That(spec.auth.client_certificate != ClientCertificatePolicy::kOptional ||
                 (spec.auth.enabled && spec.server == ServerKind::kQuorate &&
                  ReleaseOf(spec.version) >= kAcceptsPasswordAlone),
             "spec.auth",
             "auth.clientCertificate Optional requires auth.enabled, and server Quorate in version "
             "0.3.0 or later; change those fields or remove it");
  check.That(IsEncrypted(spec) || (!spec.connection_secret && !spec.tls.client_ca.value_or(false)),
             "spec.tls",
             "connectionSecret and tls.clientCA require TLS; remove them, or remove tls.mode None");
  CheckConnectionSecret(check, spec.connection_secret);
  if (!spec.connection_secret) return;
  const auto is_credential = [](const auto& key) {
    return key.second == "username" || key.second == "password";
  };
  check.That(std::ranges::none_of(spec.connection_secret->keys, is_credential),
             "spec.connectionSecret.keys",
             "the connection Secret of a cluster has no username or password; use the "
             "connectionSecret of an EtcdUser");
}

bool IsAllowedStep(std::string_view before, std::string_view after) {
  const Release from = ReleaseOf(before);
  const Release to = ReleaseOf(after);
  return from.major == to.major && to.minor >= from.minor && to.minor <= from.minor + 1;
}

}  // namespace

std::vector<Violation> Validate(const EtcdCluster& cluster) {
  Check check;
  const ClusterSpec& spec = cluster.spec;
  CheckSchema(check, cluster);
  CheckServer(check, spec);
  CheckImage(check, spec.image);
  CheckStorage(check, spec);
  CheckConfig(check, spec.config);
  if (spec.quotas) CheckQuotas(check, *spec.quotas);
  check.Add(ExtraArgsOf(spec).refused);
  CheckResources(check, spec);
  CheckPods(check, spec);
  CheckBootstrap(check, spec.bootstrap);
  CheckCare(check, spec);
  CheckTls(check, spec.tls);
  CheckClientAccess(check, spec);
  check.That(!spec.auth.enabled || IsEncrypted(spec) ||
                 (spec.auth.use_root_password == true && spec.server == ServerKind::kQuorate),
             "spec.auth",
             "auth.enabled requires TLS, because passwords would otherwise be sent in plaintext; "
             "remove tls.mode None, or accept that with auth.useRootPassword and server Quorate");
  check.That(!spec.auth.enabled || spec.tls.plaintext_clients != PlaintextClients::kAllow,
             "spec.auth",
             "auth.enabled requires TLS for every client, because passwords would otherwise be "
             "sent in plaintext; set tls.plaintextClients to WhileUsed or Refuse");
  return check.Take();
}

// Before the cluster is formed every change is allowed, because there is no data that it could
// harm.
std::vector<Violation> ValidateChange(const EtcdCluster& before, const EtcdCluster& after) {
  Check check;
  const BootstrapSpec was = before.spec.bootstrap.value_or(BootstrapSpec());
  const BootstrapSpec is = after.spec.bootstrap.value_or(BootstrapSpec());
  check.That(is.handover.empty() || is.handover == was.handover, "spec.bootstrap",
             "bootstrap.handover can be set only when the cluster is created; delete this "
             "EtcdCluster first, or move to another name");
  if (before.status.cluster_id.empty()) return check.Take();
  CheckServerChange(check, before, after);
  const std::string& ran = before.status.newest_version;
  const bool has_etcd =
      before.spec.server == ServerKind::kEtcd || after.spec.server == ServerKind::kEtcd;
  // An operator that has recorded a value in status.reached keeps it, whatever the spec says.
  const ReachedStatus& reached = before.status.reached;
  check.That(has_etcd || IsBehind(after.spec.version, reached) ||
                 before.spec.version == after.spec.version ||
                 IsAllowedStep(before.spec.version, after.spec.version) ||
                 (!ran.empty() && IsAllowedStep(ran, after.spec.version)),
             "spec.version",
             "version can be upgraded by only one minor version at a time, and cannot be "
             "downgraded below a minor version that a member has run; upgrade in steps, or restore "
             "a backup into a new cluster");
  const Quantity& grown = before.status.volume_size;
  const Quantity& least = grown.empty() ? before.spec.storage.size : grown;
  check.That(!reached.storage_size.empty() ||
                 IsSameAmount(before.spec.storage.size, after.spec.storage.size) ||
                 after.spec.storage.auto_grow ||  // then it only says how large they are at least
                 after.spec.storage.size.Units() >= least.Units(),
             "spec.storage.size",
             "storage.size cannot be less than the size of an existing volume; to get smaller "
             "volumes, restore a backup into a new cluster");
  check.That(
      after.spec.server != ServerKind::kEtcd || IsEncrypted(before.spec) == IsEncrypted(after.spec),
      "spec.tls.mode",
      "tls.mode cannot be changed from or to None while the members run etcd, which cannot "
      "accept TLS and plaintext at once; restore a backup into a new cluster with the mode "
      "you need");
  // The newest state is the one that the cluster has, so nobody can expect that edit to restore it.
  check.That(
      !is.restore || is.restore == was.restore || is.restore->newest.value_or(false) ||
          ((!was.restore || was.restore->newest.value_or(false)) &&
           !reached.restore_source.empty() && SourceNameOf(*is.restore) == reached.restore_source),
      "spec.bootstrap",
      "bootstrap.restore cannot be added or changed once the cluster is formed; use an "
      "EtcdRestore to restore this cluster from a backup");
  // A rollback may bring it back, to a cluster that has taken over existing data.
  const auto& running = before.status.operation;
  const bool may_migrate = running && (running->type == OperationType::kMigrate ||
                                       running->type == OperationType::kHibernate);
  check.That(is.migrate_from == was.migrate_from || (!is.migrate_from && !may_migrate) ||
                 (!was.migrate_from && before.status.defaults.ends_with("-history")),
             "spec.bootstrap",
             "bootstrap.migrateFrom cannot be changed once the cluster is formed; you can remove "
             "it when the members of the source cluster have left");
  return check.Take();
}

std::string Describe(const std::vector<Violation>& violations) {
  std::string text;
  for (const Violation& violation : violations) {
    if (!text.empty()) text += "; ";
    text += violation.path + ": " + violation.message;
  }
  return text;
}

}  // namespace quorate::op::api
