// AuthenticationController: switches the authentication of a cluster on and off, as
// spec.auth.enabled says.
//
// Before it is switched on, the user root gets the role root and the password in the Secret
// <cluster>-root (tls/root_secret.h). The operator itself is root by its certificate. So are
// backups, because their pods use the same certificate. If somebody switches authentication off by
// hand, it is on again within a minute. Authentication that the spec never asked for stays on.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one cluster.
#pragma once

#include <string>

#include "access/memory.h"
#include "controllers/kept_secrets.h"
#include "controllers/member_access.h"
#include "controllers/tried_passwords.h"
#include "io/random.h"
#include "kube/client.h"
#include "runtime/controller.h"
#include "runtime/events.h"
#include "tls/root_secret.h"

namespace quorate::controllers {

class AuthenticationController : public runtime::Reconciler {
 public:
  AuthenticationController(kube::Client& live, const MemberAccess& members, io::Clock& clock,
                           io::Random& random, runtime::EventRecorder& events);

  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  // Returns what is in the way, as a sentence; "": all is as the spec says.
  Result<std::string> Keep(const api::EtcdCluster& cluster);
  // The same. is_on: clients already need a user.
  Result<std::string> Enable(const api::EtcdCluster& cluster, bool is_on, const Way& way);
  Result<std::string> Disable(const api::EtcdCluster& cluster, bool is_on, const Way& way);
  // Creates or adopts the Secret, and records in it whether the spec has enabled authentication.
  Status StoreRootSecret(const api::EtcdCluster& cluster, const tls::RootSecret& root,
                         bool enabled);
  Status KeepRoot(const api::EtcdCluster& cluster, const std::string& password,
                  etcdclient::Client& etcd);
  void Tell(const api::EtcdCluster& cluster, runtime::EventType type, const std::string& reason,
            const std::string& note);
  api::Time Now() const;

  kube::Client& live_;
  const MemberAccess& members_;
  io::Clock& clock_;
  io::Random& random_;
  runtime::EventRecorder& events_;
  access::Memory settled_;
  KeptSecrets secrets_;
  TriedPasswords passwords_;
  access::Memory told_;  // problems that have an event
};

}  // namespace quorate::controllers
