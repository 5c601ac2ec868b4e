// Tasks that the operator's other parts carry out: a backup, and new certificates.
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

Result<TaskResult> PlanBackup(const TaskContext& scene, api::TaskStatus& status) {
  status.plan = "EtcdBackup " + scene.task.meta.name + " is made in EtcdBackupStore " +
                scene.spec().backup->store_ref.name;
  return TaskResult::Again(status.plan);
}

Result<TaskResult> StartBackupOf(const TaskContext& scene) {
  api::EtcdBackup backup;
  backup.meta.name = scene.task.meta.name;
  backup.meta.namespace_name = scene.task.meta.namespace_name;
  backup.meta.annotations = {{kAnnotationTask, scene.task.meta.uid}};
  backup.spec.cluster_ref = scene.spec().cluster_ref;
  backup.spec.store_ref = scene.spec().backup->store_ref;
  backup.spec.deadline = scene.spec().deadline;
  const auto made = scene.live.Create(resources::kEtcdBackups, api::ToJson(backup));
  if (!made.ok() && !kube::IsAlreadyExists(made.error())) return made.error();
  return TaskResult::Wait("EtcdBackup " + backup.meta.name + " begins");
}

Result<TaskResult> ActBackup(const TaskContext& scene, api::TaskStatus& /*status*/) {
  const std::string name = "EtcdBackup " + scene.task.meta.name;
  const auto object = TRY(kube::FindObject(scene.live, resources::kEtcdBackups,
                                           {scene.task.meta.namespace_name, scene.task.meta.name}));
  if (!object) return StartBackupOf(scene);
  if (kube::Annotation(*object, kAnnotationTask) != scene.task.meta.uid) {
    return TaskResult::Failed(name + " exists already; give the task another name");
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

Result<pki::Secrets> ReadSecretsOf(const TaskContext& scene) {
  const std::string& ns = scene.cluster.meta.namespace_name;
  const std::string& name = scene.cluster.meta.name;
  pki::Secrets secrets;
  secrets.authority =
      TRY(kube::FindObject(scene.live, resources::kSecrets, {ns, api::AuthoritySecretName(name)}));
  secrets.members =
      TRY(kube::FindObject(scene.live, resources::kSecrets, {ns, api::MembersSecretName(name)}));
  secrets.connection =
      TRY(kube::FindObject(scene.live, resources::kSecrets, {ns, api::ConnectionSecretName(name)}));
  return secrets;
}

// The same names, a new key, and the whole life that the spec asks for.
Status MakeLeafAnew(const TaskContext& scene, pki::CertBundle& certs, pki::Leaf leaf) {
  const auto facts =
      TRY(tls::ReadCertificateFacts({.name = "a certificate", .bytes = certs[leaf].certificate}));
  certs[leaf] = TRY(pki::IssueLeaf(leaf, facts.front().hosts, certs.authority,
                                   scene.cluster.spec.tls.cert_duration, scene.now));
  return {};
}

Result<TaskResult> PlanRotation(const TaskContext& scene, api::TaskStatus& status) {
  if (scene.cluster.spec.tls.mode != api::TlsMode::kSelfSigned) {
    return TaskResult::Failed("the operator does not make the certificates of " +
                              scene.ClusterName() + ", because spec.tls.mode is " +
                              std::string(api::Word(scene.cluster.spec.tls.mode)) +
                              "; renew them where they are made");
  }
  status.plan = "the members, the operator and the applications of " + scene.ClusterName() +
                " get new certificates, signed by the present CA";
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActRotation(const TaskContext& scene, api::TaskStatus& /*status*/) {
  const pki::Secrets stored = TRY(ReadSecretsOf(scene));
  const bool ours = stored.authority && stored.members && stored.connection &&
                    kube::ControllerUid(*stored.members) == scene.cluster.meta.uid;
  if (!ours) {
    return TaskResult::Wait("the operator has not made the certificates yet");
  }
  pki::CertBundle certs = pki::ReadCertBundle(stored);
  const TaskResult done = TaskResult::Done(
      "there are new certificates; members read them within two minutes, "
      "and applications have to read Secret " +
      api::ConnectionSecretName(scene.cluster.meta.name) + " again");
  // The certificates were made, and the operator stopped before it wrote that down.
  if (certs.issued && *certs.issued > *scene.task.status.start_time) return done;
  const auto trusted = TRY(tls::ReadCertificateFacts({.name = "ca.crt", .bytes = certs.trusted}));
  if (trusted.size() != 1) return TaskResult::Wait("the CA is being replaced; that must end first");
  for (const pki::Leaf leaf : pki::kLeaves) TRY(MakeLeafAnew(scene, certs, leaf));
  certs.issued = scene.now;
  const pki::Secrets after = pki::WriteCertBundle(scene.cluster, certs);
  // The members' Secret also notes the time, so it comes last.
  TRY(pki::StoreSecret(scene.live, stored.connection, *after.connection));
  TRY(pki::StoreSecret(scene.live, stored.members, *after.members));
  return done;
}

}  // namespace

const TaskHandler kBackupHandler{PlanBackup, ActBackup};
const TaskHandler kRotateCertificatesHandler{PlanRotation, ActRotation};

}  // namespace quorate::op::controllers::task
