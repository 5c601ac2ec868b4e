// The liveness probe of a member that is installing a snapshot.
#include <gtest/gtest.h>

#include "server/api/admission/components.h"
#include "server/api/monitoring/health.h"
#include "tests/server/etcd2/test_exchange.h"
#include "tests/server/node/waiting_node.h"

namespace quorate::server::app {
namespace {

// The probe waited for a read, so the kubelet killed a member whose installation took a minute.
TEST(LivenessTest, AMemberThatInstallsASnapshotIsAliveAsLongAsItsLoopRuns) {
  test::WaitingNode node;
  node.state.installing_snapshot = true;
  node.busy = true;
  api::State context;
  api::Components components;
  components.AttachTo(context);
  context.node = &node;
  rpc::Router router;
  api::RegisterHealth(router, context);
  http::HttpRequest request;
  request.target = "/livez";
  const auto exchange = std::make_shared<etcd2::TestExchange>(request);
  router.ServeHttp(exchange);
  EXPECT_EQ(exchange->ResponseText(), "waits");
  node.Free();
  EXPECT_EQ(exchange->ResponseText(), "200 ok\n");
}

}  // namespace
}  // namespace quorate::server::app
