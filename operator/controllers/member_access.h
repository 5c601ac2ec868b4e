// MemberAccess: connects to the members of a cluster as root, for users, roles and tasks.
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

// Users and roles cannot be watched in etcd, so they are polled: at the resync interval if nothing
// was wrong, and at the retry interval after a problem or change. For passwords, see
// VerifiedPasswords.
inline constexpr std::chrono::minutes kAccessResyncInterval{5};
inline constexpr std::chrono::seconds kAccessRetryInterval{30};
inline constexpr std::chrono::hours kPasswordVerifyInterval{6};

// Why something is not possible now.
struct Obstacle {
  std::string reason;   // CamelCase
  std::string message;  // says what to do
};

// A connection, or why there is none.
struct AdminConnection {
  std::unique_ptr<etcdclient::Client> etcd;  // nullptr: see `obstacle`
  etcdclient::TlsOptions tls;                // empty: there are no certificates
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
  // Returns why this cluster's users cannot be reconciled now, judging by the EtcdCluster alone.
  static std::optional<Obstacle> ObstacleOf(const api::EtcdCluster& cluster);
  // Identifies the cluster's current data. It changes with each restore, which can bring different
  // users and passwords.
  static std::string DataIdentityOf(const api::EtcdCluster& cluster);
  // Also connects to a cluster without TLS.
  Result<AdminConnection> Connect(const api::EtcdCluster& cluster) const;
  // Connects unless ObstacleOf() reports an obstacle. AdminConnection::tls is set regardless if the
  // cluster has certificates, because user certificates are still renewed in the meantime.
  Result<AdminConnection> ConnectIfAvailable(const api::EtcdCluster& cluster) const;
  // A string that changes with every change to users and roles in etcd, whoever makes it. etcd is
  // queried at most twice a minute, and only if spec.auth.enabled is true.
  std::string AuthVersionOf(const api::EtcdCluster& cluster, api::Time now) const;
  // Drops what is cached for a deleted cluster.
  void Forget(const kube::ObjectRef& cluster) const;

 private:
  kube::Reader& cached_;
  pki::CertificateStore& cert_store_;
  const Connector connect_;
  const bool by_pod_ip_;
  mutable access::TtlCache accounts_{kAccessRetryInterval};
};

}  // namespace quorate::op::controllers
