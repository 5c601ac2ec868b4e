// The headers of one HTTP/2 request, without a connection.
#include "server/rpc/request_headers.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace quorate::server::rpc {
namespace {

RequestHeaders Request(std::string_view content_type) {
  RequestHeaders headers;
  headers.Add(":method", "POST");
  headers.Add(":path", "/etcdserverpb.KV/Range");
  headers.Add(":authority", "etcd.example:2379");
  headers.Add("te", "trailers");
  headers.Add("content-type", content_type);
  headers.Add("token", "first");
  headers.Add("token", "second");
  headers.Add("empty", "");
  return headers;
}

TEST(RequestHeadersTest, AHeaderIsFoundByItsNameAndTheFirstValueCounts) {
  const RequestHeaders headers = Request("application/grpc");
  EXPECT_EQ(headers.Get("token"), "first");
  EXPECT_EQ(headers.Get("content-type"), "application/grpc");
  EXPECT_TRUE(headers.Has("empty"));
  EXPECT_EQ(headers.Get("empty"), "");
  EXPECT_FALSE(headers.Has("tok")) << "a part of a name is another name";
  EXPECT_EQ(headers.Get("tok"), "");
}

TEST(RequestHeadersTest, Http2HeadersAreNotMetadata) {
  const RequestHeaders headers = Request("application/grpc");
  EXPECT_FALSE(headers.Has("te"));
  EXPECT_FALSE(headers.Has(":path"));
  EXPECT_EQ(headers.method(), "POST");
  EXPECT_EQ(headers.path(), "/etcdserverpb.KV/Range");
}

TEST(RequestHeadersTest, TheContentTypeIdentifiesAGrpcCall) {
  EXPECT_TRUE(Request("application/grpc").is_grpc());
  EXPECT_TRUE(Request("application/grpc+proto").is_grpc());
  EXPECT_FALSE(Request("application/json").is_grpc());
  EXPECT_FALSE(RequestHeaders().is_grpc());
}

TEST(RequestHeadersTest, AllHeadersTogetherMayHave64KiB) {
  RequestHeaders headers;
  const std::size_t rest = 65536 - 32 - 1;  // HTTP/2 adds 32 to name and value
  EXPECT_TRUE(headers.Add("a", std::string(rest, 'x')));
  EXPECT_FALSE(headers.Add("", ""));
  RequestHeaders pseudo;
  EXPECT_FALSE(pseudo.Add(":path", std::string(65536, 'x'))) << "pseudo headers count, too";
}

TEST(RequestHeadersTest, PlainHttpGetsThemAllAndTheHost) {
  const http::HttpRequest request = Request("application/json").ToHttpRequest();
  EXPECT_EQ(request.method, "POST");
  EXPECT_EQ(request.target, "/etcdserverpb.KV/Range");
  const std::vector<std::pair<std::string, std::string>> expected = {
      {"host", "etcd.example:2379"},
      {"content-type", "application/json"},
      {"token", "first"},
      {"token", "second"},
      {"empty", ""}};
  EXPECT_EQ(request.headers.fields(), expected);
}

}  // namespace
}  // namespace quorate::server::rpc
