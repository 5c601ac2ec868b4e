// AuthenticationController: enables and disables a cluster's authentication according to
// spec.auth.enabled.
//
// Before enabling it, the controller gives the root user the root role and the password in the
// Secret <cluster>-root (pki/root_secret.h). The operator authenticates as root with its
// certificate, and so do backup pods, which use the same one. If authentication is disabled by
// hand, it is re-enabled within a minute. Authentication that the spec never enabled is left on.
// After a restore, it removes the accounts that had been deleted (deleted_accounts.h).
//
// Ownership: borrows everything.
// Thread: several workers, never two for one cluster.
#pragma once

#include <string>

#include "foundation/io/random.h"
#include "operator/access/ttl_cache.h"
#include "operator/controllers/auth/secret_versions.h"
#include "operator/controllers/auth/verified_passwords.h"
#include "operator/controllers/context.h"
#include "operator/controllers/member_access.h"
#include "operator/pki/root_secret.h"
#include "operator/runtime/controller.h"

namespace quorate::op::controllers::auth {

class AuthenticationController : public runtime::Reconciler {
 public:
  AuthenticationController(const Context& context, const MemberAccess& members, io::Random& random);

  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  // A message about what blocks the change; "" if etcd matches the spec, and nullopt if it does not
  // respond.
  using Outcome = std::optional<std::string>;

  Result<Outcome> Sync(const api::EtcdCluster& cluster);
  // is_on: authentication is currently enabled.
  Result<Outcome> Enable(const api::EtcdCluster& cluster, bool is_on, const AdminConnection& admin);
  Result<Outcome> Disable(const api::EtcdCluster& cluster, bool is_on,
                          const AdminConnection& admin);
  // Creates or adopts the Secret, and records in it whether the spec has enabled authentication.
  Status StoreRootSecret(const api::EtcdCluster& cluster, const pki::RootSecret& root,
                         bool enabled);
  Status EnsureRootUser(const api::EtcdCluster& cluster, const std::string& password,
                        etcdclient::Client& etcd);
  void RecordEvent(const api::EtcdCluster& cluster, runtime::EventType type,
                   const std::string& reason, const std::string& note);

  const Context context_;
  const MemberAccess& members_;
  io::Random& random_;
  access::FingerprintCache settled_;
  SecretVersions secrets_;
  VerifiedPasswords passwords_;
  access::FingerprintCache reported_;  // problems that already have an event
};

}  // namespace quorate::op::controllers::auth
