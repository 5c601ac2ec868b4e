// Tasks that create or update other objects: a backup, and a certificate rotation.
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/controllers/task/task_handler.h"
#include "operator/kube/find_object.h"
#include "operator/pki/renewal.h"
#include "operator/pki/secret_store.h"

namespace quorate::op::controllers::task {
namespace {

namespace resources = kube::resources;

// --- backup ---

// On the EtcdBackup: the UID of its task.
constexpr const char* kAnnotationTask = "quorate.dev/task";

Result<TaskResult> PlanBackup(const TaskContext& context, api::TaskStatus& status) {
  status.plan = "EtcdBackup " + context.task.meta.name + " will be created in EtcdBackupStore " +
                context.spec().backup->store_ref.name;
  return TaskResult::Again(status.plan);
}

Result<TaskResult> StartBackupOf(const TaskContext& context) {
  api::EtcdBackup backup;
  backup.meta.name = context.task.meta.name;
  backup.meta.namespace_name = context.task.meta.namespace_name;
  backup.meta.annotations = {{kAnnotationTask, context.task.meta.uid}};
  backup.spec.cluster_ref = context.spec().cluster_ref;
  backup.spec.store_ref = context.spec().backup->store_ref;
  backup.spec.deadline = context.spec().deadline;
  const auto made = context.live.Create(resources::kEtcdBackups, api::ToJson(backup));
  if (!made.ok() && !kube::IsAlreadyExists(made.error())) return made.error();
  return TaskResult::Wait("EtcdBackup " + backup.meta.name + " is starting");
}

Result<TaskResult> ActBackup(const TaskContext& context, api::TaskStatus& /*status*/) {
  const std::string name = "EtcdBackup " + context.task.meta.name;
  const auto object =
      TRY(kube::FindObject(context.live, resources::kEtcdBackups,
                           {context.task.meta.namespace_name, context.task.meta.name}));
  if (!object) return StartBackupOf(context);
  if (kube::Annotation(*object, kAnnotationTask) != context.task.meta.uid) {
    return TaskResult::Failed(name + " already exists; give the task another name");
  }
  const api::BackupStatus backup = TRY(api::FromJson<api::EtcdBackup>(*object)).status;
  if (backup.phase == api::BackupPhase::kCompleted) {
    return TaskResult::Done(name + " holds revision " + std::to_string(backup.revision));
  }
  if (backup.phase == api::BackupPhase::kFailed) {
    return TaskResult::Failed(name + " failed: " + backup.message);
  }
  return TaskResult::Wait(name + " is " + std::string(api::Word(backup.phase)) +
                          (backup.message.empty() ? "" : ": " + backup.message));
}

// --- rotateCertificates ---

Result<pki::Secrets> ReadSecretsOf(const TaskContext& context) {
  const std::string& ns = context.cluster.meta.namespace_name;
  const std::string& name = context.cluster.meta.name;
  pki::Secrets secrets;
  secrets.authority = TRY(
      kube::FindObject(context.live, resources::kSecrets, {ns, api::AuthoritySecretName(name)}));
  secrets.members =
      TRY(kube::FindObject(context.live, resources::kSecrets, {ns, api::MembersSecretName(name)}));
  secrets.connection = TRY(
      kube::FindObject(context.live, resources::kSecrets, {ns, api::ConnectionSecretName(name)}));
  if (context.cluster.spec.tls.client_ca.value_or(false)) {
    const auto ca = TRY(
        kube::FindObject(context.live, resources::kSecrets, {ns, api::ClientCaSecretName(name)}));
    if (ca && pki::IsMadeFor(*ca, context.cluster)) secrets.client_ca = ca;
  }
  return secrets;
}

// Reissues a certificate with the same names, a new key, and the full lifetime from the spec.
Status ReissueLeaf(const TaskContext& context, pki::CertBundle& certs, pki::Leaf leaf) {
  const auto facts =
      TRY(tls::ReadCertificateFacts({.name = "a certificate", .bytes = certs[leaf].certificate}));
  certs[leaf] = TRY(pki::IssueLeaf(leaf, facts.front().hosts, certs.authority,
                                   context.cluster.spec.tls.cert_duration, context.now));
  return {};
}

Result<TaskResult> PlanRotation(const TaskContext& context, api::TaskStatus& status) {
  if (context.cluster.spec.tls.mode != api::TlsMode::kSelfSigned) {
    return TaskResult::Failed("the operator does not issue the certificates of " +
                              context.ClusterName() + ", because spec.tls.mode is " +
                              std::string(api::Word(context.cluster.spec.tls.mode)) +
                              "; renew them with their issuer");
  }
  status.plan = "the members, the operator and the applications of " + context.ClusterName() +
                " will get new certificates, signed by the current CA";
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActRotation(const TaskContext& context, api::TaskStatus& /*status*/) {
  const pki::Secrets stored = TRY(ReadSecretsOf(context));
  const bool ours = stored.authority && stored.members && stored.connection &&
                    kube::ControllerUid(*stored.members) == context.cluster.meta.uid;
  if (!ours) {
    return TaskResult::Wait("the operator has not issued the certificates yet");
  }
  pki::CertBundle certs = pki::ReadCertBundle(stored);
  const TaskResult done = TaskResult::Done(
      "new certificates are issued; members reload them within two minutes, and applications must "
      "read Secret " +
      api::ConnectionSecretName(context.cluster.meta.name) + " again");
  // The certificates were issued, but the operator stopped before it recorded that.
  if (certs.issued && *certs.issued > *context.task.status.start_time) return done;
  const auto trusted = TRY(tls::ReadCertificateFacts({.name = "ca.crt", .bytes = certs.trusted}));
  if (trusted.size() != 1) return TaskResult::Wait("waiting for the CA rotation to finish");
  for (const pki::Leaf leaf : pki::kLeaves) TRY(ReissueLeaf(context, certs, leaf));
  certs.issued = context.now;
  const pki::Secrets after = pki::WriteCertBundle(context.cluster, certs);
  // The members' Secret also records the issue time, so it is written last.
  TRY(pki::StoreSecret(context.live, stored.connection, *after.connection));
  TRY(pki::StoreSecret(context.live, stored.members, *after.members));
  return done;
}

}  // namespace

const TaskHandler kBackupHandler{PlanBackup, ActBackup};
const TaskHandler kRotateCertificatesHandler{PlanRotation, ActRotation};

}  // namespace quorate::op::controllers::task
