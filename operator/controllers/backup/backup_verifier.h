// BackupVerifier: proves completed backups, as spec.verify asks: carries out
// backup_plan::DecideVerification.
//
//   quoratectl backup verify LOCATION [--checksum-only] --store=...
//
// runs in a pod of the EtcdBackup. For a trial restore the pod has scratch space with a limit that
// follows the snapshot's size, and asks for a node with so much room.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <string>

#include "operator/api/backup_kinds.h"
#include "operator/backup_plan/verification.h"
#include "operator/controllers/backup/owned_pods.h"
#include "operator/kube/client.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers::backup {

class BackupVerifier {
 public:
  BackupVerifier(kube::Client& live, kube::Reader& cached, runtime::EventRecorder& events,
                 OwnedPods& pods);

  // Takes the next step for a completed backup, and updates status.verification and the condition
  // Verified. The caller writes the status.
  Result<PendingWork> Advance(const api::EtcdBackup& backup, api::BackupStatus& status,
                              api::Time now);

  // Records events for what has changed.
  void Announce(const api::EtcdBackup& backup, const api::BackupStatus& status);

 private:
  // Empty: the pod exists. Otherwise a sentence that says why it cannot.
  Result<std::string> CreatePod(const api::EtcdBackup& backup, const std::string& name);

  kube::Client& live_;
  kube::Reader& cached_;
  runtime::EventRecorder& events_;
  OwnedPods& pods_;
};

}  // namespace quorate::op::controllers::backup
