// BackupVerifier: verifies completed backups (spec.verify), as DecideVerification() decides.
//
// This command runs in a pod that the EtcdBackup owns:
//
//   quoratectl backup verify LOCATION [--checksum-only] --store=...
//
// For a test restore, the pod's scratch space has a limit that depends on the snapshot's size, and
// the pod requests a node with that much disk space.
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
  // Returns an empty string if the pod exists now, and otherwise why it could not be created.
  Result<std::string> CreatePod(const api::EtcdBackup& backup, const std::string& name);

  kube::Client& live_;
  kube::Reader& cached_;
  runtime::EventRecorder& events_;
  OwnedPods& pods_;
};

}  // namespace quorate::op::controllers::backup
