#include "operator/cluster/observe/observer.h"

#include <algorithm>
#include <set>
#include <utility>

#include "foundation/etcdclient/handshake.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/cluster/observe/etcd_responses.h"
#include "operator/cluster/observe/facts.h"
#include "operator/cluster/observe/foreign_members.h"
#include "operator/cluster/observe/former_clients.h"
#include "operator/cluster/observe/handshakes.h"
#include "operator/cluster/observe/identity.h"
#include "operator/cluster/observe/login_refusal.h"
#include "operator/cluster/observe/member_nodes.h"
#include "operator/cluster/observe/overlapping_budgets.h"
#include "operator/cluster/observe/planned_backup.h"
#include "operator/cluster/observe/quota_usage.h"
#include "operator/cluster/observe/restore_source.h"
#include "operator/cluster/observe/server_facts.h"
#include "operator/cluster/observe/volume_node.h"
#include "operator/cluster/plan/failure_domain.h"
#include "operator/cluster/plan/quotas.h"
#include "operator/kube/api_error.h"
#include "operator/kube/find_object.h"
#include "operator/kube/pull_secrets.h"
#include "operator/kube/resource.h"
#include "operator/model/encryption.h"
#include "operator/model/tools_release.h"
#include "operator/model/urls.h"

namespace quorate::op::observe {
namespace {

using kube::Json;
using kube::ObjectRef;
namespace resources = kube::resources;

Result<std::vector<kube::ObjectPtr>> ListOf(kube::Reader& reader, const kube::Resource& resource,
                                            const plan::Desired& desired) {
  return reader.List(resource, desired.ns(), api::MemberSelector(desired.identity()));
}

// The slot with this name; nullptr: none.
plan::Slot* SlotOf(plan::Observed& observed, const std::string& name) {
  for (plan::Slot& slot : observed.slots) {
    if (slot.object.meta.name == name) return &slot;
  }
  return nullptr;
}

Status ReadSlots(const plan::Desired& desired, kube::Reader& reader, plan::Observed& observed) {
  for (const kube::ObjectPtr& object : TRY(ListOf(reader, resources::kEtcdMembers, desired))) {
    if (kube::IsDeleting(*object)) continue;  // counts as gone, so its pod and volume are strays
    NoteOwner(desired, plan::ObjectKind::kMember, *object, observed.identity);
    plan::Slot slot;
    slot.object = TRY(api::FromJson<api::EtcdMember>(*object));
    observed.slots.push_back(std::move(slot));
  }
  std::sort(observed.slots.begin(), observed.slots.end(),
            [](const auto& a, const auto& b) { return a.object.meta.name < b.object.meta.name; });
  return {};
}

// An operator that was installed into one namespace may not read Nodes and PersistentVolumes. The
// facts about them then stay unset, which never counts against a member.
Status AllowForbidden(const Status& read, plan::Observed& observed) {
  if (read.ok() || !kube::IsForbidden(read.error())) return read;
  observed.nodes_forbidden = true;
  return {};
}

// Adds the facts about the pod's node.
Status ReadNode(kube::Reader& reader, plan::PodFacts& pod) {
  if (pod.node.empty()) return {};
  const auto node = TRY(kube::FindObject(reader, resources::kNodes, {"", pod.node}));
  pod.node_cordoned = node && IsCordoned(*node);
  if (node) pod.zone = kube::Label(*node, plan::kLabelZone);
  if (pod.ready) return {};
  pod.node_silent_since = node ? NodeSilentSince(*node) : pod.ready_changed;
  pod.node_unready = node && !NodeProblem(*node).empty();
  if (node) pod.node_ready_since = NodeReadySince(*node);
  if (node && pod.problem.empty()) pod.problem = NodeProblem(*node);
  return {};
}

Status ReadPods(const plan::Desired& desired, kube::Reader& reader, bool by_pod_ip,
                plan::Observed& observed) {
  const std::string selector = std::string(api::kLabelClusterUid) + "=" + desired.identity();
  for (const kube::ObjectPtr& object : TRY(reader.List(resources::kPods, desired.ns(), selector))) {
    // The pod of a restore takes the place of its member's.
    if (kube::Label(*object, api::kLabelComponent) != "member" &&
        kube::Annotation(*object, api::kAnnotationStart) != "restore")
      continue;
    NoteOwner(desired, plan::ObjectKind::kPod, *object, observed.identity);
    plan::PodFacts pod = PodFactsOf(*object);
    const plan::PodOrigin origin = OriginOf(*object);
    if (plan::IsMadeFrom(desired, origin)) pod.revision = desired.revision;
    pod.other_image = pod.revision != desired.revision && !plan::HasImage(desired, origin);
    const model::OperatorImage& own = desired.operator_image;
    if (const auto failure =
            kube::FindPullFailure(reader, {own.repository, own.pull_secrets}, *object)) {
      pod.pull.fails = true;
      pod.pull.late_secret = failure->late_secret;
      pod.problem += failure->advice;
    }
    TRY(AllowForbidden(ReadNode(reader, pod), observed));
    const std::string ip = kube::Text(*object, "/status/podIP");
    if (!ip.empty() && pod.phase == plan::PodPhase::kRunning && !pod.terminating) {
      pod.endpoint = by_pod_ip ? model::ClientUrlAt(desired.cluster, ip)
                               : model::ClientUrl(desired.cluster, pod.name);
    }
    plan::Slot* slot = SlotOf(observed, pod.name);
    if (slot) {
      slot->pod = std::move(pod);
    } else {
      observed.stray_pods.push_back(std::move(pod));
    }
  }
  return {};
}

// Finds out whether any node is left on which the PVC's volume could be used. Asked only for a
// member whose pod has no node.
Status ReadVolumeNodes(kube::Reader& reader, const Json& claim, plan::VolumeFacts& facts) {
  const std::string name = kube::Text(claim, "/spec/volumeName");
  if (name.empty()) return {};
  const auto volume = TRY(kube::FindObject(reader, resources::kPersistentVolumes, {"", name}));
  if (!volume || kube::Find(*volume, "/spec/nodeAffinity/required") == nullptr) return {};
  auto nodes = TRY(reader.List(resources::kNodes, "", ""));
  std::erase_if(nodes, [&](const kube::ObjectPtr& node) { return !MayBeUsedOn(*volume, *node); });
  facts.node_gone = nodes.empty() && IsNodeLocal(*volume);
  facts.no_usable_node = std::ranges::all_of(
      nodes, [](const kube::ObjectPtr& node) { return NodeSilentSince(*node).has_value(); });
  return {};
}

bool IsFormed(const plan::Desired& desired, const plan::Observed& observed) {
  return !observed.annotated_cluster_id.empty() ||
         !model::RecordedClusterId(desired.cluster, desired.history).empty();
}

// Why the claim is not bound, if its storage class is the cause; "": it is not, or the operator may
// not read storage classes. The class in the spec can be corrected until the cluster is formed.
std::string ClassProblem(kube::Reader& reader, const Json& claim, bool formed) {
  const std::string name = kube::Text(claim, "/spec/storageClassName");
  if (name.empty()) return "";
  const auto found = reader.Get(resources::kStorageClasses, {"", name});
  if (found.ok() || !kube::IsNotFound(found.error())) return "";
  return "storage class " + name + " does not exist; create it" +
         (formed ? "" : ", or correct spec.storage.storageClassName");
}

// False also if the class cannot be read.
bool BindsAtOnce(kube::Reader& reader, const plan::VolumeFacts& volume) {
  if (volume.storage_class.empty()) return false;
  const auto found = reader.Get(resources::kStorageClasses, {"", volume.storage_class});
  return found.ok() && kube::Text(*found, "/volumeBindingMode") != "WaitForFirstConsumer";
}

// Whether volumes of the claim's class can grow; nullopt: the class cannot be read.
std::optional<bool> CanGrow(kube::Reader& reader, const plan::VolumeFacts& volume) {
  if (volume.storage_class.empty()) return false;
  const auto found = reader.Get(resources::kStorageClasses, {"", volume.storage_class});
  if (!found.ok()) return std::nullopt;
  return kube::Flag(*found, "/allowVolumeExpansion");
}

Status ReadVolumes(const plan::Desired& desired, kube::Reader& reader, plan::Observed& observed) {
  for (const kube::ObjectPtr& object :
       TRY(ListOf(reader, resources::kPersistentVolumeClaims, desired))) {
    plan::VolumeFacts volume = VolumeFactsOf(*object);
    plan::Slot* slot = SlotOf(observed, volume.member);
    if (slot == nullptr || volume.name != api::VolumeName(volume.member)) {
      const bool may_return =
          volume.bound &&
          (desired.history.old_members.Has(volume.uid) ||
           (!volume.kept_for.empty() && !desired.history.last_restore.failure.empty()));
      if (may_return) TRY(AllowForbidden(ReadVolumeNodes(reader, *object, volume), observed));
      observed.stray_volumes.push_back(std::move(volume));
      continue;
    }
    if (volume.bound && (!slot->pod || slot->pod->node.empty())) {
      TRY(AllowForbidden(ReadVolumeNodes(reader, *object, volume), observed));
    }
    if (!volume.bound && !volume.lost) {
      volume.problem = ClassProblem(reader, *object, IsFormed(desired, observed));
      volume.binds_at_once = BindsAtOnce(reader, volume);
    }
    if (volume.asked.Units() < desired.spec().storage.size.Units()) {
      volume.can_grow = CanGrow(reader, volume);
    }
    slot->volume = std::move(volume);
  }
  return {};
}

// The claims of earlier clusters of this name that hold the data of a member.
Status ReadKeptVolumes(const plan::Desired& desired, kube::Reader& reader,
                       plan::Observed& observed) {
  const auto claims =
      TRY(reader.List(resources::kPersistentVolumeClaims, desired.ns(),
                      std::string(api::kLabelCluster) + "=" + desired.name() + "," +
                          std::string(api::kLabelClusterUid) + "!=" + desired.identity()));
  for (const kube::ObjectPtr& object : claims) {
    plan::VolumeFacts volume = VolumeFactsOf(*object);
    const bool usable = !volume.terminating && !volume.lost;
    if (usable && !volume.member_id.empty()) observed.kept_volumes.push_back(std::move(volume));
  }
  std::ranges::sort(observed.kept_volumes, {}, &plan::VolumeFacts::name);
  return {};
}

Status ReadServices(const plan::Desired& desired, kube::Reader& reader, plan::Observed& observed) {
  const auto look = [&](const std::string& name, auto is_right, bool& right) -> Status {
    const auto service = TRY(kube::FindObject(reader, resources::kServices, {desired.ns(), name}));
    if (!service) return {};
    if (IsOurs(desired, *service)) {
      NoteOwner(desired, plan::ObjectKind::kService, *service, observed.identity);
    } else {
      observed.service_problem = "Service " + name + " exists and does not belong to this cluster";
    }
    right = is_right(desired, *service) && !kube::IsDeleting(*service);
    return {};
  };
  TRY(look(api::PeerServiceName(desired.name()), IsPeerServiceRight, observed.peer_service));
  TRY(look(api::ClientServiceName(desired.name()), IsClientServiceRight, observed.client_service));
  return {};
}

// Some clusters have no budget. Then a list comes from the cache, but for the single object the
// cache would make a request in each pass.
Status ReadBudget(const plan::Desired& desired, kube::Reader& reader, plan::Observed& observed) {
  const auto budgets =
      TRY(reader.List(resources::kPodDisruptionBudgets, desired.ns(),
                      std::string(api::kLabelClusterUid) + "=" + desired.identity()));
  for (const kube::ObjectPtr& budget : budgets) {
    if (kube::Name(*budget) != api::DisruptionBudgetName(desired.name())) continue;
    NoteOwner(desired, plan::ObjectKind::kDisruptionBudget, *budget, observed.identity);
    observed.budget = static_cast<std::int32_t>(kube::Number(*budget, "/spec/minAvailable"));
  }
  observed.overlapping_budgets =
      TRY(FindOverlappingBudgets(desired, observed.budget.has_value(), reader));
  return {};
}

// The members of a deleted cluster are left alone, unless a backup of them is still to be made.
bool ServesForItsLastBackup(const plan::Observed& observed) {
  const plan::PlannedBackup& backup = observed.last_backup;
  return !backup.name.empty() && backup.phase != api::BackupPhase::kCompleted;
}

void NoteFailedStatus(const plan::Desired& desired, const Error& error, plan::Slot& slot) {
  if (model::UsesTls(desired.cluster) && etcdclient::IsHandshakeFailure(error)) {
    slot.tls_error = error.message;
  }
  slot.connection_failed = !slot.unfit && IsConnectionFailure(error);
  slot.login_refusal = LoginRefusalOf(desired.cluster, error);
}

// Without a usable root Secret, no member can be asked.
void NoteMissingCredentials(const plan::Desired& desired, plan::Observed& observed) {
  for (plan::Slot& slot : observed.slots) {
    if (slot.pod && !slot.pod->endpoint.empty())
      slot.login_refusal = RefusedCredentials(desired.cluster);
  }
}

std::vector<pki::RunningMember> RunningMembers(const plan::Observed& observed) {
  std::vector<pki::RunningMember> members;
  for (const plan::Slot& slot : observed.slots) {
    if (slot.pod && !slot.pod->endpoint.empty()) {
      members.push_back({slot.pod->name, slot.pod->endpoint, slot.pod->authorities});
    }
  }
  return members;
}

}  // namespace

Observer::Observer(Connector connect, pki::CertificateStore& cert_store, io::Clock& clock,
                   io::Random& random, Options options)
    : connect_(std::move(connect)),
      cert_store_(cert_store),
      clock_(clock),
      random_(random),
      options_(std::move(options)),
      policies_(clock, options_.operator_namespace) {}

Result<plan::Observed> Observer::Observe(const plan::Desired& desired, kube::Reader& reader) {
  plan::Observed observed;
  const api::ObjectMeta& meta = desired.cluster.meta;
  const auto annotation = meta.annotations.find(std::string(api::kAnnotationClusterId));
  // A manifest from before a return to an earlier state may have brought an old id back.
  const bool copied = api::IdentityStateOf(desired.cluster) == api::IdentityState::kCopied;
  if (annotation != meta.annotations.end() && !copied &&
      !model::IsPast(desired.history.last_restore, annotation->second)) {
    observed.annotated_cluster_id = annotation->second;
  }
  observed.has_finalizer = std::find(meta.finalizers.begin(), meta.finalizers.end(),
                                     api::kFinalizer) != meta.finalizers.end();
  TRY(ReadSlots(desired, reader, observed));
  TRY(ReadPods(desired, reader, options_.by_pod_ip, observed));
  TRY(AllowForbidden(CountNodes(desired, reader, observed), observed));
  TRY(ReadVolumes(desired, reader, observed));
  CompareServerPods(desired, observed);
  TRY(ReadServices(desired, reader, observed));
  TRY(ReadBudget(desired, reader, observed));
  const auto now = std::chrono::floor<std::chrono::seconds>(clock_.WallNow());
  observed.update_backup = TRY(FindUpdateBackup(desired, observed, reader, now));
  observed.unneeded_backup = TRY(FindUnneededBackup(desired, observed, reader));
  observed.last_backup = TRY(FindLastBackup(desired, observed, reader, now));
  const bool formed = IsFormed(desired, observed);
  if (!formed || desired.history.order) observed.restore = TRY(FindRestoreSource(desired, reader));
  TRY(ReadKeptVolumes(desired, reader, observed));
  TRY(FindIdentityFacts(desired, reader, observed));
  observed.fresh_name = FreshName(desired.name(), observed);
  if (desired.deleted() && !ServesForItsLastBackup(observed)) {
    // Its members leave the other cluster first, or close their timeline.
    if (MovesIn(desired) || model::HasToolsOf(desired.spec(), model::kClosingRelease)) {
      AskMembers(desired, reader, observed);
      observed.last_backup = TRY(FindLastBackup(desired, observed, reader, now));
    }
    if (MovesIn(desired))
      ObserveForeignMembers(desired, connect_, cert_store_, options_.patience, observed);
    cert_store_.Forget(desired.uid());
    policies_.Forget(desired.uid());
    authentication_.Forget(desired.uid());
    MutexLock lock(mutex_);
    connections_.erase(desired.uid());
    return observed;
  }
  TRY(ReadCertificates(desired, observed));
  if (MayStillGetItsSecrets(observed)) observed.certificates.due.clear();
  CompareTrustedCas(desired, observed);
  AskMembers(desired, reader, observed);
  // The members show whether a completed backup is still the final one.
  observed.last_backup = TRY(FindLastBackup(desired, observed, reader, now));
  observed.tls_problem = FindTlsProblem(desired, observed, now);
  FindFormerClients(desired, cert_store_, RunningMembers(observed), now, observed.former_clients);
  ObserveForeignMembers(desired, connect_, cert_store_, options_.patience, observed);
  observed.network_policy = TRY(policies_.Observe(desired, observed, reader));
  return observed;
}

Status Observer::ReadCertificates(const plan::Desired& desired, plan::Observed& observed) {
  pki::Report certificates = TRY(cert_store_.Observe(desired.cluster, RunningMembers(observed)));
  observed.certificates = {.due = std::move(certificates.due),
                           .waiting = std::move(certificates.waiting),
                           .problem = std::move(certificates.problem),
                           .authorities = std::move(certificates.authorities),
                           .dates = certificates.dates,
                           .defect = std::move(certificates.defect),
                           .ca_phases_done = certificates.ca_phases_done};
  return {};
}

void Observer::AskMembers(const plan::Desired& desired, kube::Reader& reader,
                          plan::Observed& observed) {
  std::vector<std::string> endpoints;
  for (const plan::Slot& slot : observed.slots) {
    if (slot.pod && !slot.pod->endpoint.empty()) endpoints.push_back(slot.pod->endpoint);
  }
  if (endpoints.empty()) {
    observed.members_error = "no member pod is running";
    return;
  }
  const auto access = cert_store_.MemberOptions(desired.cluster, endpoints);
  if (!access.ok()) {
    observed.members_error = access.error().message;
    if (access.error().code == Code::kFailedPrecondition) NoteMissingCredentials(desired, observed);
    return;
  }
  const auto client = ClientFor(desired.cluster, *access);
  if (!client) {
    observed.members_error = "cannot create a client for the members";
    return;
  }
  etcdclient::CallOptions options;
  options.timeout = options_.patience;
  options.one_round = true;
  const bool ends_tls = model::EncryptionOf(desired.cluster) == api::Encryption::kPreferTls &&
                        !api::IsEncrypted(desired.spec());
  const auto answers = client->StatusOfAll(endpoints, options);
  std::size_t next = 0;
  for (plan::Slot& slot : observed.slots) {
    if (!slot.pod || slot.pod->endpoint.empty()) continue;
    const auto& status = answers[next++];
    slot.unfit = UnfitReasonOf(status);
    if (!status.ok()) {
      NoteFailedStatus(desired, status.error(), slot);
      continue;
    }
    slot.server = ServerFactsOf(*status);
    if (slot.pod->server == api::ServerKind::kEtcd) AddEtcdFacts(*status, *slot.pod, *slot.server);
    if (slot.server->leader.value != 0 && !slot.server->learner && !slot.unfit) {
      options.endpoint = slot.pod->endpoint;
    }
  }
  database_usage_.Observe(desired.cluster.meta.uid, *client, clock_.Now(), observed);
  if (options.endpoint.empty()) {
    observed.members_error = "no member has a leader";
    return;
  }
  if (ends_tls) {
    const auto status = client->Call<etcdserverpb::AuthStatusResponse>(
        etcdclient::kAuthStatus, etcdserverpb::AuthStatusRequest(), options);
    observed.former_clients.authenticated = !status.ok() || status->enabled();
  }
  const auto list = client->MemberList(/*linearizable=*/true, options);
  if (!list.ok()) {
    observed.members_error = list.error().message;
    return;
  }
  observed.members.emplace();
  for (const etcdserverpb::Member& member : list->members()) {
    observed.members->push_back(ListedMemberOf(member));
  }
  if (plan::ManagesQuotas(desired)) observed.quotas = ReadQuotas(*client, options);
  auto problem = authentication_.Observe(
      desired, *client, options, access->tls ? access->tls->certificate : "", reader,
      std::chrono::floor<std::chrono::seconds>(clock_.WallNow()));
  observed.auth_problem = std::move(problem.message);
  observed.auth_is_open = problem.is_open;
}

std::shared_ptr<etcdclient::Client> Observer::ClientFor(const api::EtcdCluster& cluster,
                                                        const etcdclient::Options& access) {
  MutexLock lock(mutex_);
  Connection& connection = connections_[cluster.meta.uid];
  const bool same = connection.client && connection.client->endpoints() == access.endpoints &&
                    connection.tls == access.tls && connection.password == access.password;
  if (same) return connection.client;
  auto made = connect_(access);
  connection.tls = access.tls;
  connection.password = access.password;
  connection.client = made.ok() ? std::shared_ptr<etcdclient::Client>(*std::move(made)) : nullptr;
  return connection.client;
}

// A name for a new slot: "<cluster>-" and five letters or digits, not used in this cluster.
std::string Observer::FreshName(const std::string& cluster, const plan::Observed& observed) {
  constexpr std::string_view kLetters = "bcdfghjkmnpqrstvwxz23456789";  // no vowels
  while (true) {
    std::string name = cluster + "-";
    for (int i = 0; i < 5; ++i) {
      name += kLetters[static_cast<std::size_t>(random_.Below(kLetters.size()))];
    }
    const auto is_taken = [&](const auto& things, auto name_of) {
      return std::any_of(things.begin(), things.end(),
                         [&](const auto& thing) { return name_of(thing) == name; });
    };
    if (is_taken(observed.slots, [](const plan::Slot& s) { return s.object.meta.name; })) continue;
    if (is_taken(observed.stray_volumes, [](const plan::VolumeFacts& v) { return v.member; })) {
      continue;
    }
    return name;
  }
}

}  // namespace quorate::op::observe
