// RealMembers: runs the member pods of a simulated Kubernetes as processes of quorate-server, or of
// etcd after its guard.
//
// Each process gets the arguments of its pod. Only the addresses differ: where a pod says
// "a-x1.a-peer.db.svc:2380", its process has a port of 127.0.0.1. So the clients that Connect()
// makes translate these names on their way to etcd, and back. Members that are not pods keep their
// addresses.
//
// Thread: one.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "foundation/etcdclient/client.h"
#include "tests/peers/process.h"
#include "tests/sim/kube_api.h"
#include "tests/sim/kube_nodes.h"

namespace quorate::op::act {

class RealMembers {
 public:
  Result<std::unique_ptr<etcdclient::Client>> Connect(etcdclient::Options options);

  // Takes the member pods over from the simulated kubelets.
  void Serve(sim::KubeApi& api, sim::KubeNodes& nodes);
  // After each step of the nodes: responding pods become ready, and processes without a pod are
  // stopped.
  void Tick();

  // "a-x1.a-peer.db.svc:2380" becomes "127.0.0.1:43210", wherever it occurs in the text.
  std::string ToReal(std::string text);
  std::string ToNames(std::string text) const;
  // False for a pod's server that does not serve yet. A request to it would take the whole timeout.
  bool Serves(const std::string& endpoint) const;
  std::string Logs() const;
  std::string StatusOf(const std::string& name);  // GET /quorate/status

 private:
  struct Member {
    std::map<int, int> ports;  // keyed by the pod's port
    std::unique_ptr<test::ChildProcess> process;
    bool is_guard = false;  // the process is the init container, which runs before etcd
    bool serves = false;
  };

  std::optional<sim::EtcdWorld::Exit> Run(const kube::Json& pod);
  std::unique_ptr<test::ChildProcess> Start(const std::string& name, const kube::Json& container);
  void BringFiles();
  std::string LogOf(const std::string& name) const { return scratch_.path() + "/" + name + ".log"; }

  const test::ScratchDirectory scratch_;
  std::map<std::string, Member> members_;  // by pod name
  sim::KubeApi* api_ = nullptr;
};

}  // namespace quorate::op::act
