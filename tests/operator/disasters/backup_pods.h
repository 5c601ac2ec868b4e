// BackupPods: runs the operator's quoratectl pods in this process, on the simulated clock.
//
// Jobs and restore containers go through quoratectl's own command line. The archive command listens
// on a port and lists the store in the background, so its pod runs only the Archiver, with the
// pod's flags and variables, and copies each object to the second store at once. Whatever the pods
// store is added to the model. A command that waits for the archiver or for a handover is
// interrupted and run again a second later, while its container counts as running.
//
// Ownership: borrows its arguments, and sets the scene's hooks for pods.
// Thread: one. The archiver has its own, which runs only while the caller waits for it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tests/operator/app/scene.h"
#include "tests/operator/disasters/data_servers.h"

namespace quorate::op::disasters {

class BackupPods {
 public:
  using Logger = std::function<void(const std::string&)>;
  BackupPods(app::Scene& scene, DataServers& servers, DataModel& model, Logger log);
  ~BackupPods();
  BackupPods(const BackupPods&) = delete;
  BackupPods& operator=(const BackupPods&) = delete;

  // Runs quoratectl, and returns its output.
  std::string RunCommand(const std::vector<std::string>& words);
  // Removes the archive pod, with the changes that it has not stored yet.
  void KillArchiver();
  bool IsArchiving(const std::string& timeline) const;
  bool has_failed_on_purpose() const { return has_failed_on_purpose_; }

  bool fails_next_test_restore = false;  // of an EtcdRestore, although its source is intact
  std::function<void()> after_job;       // called before the operator sees the result

 private:
  using Exit = sim::EtcdServers::Exit;
  class ArchivePod;
  struct Backoff {
    Exit exit;
    io::Clock::Instant until;
  };

  void Log(const std::string& text) const;
  void MountFiles(const kube::Json& pod, const kube::Json& container);
  Exit RunContainer(const kube::Json& container, std::string* printed = nullptr);
  std::optional<Exit> RunJob(const kube::Json& pod);
  Exit RunRestore(const kube::Json& pod);

  app::Scene& scene_;
  DataServers& servers_;
  DataModel& model_;
  const Logger log_;
  std::map<std::string, Backoff> failed_restores_;  // by the UID of the pod
  std::set<std::string> waiting_restores_;          // UIDs of pods
  std::map<std::string, kube::Json> kept_reports_;  // of finished restores, by volume
  std::map<std::string, int> seconds_waited_;       // by the UID of a job's pod
  bool has_failed_on_purpose_ = false;
  std::unique_ptr<ArchivePod> archiver_;
};

}  // namespace quorate::op::disasters
