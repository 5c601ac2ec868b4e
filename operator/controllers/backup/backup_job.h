// BackupJob: the base of BackupVerifier and BackupCopy, which each run a pod for a completed
// backup.
//
// Advance() of a job takes its next step and updates the status, which the caller then writes.
// Announce() records events for what has changed. CreatePod() returns an empty string if the pod
// exists now, and otherwise why it could not be created.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include "operator/controllers/backup/owned_pods.h"
#include "operator/kube/client.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers::backup {

class BackupJob {
 public:
  BackupJob(kube::Client& live, kube::Reader& cached, runtime::EventRecorder& events,
            OwnedPods& pods)
      : live_(live), cached_(cached), events_(events), pods_(pods) {}

 protected:
  kube::Client& live_;
  kube::Reader& cached_;
  runtime::EventRecorder& events_;
  OwnedPods& pods_;
};

}  // namespace quorate::op::controllers::backup
