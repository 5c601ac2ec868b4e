// Clients that mean harm, or bytes that mean nothing: each meets a limit, and the others are still
// served.
#include <gmock/gmock.h>

#include <future>
#include <random>
#include <thread>

#include "server/rpc/grpc_wire.h"
#include "tests/server/rpc/grpc_peer.h"
#include "tests/server/rpc/harness.h"
#include "tests/server/rpc/raw_peer.h"
#include "tests/support/wait.h"

namespace quorate::server::rpc {
namespace {

using ::quorate::test::WaitFor;

void ExpectStillServing(const RpcHarness& harness) {
  GrpcPeer peer(harness.address());
  EXPECT_EQ(peer.Call("/test.Echo/Unary", "alive").message, "alive");
}

TEST(HostileTest, GarbageEndsTheConnectionOnly) {
  RpcHarness harness;
  std::mt19937 random(1);  // NOLINT: the same garbage each time
  for (int i = 0; i < 50; ++i) {
    RawClient client(harness);
    std::string bytes = i % 2 == 0 ? std::string(kPreface) + Frame(kSettings, 0, 0, "") : "";
    for (int k = 0; k < 2000; ++k) bytes += static_cast<char>(random());
    client.Send(bytes + "\r\n\r\n");
  }
  ExpectStillServing(harness);
  EXPECT_TRUE(WaitFor([&] { return harness.server->connection_count() <= 1; }));
}

TEST(HostileTest, ThreePingsTooManyEndItAsGrpcGoDoes) {
  RpcHarness harness;
  RawClient client(harness);
  client.Greet();
  for (int i = 0; i < 6; ++i) client.Send(Frame(kPing, 0, 0, "12345678"));
  EXPECT_THAT(client.ReadAll(), ::testing::HasSubstr("too_many_pings"));
  ExpectStillServing(harness);
}

TEST(HostileTest, AFloodOfSettingsMeetsALimit) {
  RpcHarness harness;
  RawClient client(harness);
  client.Greet();
  std::string flood;
  for (int i = 0; i < 5000; ++i) flood += Frame(kSettings, 0, 0, "");
  for (int i = 0; i < 100 && client.Send(flood); ++i) {
  }
  EXPECT_TRUE(WaitFor([&] { return harness.server->connection_count() == 0; }));
  ExpectStillServing(harness);
}

TEST(HostileTest, RapidResetsMeetALimit) {
  ServerOptions options;
  options.resets_burst = 100;
  options.resets_per_second = 1;
  RpcHarness harness(options);
  RawClient client(harness);
  client.Greet();
  std::string flood;
  for (std::uint32_t i = 0; i < 20000; ++i) {
    flood += OpenStream(2 * i + 1, "/test.Echo/Upper");
    flood += Frame(kResetStream, 0, 2 * i + 1, std::string("\0\0\0\x8", 4));
  }
  client.Send(flood);
  EXPECT_TRUE(WaitFor([&] { return harness.server->connection_count() == 0; }));
  EXPECT_LT(harness.server->counters().calls, 3000U);
  ExpectStillServing(harness);
}

TEST(HostileTest, AnsweredCallsMayBeCancelledAtAnyRate) {
  ServerOptions options;
  options.resets_burst = 10;
  options.resets_per_second = 1;
  const RpcHarness harness(options);
  const RawClient client(harness);
  client.Greet();
  for (std::uint32_t id = 1; id < 60; id += 2) {
    client.Send(OpenStream(id, "/test.Echo/Upper") +
                Frame(kData, 0, id, std::string("\0\0\0\0\x5", 5) + "hello"));
    ASSERT_NE(client.ReadUntil("HELLO"), "");
    client.Send(Frame(kResetStream, 0, id, std::string("\0\0\0\x8", 4)));
  }
}

TEST(HostileTest, AFloodOfContinuationsMeetsALimit) {
  RpcHarness harness;
  RawClient client(harness);
  client.Greet();
  client.Send(Frame(kHeaders, 0, 1, HeaderBlock("/test.Echo/Upper")));
  for (int i = 0; i < 1000 && client.Send(Frame(kContinuation, 0, 1, "")); ++i) {
  }
  EXPECT_TRUE(WaitFor([&] { return harness.server->connection_count() == 0; }));
  ExpectStillServing(harness);
}

// One indexed header repeated: small on the wire, large once expanded.
TEST(HostileTest, AHeaderBombResetsItsStream) {
  RpcHarness harness;
  RawClient client(harness);
  client.Greet();
  std::string block = HeaderBlock("/test.Echo/Upper");
  block = HeaderBlock("/test.Echo/Upper") + "\x40\x01" + "x" + "\x7f\x81\x1e" +
          std::string(4096 - 128, 'v');
  block += std::string(100, '\xbe');  // the entry just added, again and again
  client.Send(Frame(kHeaders, 0x4, 1, block));
  client.Send(Frame(kPing, 0, 0, "12345678"));
  EXPECT_TRUE(WaitFor([&] { return harness.server->counters().streams_open == 0; }));
  EXPECT_EQ(harness.server->counters().calls, 0U);
  ExpectStillServing(harness);
}

TEST(HostileTest, ASilentConnectionIsClosed) {
  ServerOptions options;
  options.preface_timeout = std::chrono::milliseconds(30);
  RpcHarness harness(options);
  RawClient silent(harness);
  RawClient half(harness);
  half.Send("PRI * HT");
  EXPECT_EQ(silent.ReadAll(), "");
  EXPECT_EQ(half.ReadAll(), "");
  ExpectStillServing(harness);
}

// A client that reads, and never says anything.
class SilentClient final : public net::ConnectionHandler {
 public:
  void OnData(std::string_view /*bytes*/) override {}
  void OnClosed(const Error& /*reason*/) override { closed_.set_value(); }
  std::future<void> Closed() { return closed_.get_future(); }

 private:
  std::promise<void> closed_;
};

// A client that made its TLS handshake and then said nothing kept its connection for two hours.
TEST(HostileTest, ASilentConnectionWithTlsIsClosed) {
  const net::Certificates files;
  tls::TlsServerOptions tls = files.Server();
  tls::TlsClientOptions client = files.Client(false);
  tls.alpn = client.alpn = {"h2", "http/1.1"};
  ServerOptions options;
  options.preface_timeout = std::chrono::milliseconds(30);
  RpcHarness harness(options, tls::TlsServer::Make(tls).value());
  net::RunningLoop loop("client");
  net::DialOptions dial;
  dial.endpoint = harness.listener->local();
  dial.tls = tls::TlsClient::Make(client).value();
  SilentClient silent;
  const std::future<void> closed = silent.Closed();
  net::Dial(loop.loop, dial, [&silent](const auto& connection) {
    EXPECT_EQ(connection.value()->tls()->alpn, "h2");
    connection.value()->Start(&silent);
  });
  EXPECT_EQ(closed.wait_for(std::chrono::seconds(30)), std::future_status::ready);
}

// Sends ten pings at once, and tells whether the server acknowledged the last or disconnected.
class PingingClient : public net::ConnectionHandler {
 public:
  void Start(const std::shared_ptr<net::Connection>& connection) {
    connection_ = connection;
    connection->Start(this);
    connection->WriteOwned(std::string(kPreface) + Frame(kSettings, 0, 0, ""));
    for (int i = 0; i < 9; ++i) connection->WriteOwned(Frame(kPing, 0, 0, "12345678"));
  }
  void OnData(std::string_view bytes) override {
    received_ += bytes;
    if (received_.find("12345678") != std::string::npos && !std::exchange(sent_last_, true)) {
      connection_->WriteOwned(Frame(kPing, 0, 0, "the last"));
    }
    if (received_.find("the last") != std::string::npos) connection_->Close();
  }
  void OnClosed(const Error& /*reason*/) override {
    connection_ = nullptr;
    done_.set_value(received_);
  }
  std::future<std::string> Received() { return done_.get_future(); }

 private:
  std::shared_ptr<net::Connection> connection_;
  std::string received_;
  bool sent_last_ = false;
  std::promise<std::string> done_;
};

TEST(HostileTest, WithTlsPingsAreLimitedOnlyOnAPortWithoutHttp) {
  const net::Certificates files;
  tls::TlsServerOptions tls = files.Server();
  tls::TlsClientOptions client = files.Client(false);
  tls.alpn = client.alpn = {"h2"};
  for (const bool serve_http : {true, false}) {
    ServerOptions options;
    options.serve_http = serve_http;
    RpcHarness harness(options, tls::TlsServer::Make(tls).value());
    PingingClient pinging;
    net::RunningLoop loop("client");
    net::DialOptions dial;
    dial.endpoint = harness.listener->local();
    dial.tls = tls::TlsClient::Make(client).value();
    std::future<std::string> received = pinging.Received();
    net::Dial(loop.loop, dial, [&pinging](const auto& dialed) { pinging.Start(dialed.value()); });
    ASSERT_EQ(received.wait_for(std::chrono::seconds(30)), std::future_status::ready);
    EXPECT_THAT(received.get(), ::testing::HasSubstr(serve_http ? "the last" : "too_many_pings"));
  }
}

// 290 values of 1 MB, asked for at once, were more than a connection might have queued: it was
// closed although its client read on, and all its watches ended.
TEST(HostileTest, ManyLargeAnswersReachAClientThatReads) {
  ServerOptions options;
  options.memory = budget::ClientMemory(512U << 20U);
  RpcHarness harness(options);
  GrpcPeer peer(harness.address());
  std::vector<std::future<GrpcAnswer>> calls;
  for (int i = 0; i < 20; ++i)
    calls.push_back(peer.Start("/test.Echo/Unary", std::string(1900000, 'x')));
  for (auto& call : calls) {
    const GrpcAnswer answer = call.get();
    EXPECT_TRUE(answer.status.ok()) << answer.status.error_message();
    EXPECT_EQ(answer.message.size(), 1900000U);
  }
}

TEST(HostileTest, AnAnswerThatNoMessageCanCarryIsRefusedAlone) {
  ServerOptions options;
  options.answer_bytes_max = 1000;
  RpcHarness harness(options);
  GrpcPeer peer(harness.address());
  const GrpcAnswer refused = peer.Call("/test.Echo/Unary", std::string(1001, 'x'));
  EXPECT_EQ(refused.status.error_code(), grpc::StatusCode::RESOURCE_EXHAUSTED);
  EXPECT_EQ(refused.status.error_message(),
            "grpc: trying to send message larger than max (1001 vs. 1000)");
  EXPECT_TRUE(peer.Call("/test.Echo/Unary", std::string(1000, 'x')).status.ok());
}

// The five bytes in front of a message were expected in one frame: a client whose window ended
// within them ended the member (std::out_of_range), by malice or on a slow link.
TEST(HostileTest, AWindowMayEndWithinAMessagesPrefix) {
  RpcHarness harness;
  for (char window = 1; window <= 5; ++window) {
    SCOPED_TRACE(static_cast<int>(window));
    RawClient client(harness);
    const std::string initial_window("\0\x4\0\0\0", 5);
    client.Send(std::string(kPreface) + Frame(kSettings, 0, 0, initial_window + window));
    client.Send(OpenStream(1, "/test.Echo/Unary"));
    client.Send(Frame(kData, 0x1, 1, std::string("\0\0\0\0\x5", 5) + "hello"));
    const std::string piece = Frame(kData, 0, 1, std::string(static_cast<std::size_t>(window), 0));
    ASSERT_NE(client.ReadUntil(piece.substr(0, 9)), "");
    client.Send(Frame(kWindowUpdate, 0, 1, std::string("\0\0\0\x40", 4)));
    ASSERT_NE(client.ReadUntil("hello"), "");
  }
  ExpectStillServing(harness);
}

TEST(HostileTest, MoreStreamsThanAllowedAreRefused) {
  ServerOptions options;
  options.concurrent_streams_max = 5;
  RpcHarness harness(options);
  RawClient client(harness);
  client.Greet();
  std::string bytes;
  for (std::uint32_t id = 1; id < 40; id += 2) bytes += OpenStream(id, "/test.Echo/Upper");
  client.Send(bytes);
  EXPECT_TRUE(WaitFor([&] { return harness.server->counters().calls == 5; }));
  EXPECT_EQ(harness.server->counters().streams_open, 5);
  ExpectStillServing(harness);
}

// Frames that are well formed, in an order that makes no sense, with bytes flipped here and there.
// CVE-2026-33186: rules for paths missed one without its slash, which reached the method all the
// same. GHSA-2v4p-qf9q-27wj: a request that named no host ended the server.
TEST(HostileTest, ARequestWithoutItsSlashOrItsHostReachesNoMethod) {
  RpcHarness harness;
  RawClient client(harness);
  client.Greet();
  const auto prefix = MakePrefix(0);
  const std::string message(prefix.data(), prefix.size());
  client.Send(OpenStream(1, "test.Echo/Unary") + Frame(kData, 0x1, 1, message) +
              Frame(kHeaders, 0x4, 3, HeaderBlock("/test.Echo/Unary", "")) +
              Frame(kData, 0x1, 3, message) + Frame(kPing, 0, 0, "12345678"));
  EXPECT_NE(client.ReadUntil("12345678"), "") << "the connection stays";
  EXPECT_EQ(harness.server->counters().calls, 0U);
  ExpectStillServing(harness);
}

// CVE-2026-27141: frames of types that nobody uses ended the server.
TEST(HostileTest, FramesOfUnknownTypesAreIgnored) {
  RpcHarness harness;
  RawClient client(harness);
  client.Greet();
  std::string bytes = OpenStream(1, "/test.Echo/Unary");
  for (int type = 0xa; type <= 0xf; ++type) {
    for (const std::uint32_t stream : {0U, 1U}) {
      bytes += Frame(static_cast<FrameType>(type), 0, stream, "abc");
    }
  }
  client.Send(bytes + CallBytes(3, 10));
  EXPECT_NE(client.ReadUntil("xxxxxxxxxx"), "") << "the next call is answered";
}

// GHSA-vp52-pcj8-j9qc: a message in many frames took up far more memory than its bytes.
TEST(HostileTest, AMessageInFramesOfOneByteArrives) {
  RpcHarness harness;
  RawClient client(harness);
  client.Greet();
  const auto prefix = MakePrefix(20'000);
  const std::string message = std::string(prefix.data(), prefix.size()) + std::string(20'000, 'x');
  std::string bytes = OpenStream(1, "/test.Echo/Unary");
  for (std::size_t i = 0; i < message.size(); ++i) {
    bytes += Frame(kData, i + 1 == message.size() ? 0x1 : 0, 1, message.substr(i, 1));
  }
  client.Send(bytes);
  EXPECT_NE(client.ReadUntil(std::string(10'000, 'x')), "");
}

TEST(HostileTest, FramesInAnyOrderDoNoHarm) {
  RpcHarness harness;
  std::mt19937 random(7);  // NOLINT: the same frames each time
  const auto pick = [&random](std::uint32_t below) {
    return static_cast<std::uint32_t>(random()) % below;
  };
  const std::vector<std::string> paths = {"/test.Echo/Unary", "/test.Echo/Upper", "/health", "*",
                                          "/test.Echo/Never"};
  for (int round = 0; round < 150; ++round) {
    RawClient client(harness);
    client.Greet();
    std::string bytes;
    for (std::uint32_t i = 0; i < 60; ++i) {
      const std::uint32_t stream = pick(8);
      const auto flags = static_cast<std::uint8_t>(pick(64));
      std::string payload(pick(40), static_cast<char>(pick(256)));
      if (pick(3) == 0) payload = std::string("\0\0\0\0\x5hello", 10);
      const auto type = static_cast<FrameType>(pick(10));
      bytes += type == kHeaders || pick(3) == 0
                   ? Frame(kHeaders, static_cast<std::uint8_t>(0x4 | (flags & 0x1)), 2 * i + 1,
                           HeaderBlock(paths[pick(5)]))
                   : Frame(type, flags, stream, payload);
    }
    if (round % 3 == 0) {
      for (int k = 0; k < 5; ++k) bytes[pick(static_cast<std::uint32_t>(bytes.size()))] ^= 0x11;
    }
    client.Send(bytes);
  }
  ExpectStillServing(harness);
  EXPECT_TRUE(WaitFor([&] { return harness.server->connection_count() <= 1; }));
  EXPECT_TRUE(WaitFor([&] { return harness.server->counters().streams_open == 0; }));
}

TEST(HostileTest, APingThatIsNotAnsweredEndsTheConnection) {
  ServerOptions options;
  options.keepalive_interval = std::chrono::milliseconds(20);
  options.keepalive_timeout = std::chrono::milliseconds(20);
  RpcHarness harness(options);
  RawClient client(harness);
  client.Greet();
  client.ReadAll();  // returns because the server closes
  ExpectStillServing(harness);
}

// Each refused stream makes the server write; a client that reads none of it must not grow its
// queue for ever.
TEST(HostileTest, RefusalsThatNobodyReadsMeetALimit) {
  ServerOptions options;
  options.concurrent_streams_max = 1;
  options.resets_burst = 1 << 30;
  RpcHarness harness(options);
  RawClient client(harness);
  client.Greet();
  for (std::uint32_t id = 1; id < 4000000; id += 2000) {
    std::string bytes;
    for (std::uint32_t k = 0; k < 2000; k += 2) bytes += OpenStream(id + k, "/test.Echo/Upper");
    if (!client.Send(bytes)) break;
  }
  EXPECT_TRUE(WaitFor([&] { return harness.server->connection_count() == 0; }));
  ExpectStillServing(harness);
}

TEST(HostileTest, DrainEndsConnectionsThatSayNothing) {
  RpcHarness harness;
  RawClient undecided(harness);
  RawClient greeted(harness);
  greeted.Greet();
  ASSERT_TRUE(WaitFor([&] { return harness.server->connection_count() == 1; }));
  harness.server->Drain(std::chrono::milliseconds(50));
  EXPECT_EQ(harness.server->connection_count(), 0U);
  EXPECT_EQ(undecided.ReadAll(), "");
}

// gRPC's C++ client reads an idle connection only every five seconds, so it answers no PING. Each
// stop of a member took three seconds more because of the operator's connection.
TEST(HostileTest, DrainDoesNotWaitForAnIdleClientThatReadsNothing) {
  RpcHarness harness;
  RawClient idle(harness);
  idle.Greet();
  ASSERT_TRUE(WaitFor([&] { return harness.server->connection_count() == 1; }));
  const auto started = std::chrono::steady_clock::now();
  harness.server->Drain(std::chrono::seconds(20));
  EXPECT_LT(std::chrono::steady_clock::now() - started, std::chrono::seconds(10));
  // The last GOAWAY tells it that none of its calls was begun.
  EXPECT_NE(idle.ReadAll().find(Frame(kGoaway, 0, 0, std::string(8, '\0'))), std::string::npos);
}

TEST(HttpOverHttp2Test, AnswersAPlainRequest) {
  RpcHarness harness;
  RawClient client(harness);
  client.Greet();
  client.Send(Frame(kHeaders, 0x5, 1, std::string("\x82\x86\x04\x07/health\x01\x01\x61", 14)));
  EXPECT_NE(client.ReadUntil(R"({"health":"true","reason":""})"), "");
}

TEST(HttpOverHttp2Test, HandsOverABody) {
  RpcHarness harness;
  RawClient client(harness);
  client.Greet();
  client.Send(Frame(kHeaders, 0x4, 1, std::string("\x83\x86\x04\x06/v3/kv\x01\x01\x61", 13)));
  client.Send(Frame(kData, 0, 1, "hello "));
  client.Send(Frame(kData, 1, 1, "world"));
  EXPECT_NE(client.ReadUntil("/v3/kv:hello world"), "");
}

TEST(GrpcWireTest, ReadsTimeouts) {
  EXPECT_EQ(ParseTimeout("5S"), std::chrono::seconds(5));
  EXPECT_EQ(ParseTimeout("100m"), std::chrono::milliseconds(100));
  EXPECT_EQ(ParseTimeout("99999999H"), std::chrono::hours(24 * 3650));
  EXPECT_EQ(ParseTimeout(""), std::nullopt);
  EXPECT_EQ(ParseTimeout("5"), std::nullopt);
  EXPECT_EQ(ParseTimeout("x5S"), std::nullopt);
  EXPECT_EQ(ParseTimeout("123456789S"), std::nullopt);
}

TEST(GrpcWireTest, EncodesMessages) {
  EXPECT_EQ(PercentEncode("a b%\n\xc3\xa9"), "a b%25%0A%C3%A9");
}

}  // namespace
}  // namespace quorate::server::rpc
