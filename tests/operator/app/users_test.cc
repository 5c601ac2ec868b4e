// A cluster, its authentication, a role and a user, applied at once to the whole operator.
#include <gtest/gtest.h>

#include "operator/access/connection.h"
#include "operator/app/wiring.h"
#include "tests/sim/clock.h"
#include "tests/sim/etcd_world.h"
#include "tests/sim/kube_api.h"
#include "tests/sim/kube_nodes.h"
#include "tests/sim/prng.h"

namespace quorate::op::app {
namespace {

using kube::Json;
namespace resources = kube::resources;

class UsersAndRolesTest : public testing::Test {
 protected:
  UsersAndRolesTest() {
    WiringOptions wiring;
    wiring.options.leader_elect = false;
    wiring.image = "quorate";
    wiring.members_by_pod_ip = false;
    wiring.connect =
        [this](etcdclient::Options options) -> Result<std::unique_ptr<etcdclient::Client>> {
      const std::string certificate = options.tls ? options.tls->certificate : "";
      return etcd_.Connect(std::move(options.endpoints), access::CommonNameOf(certificate));
    };
    operator_ = std::make_unique<Wiring>(api_, clock_, random_, wiring);
  }
  void Apply(const kube::Resource& resource, const std::string& name, Json spec) {
    Json object = kube::MakeObject(resource, {"default", name});
    object["spec"] = std::move(spec);
    api_.Put(resource, object);
  }
  std::string Ready(const kube::Resource& resource, const std::string& name) const {
    const Json object = api_.Peek(resource, {"default", name});
    const Json* conditions = kube::Find(object, "/status/conditions");
    if (conditions == nullptr) return "";
    for (const Json& one : *conditions) {
      if (kube::Text(one, "/type") == "Ready") return kube::Text(one, "/status");
    }
    return "";
  }
  bool Until(const std::function<bool()>& condition, int seconds) {
    for (int i = 0; i < seconds && !condition(); ++i) {
      nodes_.Tick();
      EXPECT_TRUE(operator_->loops().Pump()) << "the operator never rests";
      clock_.Advance(std::chrono::seconds(1));
    }
    return condition();
  }
  bool AllReady() const {
    return Ready(resources::kEtcdClusters, "a") == "True" &&
           Ready(resources::kEtcdRoles, "orders") == "True" &&
           Ready(resources::kEtcdUsers, "orders") == "True";
  }

  sim::Clock clock_;
  sim::Prng random_{1};
  sim::KubeApi api_{clock_, 1};
  sim::EtcdWorld etcd_;
  sim::KubeNodes nodes_{api_, etcd_, clock_, {"node-1", "node-2", "node-3"}};
  std::unique_ptr<Wiring> operator_;
};

TEST_F(UsersAndRolesTest, AllObjectsBecomeReadyAndTheOperatorKeepsAccess) {
  const Json cluster_ref = {{"name", "a"}};
  Apply(resources::kEtcdUsers, "orders", {{"clusterRef", cluster_ref}, {"roles", {"orders"}}});
  Apply(resources::kEtcdRoles, "orders",
        {{"clusterRef", cluster_ref}, {"permissions", {{{"type", "Read"}, {"prefix", "/o/"}}}}});
  Apply(resources::kEtcdClusters, "a",
        {{"replicas", 3}, {"version", "0.1.0"}, {"auth", {{"enabled", true}}}});
  ASSERT_TRUE(Until([&] { return AllReady(); }, 600))
      << api_.Peek(resources::kEtcdUsers, {"default", "orders"}).dump(1);
  const auto is_refused = [&] {
    return !etcd_.Connect({"https://a-client.default.svc:2379"})->MemberList(true).ok();
  };
  ASSERT_TRUE(Until(is_refused, 60)) << "authentication is on";
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& object) {
    object["spec"]["replicas"] = 1;
    object["metadata"]["generation"] = kube::Number(object, "/metadata/generation") + 1;
  });
  EXPECT_TRUE(Until([&] { return etcd_.members().size() == 1 && AllReady(); }, 600))
      << "members are still removed";
  const std::uint64_t revision = etcd_.auth_revision();
  Until([] { return false; }, 60);
  const std::size_t writes = api_.writes().size();
  Until([] { return false; }, 1200);
  EXPECT_EQ(api_.writes().size(), writes) << "nothing is written without a reason";
  EXPECT_EQ(etcd_.auth_revision(), revision);
  EXPECT_TRUE(etcd_.violations().empty());
}

}  // namespace
}  // namespace quorate::op::app
