#include "operator/model/trust.h"

#include "operator/model/account_record.h"
#include "operator/model/defaults_record.h"
#include "operator/model/encryption.h"
#include "operator/model/tools_release.h"

namespace quorate::op::model {

// External issuers name their cluster-wide kinds like cert-manager's ClusterIssuer.
bool HasClusterWideIssuer(const api::TlsSpec& tls) {
  return tls.issuer_ref && tls.issuer_ref->kind.find("Cluster") != std::string::npos;
}

bool IssuerSignsOnlyServer(const api::EtcdCluster& cluster) {
  const api::TlsSpec& tls = cluster.spec.tls;
  if (tls.mode != api::TlsMode::kCertManager) return false;
  if (tls.issuer_scope) return *tls.issuer_scope == api::IssuerScope::kServer;
  return HasClusterWideIssuer(tls) && HasThirdDefaults(cluster);
}

bool OperatorSignsClients(const api::EtcdCluster& cluster) {
  return cluster.spec.tls.mode == api::TlsMode::kSelfSigned || IssuerSignsOnlyServer(cluster);
}

bool HasSeparateTrust(const api::EtcdCluster& cluster) {
  return IssuerSignsOnlyServer(cluster) || cluster.spec.tls.client_ca.value_or(false);
}

bool LogsInAsRoot(const api::EtcdCluster& cluster) {
  // A rollback removes the field before the operator has disabled authentication again.
  return !UsesTls(cluster) && (cluster.spec.auth.use_root_password.value_or(false) ||
                               !AccountRecordOf(cluster).version.empty());
}

RestoredLogin RestoredLoginOf(const api::EtcdCluster& cluster) {
  if (UsesTls(cluster) || !HasToolsOf(cluster.spec, kRootPasswordRelease))
    return RestoredLogin::kUnchanged;
  return LogsInAsRoot(cluster) ? RestoredLogin::kSet : RestoredLogin::kRefused;
}

}  // namespace quorate::op::model
