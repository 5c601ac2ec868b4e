// EtcdServers: the etcd servers that the simulated kubelets run, each in its pod, on the volume of
// a claim.
//
// EtcdWorld is a model of them: it is quick, and it notices what an operator must never do.
// cluster::PodServers runs real members.
//
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "foundation/etcdclient/client.h"
#include "operator/kube/object.h"

namespace quorate::sim {

class EtcdServers {
 public:
  struct Exit {
    int code = 0;
    std::string message;
  };
  struct MemberInfo {
    std::uint64_t id = 0;
    std::string peer_url;
    std::string name;  // empty: never started
    bool learner = false;
  };

  virtual ~EtcdServers() = default;

  // The server of a pod starts on the data of the claim with this uid. nullopt: it runs.
  virtual std::optional<Exit> Start(const op::kube::Json& pod, const std::string& claim_uid) = 0;
  virtual void Stop(const std::string& pod_uid) = 0;
  virtual bool Running(const std::string& pod_uid) const = 0;
  // It answers a linearizable read.
  virtual bool Ready(const std::string& pod_uid) const = 0;
  // Lets them do what they do by themselves. Exits by pod uid.
  virtual std::map<std::string, Exit> Tick() = 0;
  virtual void EraseVolume(const std::string& claim_uid) = 0;

  // A client for these endpoints ("http://a.b-peer.ns.svc:2379", any scheme). user: the common name
  // of its certificate; "": it has none.
  virtual std::unique_ptr<etcdclient::Client> Connect(std::vector<std::string> endpoints,
                                                      std::string user) = 0;

  // Of the cluster that runs, or that was formed first; empty when there is none.
  virtual std::vector<MemberInfo> members() const = 0;
  // What must never happen to the data, and did.
  virtual const std::vector<std::string>& violations() const = 0;
};

}  // namespace quorate::sim
