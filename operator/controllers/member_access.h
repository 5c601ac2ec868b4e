// MemberAccess: connects to the members of a cluster as the user root, for users, roles and tasks.
//
// Ownership: borrows everything.
// Thread: any.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"
#include "operator/access/ttl_cache.h"
#include "operator/api/etcd_cluster.h"
#include "operator/kube/reader.h"
#include "operator/pki/certificate_store.h"

namespace quorate::op::controllers {

// Users and roles are not watched in etcd, so they are looked at again after a while: when all was
// well, and when something was in the way or was changed. For passwords see VerifiedPasswords.
inline constexpr std::chrono::minutes kAccessResyncInterval{5};
inline constexpr std::chrono::seconds kAccessRetryInterval{30};
inline constexpr std::chrono::hours kPasswordVerifyInterval{6};

// Why something is not possible now.
struct Obstacle {
  std::string reason;   // CamelCase
  std::string message;  // sentence, with what to do
};

// A connection, or why there is none.
struct AdminConnection {
  std::unique_ptr<etcdclient::Client> etcd;  // nullptr: see `obstacle`
  etcdclient::TlsOptions tls;                // that it uses; empty: there are no certificates
  Obstacle obstacle;
};

class MemberAccess {
 public:
  // The same type as observe::Connector.
  using Connector =
      std::function<Result<std::unique_ptr<etcdclient::Client>>(etcdclient::Options options)>;

  // by_pod_ip: as for observe::Observer.
  MemberAccess(kube::Reader& cached, pki::CertificateStore& cert_store, Connector connect,
               bool by_pod_ip);

  // nullopt: there is none, or it is being deleted.
  Result<std::optional<api::EtcdCluster>> FindCluster(const std::string& ns,
                                                      const std::string& name) const;
  // Why the users of this cluster cannot be looked at now, as far as its object tells; nullopt:
  // nothing is in the way.
  static std::optional<Obstacle> ObstacleOf(const api::EtcdCluster& cluster);
  // Names the data that a cluster has now. It changes with each return to an earlier state, which
  // has other users and passwords.
  static std::string DataIdentityOf(const api::EtcdCluster& cluster);
  // Also without encryption.
  Result<AdminConnection> Connect(const api::EtcdCluster& cluster) const;
  // Connect(), unless ObstacleOf() names an obstacle. AdminConnection::tls is there all the same if
  // the cluster has certificates, because those of its users are kept current in the meantime.
  Result<AdminConnection> ConnectIfAvailable(const api::EtcdCluster& cluster) const;
  // A text that changes with every change of users and roles in etcd, whoever makes it. etcd is
  // asked at most twice a minute, and only while users restrict somebody (spec.auth.enabled).
  std::string AuthVersionOf(const api::EtcdCluster& cluster, api::Time now) const;
  // The cluster is gone.
  void Forget(const kube::ObjectRef& cluster) const;
  // Takes something away from a cluster. Returns why it is still there, as a sentence; "": it is
  // gone, perhaps with the whole cluster.
  Result<std::string> Remove(const std::string& ns, const std::string& cluster,
                             const std::function<Status(etcdclient::Client&)>& remove) const;

 private:
  kube::Reader& cached_;
  pki::CertificateStore& cert_store_;
  const Connector connect_;
  const bool by_pod_ip_;
  mutable access::TtlCache accounts_{kAccessRetryInterval};
};

}  // namespace quorate::op::controllers
