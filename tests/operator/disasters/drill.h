// Drill: a cluster with backups, its clients, and a user who always approves the first choice.
//
// Whenever clients reach another database than before, it is compared with the model. After a loss
// it must be the newest state that a volume or the store could have given, unless the approved
// choice warned of the newer data, or of its own abandoned writes. A restored cluster must start
// above every revision that clients have seen, and every EtcdRestore must end.
//
// Thread: one.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/operator/disasters/backup_pods.h"

namespace quorate::op::disasters {

struct DrillOptions {
  int replicas = 3;
  bool archives = true;
  bool encrypts = false;
  bool has_mishaps = false;  // random faults also strike during a restore or a recovery
};

class Drill {
 public:
  // Creates the cluster and its first backup.
  Drill(std::uint64_t seed, const DrillOptions& options);

  void Work(std::uint64_t seconds);  // clients write meanwhile
  void AwaitAllMembers();
  void TakeBackup();
  void HoldBaseBackups(bool hold);
  void DamageObject();
  void LoseKey();
  void DisconnectStore(std::uint64_t seconds);
  void FailNextTestRestore() { pods_->fails_next_test_restore = true; }
  void CrashOperator();
  void ReplaceCluster();  // as kubectl replace does

  // These return as soon as clients are served again and no EtcdRestore is running.
  void RestoreEarlierWrite();
  void RestoreNewest();
  void UndoRestore();
  void LoseQuorum(std::uint64_t survivor_lag);
  void LoseAllVolumes();
  void RecreateFromStore();  // in an empty Kubernetes

  // After a failure, or a loss from which nothing can be restored.
  bool is_over() const { return is_over_; }
  const std::optional<std::string>& failure() const { return failure_; }
  const std::string& log() const { return log_; }
  const std::map<std::string, int>& outcomes() const { return outcomes_; }  // how often each came

 private:
  // What the next database may hold.
  struct Expectation {
    std::string event{};
    std::optional<WriteId> exactly{};
    std::optional<WriteId> at_least{};
    std::optional<WriteId> on_volume{};
    bool is_undo = false;
    int approvals = 0;
    std::string warning{};  // of the last approved choice
  };
  struct Acknowledged {
    WriteId write = 0;
    std::int64_t revision = 0;
    std::string timeline;
    std::chrono::system_clock::time_point time;
  };

  void CreateKubernetes(kube::Json cluster_spec);
  void WriteKey();
  void RunRestore(kube::Json spec);
  std::vector<kube::Json> CurrentClaims() const;

  void Tick(bool may_write);
  bool IsReachable() const;
  void CheckNewDatabase();
  void AwaitService();
  bool ApproveRestores();     // returns whether one is running
  bool ApproveFirstChoice();  // returns whether there is one
  void CauseMishap();
  void CheckDeadEnd();

  void Log(const std::string& text);
  void Count(const std::string& outcome);
  void Fail(const std::string& why);

  const DrillOptions options_;
  sim::Prng random_;
  DataModel model_;
  std::string log_;
  std::map<std::string, int> outcomes_;
  std::optional<std::string> failure_;
  bool is_over_ = false;
  int objects_ = 0;  // for unique names
  int lost_keys_ = 0;
  io::Clock::Instant outage_end_;

  Expectation expected_;
  std::shared_ptr<Database> served_;
  std::int64_t first_revision_ = 0;  // at which clients found served_
  std::int64_t highest_revision_ = 0;
  WriteId last_write_ = 0;
  std::optional<WriteId> before_restore_;
  std::vector<Acknowledged> acknowledged_;

  std::unique_ptr<app::Scene> scene_;
  DataServers* servers_ = nullptr;  // the scene's
  std::unique_ptr<BackupPods> pods_;
};

}  // namespace quorate::op::disasters
