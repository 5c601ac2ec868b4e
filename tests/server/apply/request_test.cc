#include "server/apply/request.h"

#include <gtest/gtest.h>

#include "proto/raft_internal.pb.h"

namespace quorate::server::apply {
namespace {

TEST(RequestTest, IsTheBytesThatAProtobufObjectWouldGive) {
  etcdserverpb::PutRequest put;
  put.set_key("k");
  put.set_value(std::string(300, 'v'));
  put.set_lease(-5);
  put.set_prev_kv(true);
  etcdserverpb::InternalRaftRequest expected;
  *expected.mutable_put() = put;
  expected.mutable_header()->set_id(0xfedcba9876543210U);
  const std::string bytes =
      MakeRequest(RequestField::kPut, put.SerializeAsString(), 0xfedcba9876543210U);
  EXPECT_EQ(bytes, expected.SerializeAsString());
  EXPECT_EQ(HeaderOf(bytes).id, 0xfedcba9876543210U);
  EXPECT_EQ(FieldOf(bytes), RequestField::kPut);
  const auto view = DecodePut(*MessageOf(bytes, RequestField::kPut));
  ASSERT_TRUE(view.has_value());
  EXPECT_EQ(view->key, "k");
  EXPECT_EQ(view->value, put.value());
  EXPECT_EQ(view->lease, LeaseId{-5});
  EXPECT_TRUE(view->prev_kv);
  EXPECT_FALSE(view->ignore_value);
  EXPECT_FALSE(MessageOf(bytes, RequestField::kTxn).has_value());
}

TEST(RequestTest, TheCallerStandsInTheHeaderAsProtobufWouldWriteIt) {
  etcdserverpb::PutRequest put;
  put.set_key("k");
  etcdserverpb::InternalRaftRequest expected;
  *expected.mutable_put() = put;
  expected.mutable_header()->set_id(7);
  expected.mutable_header()->set_username("alice");
  expected.mutable_header()->set_auth_revision(300);
  EXPECT_EQ(MakeRequest(RequestField::kPut, put.SerializeAsString(), 7, {"alice", 300}),
            expected.SerializeAsString());
}

TEST(RequestTest, OlderMembersPutTheIdElsewhere) {
  etcdserverpb::InternalRaftRequest request;
  request.set_id(9);
  request.mutable_compaction()->set_revision(1);
  const std::string entry = request.SerializeAsString();
  EXPECT_EQ(HeaderOf(entry).id, 9U);
  EXPECT_EQ(FieldOf(entry), RequestField::kCompaction);
}

// Members put the header before the requests whose field numbers are larger than its own.
TEST(RequestTest, TheHeaderSaysWhoAskedWhereverItStands) {
  etcdserverpb::InternalRaftRequest request;
  request.mutable_header()->set_id(9);
  request.mutable_header()->set_username("alice");
  request.mutable_header()->set_auth_revision(12);
  const auto expect = [&request](RequestField field) {
    const std::string entry = request.SerializeAsString();
    const RequestHeader header = HeaderOf(entry);
    EXPECT_EQ(header.id, 9U);
    EXPECT_EQ(header.user, "alice");
    EXPECT_EQ(header.auth_revision, 12U);
    EXPECT_EQ(FieldOf(entry), field);
  };
  expect({});
  request.mutable_cluster_version_set()->set_ver("3.6.0");
  expect(RequestField::kClusterVersionSet);
  request.clear_cluster_version_set();
  request.mutable_put()->set_key("a");
  expect(RequestField::kPut);
}

// A client sent a transaction of 50 nested ones, as deep as protobuf reads by default. As a field
// of an entry it was one message deeper: every member refused to apply it and stopped, at each
// start.
TEST(RequestTest, AnEntryMayBeDeeperThanAnyRequest) {
  constexpr int kNested = 50;
  etcdserverpb::TxnRequest txn;
  for (int i = 0; i < kNested; ++i) {
    etcdserverpb::TxnRequest outer;
    *outer.add_success()->mutable_request_txn() = txn;
    txn = outer;
  }
  const std::string bytes = txn.SerializeAsString();
  ASSERT_TRUE(etcdserverpb::TxnRequest().ParseFromString(bytes));
  const std::string entry = MakeRequest(RequestField::kTxn, bytes, 7);
  etcdserverpb::InternalRaftRequest parsed;
  EXPECT_FALSE(parsed.ParseFromString(entry));
  EXPECT_TRUE(ParseEntry(entry, &parsed));
  EXPECT_EQ(parsed.txn().SerializeAsString(), bytes);
  EXPECT_EQ(HeaderOf(entry).id, 7U);
}

TEST(RequestTest, AnEntrysTextNeedNotBeUtf8) {
  membershippb::ClusterMemberAttrSetRequest set;
  set.set_member_id(1);
  set.mutable_member_attributes()->set_name("a\xff");
  const std::string entry =
      MakeRequest(RequestField::kClusterMemberAttrSet, set.SerializeAsString(), 7);
  etcdserverpb::InternalRaftRequest parsed;
  ASSERT_TRUE(ParseEntry(entry, &parsed));
  EXPECT_EQ(parsed.cluster_member_attr_set().member_attributes().name(), "a\xff");
}

TEST(RequestTest, AFieldOfAnotherTypeIsNotTheField) {
  // Key as a fixed number: protobuf skips it as unknown, so no key was given.
  const auto view = DecodePut(std::string_view("\x09garbage!", 9));
  ASSERT_TRUE(view.has_value());
  EXPECT_TRUE(view->key.empty());
}

TEST(RequestTest, GarbageIsNeverBelievedNorRead) {
  etcdserverpb::PutRequest put;
  put.set_key("key");
  put.set_value("value");
  const std::string bytes = put.SerializeAsString();
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    const auto view = DecodePut(bytes.substr(0, size));
    if (!view) continue;
    EXPECT_LE(view->key.size() + view->value.size(), size);
  }
  for (int byte = 0; byte < 256; ++byte) {
    const std::string text(3, static_cast<char>(byte));
    HeaderOf(text);
    FieldOf(text);
    MessageOf(text, RequestField::kPut);
    DecodePut(text);
  }
  EXPECT_FALSE(DecodePut("\x0a\xff\xff\xff\xff\xff\xff\xff\xff\x7f").has_value());
}

}  // namespace
}  // namespace quorate::server::apply
