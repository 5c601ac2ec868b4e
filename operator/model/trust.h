// Trust: who signs a cluster's certificates, and which CAs its members accept.
//
// A member treats every certificate of a trusted CA as its name says: as the user root, or as a
// peer. So members must not trust a CA that other tenants can use. Such an issuer signs only the
// server certificate, and the cluster's own CA signs the others.
//
// Thread: pure functions.
#pragma once

#include <cstdint>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

// Whether spec.tls.issuerRef names a ClusterIssuer, or the cluster-scoped kind of another issuer.
bool HasClusterWideIssuer(const api::TlsSpec& tls);

// Whether tls.issuerScope is Server, in the spec or by default.
bool IssuerSignsOnlyServer(const api::EtcdCluster& cluster);

// Whether the operator's CA signs the certificates of peers and clients.
bool OperatorSignsClients(const api::EtcdCluster& cluster);

// Whether members trust other CAs than applications do. They then read client-ca.crt and
// peer-ca.crt instead of ca.crt.
bool HasSeparateTrust(const api::EtcdCluster& cluster);

// Whether the operator and the backup pods need root's password to call the members.
bool LogsInAsRoot(const api::EtcdCluster& cluster);

// What the pod that restores a member's volume does if the backup has authentication enabled.
enum class RestoredLogin : std::uint8_t {
  kUnchanged,  // the operator has a certificate, or the image is too old
  kRefused,    // the restore fails, because the operator could not log in
  kSet,        // root gets the password in the cluster's root Secret
};
RestoredLogin RestoredLoginOf(const api::EtcdCluster& cluster);

}  // namespace quorate::op::model
