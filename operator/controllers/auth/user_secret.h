// SyncUserSecret: reconciles the connection Secret of an EtcdUser.
//
// A new password is written to the Secret before it is set in etcd, so it survives an operator
// restart in between. The Secret is written only when it changes.
//
// While etcd cannot be updated (the cluster is paused or unavailable), the Secret keeps the
// credentials that etcd has. Only certificates, CAs and endpoints are kept current. A deleted
// Secret that needs a generated password is recreated later.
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
  // Why the user cannot be written to etcd; the other fields are then empty. The parts of the
  // Secret that the obstacle does not affect are still updated.
  std::optional<Obstacle> obstacle;
  std::optional<std::string> password;  // for etcd; nullopt: certificate authentication
  std::optional<api::Time> generated;   // when the operator made the password, if it did
  std::optional<api::Time> rotate;      // time of the next password rotation
  bool is_replaced = false;             // applications must reload the password
  bool is_recreated = false;            // the Secret had been deleted
  // Who must issue the applications' client certificate; "": the operator does.
  std::string certificate_source;
};

// `admin` is the operator's connection to the cluster, with `tls` set. If its `etcd` is null, no
// Secret is created for a user that never had one.
Result<UserSecret> SyncUserSecret(kube::Client& live, io::Random& random, const api::EtcdUser& user,
                                  const api::EtcdCluster& cluster, const AdminConnection& admin,
                                  api::Time now);

}  // namespace quorate::op::controllers::auth
