// The body of a plain HTTP request, without a stream.
#include "server/rpc/request_body.h"

#include <gtest/gtest.h>

#include <optional>
#include <string>
#include <vector>

namespace quorate::server::rpc {
namespace {

// A handler that takes what it is given, until `full` is set.
struct BodyReader {
  explicit BodyReader(RequestBody& body) {
    body.SetHandler(
        [this](std::string_view bytes) {
          pieces.emplace_back(bytes);
          return !full;
        },
        [this](const Status& status) {
          EXPECT_FALSE(ended.has_value()) << "called once";
          ended = status.ok() ? "ok" : status.error().message;
        });
  }
  BodyReader(const BodyReader&) = delete;
  BodyReader& operator=(const BodyReader&) = delete;

  std::vector<std::string> pieces;
  std::optional<std::string> ended;
  bool full = false;
};

// How many bytes the client may send again.
std::size_t Deliver(RequestBody& body, bool complete = false) {
  std::size_t freed = 0;
  body.Deliver(complete, [&freed](std::size_t bytes) { freed += bytes; });
  return freed;
}

TEST(RequestBodyTest, BytesAreHeldUntilTheHandlerWantsThem) {
  RequestBody body;
  BodyReader reader(body);
  body.Add("he");
  body.Add("llo");
  EXPECT_EQ(Deliver(body, true), 0U);
  EXPECT_TRUE(reader.pieces.empty());
  EXPECT_FALSE(reader.ended.has_value());
  body.Want();
  EXPECT_EQ(Deliver(body, true), 5U);
  EXPECT_EQ(reader.pieces, std::vector<std::string>{"hello"});
  EXPECT_EQ(reader.ended, "ok");
}

TEST(RequestBodyTest, AFullHandlerHoldsBackTheClientUntilItResumes) {
  RequestBody body;
  BodyReader reader(body);
  body.Want();
  reader.full = true;
  body.Add("a");
  EXPECT_EQ(Deliver(body), 1U);
  body.Add("b");
  EXPECT_EQ(Deliver(body, true), 0U);
  EXPECT_FALSE(reader.ended.has_value());
  reader.full = false;
  body.Resume();
  EXPECT_EQ(Deliver(body, true), 1U);
  EXPECT_EQ(reader.pieces, (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(reader.ended, "ok");
}

TEST(RequestBodyTest, ABodyThatBreaksOffEndsOnceWithTheReason) {
  RequestBody body;
  BodyReader reader(body);
  body.Want();
  body.End(Error{Code::kUnavailable, "unexpected EOF"});
  EXPECT_EQ(reader.ended, "unexpected EOF");
  EXPECT_EQ(Deliver(body, true), 0U);
}

}  // namespace
}  // namespace quorate::server::rpc
