#include "operator/cluster/plan/desired.h"

#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/extra_args.h"
#include "operator/api/pod_overrides.h"
#include "operator/api/reached.h"
#include "operator/api/validate.h"
#include "operator/cluster/plan/memory.h"
#include "operator/model/defaults_record.h"
#include "operator/model/encryption.h"
#include "operator/model/served_spec.h"
#include "operator/model/trust.h"

namespace quorate::op::plan {
namespace {

// Canon: the fields that a pod is made from, as text. A field is added only if it is not at its
// default, so that a new field changes no existing revision.
class Canon {
 public:
  void Add(std::string_view name, std::string_view value) {
    text_ += name;
    text_ += '=';
    text_ += value;
    text_ += '\n';
  }
  template <typename T>
  void AddUnless(std::string_view name, const T& value, const T& usual, const std::string& text) {
    if (value != usual) Add(name, text);
  }
  void AddAll(std::string_view name, const api::Labels& labels) {
    for (const auto& [key, value] : labels) Add(std::string(name) + "." + key, value);
  }
  std::string Digest() const { return ToHex(Sha256::Of(text_)).substr(0, 10); }

 private:
  std::string text_;
};

// How quantities enter the digest.
enum class Spelling {
  kByValue,
  // As the spec spells them, and without the pull policy. Older operators computed the revision
  // this way; their pods must run on when the operator is upgraded.
  kAsWritten,
};

std::string TextOf(const api::Quantity& quantity, Spelling spelling) {
  return spelling == Spelling::kByValue ? api::CanonicalText(quantity) : quantity.text;
}

void AddConfig(Canon& canon, const api::ClusterSpec& spec, Spelling spelling) {
  const api::ConfigSpec usual;
  const api::ConfigSpec& config = spec.config;
  canon.Add("quota", std::to_string(api::QuotaBytesOf(spec)));
  canon.AddUnless("snapshotCount", config.snapshot_count, usual.snapshot_count,
                  std::to_string(config.snapshot_count));
  canon.AddUnless("heartbeat", config.heartbeat_interval, usual.heartbeat_interval,
                  api::FormatDuration(config.heartbeat_interval));
  canon.AddUnless("election", config.election_timeout, usual.election_timeout,
                  api::FormatDuration(config.election_timeout));
  const std::string request = TextOf(config.max_request_bytes, spelling);
  canon.AddUnless("maxRequest", request, usual.max_request_bytes.text, request);
  canon.AddUnless("logLevel", config.log_level, usual.log_level,
                  std::string(api::Word(config.log_level)));
  canon.AddUnless("maxTxnOps", config.max_txn_ops, usual.max_txn_ops,
                  std::to_string(config.max_txn_ops));
  if (config.read_only) canon.Add("readOnly", "true");
  canon.AddAll("arg", api::ExtraArgsOf(spec).usable);
  if (config.auto_compaction) {
    canon.Add("autoCompaction", std::string(api::Word(config.auto_compaction->mode)) + "|" +
                                    config.auto_compaction->retention);
  }
}

void AddScheduling(Canon& canon, const api::SchedulingSpec& scheduling) {
  const api::SchedulingSpec usual;
  canon.AddUnless("antiAffinity", scheduling.anti_affinity, usual.anti_affinity,
                  std::string(api::Word(scheduling.anti_affinity)));
  canon.AddUnless("topologyKey", scheduling.topology_key, usual.topology_key,
                  scheduling.topology_key);
  canon.AddAll("nodeSelector", scheduling.node_selector);
  for (const api::Toleration& t : scheduling.tolerations) {
    canon.Add("toleration", t.key + "|" + t.op + "|" + t.value + "|" + t.effect + "|" +
                                std::to_string(t.toleration_seconds.value_or(-1)));
  }
  canon.AddUnless("priority", scheduling.priority_class_name, usual.priority_class_name,
                  scheduling.priority_class_name);
}

void AddPod(Canon& canon, const api::PodSpec& pod) {
  const api::PodSpec usual;
  canon.AddAll("label", pod.labels);
  canon.AddAll("annotation", pod.annotations);
  canon.AddUnless("grace", pod.termination_grace_period_seconds,
                  usual.termination_grace_period_seconds,
                  std::to_string(pod.termination_grace_period_seconds));
  if (pod.user_ids) canon.Add("userIDs", api::Word(*pod.user_ids));
  const api::RawObject more = api::MemberPodOverrides(pod.spec).usable;
  canon.AddUnless("spec", more, api::RawObject(), more.json);
}

void AddTls(Canon& canon, const api::EtcdCluster& cluster) {
  const api::Encryption phase = model::EncryptionOf(cluster);
  if (phase == api::Encryption::kPlaintext) return;
  canon.Add("tls", model::AcceptsBoth(phase) ? "both" : "members");
  if (model::HasSeparateTrust(cluster)) canon.Add("trust", "separate");
  if (model::IssuerSignsOnlyServer(cluster)) canon.Add("issuerScope", "Server");
  if (cluster.spec.auth.client_certificate == api::ClientCertificatePolicy::kOptional) {
    canon.Add("clientCertificate", "Optional");
  }
}

// A change here restarts every member of every cluster. RevisionTest holds the expected digests. So
// a new field of the spec is added only if it differs from its default.
std::string RevisionOf(const Desired& desired, const std::string& image, Spelling spelling) {
  const api::ClusterSpec& spec = desired.spec();
  Canon canon;
  canon.Add("image", image);
  if (spec.server == api::ServerKind::kEtcd) {
    canon.Add("etcd", spec.version.substr(0, spec.version.rfind('.')));  // its flags
  }
  AddConfig(canon, spec, spelling);
  for (const auto& [name, quantity] : spec.resources.requests) {
    canon.Add("request." + name, TextOf(quantity, spelling));
  }
  for (const auto& [name, quantity] : spec.resources.limits) {
    canon.Add("limit." + name, TextOf(quantity, spelling));
  }
  AddScheduling(canon, spec.scheduling);
  AddPod(canon, spec.pod);
  AddTls(canon, desired.cluster);
  for (const api::LocalRef& secret : spec.image.pull_secrets) {
    canon.Add("pullSecret", secret.name);
  }
  if (spelling == Spelling::kByValue) {
    canon.AddUnless("pullPolicy", spec.image.pull_policy, api::ImageSpec().pull_policy,
                    std::string(api::Word(spec.image.pull_policy)));
  }
  return canon.Digest();
}

// The image that this pod should have. The pod keeps the default repository that it was made with,
// unless its image could not be pulled from there.
std::string ImageFor(const Desired& desired, const PodOrigin& pod) {
  if (desired.default_repository.empty() || !pod.pulled) return desired.image;
  const std::string repository = pod.default_repository.value_or(api::RepositoryOf(pod.image));
  return repository.empty() ? desired.image : api::ImageOf(desired.spec(), repository);
}

// How the cluster forms after it was stopped for a return: from the backup, or from its own volumes
// if even the record of its id is lost. What the spec said about its first beginning is over.
api::BootstrapSpec BootstrapOf(const api::ClusterSpec& spec,
                               const model::LastRestore& last_restore) {
  api::BootstrapSpec bootstrap;
  if (spec.bootstrap) bootstrap.continue_from = spec.bootstrap->continue_from;
  bootstrap.restore = last_restore.source;
  if (!last_restore.source) bootstrap.adopt = true;
  return bootstrap;
}

// The history that members keep, unless the spec says otherwise. With a day of it, a client that
// was away overnight goes on from the revision that it knows, and people can still read what a key
// was yesterday. An hour would be too short for that. A week could fill the store: 10 changes of 1
// KiB a second are 0.8 GiB in a day. Where a day fills it, ReclaimSpace compacts.
constexpr const char* kHistory = "24h";

void SettleCompaction(const api::EtcdCluster& cluster, api::ConfigSpec& config) {
  auto& compaction = config.auto_compaction;
  if (!compaction && model::DefaultsOf(cluster) == model::Defaults::kSecond) {
    compaction = {api::CompactionMode::kPeriodic, kHistory};
  }
  if (compaction && compaction->retention == "0") compaction.reset();
}

// Clusters of the first release keep nullopt, and with it what was done for them before.
void SettleCare(const api::EtcdCluster& cluster, api::ClusterSpec& spec) {
  auto& rebalance = spec.scheduling.rebalance;
  auto& no_space = spec.maintenance.no_space;
  const model::Defaults defaults = model::DefaultsOf(cluster);
  if (!rebalance && defaults != model::Defaults::kFirst) rebalance = api::Automation::kAuto;
  if (!no_space && defaults == model::Defaults::kSecond) no_space = api::Automation::kAuto;
  for (auto* policy : {&rebalance, &no_space}) {
    if (*policy == api::Automation::kManual) *policy = api::Automation::kOff;
  }
}

void Settle(Desired& desired) {
  const api::ClusterSpec& spec = desired.spec();
  const std::string& repository = desired.operator_image.repository;
  desired.image = api::ImageOf(spec, repository);
  desired.reference = model::ReferenceOf(desired.operator_image, desired.cluster, desired.image);
  desired.tools_image = model::ReferenceOf(desired.operator_image, desired.cluster,
                                           api::ToolsImageOf(spec, repository));
  desired.default_repository = spec.image.repository.empty() ? repository : "";
  desired.user_ids = spec.pod.user_ids.value_or(desired.installed_user_ids);
  desired.revision = RevisionOf(desired, desired.image, Spelling::kByValue);
}

// Goes by the former spec if a member failed with this one. Not if that would give other pods to
// the members that still have the former one.
void GoBack(Desired& desired) {
  const api::UpdateStatus& update = MemoryOf(desired).update;
  const bool given_up = !update.failed.empty() && update.failed == desired.revision;
  if (!given_up || desired.spec().update.rollback != api::Automation::kAuto) return;
  auto former = WithPodParts(desired, update.served_spec);
  if (!former || former->revision != update.served) return;
  former->given_up = update.failed;
  desired = *std::move(former);
}

}  // namespace

Result<Desired> MakeDesired(const api::EtcdCluster& cluster,
                            const model::OperatorImage& operator_image, api::UserIds default_ids) {
  auto violations = api::Validate(cluster);
  std::erase_if(violations, [](const api::Violation& one) { return one.left_to_kubernetes; });
  if (!violations.empty() && !cluster.meta.deleted) {
    return Error{Code::kInvalidArgument, api::Describe(violations)};
  }
  Desired desired;
  desired.cluster = cluster;
  api::ClusterSpec& spec = desired.cluster.spec;
  for (api::Automation* policy :
       {&spec.repair.policy, &spec.repair.quorum_loss, &spec.repair.total_loss, &spec.update.policy,
        &spec.update.rollback}) {
    if (*policy == api::Automation::kManual) *policy = api::Automation::kOff;
  }
  auto history = model::ReadHistory(cluster);
  if (!history.ok()) desired.history_error = history.error();
  desired.history = history.ok() ? *std::move(history) : model::HistoryOf(cluster);
  model::StopIfHandedOver(desired.cluster);
  if (model::IsPast(desired.history.last_restore, MemoryOf(desired).cluster_id)) {
    ForgetFullStore(desired);  // of the cluster that gave way
  }
  if (!desired.history.last_restore.restore.empty())
    spec.bootstrap = BootstrapOf(spec, desired.history.last_restore);
  SettleCompaction(cluster, spec.config);
  SettleCare(cluster, spec);
  desired.written_size = std::exchange(spec.storage.size, api::StorageSizeOf(cluster));
  desired.written_version = spec.version;
  api::KeepReachedVersion(desired.cluster);
  desired.operator_image = operator_image;
  desired.installed_user_ids = default_ids;
  Settle(desired);
  GoBack(desired);
  return desired;
}

std::optional<Desired> WithPodParts(const Desired& desired, const std::string& parts) {
  if (parts.empty()) return std::nullopt;
  Desired other = desired;
  if (!model::ReadPodParts(parts, other.cluster.spec)) return std::nullopt;
  SettleCompaction(other.cluster, other.cluster.spec.config);
  Settle(other);
  // Setting spec.image.tag to the version changes no revision, so no update would apply it.
  if (other.image == desired.image) other.reference = desired.reference;
  return other;
}

// Flags that only Quorate's server has would keep etcd from starting.
Desired WithServer(const Desired& desired, const api::MemberServer& server) {
  Desired other = desired;
  api::ClusterSpec& spec = other.cluster.spec;
  spec.server = server.kind;
  spec.version = server.version;
  if (server.kind == api::ServerKind::kEtcd) {
    std::erase_if(spec.config.extra_args,
                  [](const auto& flag) { return flag.first.starts_with("quorate-"); });
  }
  other.reference = other.image = server.image;
  other.default_repository.clear();
  other.revision = RevisionOf(other, other.image, Spelling::kByValue);
  return other;
}

bool IsMadeFrom(const Desired& desired, const PodOrigin& pod) {
  const std::string image = ImageFor(desired, pod);
  // The usual case needs no digest.
  if (image == desired.image && pod.revision == desired.revision) return true;
  if (pod.revision == RevisionOf(desired, image, Spelling::kByValue)) return true;
  return !pod.default_repository &&
         pod.revision == RevisionOf(desired, image, Spelling::kAsWritten);
}

bool HasImage(const Desired& desired, const PodOrigin& pod) {
  return pod.image == ImageFor(desired, pod);
}

}  // namespace quorate::op::plan
