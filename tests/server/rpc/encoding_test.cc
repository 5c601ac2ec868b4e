// Compressed requests, and unsupported encodings.
#include <nghttp2/nghttp2.h>

#include <map>

#include "tests/server/rpc/grpc_peer.h"
#include "tests/server/rpc/harness.h"
#include "tests/server/rpc/raw_peer.h"

namespace quorate::server::rpc {
namespace {

GrpcAnswer CallPacked(GrpcPeer& peer, const std::string& message) {
  GrpcCallOptions options;
  options.gzip = true;
  return peer.Call("/test.Echo/Unary", message, options);
}

// Every client that turns compression on got "Decompressor is not installed".
TEST(EncodingTest, AGzipCompressedRequestIsUnpacked) {
  RpcHarness harness;
  GrpcPeer peer(harness.address());
  const std::string message(300'000, 'x');
  const GrpcAnswer answer = CallPacked(peer, message);
  EXPECT_TRUE(answer.status.ok()) << answer.status.error_message();
  EXPECT_EQ(answer.message, message);
  EXPECT_EQ(CallPacked(peer, "s").message, "s") << "too short to be worth it, sent as it is";
}

TEST(EncodingTest, TheSizeLimitAppliesAfterDecompression) {
  ServerOptions options;
  options.message_bytes_max = 100'000;
  RpcHarness harness(options);
  GrpcPeer peer(harness.address());
  EXPECT_TRUE(CallPacked(peer, std::string(100'000, 'x')).status.ok());
  for (const unsigned size : {100'001U, 50'000'000U}) {
    const GrpcAnswer answer = CallPacked(peer, std::string(size, 'x'));
    EXPECT_EQ(answer.status.error_code(), grpc::StatusCode::RESOURCE_EXHAUSTED);
    EXPECT_EQ(answer.status.error_message(),
              "grpc: received message after decompression larger than max 100000");
  }
}

std::string Field(const std::string& name, const std::string& value) {
  return std::string(1, '\0') + static_cast<char>(name.size()) + name +
         static_cast<char>(value.size()) + value;
}

// The headers of the answer to one unary request with this encoding.
std::map<std::string, std::string> HeadersFor(const std::string& encoding,
                                              const std::string& body) {
  RpcHarness harness;
  RawClient client(harness);
  client.Greet();
  client.Send(
      Frame(kHeaders, 0x4, 1, HeaderBlock("/test.Echo/Unary") + Field("grpc-encoding", encoding)) +
      Frame(kData, 0x1, 1, body));
  const std::string until = Frame(kHeaders, 0x5, 1, "").substr(3);  // ends the stream
  const std::string all = client.ReadUntil(until);
  const std::size_t at = all.find(until) - 3;
  nghttp2_hd_inflater* inflater = nullptr;
  nghttp2_hd_inflate_new(&inflater);
  std::map<std::string, std::string> headers;
  const auto* next = reinterpret_cast<const std::uint8_t*>(all.data() + at + 9);
  auto left = static_cast<std::size_t>(static_cast<unsigned char>(all[at + 1]) << 8U |
                                       static_cast<unsigned char>(all[at + 2]));
  for (int flags = 0; (flags & NGHTTP2_HD_INFLATE_FINAL) == 0;) {
    nghttp2_nv field{};
    const ssize_t used = nghttp2_hd_inflate_hd2(inflater, &field, &flags, next, left, 1);
    if (used < 0) break;
    next += used;
    left -= static_cast<std::size_t>(used);
    if ((flags & NGHTTP2_HD_INFLATE_EMIT) != 0) {
      headers[{reinterpret_cast<char*>(field.name), field.namelen}] = {
          reinterpret_cast<char*>(field.value), field.valuelen};
    }
  }
  nghttp2_hd_inflate_del(inflater);
  return headers;
}

// grpc's compression.md: without the list a client cannot fall back by itself.
TEST(EncodingTest, ARejectedEncodingListsTheSupportedOnes) {
  const auto headers = HeadersFor("snappy", "");
  EXPECT_EQ(headers.at("grpc-status"), "12");
  EXPECT_EQ(headers.at("grpc-message"),
            "grpc: Decompressor is not installed for grpc-encoding \"snappy\"");
  EXPECT_EQ(headers.at("grpc-accept-encoding"), "identity,gzip");
}

TEST(EncodingTest, BytesThatAreNotGzipEndTheCallOnly) {
  const std::string prefix("\1\0\0\0\3", 5);
  EXPECT_EQ(HeadersFor("gzip", prefix + "abc").at("grpc-status"), "13");
  EXPECT_EQ(HeadersFor("gzip", prefix + "\x1f\x8b\x08").at("grpc-message"),
            "grpc: failed to decompress the received message: gzip: unexpected EOF");
  EXPECT_EQ(HeadersFor("identity", prefix + "abc").at("grpc-message"),
            "grpc: compressed flag set with identity or empty encoding");
}

}  // namespace
}  // namespace quorate::server::rpc
