#include "tests/contracts/kube_contract.h"

#include <gtest/gtest.h>

#include "foundation/io/real_clock.h"
#include "foundation/io/real_disk.h"
#include "operator/kube/rest_client.h"
#include "tests/peers/kube_apiserver.h"
#include "tests/sim/clock.h"
#include "tests/sim/kube_api.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

op::kube::ConnectionConfig ConnectionTo(const KubeApiServer& server) {
  op::kube::ConnectionConfig config;
  config.server = server.url();
  config.ca.file = server.ca_file();
  config.token.inline_text = server.token();
  return config;
}

class KubeContractSimTest : public testing::TestWithParam<KubeCheck> {};

TEST_P(KubeContractSimTest, Holds) {
  sim::Clock clock;
  sim::KubeApi api(clock, 1);
  api.AddKind({kWidgets, true, true, true});
  api.Put(op::kube::resources::kNamespaces,
          op::kube::MakeObject(op::kube::resources::kNamespaces, {"", "c"}));
  op::kube::Client client(api, clock, {});
  KubeWorld world{client, "c", [&](std::chrono::seconds time) { clock.Advance(time); }};
  GetParam().run(world);
}

INSTANTIATE_TEST_SUITE_P(Kube, KubeContractSimTest, testing::ValuesIn(KubeContract()),
                         [](const auto& check) { return check.param.name; });

TEST(KubeContractRealTest, ARealApiServerPassesTheSameSuite) {
  ASSERT_FALSE(Part("kube-apiserver").empty()) << "run deploy/local/parts.sh first";
  KubeApiServer server;
  ASSERT_TRUE(server.AwaitReady()) << server.Log();
  io::RealClock clock;
  io::RealDisk disk;
  auto http = op::kube::RestClient::Create(ConnectionTo(server), clock, disk);
  ASSERT_TRUE(http.ok()) << http.error().message;
  op::kube::Client client(**http, clock, {});
  ASSERT_TRUE(
      client.Create(op::kube::resources::kCustomResourceDefinitions, WidgetDefinition()).ok());
  ASSERT_TRUE(WaitFor([&] { return client.ListAll(kWidgets, "", {}).ok(); }));
  int number = 0;
  for (const KubeCheck& check : KubeContract()) {
    SCOPED_TRACE(check.name);
    const std::string ns = "c" + std::to_string(++number);
    ASSERT_TRUE(client
                    .Create(op::kube::resources::kNamespaces,
                            op::kube::MakeObject(op::kube::resources::kNamespaces, {"", ns}))
                    .ok());
    KubeWorld world{client, ns, [](std::chrono::seconds) {}};
    check.run(world);
  }
}

TEST(KubeContractRealTest, AStrangerIsRefusedAndAServerThatIsGoneIsUnavailable) {
  ASSERT_FALSE(Part("kube-apiserver").empty()) << "run deploy/local/parts.sh first";
  io::RealClock clock;
  io::RealDisk disk;
  op::kube::ConnectionConfig config;
  {
    KubeApiServer server;
    ASSERT_TRUE(server.AwaitReady()) << server.Log();
    config = ConnectionTo(server);
    auto mine = op::kube::RestClient::Create(config, clock, disk);
    ASSERT_TRUE(mine.ok());
    op::kube::Client client(**mine, clock, {});
    ASSERT_TRUE(client.ListAll(op::kube::resources::kPods, "", {}).ok());
    config.token.inline_text = "wrong";
    auto stranger = op::kube::RestClient::Create(config, clock, disk);
    ASSERT_TRUE(stranger.ok());
    op::kube::Client refused(**stranger, clock, {});
    EXPECT_EQ(op::kube::ReasonOf(refused.ListAll(op::kube::resources::kPods, "", {}).error()),
              op::kube::Reason::kUnauthorized);
    // A server whose certificate another authority signed is not spoken to.
    config = ConnectionTo(server);
    config.ca = {server.OtherAuthority(), ""};
    auto wary = op::kube::RestClient::Create(config, clock, disk);
    ASSERT_TRUE(wary.ok());
    op::kube::Client distrusting(**wary, clock, {});
    EXPECT_FALSE(distrusting.ListAll(op::kube::resources::kPods, "", {}).ok());
    auto watch = client.Watch(op::kube::resources::kPods, "", {});
    ASSERT_TRUE(watch->Next(std::chrono::milliseconds(200)).ok());
    server.Kill();
    bool broken = false;
    for (int i = 0; i < 100 && !broken; ++i) {
      broken = !watch->Next(std::chrono::milliseconds(100)).ok();
    }
    EXPECT_TRUE(broken) << "a watch must not outlive its server";
    EXPECT_EQ(op::kube::ReasonOf(client.ListAll(op::kube::resources::kPods, "", {}).error()),
              op::kube::Reason::kServiceUnavailable);
  }
}

}  // namespace
}  // namespace quorate::test
