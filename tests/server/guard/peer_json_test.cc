#include "server/guard/peer_json.h"

#include <gtest/gtest.h>

namespace quorate::server::guard {
namespace {

// Regression: each of these crashed the process, the first by a stack overflow and the others by an
// uncaught type exception. Access to the peer port was enough to send them.
TEST(PeerJsonTest, MalformedMessagesAreRejectedNotFatal) {
  std::string deep = R"({"acknowledged":)";
  for (int i = 0; i < 100'000; ++i) deep += R"({"a":)";
  deep += "1" + std::string(100'001, '}');
  EXPECT_EQ(ParseStateRequest(deep).error().message, "error unmarshalling request");
  EXPECT_FALSE(ParseHashKvRequest(deep).ok());
  EXPECT_FALSE(ParseClaim(deep).ok());
  EXPECT_FALSE(ParseHashKvRequest(R"({"revision":"1"})").ok());
  EXPECT_FALSE(ParseHashKvAnswer(R"({"hash":1,"compact_revision":"x"})").ok());
  EXPECT_FALSE(ParseStateAnswer(R"({"applied":"x","windows":{}})").ok());
  EXPECT_FALSE(ParseStateAnswer(R"({"applied":1,"windows":5})").ok());
  EXPECT_FALSE(ParseStateRequest(R"({"acknowledged":{"1":{"index":[]}}})").ok());
  EXPECT_FALSE(ParseDivergenceVerdict(R"({"at":1.5})").ok());
  EXPECT_FALSE(ParseDivergenceVerdict(R"({"at":1,"kind":5})")->hash_kv);
}

TEST(PeerJsonTest, ParsesValidMessages) {
  EXPECT_EQ(*ParseHashKvRequest(R"({"revision":7})"), Revision{7});
  EXPECT_EQ(*ParseHashKvRequest("{}"), Revision{0});
  const auto hash = ParseHashKvAnswer(R"({"hash":5,"compact_revision":2,"hash_revision":3})");
  EXPECT_EQ(hash->hash, 5U);
  EXPECT_EQ(hash->compact_revision, 2);
  EXPECT_EQ(hash->hash_revision, 3);
  const auto told = ParseStateRequest(
      R"({"from":"1","acknowledged":{"a1":{"index":9,"term":2},"none":{},"b":4}})");
  ASSERT_EQ(told->size(), 1U);
  EXPECT_EQ(told->at(MemberId{0xa1}), (MemberRecord{.index = LogIndex{9}, .term = Term{2}}));
  const auto state = ParseStateAnswer(R"({"applied":90,"windows":{"64":"ff","x":"1","128":7}})");
  EXPECT_EQ(state->applied, LogIndex{90});
  EXPECT_EQ(state->windows, (std::map<LogIndex, std::uint64_t>{{LogIndex{64}, 0xff}}));
  const auto blamed =
      ParseDivergenceVerdict(R"({"at":64,"kind":"hashKV","hash":"a","majority":"b"})");
  EXPECT_EQ(blamed->at, 64);
  EXPECT_TRUE(blamed->hash_kv);
  EXPECT_EQ(blamed->hash, 0xaU);
  EXPECT_EQ(blamed->majority, 0xbU);
}

}  // namespace
}  // namespace quorate::server::guard
