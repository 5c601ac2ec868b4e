// SyncUserSecret: brings the Secret that an application mounts to what an EtcdUser asks for.
//
// A new password is in the Secret before etcd learns it, so an operator that stops in between finds
// it there. The Secret is written only when it changes.
//
// While etcd cannot be told anything (a paused cluster, or one that does not answer), the Secret
// keeps the credentials that etcd knows. Only certificates, CAs and the address stay current. A
// Secret that lost a password then returns later.
//
// Thread: any.
// Errors: those of Kubernetes. None contains a value of a Secret.
#pragma once

#include <optional>
#include <string>

#include "foundation/io/random.h"
#include "operator/api/etcd_auth.h"
#include "operator/api/etcd_cluster.h"
#include "operator/controllers/member_access.h"
#include "operator/kube/client.h"

namespace quorate::op::controllers::auth {

struct UserSecret {
  // Why etcd cannot be told of the user; the rest is empty then. What the obstacle does not concern
  // is kept current in the Secret all the same.
  std::optional<Obstacle> obstacle;
  std::optional<std::string> password;  // for etcd; nullopt: only a certificate names the user
  std::optional<api::Time> rotate;      // when the password is replaced next
  bool is_replaced = false;             // applications have to read a new password now
  bool is_recreated = false;            // somebody had deleted the Secret
  // Who else has to sign the certificate of its applications; "": the operator does.
  std::string certificate_source;
};

// `admin`: the operator's own connection to this cluster, with AdminConnection::tls. Without
// AdminConnection::etcd, a user that never had a Secret gets none.
Result<UserSecret> SyncUserSecret(kube::Client& live, io::Random& random, const api::EtcdUser& user,
                                  const api::EtcdCluster& cluster, const AdminConnection& admin,
                                  api::Time now);

}  // namespace quorate::op::controllers::auth
