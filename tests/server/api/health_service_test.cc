#include "server/api/admin/health_service.h"

#include "proto/health.pb.h"
#include "server/api/admission/components.h"
#include "tests/server/api/test_call.h"
#include "tests/server/node/waiting_node.h"
#include "tests/sim/clock.h"
#include "tests/sim/prng.h"

namespace quorate::server::api {
namespace {

using grpc::health::v1::HealthCheckRequest;
using grpc::health::v1::HealthCheckResponse;

class HealthServiceTest : public testing::Test {
 protected:
  HealthServiceTest() {
    components_.AttachTo(context_);
    context_.node = &node_;
    context_.tokens = &tokens_;
    RegisterGrpcHealth(router_, context_, leader_watch_);
  }
  std::shared_ptr<TestCall> Check(const std::string& service) {
    HealthCheckRequest request;
    request.set_service(service);
    return CallMethod(router_, "/grpc.health.v1.Health/Check", request.SerializeAsString());
  }

  sim::Clock clock_;
  sim::Prng random_{1};
  auth::Tokens tokens_{clock_, random_};
  test::WaitingNode node_;
  Components components_;
  State context_;
  LeaderWatch leader_watch_{context_};
  rpc::Router router_;
};

TEST_F(HealthServiceTest, TheServerAsAWholeServes) {
  HealthCheckResponse response;
  ASSERT_TRUE(response.ParseFromString(Check("")->reply.value_or("\xff")));
  EXPECT_EQ(response.status(), HealthCheckResponse::SERVING);
  grpc::health::v1::HealthListResponse all;
  const auto list = CallMethod(router_, "/grpc.health.v1.Health/List", "");
  ASSERT_TRUE(all.ParseFromString(list->reply.value_or("\xff")));
  ASSERT_EQ(all.statuses().size(), 1U);
  EXPECT_EQ(all.statuses().at("").status(), HealthCheckResponse::SERVING);
}

TEST_F(HealthServiceTest, NoServiceHasAStatusOfItsOwn) {
  EXPECT_EQ(Check("etcdserverpb.KV")->refusal, (Error{Code::kNotFound, "unknown service"}));
}

TEST_F(HealthServiceTest, ALearnerRefusesTheCheck) {
  node_.state.is_learner = true;
  ASSERT_TRUE(Check("")->refusal.has_value());
  EXPECT_EQ(Check("")->refusal->message, "etcdserver: rpc not supported for learner");
}

}  // namespace
}  // namespace quorate::server::api
