#include "server/api/admission/gate.h"

#include "proto/rpc.pb.h"
#include "server/api/admin/auth_service.h"
#include "server/api/admission/components.h"
#include "server/api/kv/kv_service.h"
#include "tests/server/api/test_call.h"
#include "tests/server/node/waiting_node.h"
#include "tests/sim/clock.h"
#include "tests/sim/prng.h"

namespace quorate::server::api {
namespace {

constexpr const char* kGarbage = "\xff";
constexpr const char* kNotForLearner = "etcdserver: rpc not supported for learner";
constexpr const char* kMalformed =
    "grpc: error unmarshalling request: the message is malformed or nested more than 100 deep";

void Echo(const Context& /*context*/, const CallPtr& call,
          const etcdserverpb::RangeRequest& request) {
  call->Reply(request.key());
}

void EchoBytes(const Context& /*context*/, const CallPtr& call) {
  call->Reply(call->request());
}

Served OwnDataOnly(const etcdserverpb::RangeRequest& request) {
  return request.serializable() ? Served::kByAnyMember : Served::kByVoters;
}

class GateTest : public testing::Test {
 protected:
  GateTest() {
    components_.AttachTo(context_);
    context_.node = &node_;
    context_.tokens = &tokens_;
    const Gate gate(router_, context_, "test.Service");
    gate.Unary<Echo>("ByVoters", Served::kByVoters);
    gate.Unary<Echo>("ByAnyMember", Served::kByAnyMember);
    gate.Unary<EchoBytes>("Always", Served::kAlways);
    gate.Unary<Echo, OwnDataOnly>("OwnDataOnly");
  }
  // The answer, or the text of the error.
  std::string Call(const std::string& method, const std::string& request,
                   TestCall::Metadata metadata = {}) {
    const auto call = CallMethod(router_, method, request, std::move(metadata));
    EXPECT_NE(call->reply.has_value(), call->refusal.has_value()) << "one answer";
    return call->refusal ? call->refusal->message : call->reply.value_or("");
  }
  static std::string Range(const std::string& key, bool serializable = false) {
    etcdserverpb::RangeRequest request;
    request.set_key(key);
    request.set_serializable(serializable);
    return request.SerializeAsString();
  }
  std::uint64_t CountedCalls() const {
    std::uint64_t counted = 0;
    context_.usage->versions.ForEach([&counted](const std::string&, ClientVersions::Type,
                                                std::uint64_t calls) { counted += calls; });
    return counted;
  }

  sim::Clock clock_;
  sim::Prng random_{1};
  auth::Tokens tokens_{clock_, random_};
  test::WaitingNode node_;
  Components components_;
  State context_;
  rpc::Router router_;
};

TEST_F(GateTest, AHandlerGetsTheDecodedRequestOrTheBytes) {
  EXPECT_EQ(Call("/test.Service/ByVoters", Range("a")), "a");
  EXPECT_EQ(Call("/test.Service/ByVoters", kGarbage), kMalformed);
  EXPECT_EQ(Call("/test.Service/Always", kGarbage), kGarbage);
}

TEST_F(GateTest, ALearnerServesOnlyLocalRequests) {
  node_.state.is_learner = true;
  EXPECT_EQ(Call("/test.Service/ByVoters", Range("a")), kNotForLearner);
  EXPECT_EQ(Call("/test.Service/ByAnyMember", Range("a")), "a");
  EXPECT_EQ(Call("/test.Service/OwnDataOnly", Range("a", true)), "a");
  EXPECT_EQ(Call("/test.Service/OwnDataOnly", Range("a", false)), kNotForLearner);
}

TEST_F(GateTest, ACallWithRequireLeaderFailsWithoutALeader) {
  node_.state.leader = MemberId{};
  const TestCall::Metadata demands = {{"hasleader", "true"}};
  EXPECT_EQ(Call("/test.Service/ByAnyMember", Range("a")), "a");
  EXPECT_EQ(Call("/test.Service/ByAnyMember", Range("a"), demands), "etcdserver: no leader");
  EXPECT_EQ(Call("/test.Service/Always", "a", demands), "a");
}

TEST_F(GateTest, ACallIsCountedByItsVersionUnlessItRunsWithoutChecks) {
  Call("/test.Service/ByVoters", Range("a"), {{"client-api-version", "3.6"}});
  EXPECT_EQ(CountedCalls(), 1U);
  EXPECT_EQ(Call("/test.Service/ByVoters", Range("a"), {{"client-api-version", "\xff"}}),
            "etcdserver: invalid client api version");
  Call("/test.Service/Always", "a");
  EXPECT_EQ(CountedCalls(), 1U);
}

// When a call has two errors, which one is reported is part of the API.
TEST_F(GateTest, OnlyARangeIsDecodedBeforeTheChecks) {
  RegisterKv(router_, context_);
  node_.state.is_learner = true;
  EXPECT_EQ(Call("/etcdserverpb.KV/Range", kGarbage), kMalformed);
  for (const char* method : {"Put", "DeleteRange", "Txn", "Compact"}) {
    EXPECT_EQ(Call(std::string("/etcdserverpb.KV/") + method, kGarbage), kNotForLearner);
  }
}

TEST_F(GateTest, TheMethodsOfAuthPassTheSameChecksAsOthers) {
  RegisterAuth(router_, context_);
  const TestCall::Metadata demands = {{"hasleader", "true"}};
  for (const char* method : {"Authenticate", "AuthStatus", "UserAdd", "RoleList"}) {
    SCOPED_TRACE(method);
    const std::string path = std::string("/etcdserverpb.Auth/") + method;
    node_.state.is_learner = true;
    node_.state.leader = MemberId{};
    EXPECT_EQ(Call(path, kGarbage, demands), kNotForLearner);
    node_.state.is_learner = false;
    EXPECT_EQ(Call(path, kGarbage, demands), "etcdserver: no leader");
    node_.state.leader = MemberId{1};
    EXPECT_EQ(Call(path, kGarbage, demands), kMalformed) << "such bytes must not get into the log";
  }
}

}  // namespace
}  // namespace quorate::server::api
