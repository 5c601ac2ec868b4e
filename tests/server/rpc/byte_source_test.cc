// Replies that are read from a ByteSource while they are sent.
#include "foundation/base/byte_source.h"

#include <gtest/gtest.h>

#include <atomic>
#include <memory>
#include <utility>

#include "tests/server/rpc/grpc_peer.h"
#include "tests/server/rpc/harness.h"
#include "tests/server/rpc/raw_peer.h"
#include "tests/support/wait.h"

namespace quorate::server::rpc {
namespace {

class CountingSource final : public ByteSource {
 public:
  explicit CountingSource(std::size_t size) : size_(size) {}

  std::size_t size() const override { return size_; }
  void Read(std::span<char> out) override {
    std::size_t at = read;
    for (char& byte : out) byte = static_cast<char>(at++ % 251);
    read = at;
  }

  std::atomic<std::size_t> read{0};

 private:
  const std::size_t size_;
};

std::shared_ptr<Router> ServeSource(const std::shared_ptr<ByteSource>& source) {
  auto router = std::make_shared<Router>();
  router->Unary("/test.Source/Read", [source](const std::shared_ptr<UnaryCall>& call) {
    call->ReplyPart(source->size(), source);
  });
  return router;
}

TEST(ByteSourceTest, TheClientGetsEveryByte) {
  for (const std::size_t size : {0U, 1U, 16379U, 16384U, 3'000'000U}) {
    RpcHarness harness({}, ServeSource(std::make_shared<CountingSource>(size)));
    const GrpcAnswer answer = GrpcPeer(harness.address()).Call("/test.Source/Read", "");
    EXPECT_TRUE(answer.status.ok()) << answer.status.error_message();
    EXPECT_TRUE(answer.message == CountingSource(size).ReadAll()) << size << " bytes";
  }
}

// Announces `total` bytes, sends three parts of 100,000, and fails the call if that was not all.
std::shared_ptr<Router> ServeParts(std::size_t total, Code code = Code::kDataLoss) {
  auto router = std::make_shared<Router>();
  router->Unary("/test.Source/Read", [total, code](const std::shared_ptr<UnaryCall>& call) {
    for (int i = 0; i < 3; ++i) {
      call->loop().Post([call, total, code, i] {
        call->ReplyPart(total, std::make_shared<CountingSource>(100'000));
        if (i == 2) call->Fail({code, "the rest is missing"});
      });
    }
  });
  return router;
}

TEST(ByteSourceTest, PartsArriveAsOneMessage) {
  RpcHarness harness({}, ServeParts(300'000));
  const GrpcAnswer answer = GrpcPeer(harness.address()).Call("/test.Source/Read", "");
  EXPECT_TRUE(answer.status.ok()) << answer.status.error_message();
  const std::string part = CountingSource(100'000).ReadAll();
  EXPECT_TRUE(answer.message == part + part + part);
}

TEST(ByteSourceTest, AReplyThatFailsAfterAPartIsAnErrorAndTheConnectionGoesOn) {
  RpcHarness harness({}, ServeParts(300'001));
  GrpcPeer peer(harness.address());
  for (int i = 0; i < 2; ++i) {
    const GrpcAnswer answer = peer.Call("/test.Source/Read", "");
    EXPECT_EQ(answer.status.error_message(), "the rest is missing");
    EXPECT_TRUE(answer.message.empty());
  }
}

TEST(ByteSourceTest, AReplyThatBecomesUnavailableAfterAPartIsRefused) {
  RpcHarness harness({}, ServeParts(300'001, Code::kUnavailable));
  const RawClient client(harness);
  client.Greet();
  ASSERT_TRUE(
      client.Send(OpenStream(1, "/test.Source/Read") + Frame(kData, 0x1, 1, std::string(5, '\0'))));
  const std::string refused = Frame(kResetStream, 0, 1, std::string("\0\0\0\x07", 4));
  EXPECT_NE(client.ReadUntil(refused).find(refused), std::string::npos);
}

TEST(ByteSourceTest, TheDeadlineDoesNotCutAReplyInHalf) {
  auto router = std::make_shared<Router>();
  std::shared_ptr<UnaryCall> begun;
  router->Unary("/test.Source/Read", [&](const std::shared_ptr<UnaryCall>& call) {
    call->ReplyPart(30, std::make_shared<CountingSource>(10));
    begun = call;
  });
  RpcHarness harness({}, router);
  const RawClient client(harness);
  client.Greet();
  const std::string headers =
      HeaderBlock("/test.Source/Read") + std::string("\0\014grpc-timeout\004500m", 19);
  ASSERT_TRUE(client.Send(Frame(kHeaders, 0x4, 1, headers) +
                          Frame(kData, 0x1, 1, std::string(5, '\0')) +
                          Frame(kHeaders, 0x4, 3, headers)));
  // The second call never sends its request, so its reset shows that both deadlines have passed.
  const std::string expired = Frame(kResetStream, 0, 3, std::string(4, '\0'));
  ASSERT_NE(client.ReadUntil(expired).find(expired), std::string::npos);
  harness.loop.loop.RunSync([&] {
    ASSERT_NE(begun, nullptr);
    std::exchange(begun, nullptr)->ReplyPart(30, std::make_shared<CountingSource>(20));
  });
  const std::string rest = CountingSource(20).ReadAll();
  EXPECT_NE(client.ReadUntil(rest).find(rest), std::string::npos);
}

TEST(ByteSourceTest, TheLimitAppliesToAllPartsTogether) {
  ServerOptions options;
  options.answer_bytes_max = 200'000;
  RpcHarness harness(options, ServeParts(300'000));
  const GrpcAnswer answer = GrpcPeer(harness.address()).Call("/test.Source/Read", "");
  EXPECT_EQ(answer.status.error_code(), grpc::StatusCode::RESOURCE_EXHAUSTED);
}

TEST(ByteSourceTest, TheSocketLimitsHowFarItIsReadAheadWhateverTheWindow) {
  const auto source = std::make_shared<CountingSource>(std::size_t{256} << 20U);
  RpcHarness harness({}, ServeSource(source));
  const RawClient client(harness);
  const std::string gibibyte("\x40\0\0\0", 4);
  const std::string initial_window = std::string("\0\x04", 2) + gibibyte;
  ASSERT_TRUE(client.Send(std::string(kPreface) + Frame(kSettings, 0, 0, initial_window) +
                          Frame(kWindowUpdate, 0, 0, gibibyte) +
                          OpenStream(1, "/test.Source/Read") +
                          Frame(kData, 0x1, 1, std::string(5, '\0'))));
  ASSERT_TRUE(test::WaitFor([&] { return source->read > 0; }));
  for (int turn = 0; turn < 200; ++turn) harness.loop.loop.RunSync([] {});
  EXPECT_LT(source->read, source->size() / 4);
}

TEST(ByteSourceTest, AReplyAboveTheLimitIsRefusedUnread) {
  const auto source = std::make_shared<CountingSource>(2000);
  ServerOptions options;
  options.answer_bytes_max = 1000;
  RpcHarness harness(options, ServeSource(source));
  const GrpcAnswer answer = GrpcPeer(harness.address()).Call("/test.Source/Read", "");
  EXPECT_EQ(answer.status.error_code(), grpc::StatusCode::RESOURCE_EXHAUSTED);
  EXPECT_EQ(source->read, 0U);
}

}  // namespace
}  // namespace quorate::server::rpc
