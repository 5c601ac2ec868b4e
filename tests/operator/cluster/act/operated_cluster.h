// OperatedCluster: a simulated Kubernetes with one EtcdCluster and its controller, which always
// reads live.
//
// A test moves it pass by pass and looks at the world between.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "operator/cluster/act/actor.h"
#include "operator/cluster/observe/observer.h"
#include "operator/cluster/plan/plan.h"
#include "operator/controllers/cluster/cluster_controller.h"
#include "tests/sim/clock.h"
#include "tests/sim/etcd_world.h"
#include "tests/sim/kube_api.h"
#include "tests/sim/kube_nodes.h"
#include "tests/sim/prng.h"

namespace quorate::op::act {

class OperatedCluster {
 public:
  // connect: to members that are not those of `etcd`.
  explicit OperatedCluster(std::uint64_t seed, int replicas = 3,
                           api::TlsMode tls = api::TlsMode::kNone, const Connector& connect = {});

  // One pass of the loop, then the world moves one tick and a second passes.
  void Pass();
  // Passes until the cluster is Ready with what is asked for; false when that takes too long.
  bool Converge(int passes = 400);
  bool IsReady();

  // kubectl delete --cascade=foreground
  void DeleteInForeground();
  // kubectl create, with this spec.bootstrap.
  void CreateAgain(const kube::Json& bootstrap);
  void ChangeSpec(const std::function<void(kube::Json& spec)>& change);
  std::vector<std::string> MemberNames() const;  // pods'
  kube::Json Pod(const std::string& name) const;
  kube::Json Status() const;
  std::string Trouble() const;  // violations, for a test's message
  std::string Metrics() const { return metrics_.Render(); }

  sim::Clock clock;
  sim::KubeApi api;
  sim::EtcdWorld etcd;
  sim::KubeNodes nodes;
  std::function<void(plan::Observed&)> after_look;     // may add what only real servers tell
  std::function<void(const plan::Step&)> before_step;  // called between the look and the step
  bool leads = true;                                   // else the operator may write nothing
  std::vector<std::string> steps;                      // tried, described
  std::vector<std::string> errors;                     // of looks and steps

 private:
  // Looks and acts as the operator does, and notes it for the test.
  class World final : public controllers::cluster::ClusterWorld {
   public:
    explicit World(OperatedCluster& all) : all_(all) {}
    Result<plan::Observed> Observe(const plan::Desired& desired, kube::Reader& reader) override;
    quorate::Status Act(const plan::Desired& desired, const plan::Observed& observed,
                        const plan::Step& step) override;

   private:
    OperatedCluster& all_;
  };

  sim::Prng random_;
  kube::Client client_;
  pki::CertificateStore cert_store_;
  observe::Observer observer_;
  Actor actor_;
  World world_;
  runtime::EventRecorder events_;
  runtime::Metrics metrics_;
  controllers::cluster::ClusterController controller_;
};

}  // namespace quorate::op::act
