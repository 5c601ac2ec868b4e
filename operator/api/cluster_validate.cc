#include <algorithm>
#include <chrono>
#include <optional>

#include "operator/api/check.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/extra_args.h"
#include "operator/api/pod_overrides.h"
#include "operator/api/release.h"
#include "operator/api/server_validate.h"
#include "operator/api/validate.h"

namespace quorate::op::api {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

const Check::Shape& VersionShape() {
  static const Check::Shape shape(
      R"((0|[1-9][0-9]{0,5})\.(0|[1-9][0-9]{0,5})\.(0|[1-9][0-9]{0,5})(-[0-9A-Za-z.-]+)?)");
  return shape;
}
const Check::Shape& TagShape() {
  static const Check::Shape shape("[A-Za-z0-9_][A-Za-z0-9._-]*");
  return shape;
}
const Check::Shape& DigestShape() {
  static const Check::Shape shape("sha256:[0-9a-f]{64}");
  return shape;
}

const Check::Shape& HostShape() {
  static const Check::Shape shape("[A-Za-z0-9:*][-A-Za-z0-9.:_]*");
  return shape;
}

const Check::Shape& RetentionShape(CompactionMode mode) {
  static const Check::Shape time("([0-9]{1,6}h)?([0-9]{1,6}m)?([0-9]{1,6}s)?");
  static const Check::Shape revisions("[1-9][0-9]{0,8}");
  return mode == CompactionMode::kRevision ? revisions : time;
}

constexpr std::int64_t kKi = 1024;
constexpr std::int64_t kMi = 1024 * kKi;

bool IsClusterName(const std::string& name) {
  if (name.empty() || name.size() > 40 || name.back() == '-') return false;
  if (name.front() < 'a' || name.front() > 'z') return false;
  return name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string::npos;
}

// Whether none of the keys has a prefix that is reserved for the operator.
bool LeavesOurKeys(const Labels& labels) {
  for (const auto& [key, value] : labels) {
    if (key.starts_with("quorate.dev/") || key.starts_with("app.kubernetes.io/")) return false;
  }
  return true;
}

bool IsLetterOrDigit(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

// Letters and digits, and between them also the characters of `between`.
bool IsWord(std::string_view text, std::size_t size_max, std::string_view between) {
  return !text.empty() && text.size() <= size_max && IsLetterOrDigit(text.front()) &&
         IsLetterOrDigit(text.back()) && std::all_of(text.begin(), text.end(), [&](char c) {
           return IsLetterOrDigit(c) || between.find(c) != std::string_view::npos;
         });
}

bool IsLabelValue(std::string_view value) {
  return value.empty() || IsWord(value, 63, "-_.");
}

// "team" or "example.com/team".
bool IsLabelKey(std::string_view key) {
  const std::size_t slash = key.find('/');
  if (slash == std::string_view::npos) return IsWord(key, 63, "-_.");
  std::string_view domain = key.substr(0, slash);
  if (domain.size() > 253 || !IsWord(key.substr(slash + 1), 63, "-_.")) return false;
  while (true) {
    const std::string_view part = domain.substr(0, domain.find('.'));
    const bool lower =
        std::none_of(part.begin(), part.end(), [](char c) { return c >= 'A' && c <= 'Z'; });
    if (!lower || !IsWord(part, 253, "-")) return false;
    if (part.size() == domain.size()) return true;
    domain.remove_prefix(part.size() + 1);
  }
}

// Kubernetes ignores the case of letters in the key of an annotation.
std::string LowerCase(std::string text) {
  for (char& c : text) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return text;
}

void CheckLabels(Check& check, const Labels& labels, std::string_view path, std::string_view what) {
  const bool good = std::all_of(labels.begin(), labels.end(), [](const auto& label) {
    return IsLabelKey(label.first) && IsLabelValue(label.second);
  });
  check.KubernetesWants(
      good, path,
      std::string(what) +
          " must be labels as Kubernetes takes them: up to 63 letters, digits, dashes, dots and "
          "underscores, with a letter or digit at both ends; correct the key or the value");
}

void CheckAnnotations(Check& check, const Labels& annotations, std::string_view path,
                      std::string_view what) {
  const bool good = std::all_of(annotations.begin(), annotations.end(),
                                [](const auto& one) { return IsLabelKey(LowerCase(one.first)); });
  check.KubernetesWants(good, path,
                        std::string(what) +
                            " must have keys as Kubernetes takes them, such as example.com/owner; "
                            "correct the key");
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
      "image.repository must be a name without tag or digest; put those into image.tag or "
      "image.digest");
  check.Pattern(image.tag, TagShape(), "spec.image.tag");
  check.Pattern(image.digest, DigestShape(), "spec.image.digest");
  check.That(image.tag != "latest", "spec.image.tag",
             "image.tag latest would change under running members; name a version");
  for (const LocalRef& secret : image.pull_secrets) {
    check.Required(secret.name, "spec.image.pullSecrets.name");
  }
}

void CheckStorage(Check& check, const ClusterSpec& spec) {
  const std::int64_t size = spec.storage.size.Units().value_or(0);
  check.That(size >= 64 * kMi, "spec.storage.size",
             "storage.size must be at least 64Mi; ask for more");
  check.QuantityText(spec.config.quota_backend, "spec.config.quotaBackend");
  std::int64_t size_max = size;
  if (const auto& grow = spec.storage.auto_grow) {
    size_max = grow->limit.Units().value_or(0);
    check.That(
        size_max > size, "spec.storage.autoGrow",
        "storage.autoGrow.limit must be above storage.size; raise the one or lower the other");
    check.Range(grow->threshold, 50, 95, "spec.storage.autoGrow.threshold");
  }
  if (const auto quota = spec.config.quota_backend.Units()) {
    check.That(
        *quota <= size_max, "spec.config.quotaBackend",
        "config.quotaBackend must not exceed storage.size; lower the one or raise the other");
  }
}

void CheckConfig(Check& check, const ConfigSpec& config) {
  check.Range(config.snapshot_count, 100, 10000000, "spec.config.snapshotCount");
  check.That(
      config.heartbeat_interval >= milliseconds(10) && config.heartbeat_interval <= seconds(5),
      "spec.config.heartbeatInterval",
      "config.heartbeatInterval must be between 10ms and 5s; 100ms suits one data centre");
  check.That(config.election_timeout <= seconds(50), "spec.config.electionTimeout",
             "config.electionTimeout must be at most 50s; 1s suits one data centre");
  check.That(config.election_timeout >= 5 * config.heartbeat_interval,
             "spec.config.electionTimeout",
             "config.electionTimeout must be at least five times config.heartbeatInterval; raise "
             "the one or lower the other");
  const std::int64_t request = config.max_request_bytes.Units().value_or(0);
  check.That(request >= kKi && request <= 10 * kMi, "spec.config.maxRequestBytes",
             "config.maxRequestBytes must be between 1Ki and 10Mi; 1536Ki is the usual value");
  if (!config.auto_compaction) return;
  const std::string& retention = config.auto_compaction->retention;
  const bool never = retention == "0";
  check.That(
      never || (!retention.empty() && retention.size() <= 32 &&
                std::regex_match(retention, RetentionShape(config.auto_compaction->mode).regex)),
      "spec.config.autoCompaction",
      "config.autoCompaction.retention must be a time such as 1h30m or, with mode revision, "
      "a number such as \"10000\"; \"0\" keeps all history");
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
      "resources.requests must not exceed resources.limits; lower the one or raise the other");
}

void CheckPods(Check& check, const ClusterSpec& spec) {
  check.Required(spec.scheduling.topology_key, "spec.scheduling.topologyKey");
  check.Add(MemberPodOverrides(spec.pod.spec).refused);
  check.Range(spec.pod.termination_grace_period_seconds, 1, 3600,
              "spec.pod.terminationGracePeriodSeconds");
  const auto ours = [&](const Labels& labels, std::string_view path, std::string_view what) {
    check.That(LeavesOurKeys(labels), path,
               std::string(what) +
                   " under quorate.dev/ and app.kubernetes.io/ belong to the "
                   "operator; choose another prefix");
  };
  ours(spec.pod.labels, "spec.pod.labels", "pod labels");
  ours(spec.pod.annotations, "spec.pod.annotations", "pod annotations");
  ours(spec.services.client.labels, "spec.services.client.labels", "service labels");
  ours(spec.services.client.annotations, "spec.services.client.annotations", "service annotations");
  CheckLabels(check, spec.scheduling.node_selector, "spec.scheduling.nodeSelector",
              "scheduling.nodeSelector");
  CheckLabels(check, spec.pod.labels, "spec.pod.labels", "pod labels");
  CheckAnnotations(check, spec.pod.annotations, "spec.pod.annotations", "pod annotations");
  CheckLabels(check, spec.services.client.labels, "spec.services.client.labels", "service labels");
  CheckAnnotations(check, spec.services.client.annotations, "spec.services.client.annotations",
                   "service annotations");
}

void CheckBootstrap(Check& check, const std::optional<BootstrapSpec>& bootstrap) {
  const bool migrates = bootstrap && bootstrap->migrate_from;
  check.That(!migrates || (!bootstrap->restore && !bootstrap->adopt.value_or(false)),
             "spec.bootstrap",
             "bootstrap.migrateFrom brings the data of another cluster; remove restore and adopt");
  if (migrates) {
    check.Range(static_cast<std::int64_t>(bootstrap->migrate_from->endpoints.size()), 1, 16,
                "spec.bootstrap.migrateFrom.endpoints (number)");
  }
  if (!bootstrap || !bootstrap->restore) return;
  const RestoreSpec& restore = *bootstrap->restore;
  check.That(
      restore.backup_ref.has_value() != restore.store_ref.has_value(), "spec.bootstrap.restore",
      "bootstrap.restore needs exactly one of backupRef and storeRef; remove one or add one");
  check.That(restore.store_ref.has_value() == !restore.path.empty(), "spec.bootstrap.restore",
             "bootstrap.restore.path goes with storeRef; give both or neither");
  check.That(!restore.time || restore.revision == 0, "spec.bootstrap.restore",
             "bootstrap.restore.time and revision both name a moment; remove one");
}

void CheckCare(Check& check, const ClusterSpec& spec) {
  for (const WindowSpec& window : spec.maintenance.windows) {
    check.Required(window.schedule, "spec.maintenance.windows.schedule");
    check.That(
        window.duration >= std::chrono::minutes(10) && window.duration <= std::chrono::hours(168),
        "spec.maintenance.windows.duration", "a maintenance window lasts between 10m and 168h");
  }
  check.That(!spec.archive || (spec.archive->interval >= seconds(1) &&
                               spec.archive->interval <= std::chrono::minutes(10)),
             "spec.archive.interval",
             "archive.interval must be between 1s and 10m; 10s suits most clusters");
  check.That(!spec.archive || spec.archive->keep_for >= std::chrono::hours(1),
             "spec.archive.keepFor", "archive.keepFor must be at least 1h; a day is 24h");
  if (spec.archive && spec.archive->copy_store_ref) {
    check.Required(spec.archive->copy_store_ref->name, "spec.archive.copyStoreRef.name");
    check.That(*spec.archive->copy_store_ref != spec.archive->store_ref, "spec.archive",
               "archive.copyStoreRef must name another store than archive.storeRef");
  }
  for (const NetworkPeerSpec& client : spec.network_policy.clients) {
    check.That(client.cidr.empty() || (client.pods.empty() && client.namespaces.empty()),
               "spec.networkPolicy.clients",
               "a client of networkPolicy has either a cidr, or labels of pods and namespaces");
  }
}

void CheckRepair(Check& check, const RepairSpec& repair) {
  check.That(repair.grace_period >= seconds(10), "spec.repair.gracePeriod",
             "repair.gracePeriod must be at least 10s, in hours, minutes and seconds (a day is "
             "24h); 5m suits most clusters");
  check.That(repair.node_loss_after == Duration(0) || repair.node_loss_after >= seconds(10),
             "spec.repair.nodeLossAfter",
             "repair.nodeLossAfter must be 0s or at least 10s, in hours, minutes and seconds (a "
             "day is 24h); 15m suits most clusters");
  check.Range(repair.max_replacements_per_hour, 1, 20, "spec.repair.maxReplacementsPerHour");
}

void CheckTls(Check& check, const TlsSpec& tls) {
  check.That(tls.cert_duration >= std::chrono::hours(1), "spec.tls.certDuration",
             "tls.certDuration must be at least 1h; 2160h is the usual value");
  check.That(tls.ca_duration >= 2 * tls.cert_duration, "spec.tls.caDuration",
             "tls.caDuration must be at least twice tls.certDuration; raise the one or lower the "
             "other");
  check.Range(tls.ca_generation, 1, 1000000, "spec.tls.caGeneration");
  check.That((tls.mode == TlsMode::kSecrets) == tls.secrets.has_value(), "spec.tls.secrets",
             "tls.secrets goes with tls.mode Secrets; give both or neither");
  check.That((tls.mode == TlsMode::kCertManager) == tls.issuer_ref.has_value(),
             "spec.tls.issuerRef",
             "tls.issuerRef goes with tls.mode CertManager; give both or neither");
  if (tls.issuer_ref) check.Required(tls.issuer_ref->name, "spec.tls.issuerRef.name");
  for (const std::string& name : tls.extra_sans) {
    check.Required(name, "spec.tls.extraSANs");
    check.Pattern(name, HostShape(), "spec.tls.extraSANs");
  }
  if (!tls.secrets) return;
  check.Required(tls.secrets->server.name, "spec.tls.secrets.server.name");
  check.Required(tls.secrets->peer.name, "spec.tls.secrets.peer.name");
  check.Required(tls.secrets->client.name, "spec.tls.secrets.client.name");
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
  check.That(IsClusterName(cluster.meta.name), "metadata.name",
             "metadata.name must be at most 40 lower-case letters, digits and dashes, beginning "
             "with a letter; choose another name");
  check.Range(spec.replicas, 0, 9, "spec.replicas");
  check.Required(spec.version, "spec.version");
  check.Pattern(spec.version, VersionShape(), "spec.version");
  CheckServer(check, spec);
  CheckImage(check, spec.image);
  CheckStorage(check, spec);
  CheckConfig(check, spec.config);
  check.Range(spec.config.max_txn_ops, 1, 10000, "spec.config.maxTxnOps");
  check.Add(ExtraArgsOf(spec).refused);
  CheckResources(check, spec);
  CheckPods(check, spec);
  CheckBootstrap(check, spec.bootstrap);
  CheckRepair(check, spec.repair);
  CheckCare(check, spec);
  CheckTls(check, spec.tls);
  check.That(!spec.auth.enabled || IsEncrypted(spec), "spec.auth",
             "auth.enabled needs encryption, because passwords would cross the network readable; "
             "leave tls.mode out");
  check.That(!spec.auth.enabled || spec.tls.plaintext_clients != PlaintextClients::kAllow,
             "spec.auth",
             "auth.enabled needs encryption for every client, because passwords would cross the "
             "network readable; choose another tls.plaintextClients than Allow");
  return check.Take();
}

// Before the cluster is formed every change is allowed, because there is no data that it could
// harm.
std::vector<Violation> ValidateChange(const EtcdCluster& before, const EtcdCluster& after) {
  if (before.status.cluster_id.empty()) return {};
  Check check;
  CheckServerChange(check, before, after);
  const std::string& ran = before.status.newest_version;
  const bool has_etcd =
      before.spec.server == ServerKind::kEtcd || after.spec.server == ServerKind::kEtcd;
  check.That(has_etcd || before.spec.version == after.spec.version ||
                 IsAllowedStep(before.spec.version, after.spec.version) ||
                 (!ran.empty() && IsAllowedStep(ran, after.spec.version)),
             "spec.version",
             "version may rise by at most one minor version at a time, and never fall below a "
             "minor version that a member has run; go there in steps, or restore a backup into a "
             "new cluster");
  const Quantity& grown = before.status.volume_size;
  const Quantity& least = grown.empty() ? before.spec.storage.size : grown;
  check.That(
      IsSameAmount(before.spec.storage.size, after.spec.storage.size) ||
          after.spec.storage.auto_grow ||  // then it only says how large they are at least
          after.spec.storage.size.Units() >= least.Units(),
      "spec.storage.size",
      "storage.size cannot fall below the size that a volume has; restore a backup into a new "
      "cluster for smaller volumes");
  check.That(
      after.spec.server != ServerKind::kEtcd || IsEncrypted(before.spec) == IsEncrypted(after.spec),
      "spec.tls.mode",
      "tls.mode cannot be changed from or to None while the members run etcd, which cannot "
      "accept TLS and plaintext at once; restore a backup into a new cluster with the mode "
      "you need");
  const BootstrapSpec was = before.spec.bootstrap.value_or(BootstrapSpec());
  const BootstrapSpec is = after.spec.bootstrap.value_or(BootstrapSpec());
  check.That(!is.restore || is.restore == was.restore, "spec.bootstrap",
             "bootstrap.restore can only be removed once the cluster is formed; use an EtcdRestore "
             "to restore this cluster from a backup");
  check.That(is.migrate_from == was.migrate_from, "spec.bootstrap",
             "bootstrap.migrateFrom cannot be changed once the cluster is formed; create a new "
             "cluster instead");
  return check.Take();
}

std::vector<Violation> ValidateChange(const EtcdMember& before, const EtcdMember& after) {
  Check check;
  const MemberSpec& a = before.spec;
  const MemberSpec& b = after.spec;
  const auto fixed = [&](bool same, std::string_view name) {
    check.That(same, "spec." + std::string(name),
               std::string(name) + " cannot be changed; members belong to the operator");
  };
  fixed(a.cluster_name == b.cluster_name, "clusterName");
  fixed(a.cluster_uid == b.cluster_uid, "clusterUID");
  fixed(a.join_mode == b.join_mode, "joinMode");
  fixed(a.reason == b.reason, "reason");
  fixed(a.replaces == b.replaces, "replaces");
  fixed(a.storage_size == b.storage_size, "storageSize");
  fixed(a.storage_class_name == b.storage_class_name, "storageClassName");
  check.That(!a.leave || a.leave == b.leave, "spec.leave",
             "leave cannot be taken back; members belong to the operator");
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
