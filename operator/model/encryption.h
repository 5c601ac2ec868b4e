// EncryptionOf: how far TLS is switched on in a cluster.
//
// spec.tls.mode says what is wanted. A running cluster gets there in phases, so that no client is
// refused that is right to call, and the members always reach each other:
//
//   Plaintext        members speak plaintext and accept nothing else
//   PreferPlaintext  they accept both, and speak plaintext
//   PreferTLS        they accept both, and speak TLS
//   TLS              they speak TLS and accept nothing else
//
// To switch TLS on, the cluster goes down this list, to switch it off, up. Every member accepts the
// way that the phase prefers, also while the members are being restarted for that phase, and so do
// those that still run as the phase before asked. The planner (plan/rules/encrypt.cc) writes the
// next phase onto the EtcdCluster before it acts on it. Until TLS is switched for the first time,
// the phase follows from the status.
//
// Thread: pure functions.
#pragma once

#include <optional>
#include <string>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

api::Encryption EncryptionOf(const api::EtcdCluster& cluster);
// When the members began to prefer the present way; nullopt: nobody was told to change over.
std::optional<api::Time> PreferredSince(const api::EtcdCluster& cluster);
// The value of kAnnotationEncryption.
std::string FormatEncryptionRecord(api::Encryption phase, std::optional<api::Time> since);

constexpr bool Prefers(api::Encryption phase, bool tls) {
  return tls == (phase == api::Encryption::kPreferTls || phase == api::Encryption::kTls);
}
constexpr bool AcceptsBoth(api::Encryption phase) {
  return phase == api::Encryption::kPreferPlaintext || phase == api::Encryption::kPreferTls;
}
// Whether the operator, the members and new clients use TLS at present.
inline bool UsesTls(const api::EtcdCluster& cluster) {
  return Prefers(EncryptionOf(cluster), true);
}
// Whether the members need certificates at present.
inline bool AcceptsTls(const api::EtcdCluster& cluster) {
  return EncryptionOf(cluster) != api::Encryption::kPlaintext;
}

}  // namespace quorate::op::model
