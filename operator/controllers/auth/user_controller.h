// UserController: keeps the user of etcd that an EtcdUser describes, and the Secret for its
// applications.
//
// Users and Secrets are not watched, but asked about twice a minute. So a role that somebody took
// away in etcd, a Secret that was changed or deleted and a new password in a Secret of the user's
// own are noticed then; another password in etcd is noticed after a few minutes.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <string>

#include "foundation/io/random.h"
#include "operator/access/ttl_cache.h"
#include "operator/controllers/access_object.h"
#include "operator/controllers/auth/secret_versions.h"
#include "operator/controllers/auth/user_secret.h"
#include "operator/controllers/auth/verified_passwords.h"
#include "operator/controllers/member_access.h"
#include "operator/runtime/controller.h"

namespace quorate::op::controllers::auth {

class UserController : public runtime::Reconciler {
 public:
  UserController(kube::Client& live, kube::Reader& cached, const MemberAccess& members,
                 io::Clock& clock, io::Random& random, runtime::EventRecorder& events);

  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  struct Outcome {
    Readiness readiness;
    std::string secret_name;         // "": there is none
    std::optional<api::Time> again;  // look then at the latest
  };

  Result<Outcome> Sync(const api::EtcdUser& user, const api::EtcdCluster& cluster);
  // Events for the applications.
  void RecordSecretEvents(const api::EtcdUser& user, const UserSecret& secret);
  Result<Readiness> SyncToEtcd(const api::EtcdUser& user, const api::EtcdCluster& cluster,
                               const UserSecret& secret, etcdclient::Client& etcd);
  Result<runtime::Requeue> Remove(const api::EtcdUser& user);
  // Another EtcdUser for the same user of etcd, which counts instead of this one; "": none.
  Result<std::string> FindDuplicate(const api::EtcdUser& user);
  // Everything that a look depends on, except what is in etcd and in Secrets.
  std::string FingerprintOf(const api::EtcdUser& user, const api::EtcdCluster& cluster);
  api::Time Now() const;

  kube::Client& live_;
  kube::Reader& cached_;
  const MemberAccess& members_;
  io::Clock& clock_;
  io::Random& random_;
  runtime::EventRecorder& events_;
  access::FingerprintCache settled_;
  SecretVersions secrets_;
  VerifiedPasswords passwords_;
};

}  // namespace quorate::op::controllers::auth
