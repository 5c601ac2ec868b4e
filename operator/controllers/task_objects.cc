// Tasks that the operator's other parts carry out: a backup, and new certificates.
#include "api/json.h"
#include "api/names.h"
#include "controllers/task_work.h"
#include "kube/find_object.h"
#include "tls/renewal.h"
#include "tls/secret_store.h"

namespace quorate::controllers {
namespace {

namespace resources = kube::resources;

// --- backup ---

// On the EtcdBackup: the UID of its task.
constexpr const char* kAnnotationTask = "quorate.dev/task";

Result<Turn> PlanBackup(const TaskScene& scene, api::TaskStatus& status) {
  status.plan = "EtcdBackup " + scene.task.meta.name + " is made in EtcdBackupStore " +
                scene.spec().backup->store_ref.name;
  return Turn::Again(status.plan);
}

Result<Turn> StartBackupOf(const TaskScene& scene) {
  api::EtcdBackup backup;
  backup.meta.name = scene.task.meta.name;
  backup.meta.namespace_name = scene.task.meta.namespace_name;
  backup.meta.annotations = {{kAnnotationTask, scene.task.meta.uid}};
  backup.spec.cluster_ref = scene.spec().cluster_ref;
  backup.spec.store_ref = scene.spec().backup->store_ref;
  backup.spec.deadline = scene.spec().deadline;
  const auto made = scene.live.Create(resources::kEtcdBackups, api::ToJson(backup));
  if (!made.ok() && !kube::IsAlreadyExists(made.error())) return made.error();
  return Turn::Wait("EtcdBackup " + backup.meta.name + " begins");
}

Result<Turn> ActBackup(const TaskScene& scene, api::TaskStatus& /*status*/) {
  const std::string name = "EtcdBackup " + scene.task.meta.name;
  const auto object = TRY(kube::FindObject(scene.live, resources::kEtcdBackups,
                                           {scene.task.meta.namespace_name, scene.task.meta.name}));
  if (!object) return StartBackupOf(scene);
  if (kube::Annotation(*object, kAnnotationTask) != scene.task.meta.uid) {
    return Turn::Failed(name + " exists already; give the task another name");
  }
  const api::BackupStatus backup = TRY(api::FromJson<api::EtcdBackup>(*object)).status;
  if (backup.phase == api::BackupPhase::kCompleted) {
    return Turn::Done(name + " holds revision " + std::to_string(backup.revision));
  }
  if (backup.phase == api::BackupPhase::kFailed) {
    return Turn::Failed(name + " failed: " + backup.message);
  }
  return Turn::Wait(name + " is " + std::string(api::Word(backup.phase)) +
                    (backup.message.empty() ? "" : ": " + backup.message));
}

// --- rotateCertificates ---

Result<tls::Secrets> ReadSecretsOf(const TaskScene& scene) {
  const std::string& ns = scene.cluster.meta.namespace_name;
  const std::string& name = scene.cluster.meta.name;
  tls::Secrets secrets;
  secrets.authority =
      TRY(kube::FindObject(scene.live, resources::kSecrets, {ns, api::AuthoritySecretName(name)}));
  secrets.members =
      TRY(kube::FindObject(scene.live, resources::kSecrets, {ns, api::MembersSecretName(name)}));
  secrets.connection =
      TRY(kube::FindObject(scene.live, resources::kSecrets, {ns, api::ConnectionSecretName(name)}));
  return secrets;
}

// The same names, a new key, and the whole life that the spec asks for.
Status MakeLeafAnew(const TaskScene& scene, tls::Wallet& wallet, tls::Leaf leaf) {
  const auto facts =
      TRY(net::ReadCertificateFacts({.name = "a certificate", .bytes = wallet[leaf].certificate}));
  wallet[leaf] = TRY(tls::IssueLeaf(leaf, facts.front().hosts, wallet.authority,
                                    scene.cluster.spec.tls.cert_duration, scene.now));
  return {};
}

Result<Turn> PlanRotation(const TaskScene& scene, api::TaskStatus& status) {
  if (scene.cluster.spec.tls.mode != api::TlsMode::kSelfSigned) {
    return Turn::Failed("the operator does not make the certificates of " + scene.ClusterName() +
                        ", because spec.tls.mode is " +
                        std::string(api::Word(scene.cluster.spec.tls.mode)) +
                        "; renew them where they are made");
  }
  status.plan = "the members, the operator and the applications of " + scene.ClusterName() +
                " get new certificates, signed by the present CA";
  return Turn::Again(status.plan);
}

Result<Turn> ActRotation(const TaskScene& scene, api::TaskStatus& /*status*/) {
  const tls::Secrets stored = TRY(ReadSecretsOf(scene));
  const bool ours = stored.authority && stored.members && stored.connection &&
                    kube::ControllerUid(*stored.members) == scene.cluster.meta.uid;
  if (!ours) {
    return Turn::Wait("the operator has not made the certificates yet");
  }
  tls::Wallet wallet = tls::ReadWallet(stored);
  const Turn done = Turn::Done(
      "there are new certificates; members read them within two minutes, "
      "and applications have to read Secret " +
      api::ConnectionSecretName(scene.cluster.meta.name) + " again");
  // The certificates were made, and the operator stopped before it wrote that down.
  if (wallet.issued && *wallet.issued > *scene.task.status.start_time) return done;
  const auto trusted = TRY(net::ReadCertificateFacts({.name = "ca.crt", .bytes = wallet.trusted}));
  if (trusted.size() != 1) return Turn::Wait("the CA is being replaced; that must end first");
  for (const tls::Leaf leaf : tls::kLeaves) TRY(MakeLeafAnew(scene, wallet, leaf));
  wallet.issued = scene.now;
  const tls::Secrets after = tls::WriteWallet(scene.cluster, wallet);
  // The members' Secret also notes the time, so it comes last.
  TRY(tls::StoreSecret(scene.live, stored.connection, *after.connection));
  TRY(tls::StoreSecret(scene.live, stored.members, *after.members));
  return done;
}

}  // namespace

const TaskWork kBackupWork{PlanBackup, ActBackup};
const TaskWork kRotateCertificatesWork{PlanRotation, ActRotation};

}  // namespace quorate::controllers
