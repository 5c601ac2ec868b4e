#include "server/gateway/json_encoder.h"

#include <gtest/gtest.h>

#include "proto/rpc.pb.h"
#include "server/gateway/transcoder.h"

namespace quorate::server::gateway {
namespace {

void ExpectSameTextInAnyPieces(const google::protobuf::Message& message) {
  const std::string bytes = message.SerializeAsString();
  const std::string expected = JsonFromMessage(bytes, *message.GetDescriptor());
  for (const std::size_t piece : {1U, 2U, 7U, 4096U, 1'000'000U}) {
    JsonEncoder encoder(*message.GetDescriptor(), bytes.size());
    std::string text;
    for (std::size_t at = 0; !encoder.done(); at += piece) {
      const std::size_t before = text.size();
      encoder.Add(std::string_view(bytes).substr(at, piece), text);
      ASSERT_LT(text.size() - before, 3 * piece + 30'000) << "it has held back a large value";
    }
    EXPECT_TRUE(text == expected) << "in pieces of " << piece;
  }
}

TEST(JsonEncoderTest, WritesTheTextOfTheWholeMessage) {
  etcdserverpb::RangeResponse range;
  ExpectSameTextInAnyPieces(range);
  range.mutable_header()->set_revision(7);
  for (const std::size_t size : {0U, 5U, 16'380U, 16'385U, 50'000U, 50'001U, 50'002U}) {
    mvccpb::KeyValue& kv = *range.add_kvs();
    kv.set_key("k");
    for (std::size_t i = 0; i < size; ++i) kv.mutable_value()->push_back(static_cast<char>(i));
    kv.set_lease(-static_cast<std::int64_t>(size % 2));
  }
  ExpectSameTextInAnyPieces(range);
  range.set_more(true);
  range.set_count(9);

  etcdserverpb::TxnResponse txn;
  txn.set_succeeded(true);
  *txn.add_responses()->mutable_response_range() = range;
  txn.add_responses()->mutable_response_put();
  *txn.add_responses()->mutable_response_txn()->add_responses()->mutable_response_range() = range;
  ExpectSameTextInAnyPieces(txn);

  etcdserverpb::LeaseTimeToLiveResponse lease;
  for (const std::size_t size : {20'000U, 0U, 20'000U}) lease.add_keys(std::string(size, 'k'));
  ExpectSameTextInAnyPieces(lease);
}

}  // namespace
}  // namespace quorate::server::gateway
