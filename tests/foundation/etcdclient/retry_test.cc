#include "foundation/etcdclient/retry.h"

#include <gmock/gmock.h>
#include <grpcpp/grpcpp.h>

#include <chrono>

#include "foundation/etcdclient/client.h"
#include "foundation/etcdclient/connection.h"
#include "foundation/etcdclient/outage.h"
#include "tests/foundation/net/greeter.h"

namespace quorate::etcdclient {
namespace {

const Error kLost{Code::kUnavailable, "Socket closed"};

TEST(RetryTest, AWriteThatMayHaveArrivedIsNotRepeated) {
  EXPECT_EQ(Decide(kPut, kLost, true, false), AfterFailure::kGiveUp);
  EXPECT_EQ(Decide(kTxn, kLost, true, false), AfterFailure::kGiveUp);
  EXPECT_EQ(Decide(kMemberAdd, kLost, true, false), AfterFailure::kGiveUp);
}

TEST(RetryTest, AWriteThatNeverLeftGoesToTheNextEndpoint) {
  EXPECT_EQ(Decide(kPut, kLost, false, false), AfterFailure::kNextEndpoint);
}

TEST(RetryTest, AReadGoesToTheNextEndpointEitherWay) {
  EXPECT_EQ(Decide(kRange, kLost, true, false), AfterFailure::kNextEndpoint);
  EXPECT_EQ(Decide(kRange, {Code::kUnavailable, "etcdserver: no leader"}, true, false),
            AfterFailure::kNextEndpoint);
}

TEST(RetryTest, AnAnswerIsAnAnswer) {
  EXPECT_EQ(
      Decide(kRange, {Code::kInvalidArgument, "etcdserver: key is not provided"}, true, false),
      AfterFailure::kGiveUp);
  EXPECT_EQ(Decide(kRange, {Code::kDeadlineExceeded, "context deadline exceeded"}, true, false),
            AfterFailure::kGiveUp);
}

TEST(RetryTest, AStaleTokenIsRenewedOnlyByWhoHasCredentials) {
  const Error stale{Code::kUnauthenticated, "etcdserver: invalid auth token"};
  EXPECT_EQ(Decide(kPut, stale, true, true), AfterFailure::kNewToken);
  EXPECT_EQ(Decide(kPut, stale, true, false), AfterFailure::kGiveUp);
}

TEST(RetryTest, AUserAndATokenTogetherAreRefused) {
  const auto client =
      MakeClient({.endpoints = {"127.0.0.1:1"}, .user = "u", .password = "p", .token = "t"});
  ASSERT_FALSE(client.ok());
  EXPECT_EQ(client.error().message,
            "Username/Password and Token configurations are mutually exclusive");
}

TEST(RetryTest, OneRoundOverDeadEndpointsEndsAtOnceAndNamesWhy) {
  Options options;
  options.endpoints = {"127.0.0.1:1", "127.0.0.1:2"};
  const auto client = MakeClient(options);
  ASSERT_TRUE(client.ok());
  const auto begin = std::chrono::steady_clock::now();
  const auto answer = (*client)->MemberList(true, {.one_round = true});
  ASSERT_FALSE(answer.ok());
  EXPECT_EQ(answer.error().code, Code::kUnavailable);
  EXPECT_THAT(answer.error().message, testing::HasSubstr("127.0.0.1:2: failed to connect"));
  EXPECT_LT(std::chrono::steady_clock::now() - begin, std::chrono::seconds(2));
}

TEST(RetryTest, OneRoundOverSilentEndpointsTakesOneDialTimeoutAndSendsNothing) {
  const net::Greeter silent("");
  const net::Greeter other("");
  const auto client = MakeClient(
      {.endpoints = {silent.address(), other.address()}, .dial_timeout = std::chrono::seconds(1)});
  ASSERT_TRUE(client.ok());
  const auto begin = std::chrono::steady_clock::now();
  const auto answer = (*client)->Put({}, {.one_round = true});
  ASSERT_FALSE(answer.ok());
  EXPECT_EQ(answer.error().code, Code::kUnavailable);
  EXPECT_EQ(answer.error().reason, kReasonNotSent);
  EXPECT_LT(std::chrono::steady_clock::now() - begin, std::chrono::seconds(2));
}

TEST(RetryTest, DeadEndpointsAreTriedUntilTheTimeoutAndThenSaidToBeSo) {
  Options options;
  options.endpoints = {"127.0.0.1:1"};
  const auto client = MakeClient(options);
  ASSERT_TRUE(client.ok());
  const auto answer = (*client)->Put({}, {.timeout = std::chrono::milliseconds(150)});
  ASSERT_FALSE(answer.ok());
  EXPECT_EQ(answer.error().code, Code::kDeadlineExceeded);
  EXPECT_THAT(answer.error().message,
              testing::StartsWith("context deadline exceeded: 127.0.0.1:1: failed to connect"));
}

// CVE-2026-33814: Go's client looped for ever when a server allowed no bytes in a frame.
TEST(RetryTest, AServerWithAnIllegalFrameSizeIsLeftAtOnce) {
  const net::Greeter server(net::SettingsWithFrameSize(0));
  const auto client = MakeClient({.endpoints = {server.address()}});
  ASSERT_TRUE(client.ok());
  const auto answer = (*client)->MemberList(true, {.one_round = true});
  ASSERT_FALSE(answer.ok());
  EXPECT_EQ(answer.error().code, Code::kUnavailable) << answer.error().message;
}

// gRPC says how a handshake ended, but not what to do.
TEST(ToErrorTest, AConnectionThatTlsPreventsComesWithAdvice) {
  const auto told = [](const std::string& reason) {
    const std::string text = "failed to connect to all addresses; last error: UNKNOWN: " + reason;
    return ToError(grpc::Status(grpc::StatusCode::UNAVAILABLE, text)).message.substr(text.size());
  };
  EXPECT_EQ(told("SSL routines::wrong version number"),
            "; there is no TLS on this port: use http://");
  EXPECT_EQ(
      told("tls: failed to verify certificate: x509: certificate signed by unknown authority"),
      "; trust the CA that issued the server's certificate");
  EXPECT_EQ(told("Socket closed"),
            "; the server may require https:// or another client certificate: see its log");
  EXPECT_EQ(told("connect: connection refused"), "");
  // A connection that worked ends with the same words.
  EXPECT_EQ(ToError(grpc::Status(grpc::StatusCode::UNAVAILABLE, "Socket closed")).message,
            "Socket closed");
}

TEST(ToErrorTest, OnlyARefusedStreamCountsAsNotProcessed) {
  const auto reset = [](const std::string& code) {
    return ToError({grpc::StatusCode::UNAVAILABLE, "Received RST_STREAM with error code " + code});
  };
  EXPECT_FALSE(MayHaveLeft(reset("7")));
  EXPECT_TRUE(MayHaveLeft(reset("2")));
}

}  // namespace
}  // namespace quorate::etcdclient
