// EncryptionOf: how far TLS is switched on in a cluster.
//
// spec.tls.mode is the goal. A running cluster gets there in phases, so that no correctly
// configured client is rejected, and the members always reach each other:
//
//   Plaintext        members use plaintext and accept nothing else
//   PreferPlaintext  they accept both, and use plaintext
//   PreferTLS        they accept both, and use TLS
//   TLS              they use TLS and accept nothing else
//
// The cluster goes down this list to switch TLS on, and up to switch it off. Every member accepts
// the protocol that the phase prefers, including members that have not been restarted for the phase
// yet. The planner (operator/cluster/plan/rules/encrypt.cc) writes the next phase to the
// EtcdCluster before it acts on it. Until TLS is switched for the first time, the phase is derived
// from the status.
//
// Thread: pure functions.
#pragma once

#include <optional>
#include <string>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

api::Encryption EncryptionOf(const api::EtcdCluster& cluster);
// When the members began to prefer the current protocol; nullopt if no client was told to switch.
std::optional<api::Time> PreferredSince(const api::EtcdCluster& cluster);
// The value of kAnnotationEncryption.
std::string FormatEncryptionRecord(api::Encryption phase, std::optional<api::Time> since);

constexpr bool Prefers(api::Encryption phase, bool tls) {
  return tls == (phase == api::Encryption::kPreferTls || phase == api::Encryption::kTls);
}
constexpr bool AcceptsBoth(api::Encryption phase) {
  return phase == api::Encryption::kPreferPlaintext || phase == api::Encryption::kPreferTls;
}
// Whether the operator, the members and new clients use TLS now.
inline bool UsesTls(const api::EtcdCluster& cluster) {
  return Prefers(EncryptionOf(cluster), true);
}
// Whether the members need certificates now.
inline bool AcceptsTls(const api::EtcdCluster& cluster) {
  return EncryptionOf(cluster) != api::Encryption::kPlaintext;
}

}  // namespace quorate::op::model
