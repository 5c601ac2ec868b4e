#include "controllers/member_access.h"

#include <utility>

#include "access/accounts.h"
#include "api/cluster_identity.h"
#include "api/encryption.h"
#include "api/json.h"
#include "api/names.h"
#include "api/restore_record.h"
#include "api/urls.h"
#include "controllers/fleet_part.h"
#include "kube/find_object.h"
#include "observe/facts.h"
#include "status/conditions.h"

namespace quorate::controllers {

namespace resources = kube::resources;

MemberAccess::MemberAccess(kube::Reader& cached, tls::Keychain& keychain, Connector connect,
                           bool by_pod_ip)
    : cached_(cached), keychain_(keychain), connect_(std::move(connect)), by_pod_ip_(by_pod_ip) {}

Result<std::optional<api::EtcdCluster>> MemberAccess::FindCluster(const std::string& ns,
                                                                  const std::string& name) const {
  const auto object = TRY(kube::FindObject(cached_, resources::kEtcdClusters, {ns, name}));
  if (!object) return std::optional<api::EtcdCluster>();
  auto cluster = TRY(ReadCluster(cached_, *object));
  if (cluster.meta.deleted) return std::optional<api::EtcdCluster>();
  return std::optional<api::EtcdCluster>(std::move(cluster));
}

std::optional<Obstacle> MemberAccess::ObstacleOf(const api::EtcdCluster& cluster) {
  const std::string name = "EtcdCluster " + cluster.meta.name;
  if (!api::SpeaksTls(cluster)) {
    return Obstacle{"NotEncrypted", name +
                                        " speaks plaintext, so passwords would cross the network "
                                        "readable; users need a cluster with encryption"};
  }
  if (cluster.spec.paused) {
    return Obstacle{"Paused", name + " is paused; this goes on when spec.paused is false again"};
  }
  const auto* available = status::FindCondition(cluster.status.conditions, "Available");
  if (available == nullptr || available->status != api::ConditionStatus::kTrue) {
    return Obstacle{"ClusterNotAvailable",
                    name + " does not answer at present; this goes on when it does"};
  }
  return std::nullopt;
}

std::string MemberAccess::DataOf(const api::EtcdCluster& cluster) {
  return cluster.meta.uid + "/" + api::RecordedClusterId(cluster);
}

Result<Way> MemberAccess::Connect(const api::EtcdCluster& cluster) const {
  Way way;
  const auto tls = keychain_.Access(cluster);
  if (!tls && api::SpeaksTls(cluster)) {
    way.obstacle = {"NoCertificate", "the certificates of EtcdCluster " + cluster.meta.name +
                                         " cannot be read at present; its status says why"};
    return way;
  }
  way.tls = tls.value_or(etcdclient::TlsOptions());
  std::vector<std::string> endpoints;
  const auto pods = TRY(cached_.List(resources::kPods, cluster.meta.namespace_name,
                                     api::MemberSelector(api::IdentityOf(cluster))));
  for (const kube::ObjectPtr& pod : pods) {
    const plan::PodFacts facts = observe::PodFactsOf(*pod);
    if (!facts.ready || facts.terminating || facts.role == "learner") continue;
    const std::string ip = kube::Text(*pod, "/status/podIP");
    endpoints.push_back(by_pod_ip_ ? api::ClientUrlAt(cluster, ip)
                                   : api::ClientUrl(cluster, kube::Name(*pod)));
  }
  if (endpoints.empty()) {
    way.obstacle = {"ClusterNotAvailable",
                    "no member of EtcdCluster " + cluster.meta.name + " is ready; wait for one"};
    return way;
  }
  way.etcd = TRY(connect_({.endpoints = std::move(endpoints), .tls = tls}));
  return way;
}

Result<Way> MemberAccess::Reach(const api::EtcdCluster& cluster) const {
  const auto obstacle = ObstacleOf(cluster);
  if (!obstacle) return Connect(cluster);
  Way way;
  way.tls = keychain_.Access(cluster).value_or(etcdclient::TlsOptions());
  way.obstacle = *obstacle;
  return way;
}

std::string MemberAccess::AccountsIn(const api::EtcdCluster& cluster, api::Time now) const {
  if (!cluster.spec.auth.enabled) return "";
  const kube::ObjectRef ref{cluster.meta.namespace_name, cluster.meta.name};
  return accounts_.Of(kube::ToString(ref), now, [&]() -> std::optional<std::string> {
    if (ObstacleOf(cluster)) return std::nullopt;
    const auto way = Connect(cluster);
    if (!way.ok() || !way->etcd) return std::nullopt;
    auto version = access::Accounts(*way->etcd).Version();
    if (!version.ok()) return std::nullopt;
    return *std::move(version);
  });
}

void MemberAccess::Forget(const kube::ObjectRef& cluster) const {
  accounts_.Forget(kube::ToString(cluster));
}

Result<std::string> MemberAccess::Remove(
    const std::string& ns, const std::string& cluster,
    const std::function<Status(etcdclient::Client&)>& remove) const {
  const auto found = TRY(FindCluster(ns, cluster));
  if (!found || !api::SpeaksTls(*found)) return std::string();
  if (const auto obstacle = ObstacleOf(*found)) return obstacle->message;
  const Way way = TRY(Connect(*found));
  if (!way.etcd) return way.obstacle.message;
  const Status gone = remove(*way.etcd);
  return gone.ok() ? std::string() : gone.error().message;
}

}  // namespace quorate::controllers
