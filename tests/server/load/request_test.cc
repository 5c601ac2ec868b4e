#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>

#include "proto/raft_internal.pb.h"
#include "server/load/request_keys.h"
#include "server/load/request_text.h"

namespace quorate::server::load {
namespace {

template <typename Message>
std::string Encode(const std::string& text) {
  Message message;
  EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &message));
  return message.SerializeAsString();
}

constexpr const char* kUpdate = R"(
  compare { target: VALUE key: "k" value: "old secret" }
  success { request_put { key: "k" value: "secret" } }
  failure { request_txn { success { request_range { key: "a" range_end: "b" } } } })";

TEST(RequestKeysTest, OnlyTheBranchThatWasTakenCounts) {
  const std::string request = Encode<etcdserverpb::TxnRequest>(kUpdate);
  const std::string failed = Encode<etcdserverpb::TxnResponse>(
      "header {} responses { response_txn { succeeded: true responses { response_range { count: 1 "
      "} "
      "} } }");
  const std::string succeeded = Encode<etcdserverpb::TxnResponse>("header {} succeeded: true");
  std::vector<KeyAccess> keys;
  AppendKeys(RequestKind::kTxn, {request, failed, failed.size()}, keys);
  AppendKeys(RequestKind::kTxn, {request, succeeded, succeeded.size()}, keys);
  using testing::FieldsAre;
  EXPECT_THAT(keys, testing::ElementsAre(FieldsAre("a", "b", FieldsAre(1, 0, 2, 0)),
                                         FieldsAre("k", "", FieldsAre(0, 1, 0, 11))));
}

TEST(RequestTextTest, ShowsSizesInPlaceOfValues) {
  EXPECT_EQ(DescribeRequest("/etcdserverpb.KV/Txn", Encode<etcdserverpb::TxnRequest>(kUpdate)),
            R"(compare:<target:VALUE key:"k" value_size:10> success:<request_put:<key:"k" )"
            R"(value_size:6>> failure:<request_txn:<success:<request_range:<key:"a" )"
            R"(range_end:"b">>>>)");
}

TEST(RequestTextTest, ShowsNothingOfRequestsThatHoldPasswords) {
  EXPECT_EQ(DescribeRequest("/etcdserverpb.Auth/Authenticate",
                            Encode<etcdserverpb::AuthenticateRequest>(R"(password: "secret")")),
            "");
  EXPECT_EQ(DescribeEntry(Encode<etcdserverpb::InternalRaftRequest>(
                R"(auth_user_add { name: "ann" password: "secret" })")),
            "auth_user_add:<>");
}

TEST(RequestTextTest, IsShortAndPrintableWhateverTheRequest) {
  etcdserverpb::TxnRequest request;
  for (int i = 0; i < 1000; ++i)
    request.add_success()->mutable_request_put()->set_key("\x1b[2J\xff");
  const std::string text = DescribeRequest("/etcdserverpb.KV/Txn", request.SerializeAsString());
  EXPECT_LT(text.size(), 500U);
  EXPECT_THAT(text, testing::HasSubstr(R"(key:"\x1b[2J\xff")"));
}

}  // namespace
}  // namespace quorate::server::load
