#include "operator/controllers/auth/authentication_controller.h"

#include <algorithm>
#include <utility>

#include "foundation/base/digest.h"
#include "foundation/etcdclient/outage.h"
#include "foundation/io/clock.h"
#include "operator/access/accounts.h"
#include "operator/access/connection.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/json.h"
#include "operator/controllers/auth/account_removal.h"
#include "operator/controllers/auth/deleted_accounts.h"
#include "operator/model/trust.h"
#include "operator/pki/secret_store.h"

namespace quorate::op::controllers::auth {
namespace {

using kube::Json;
using runtime::EventType;
using runtime::Requeue;

// Annotation on the root Secret: the UID of the EtcdCluster whose spec.auth.enabled is in effect.
// The Secret outlives its cluster, and the next cluster must not disable what it never enabled.
constexpr const char* kAnnotationOn = "quorate.dev/authentication";
constexpr std::chrono::hours kEventTtl{1};  // in Kubernetes

// Whether authentication is on because of this cluster's spec. If not, the operator must not
// disable it just because the spec does not mention it.
bool IsEnabledBySpec(const pki::RootSecret& root, const api::EtcdCluster& cluster) {
  if (!root.stored) return false;
  const std::string mark = kube::Annotation(*root.stored, kAnnotationOn);
  // Release 0.2.0 wrote "true", and made the cluster the Secret's owner.
  return (mark == "true" ? kube::ControllerUid(*root.stored) : mark) == cluster.meta.uid;
}

// The problem to report for an error of etcd. An outage is none: the conditions report it, and it
// says nothing about authentication.
std::optional<std::string> DescribeRefusal(const Error& error, const std::string& prefix = "") {
  if (etcdclient::IsOutage(error)) return std::nullopt;
  return prefix + error.message;
}

}  // namespace

AuthenticationController::AuthenticationController(const Context& context,
                                                   const MemberAccess& members, io::Random& random)
    : context_(context),
      members_(members),
      random_(random),
      settled_(kAccessResyncInterval),
      secrets_(context.live),
      reported_(kEventTtl) {}

Result<Requeue> AuthenticationController::Reconcile(const kube::ObjectRef& ref) {
  const std::string key = kube::ToString(ref);
  const auto cluster = TRY(members_.FindCluster(ref.ns, ref.name));
  if (!cluster) {
    members_.Forget(ref);
    settled_.Forget(key);
    secrets_.Forget(key);
    passwords_.Forget(key);
    reported_.Forget(key);
    return Requeue{};
  }
  // No requeue is needed: each of these states ends with a change to the EtcdCluster.
  if (MemberAccess::ObstacleOf(*cluster) || api::AwaitsAdoption(*cluster)) {
    settled_.Forget(key);  // accounts may be deleted meanwhile
    return Requeue{};
  }
  const bool wanted = cluster->spec.auth.enabled;
  // `kubectl replace` removes the annotation, and `kubectl apply` can bring back an old one.
  const bool is_record_due = model::MayHaveDeletedAccounts(*cluster) ||
                             (!cluster->status.backup.accounts.empty() &&
                              !cluster->meta.annotations.contains(model::kAnnotationAccounts));
  if (is_record_due) settled_.Forget(key);
  const std::string fingerprint = model::DataIdOf(*cluster) + (wanted ? "/on " : "/off") +
                                  members_.AuthVersionOf(*cluster, context_.Now());
  // Without authentication, neither the root Secret nor a change in etcd matters.
  const auto secrets = [&] {
    if (!wanted) return std::string();
    return secrets_.VersionOf(key, {{ref.ns, pki::RootSecretName(ref.name)}}, context_.Now());
  };
  const api::Duration interval = wanted || is_record_due ? api::Duration(kAccessRetryInterval)
                                                         : api::Duration(kAccessResyncInterval);
  if (const auto left = settled_.Remaining(key, fingerprint + secrets(), context_.Now());
      left.count() > 0) {
    return Requeue{std::min(left, interval)};
  }
  const Outcome outcome = TRY(Sync(*cluster));
  if (!outcome) return Requeue{kAccessRetryInterval};
  if (const std::string& problem = *outcome; !problem.empty()) {
    // The cluster is not Ready while it lacks the authentication that it asks for.
    if (reported_.Remaining(key, problem, context_.Now()).count() > 0) return Requeue{interval};
    RecordEvent(*cluster, EventType::kWarning, "AuthenticationNotSet", problem);
    reported_.Store(key, problem, context_.Now());
    return Requeue{kAccessRetryInterval};
  }
  secrets_.Forget(key);  // it may be new
  settled_.Store(key, fingerprint + secrets(), context_.Now());
  return Requeue{interval};
}

Result<AuthenticationController::Outcome> AuthenticationController::Sync(
    const api::EtcdCluster& cluster) {
  AdminConnection admin = TRY(members_.Connect(cluster));
  // An operator that logs in with root's password needs one first, and cannot replace it.
  if (admin.etcd && model::LogsInAsRoot(cluster) &&
      !TRY(pki::ReadRootSecret(context_.live, cluster)).stored) {
    const auto was_on = access::Accounts(*admin.etcd).IsAuthEnabled();
    if (!was_on.ok() && etcdclient::IsOutage(was_on.error())) return Outcome();
    if (!was_on.ok() || *was_on) {
      return Outcome("Secret " + pki::RootSecretName(cluster.meta.name) +
                     " must have root's password");
    }
    pki::RootSecret root;
    root.password = access::NewPassword(random_);
    TRY(StoreRootSecret(cluster, root, /*enabled=*/true));
    admin = TRY(members_.Connect(cluster));
  }
  if (!admin.etcd)
    return admin.obstacle.reason == "ClusterNotAvailable" ? Outcome() : admin.obstacle.message;
  access::Accounts accounts(*admin.etcd);
  const auto is_on = accounts.IsAuthEnabled();
  if (!is_on.ok()) return DescribeRefusal(is_on.error());
  const Outcome outcome = cluster.spec.auth.enabled ? TRY(Enable(cluster, *is_on, admin))
                                                    : TRY(Disable(cluster, *is_on, admin));
  if (!outcome) return outcome;
  const std::string& problem = *outcome;
  const bool switched = problem.empty() && *is_on != cluster.spec.auth.enabled;
  auto record = ReviewAccounts(cluster, accounts, switched, context_.Now());
  if (record.ok()) {
    record->is_on_without_spec = *is_on && !cluster.spec.auth.enabled && !switched;
    TRY(WriteAccountRecord(context_.live, cluster, *record));
  }
  if (record.ok() && (*is_on || switched))
    TRY(FinishRemovals(context_.live, cluster, accounts, context_.Now()));
  if (!record.ok() && problem.empty())
    return DescribeRefusal(record.error(), "cannot check for deleted users and roles: ");
  if (problem.empty() || !cluster.spec.auth.enabled || *is_on) return Outcome(problem);
  return Outcome("spec.auth.enabled has no effect yet: " + problem);
}

Result<AuthenticationController::Outcome> AuthenticationController::Enable(
    const api::EtcdCluster& cluster, bool is_on, const AdminConnection& admin) {
  const std::string obstacle = pki::AuthenticationObstacle(cluster, admin.tls.certificate);
  if (!is_on && !obstacle.empty()) return Outcome(obstacle);
  pki::RootSecret root = TRY(pki::ReadRootSecret(context_.live, cluster));
  if (!root.problem.empty()) return Outcome(root.problem);
  if (!root.stored) root.password = access::NewPassword(random_);
  // The annotation is set before authentication is enabled, and stays until it is disabled.
  TRY(StoreRootSecret(cluster, root, /*enabled=*/true));
  const std::string name = pki::RootSecretName(cluster.meta.name);
  if (!root.stored && is_on) {
    RecordEvent(
        cluster, EventType::kWarning, "PasswordReplaced",
        "Secret " + name +
            " was missing and has been recreated with a new root password; the old password no "
            "longer works, so clients that log in as root must reload the Secret");
  }
  Status done = EnsureRootUser(cluster, root.password, *admin.etcd);
  if (done.ok() && !is_on) done = access::Accounts(*admin.etcd).SetAuthEnabled(true);
  if (!done.ok()) return DescribeRefusal(done.error());
  if (!is_on) {
    RecordEvent(cluster, EventType::kNormal, "AuthenticationOn",
                "authentication is enabled; the root password is in Secret " + name);
  }
  return Outcome("");
}

Result<AuthenticationController::Outcome> AuthenticationController::Disable(
    const api::EtcdCluster& cluster, bool is_on, const AdminConnection& admin) {
  if (!is_on) return Outcome("");
  const pki::RootSecret root = TRY(pki::ReadRootSecret(context_.live, cluster));
  if (!IsEnabledBySpec(root, cluster)) {
    return Outcome(
        "authentication is on although spec.auth.enabled is not true: it came with adopted or "
        "restored data, or was enabled with etcdctl; set spec.auth.enabled to true, or run: "
        "etcdctl auth disable");
  }
  const Status switched = access::Accounts(*admin.etcd).SetAuthEnabled(false);
  if (!switched.ok()) return DescribeRefusal(switched.error(), "authentication is still on: ");
  TRY(StoreRootSecret(cluster, root, /*enabled=*/false));
  RecordEvent(cluster, EventType::kNormal, "AuthenticationOff",
              "authentication is disabled; every client with a certificate has full access");
  return Outcome("");
}

Status AuthenticationController::StoreRootSecret(const api::EtcdCluster& cluster,
                                                 const pki::RootSecret& root, bool enabled) {
  Json wanted = root.supplied ? *root.stored : pki::MakeRootSecret(cluster, root.password);
  wanted["metadata"]["annotations"][kAnnotationOn] = enabled ? cluster.meta.uid : "false";
  return pki::StoreSecret(context_.live, root.stored, wanted);
}

Status AuthenticationController::EnsureRootUser(const api::EtcdCluster& cluster,
                                                const std::string& password,
                                                etcdclient::Client& etcd) {
  const std::string key =
      kube::ToString(kube::ObjectRef{cluster.meta.namespace_name, cluster.meta.name});
  const std::string credential = Sha256::Of(MemberAccess::DataIdentityOf(cluster) + "/" + password);
  const std::string accounts = members_.AuthVersionOf(cluster, context_.Now());
  const bool is_known = passwords_.IsKnown(key, credential, accounts, context_.Now());
  TRY(access::Accounts(etcd).EnsureUser(
      {.name = access::kRoot, .roles = {access::kRoot}, .password = password}, !is_known));
  if (!is_known) passwords_.Store(key, credential, accounts, context_.Now());
  return {};
}

void AuthenticationController::RecordEvent(const api::EtcdCluster& cluster, EventType type,
                                           const std::string& reason, const std::string& note) {
  context_.events.Record(api::ToJson(cluster), type, reason, "Authenticate", note);
}

}  // namespace quorate::op::controllers::auth
