// ObjectEvents: what users, GitOps and backup tools do to the objects of a Scene at any step.
//
// The events: any subset of the objects is re-created in any order without UID, status and owners;
// a Secret is deleted; the time jumps past the renewal of the certificates; a task or the defaults
// of a fleet arrive; the spec is reverted.
//
// The invariants, checked in every second: a finished EtcdBackup or EtcdTask never acts again, and
// the newest data is never deleted or set aside.
//
// Ownership: borrows the Scene and the Prng, and sets Scene::after_each_second while it lives.
// Thread: one.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "tests/operator/app/scene.h"

namespace quorate::op::app {

class ObjectEvents {
 public:
  // REQUIRES: the cluster is formed.
  ObjectEvents(Scene& scene, sim::Prng& dice);
  ~ObjectEvents();
  ObjectEvents(const ObjectEvents&) = delete;
  ObjectEvents& operator=(const ObjectEvents&) = delete;

  // Carries out a random event and describes it.
  std::string Happen();

  std::size_t WantedMembers() const;  // spec.replicas
  bool AreTasksFinished() const;
  // Returns one line for each violation, or "" if there is none.
  std::string BrokenInvariants() const;
  // A member that is starting when the time jumps has exceeded its deadline, so its update is
  // rolled back. The user retries it, as the status advises.
  void RetryUpdateAfterTimeJump();

 private:
  std::string Recreate();
  std::string DeleteSecret();
  std::string JumpPastRenewal();
  std::string AddTask();
  std::string ChangeFleet();
  std::string RevertSpec();
  void CheckOneShotObjects(bool at_start);
  void CheckData();

  Scene& scene_;
  sim::Prng& dice_;
  const std::string cluster_id_;
  std::vector<kube::Json> specs_;                // the cluster's earlier specs
  std::map<std::string, std::string> outcomes_;  // phase and time, by "KIND NAME"
  std::set<std::string> broken_;
  int tasks_ = 0;
  bool time_jumped_ = false;
};

// Creates the cluster with a completed EtcdBackup "monday" and a finished EtcdTask "compact", and
// waits for them. secured: with TLS, authentication and the EtcdUser "orders".
bool CreateClusterWithHistory(Scene& scene, int members, bool secured);

}  // namespace quorate::op::app
