#include "server/api/kv/watch_service.h"

#include <optional>

#include "foundation/net/event_loop.h"
#include "proto/rpc.pb.h"
#include "server/api/admission/components.h"
#include "tests/server/api/later_environment.h"
#include "tests/server/node/waiting_node.h"
#include "tests/server/watch/fixture.h"
#include "tests/sim/clock.h"
#include "tests/sim/prng.h"

namespace quorate::server::api {
namespace {

// A client's side of a stream, without a connection.
class TestStream final : public rpc::Stream {
 public:
  std::string_view path() const override { return "/etcdserverpb.Watch/Watch"; }
  std::string_view metadata(std::string_view) const override { return ""; }
  bool has_metadata(std::string_view) const override { return false; }
  std::optional<std::chrono::steady_clock::time_point> deadline() const override { return {}; }
  const std::string& remote_address() const override { return address_; }
  const std::optional<tls::TlsPeer>& tls() const override { return tls_; }
  net::EventLoop& loop() const override { return loop_; }
  bool cancelled() const override { return false; }
  void OnCancel(std::function<void()>) override {}
  void OnMessage(std::function<void(std::string)> message) override { say = std::move(message); }
  void OnHalfClose(std::function<void()>) override {}
  void OnDrained(std::function<void()>) override {}
  void Send(std::string) override { ++sent; }
  void Send(std::shared_ptr<const std::string>) override { ++sent; }
  void Finish(Status status) override { end = std::move(status); }
  std::size_t buffered_bytes() const override { return 0; }
  void PauseMessages() override { paused = true; }
  void ResumeMessages() override { paused = false; }

  std::function<void(std::string)> say;
  bool paused = false;
  std::size_t sent = 0;
  std::optional<Status> end;

 private:
  const std::string address_;
  const std::optional<tls::TlsPeer> tls_;
  mutable net::EventLoop loop_{"never started"};
};

class WatchServiceTest : public watch::HubTest {
 protected:
  WatchServiceTest() {
    components_.AttachTo(context_);
    context_.node = &node_;
    context_.store = store_.get();
    context_.hub = hub_.get();
    context_.environment = &environment_;
    context_.tokens = &tokens_;
    rpc::Router router;
    RegisterWatch(router, context_, leader_watch_);
    router.FindMethod("/etcdserverpb.Watch/Watch")->second.streaming(client_);
    node_.busy = true;
  }
  ~WatchServiceTest() override { client_->say = nullptr; }

  void Create(const std::string& key) {
    etcdserverpb::WatchRequest request;
    request.mutable_create_request()->set_key(key);
    client_->say(request.SerializeAsString());
  }
  std::string End() const { return client_->end ? client_->end->error().message : "goes on"; }

  sim::Clock clock_;
  sim::Prng random_{1};
  auth::Tokens tokens_{clock_, random_};
  test::WaitingNode node_;
  LaterEnvironment environment_;
  Components components_;
  State context_;
  LeaderWatch leader_watch_{context_};
  std::shared_ptr<TestStream> client_ = std::make_shared<TestStream>();
};

// Without a bound, a client could fill the memory of a member whose loop is held up for a while.
TEST_F(WatchServiceTest, AStreamIsPausedWhileManyOfItsRequestsWait) {
  std::size_t requests = 0;
  for (; !client_->paused && requests < 50'000; ++requests) Create("a");
  EXPECT_GT(requests, 4000U);
  EXPECT_LE(requests, 4096U);
  node_.Free();
  EXPECT_FALSE(client_->paused);
  EXPECT_EQ(client_->sent, requests);
  EXPECT_EQ(End(), "goes on");
}

TEST_F(WatchServiceTest, LargeRequestsThatWaitAreBoundedByTheirBytes) {
  Create(std::string(1U << 20U, 'k'));
  EXPECT_TRUE(client_->paused);
  node_.Free();
  EXPECT_FALSE(client_->paused);
}

TEST_F(WatchServiceTest, BytesThatAreNoRequestEndTheStreamOnce) {
  for (int i = 0; i < 10; ++i) client_->say("\xff");
  EXPECT_EQ(node_.posted.size(), 1U);
  node_.Free();
  EXPECT_EQ(
      End(),
      "grpc: error unmarshalling request: the message is malformed or nested more than 100 deep");
}

}  // namespace
}  // namespace quorate::server::api
