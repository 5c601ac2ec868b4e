// CertBundle: the certificates of one cluster, as stored in its Secrets.
//
//   <cluster>-ca          the CA that signs: tls.crt, tls.key. Only the operator reads it. It stays
//                         as long as the data does (secret_store.h).
//   <cluster>-tls         ca.crt, which every member trusts, and the certificates of the members'
//                         client port (server), of their peer port (peer) and of the operator
//   <cluster>-connection  for applications: ca.crt, tls.crt, tls.key, endpoints
//   <cluster>-client-ca   with spec.tls.clientCA: tls.crt, tls.key, and ca.crt, in which tls.crt is
//                         followed by the CAs that verify the members. It stays like <cluster>-ca.
//
// Where members trust other CAs than applications do (operator/model/trust.h), <cluster>-tls also
// has peer-ca.crt and client-ca.crt.
//
// ca.crt can hold several CAs, so that a CA can be rotated without downtime. renewal.h decides when
// that happens.
//
// Thread: values.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "foundation/tls/certificate.h"
#include "operator/api/etcd_cluster.h"
#include "operator/kube/object.h"
#include "operator/pki/client_ca.h"

namespace quorate::op::pki {

enum class Leaf : std::uint8_t { kServer, kPeer, kOperator, kApplication };
inline constexpr std::array kLeaves = {Leaf::kServer, Leaf::kPeer, Leaf::kOperator,
                                       Leaf::kApplication};

struct CertBundle {
  tls::PemPair authority;          // empty: not issued yet, or the certificates are supplied
  std::int32_t generation = 0;     // the spec's tls.caGeneration when the CA was issued
  std::string trusted;             // PEM certificates
  std::optional<api::Time> since;  // when `trusted` was last changed
  std::array<tls::PemPair, kLeaves.size()> leaves;
  std::optional<api::Time> issued;  // when a leaf was last issued
  std::string endpoints;            // for applications, comma separated
  // The operator's own CAs, if members trust only those; "": they trust all of `trusted`.
  std::string own_trusted;
  ClientCa client_ca;
  bool has_member_bundles = false;  // they are stored, so a pod may have mounted them

  const std::string& peer_cas() const { return own_trusted.empty() ? trusted : own_trusted; }
  std::string client_cas() const { return peer_cas() + client_ca.trusted(); }
  tls::PemPair& operator[](Leaf leaf) { return leaves[static_cast<std::size_t>(leaf)]; }
  const tls::PemPair& operator[](Leaf leaf) const { return leaves[static_cast<std::size_t>(leaf)]; }
};

// The Secrets of a cluster as they are stored; nullopt: there is none.
struct Secrets {
  std::optional<kube::Json> authority;
  std::optional<kube::Json> members;
  std::optional<kube::Json> connection;
  std::optional<kube::Json> client_ca{};
};
// In the order in which to store them: a certificate is useless without its CA.
inline constexpr std::array kSecrets = {&Secrets::authority, &Secrets::client_ca, &Secrets::members,
                                        &Secrets::connection};

// A damaged value reads as a missing one.
CertBundle ReadCertBundle(const Secrets& secrets);
// Returns complete objects. `authority` is nullopt if the bundle has no CA, and `connection` if it
// has no endpoints.
Secrets WriteCertBundle(const api::EtcdCluster& cluster, const CertBundle& certs);

}  // namespace quorate::op::pki
