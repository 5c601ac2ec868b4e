// DataServers: the simulated etcd servers, with keys on their volumes.
//
// sim::EtcdWorld decides on membership and quorum. This adds what backups need: revisions,
// snapshots and watches. The volumes of one cluster share a Database.
//
// Thread: one at a time.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tests/backup/engine/model_cluster.h"
#include "tests/operator/disasters/data_model.h"
#include "tests/sim/etcd_world.h"

namespace quorate::op::disasters {

struct Database {
  // Reads the database file that a restore has written.
  static Result<Database> Load(io::Disk& disk, const std::string& path);

  void Write(const KeyValues& changes);
  KeyValues State() const;

  backup::Era history;
  std::optional<std::uint32_t> restored_hash;  // HashKV of the file that it was loaded from
};

class DataServers final : public sim::EtcdServers {
 public:
  std::optional<Exit> Start(const kube::Json& pod, const std::string& claim_uid) override;
  void Stop(const std::string& pod_uid) override { world_.Stop(pod_uid); }
  bool Running(const std::string& pod_uid) const override { return world_.Running(pod_uid); }
  bool Ready(const std::string& pod_uid) const override { return world_.Ready(pod_uid); }
  std::map<std::string, Exit> Tick() override { return world_.Tick(); }
  void EraseVolume(const std::string& claim_uid) override;
  std::unique_ptr<etcdclient::Client> Connect(std::vector<std::string> endpoints,
                                              std::string user) override;
  std::vector<MemberInfo> members() const override { return world_.members(); }
  const std::vector<std::string>& violations() const override { return world_.violations(); }

  // The database of the running members; null: none is running.
  std::shared_ptr<Database> running() const;

  std::map<std::string, std::shared_ptr<Database>> volumes;  // by the UID of the PVC
  std::function<void()> wait_for_changes;  // called by a watch that has nothing to send

 private:
  class Client;
  class Watch;

  sim::EtcdWorld world_;
  std::map<std::string, std::string> claims_;  // by the UID of the pod
};

}  // namespace quorate::op::disasters
