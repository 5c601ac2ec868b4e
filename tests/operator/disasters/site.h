// Site: one Kubernetes with an operator, and the namespace of the cluster `a`.
//
// All sites of a drill share the backup stores, and nothing else.
//
// Ownership: borrows the model.
// Thread: one.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "tests/operator/disasters/backup_pods.h"

namespace quorate::op::disasters {

class Site {
 public:
  struct Volume {
    kube::Json claim;
    std::string id;                      // its key in DataServers::volumes
    std::shared_ptr<Database> database;  // null: no member has started on it
  };

  Site(std::uint64_t seed, io::Clock::Instant now, const std::string& name_space, DataModel& model,
       BackupPods::Logger log);

  const std::string& ns() const { return scene.cluster_ref.ns; }
  std::string folder() const { return ns() + "/a"; }

  // With the PVCs of the stores, and the Secret with their key.
  void CreateNamespace();
  void UpdateKey();
  // Removes what an operator of 0.6 does not record from the cluster and its PVCs.
  void ForgetOrigins();
  // One pass of the namespace controller. Returns whether the namespace is gone.
  bool DeleteNamespace();

  // Creates the object unless it exists. Returns false while an old one is being deleted.
  bool Apply(const kube::Json& manifest);
  bool Exists(const kube::Json& manifest) const;
  void Delete(const kube::Json& manifest);

  std::vector<Volume> Volumes() const;  // of the members' bound PVCs
  bool IsReachable() const;             // whether the client Service has a ready endpoint
  bool AcceptsWrites() const;
  bool Continues() const;   // whether the cluster has spec.bootstrap.continueFrom
  bool HasStopped() const;  // for a hibernation or a handover
  std::string Timeline() const;
  std::string PasswordIn(const std::string& secret) const;

  app::Scene scene;
  DataServers& servers;
  BackupPods pods;

 private:
  DataModel& model_;
};

}  // namespace quorate::op::disasters
