// The registry in the keys of a cluster, against a small server with etcd's messages.
#include "server/discovery/key_registry.h"

#include <gmock/gmock.h>

#include "foundation/base/etcd_errors.h"
#include "proto/rpc.pb.h"
#include "tests/foundation/net/greeter.h"
#include "tests/server/rpc/harness.h"

namespace quorate::server::discovery {
namespace {

using Calls = std::shared_ptr<rpc::UnaryCall>;

// Keys in the order of their creation, and one user "ann" with the password "pw".
class FakeCluster {
 public:
  explicit FakeCluster(bool has_users = false, std::shared_ptr<tls::TlsServer> tls = nullptr)
      : has_users_(has_users), harness_({}, MakeRouter(), std::move(tls)) {}

  std::string endpoint() const { return harness_.address(); }
  void Put(const std::string& key, const std::string& value) {
    harness_.loop.loop.RunSync([&] { Store(key, value); });
  }

 private:
  void Store(const std::string& key, const std::string& value) {
    for (auto& each : keys_) {
      if (each.key() == key) return each.set_value(value);
    }
    mvccpb::KeyValue& added = keys_.emplace_back();
    added.set_key(key);
    added.set_value(value);
  }

  bool Refuses(const Calls& call) const {
    if (!has_users_ || call->metadata("token") == "ann.1") return false;
    call->Fail({Code::kInvalidArgument, "etcdserver: user name is empty"});
    return true;
  }

  std::shared_ptr<rpc::Router> MakeRouter() {
    auto router = std::make_shared<rpc::Router>();
    router->Unary("/etcdserverpb.KV/Range", [this](const Calls& call) {
      if (Refuses(call)) return;
      etcdserverpb::RangeRequest request;
      request.ParseFromString(call->request());
      etcdserverpb::RangeResponse response;
      for (const auto& each : keys_) {
        const bool inside = request.range_end().empty()
                                ? each.key() == request.key()
                                : each.key() >= request.key() && each.key() < request.range_end();
        if (inside) *response.add_kvs() = each;
      }
      call->Reply(response.SerializeAsString());
    });
    router->Unary("/etcdserverpb.KV/Put", [this](const Calls& call) {
      if (Refuses(call)) return;
      etcdserverpb::PutRequest request;
      request.ParseFromString(call->request());
      Store(request.key(), request.value());
      call->Reply("");
    });
    router->Unary("/etcdserverpb.Auth/Authenticate", [this](const Calls& call) {
      if (!has_users_) return call->Fail(errors::AuthNotEnabled());
      etcdserverpb::AuthenticateRequest request;
      request.ParseFromString(call->request());
      if (request.name() != "ann" || request.password() != "pw") {
        return call->Fail(errors::AuthFailed());
      }
      etcdserverpb::AuthenticateResponse response;
      response.set_token("ann.1");
      call->Reply(response.SerializeAsString());
    });
    return router;
  }

  const bool has_users_;
  std::vector<mvccpb::KeyValue> keys_;
  rpc::RpcHarness harness_;
};

class KeyRegistryTest : public testing::Test {
 protected:
  std::unique_ptr<Registry> Open(const std::vector<std::string>& endpoints) {
    options_.endpoints = endpoints;
    options_.token = "t";
    auto opened = OpenKeyRegistry(options_, loop_.loop, pause_);
    EXPECT_TRUE(opened.ok());
    return std::move(*opened);
  }

  net::RunningLoop loop_{"test"};
  Pause pause_ = [](std::chrono::milliseconds) { return true; };
  Options options_;
};

TEST_F(KeyRegistryTest, KeepsEtcdsKeys) {
  FakeCluster cluster;
  const auto registry = Open({cluster.endpoint()});
  EXPECT_EQ(registry->Size().value(), std::nullopt);
  cluster.Put("/_etcd/registry/t/_config/size", "3");
  cluster.Put("/_etcd/registry/t/members/ff", " b=http://b:1\n");
  cluster.Put("/_etcd/registry/t/members/1", "no member");
  cluster.Put("/_etcd/registry/t2/members/2", "c=http://c:1");
  EXPECT_EQ(registry->Size().value(), "3");
  EXPECT_TRUE(registry->Register({"a1", "a=http://a:1"}).ok());
  EXPECT_TRUE(registry->Register({"a1", "a=http://a:1"}).ok()) << "as often as it likes";
  const auto members = registry->Members().value();
  ASSERT_EQ(members.size(), 2U);
  EXPECT_EQ(members[0].id + " " + members[0].urls, "ff b=http://b:1");
  EXPECT_EQ(members[1].id + " " + members[1].urls, "a1 a=http://a:1");
}

TEST_F(KeyRegistryTest, FailsOverToTheNextEndpoint) {
  FakeCluster cluster;
  std::string gone;
  {
    const FakeCluster other;
    gone = other.endpoint();
  }
  EXPECT_TRUE(Open({gone, cluster.endpoint()})->Size().ok());
  const auto refused = Open({"http://" + gone})->Size();
  ASSERT_FALSE(refused.ok());
  EXPECT_THAT(refused.error().message, testing::HasSubstr("connection refused"));
}

TEST_F(KeyRegistryTest, LogsIn) {
  FakeCluster cluster(true);
  EXPECT_EQ(Open({cluster.endpoint()})->Size().error().message, "etcdserver: user name is empty");
  options_.user = "ann:pw";
  EXPECT_TRUE(Open({cluster.endpoint()})->Size().ok());
  options_.user = "ann";
  options_.password = "other";
  const auto refused = Open({cluster.endpoint()})->Size();
  EXPECT_EQ(refused.error(), errors::AuthFailed());
  FakeCluster open_to_all;
  EXPECT_TRUE(Open({open_to_all.endpoint()})->Size().ok());
}

TEST_F(KeyRegistryTest, SpeaksTls) {
  const net::Certificates certificates;
  FakeCluster cluster(false, tls::TlsServer::Make([&] {
                               tls::TlsServerOptions server = certificates.MutualServer();
                               server.alpn = {"h2"};
                               return server;
                             }())
                                 .value());
  options_.trusted_ca_file = certificates.Client(true).trusted_ca_file;
  options_.cert_file = certificates.Client(true).cert_file;
  options_.key_file = certificates.Client(true).key_file;
  EXPECT_TRUE(Open({cluster.endpoint()})->Size().ok()) << "the files ask for it";
  EXPECT_TRUE(Open({"https://" + cluster.endpoint()})->Size().ok());
  EXPECT_FALSE(Open({"http://" + cluster.endpoint()})->Size().ok());
  options_.trusted_ca_file.clear();
  EXPECT_FALSE(Open({cluster.endpoint()})->Size().ok()) << "the system does not know this CA";
  options_.insecure_skip_verify = true;
  EXPECT_TRUE(Open({cluster.endpoint()})->Size().ok());
}

TEST_F(KeyRegistryTest, AnUnrelatedServerIsNotARegistry) {
  const net::HttpHarness web([](const std::shared_ptr<http::HttpExchange>& exchange) {
    exchange->Respond(http::HttpResponse::Text(404, "not here"));
  });
  const auto size = Open({"127.0.0.1:" + std::to_string(web.listener->local().port)})->Size();
  ASSERT_FALSE(size.ok());
  EXPECT_EQ(size.error().code, Code::kUnavailable);
}

// CVE-2026-33814: Go's client looped forever when a server allowed no bytes in a frame.
TEST_F(KeyRegistryTest, AServerWithAnIllegalFrameSizeIsRejected) {
  for (const char bytes : {'\0', '\x1'}) {
    const net::Greeter server(net::SettingsWithFrameSize(bytes));
    const auto size = Open({server.address()})->Size();
    ASSERT_FALSE(size.ok());
    EXPECT_EQ(size.error().code, Code::kUnavailable) << size.error().message;
  }
}

TEST_F(KeyRegistryTest, ASignalEndsTheWaitForAnAnswer) {
  int asked = 0;
  Calls first;
  auto router = std::make_shared<rpc::Router>();
  router->Unary("/etcdserverpb.KV/Range", [&](const Calls& call) {
    if (++asked == 1) {
      first = call;
    } else {
      call->Reply("");
    }
  });
  rpc::RpcHarness slow({}, router);
  const auto registry = Open({slow.address()});
  pause_ = [](std::chrono::milliseconds) { return false; };
  EXPECT_EQ(registry->Size().error().code, Code::kCancelled);
  slow.loop.loop.RunSync([&first] { first.reset(); });
  pause_ = [](std::chrono::milliseconds) { return true; };
  EXPECT_TRUE(registry->Size().ok());
}

TEST_F(KeyRegistryTest, RejectsAnInvalidEndpoint) {
  options_.endpoints = {"host-without-port"};
  const auto opened = OpenKeyRegistry(options_, loop_.loop, pause_);
  ASSERT_FALSE(opened.ok());
  EXPECT_THAT(opened.error().message, testing::StartsWith("--discovery-endpoints: "));
}

}  // namespace
}  // namespace quorate::server::discovery
