// FaultInjector: intercepts every call that one operator makes to the API server and etcd.
//
// A test decides the fate of each call: it succeeds, it fails, its response is lost, or it is the
// last one before this operator crashes. After a crash, every call fails.
//
// A site is a kind of call: "PATCH etcdclusters/status", "MemberAdd".
//
// Ownership: borrows the API server and the members.
// Thread: one.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "foundation/etcdclient/client.h"
#include "operator/kube/http.h"
#include "tests/sim/etcd_servers.h"
#include "tests/sim/kube_api.h"

namespace quorate::op::app {

struct ExternalCall {
  std::string site;
  bool changes = false;  // it modifies something if it succeeds
  bool to_etcd = false;
};

struct Failure {
  std::string name;
  int status = 0;                  // HTTP status; 0 if there is no response
  std::string reason;              // as in a Kubernetes Status
  bool after = false;              // the call takes effect first
  Code code = Code::kUnavailable;  // used if there is no response
};

class FaultInjector final : public kube::Http {
 public:
  FaultInjector(sim::KubeApi& api, sim::EtcdServers& etcd) : api_(api), etcd_(etcd) {}

  // Called before each call. Returns the failure to inject, or nullptr.
  std::function<const Failure*(const ExternalCall& call)> fails;
  // Called after each successful write. Returns whether the operator crashes before it gets the
  // response.
  std::function<bool(const ExternalCall& call)> ends;

  bool ended() const { return ended_; }
  std::size_t calls() const { return calls_; }

  Result<kube::HttpResponse> Send(const kube::HttpRequest& request,
                                  std::chrono::milliseconds quiet_max) override;
  std::unique_ptr<kube::HttpStream> Open(const kube::HttpRequest& request,
                                         std::chrono::milliseconds quiet_max) override;
  std::unique_ptr<etcdclient::Client> Connect(etcdclient::Options options);

 private:
  class Members;

  // Returns the failure to inject before the call, or nullptr if the call is made.
  const Failure* Begin(const ExternalCall& call);
  // Whether the response arrives.
  bool Finish(const ExternalCall& call, bool changed);

  sim::KubeApi& api_;
  sim::EtcdServers& etcd_;
  std::size_t calls_ = 0;
  bool ended_ = false;
};

}  // namespace quorate::op::app
