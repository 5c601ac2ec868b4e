// AuthenticationController: switches the authentication of a cluster on and off, as
// spec.auth.enabled says.
//
// Before it is switched on, the user root gets the role root and the password in the Secret
// <cluster>-root (operator/pki/root_secret.h). The operator itself is root by its certificate. So
// are backups, because their pods use the same certificate. If somebody switches authentication off
// by hand, it is on again within a minute. Authentication that the spec never asked for stays on.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one cluster.
#pragma once

#include <string>

#include "foundation/io/random.h"
#include "operator/access/ttl_cache.h"
#include "operator/controllers/auth/secret_versions.h"
#include "operator/controllers/auth/verified_passwords.h"
#include "operator/controllers/member_access.h"
#include "operator/kube/client.h"
#include "operator/pki/root_secret.h"
#include "operator/runtime/controller.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers::auth {

class AuthenticationController : public runtime::Reconciler {
 public:
  AuthenticationController(kube::Client& live, const MemberAccess& members, io::Clock& clock,
                           io::Random& random, runtime::EventRecorder& events);

  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  // Returns what is in the way, as a sentence; "": all is as the spec says.
  Result<std::string> Sync(const api::EtcdCluster& cluster);
  // The same. is_on: clients already need a user.
  Result<std::string> Enable(const api::EtcdCluster& cluster, bool is_on,
                             const AdminConnection& admin);
  Result<std::string> Disable(const api::EtcdCluster& cluster, bool is_on,
                              const AdminConnection& admin);
  // Creates or adopts the Secret, and records in it whether the spec has enabled authentication.
  Status StoreRootSecret(const api::EtcdCluster& cluster, const pki::RootSecret& root,
                         bool enabled);
  Status EnsureRootUser(const api::EtcdCluster& cluster, const std::string& password,
                        etcdclient::Client& etcd);
  void RecordEvent(const api::EtcdCluster& cluster, runtime::EventType type,
                   const std::string& reason, const std::string& note);
  api::Time Now() const;

  kube::Client& live_;
  const MemberAccess& members_;
  io::Clock& clock_;
  io::Random& random_;
  runtime::EventRecorder& events_;
  access::FingerprintCache settled_;
  SecretVersions secrets_;
  VerifiedPasswords passwords_;
  access::FingerprintCache told_;  // problems that have an event
};

}  // namespace quorate::op::controllers::auth
