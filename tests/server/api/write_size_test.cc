// Writes that are refused before they are proposed, because applying them would cost too much.
#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>

#include "tests/server/api/whole_member.h"

namespace quorate::server::api {
namespace {

class WriteSizeTest : public testing::Test {
 protected:
  // Ten keys of 1,000 bytes, and a response limit that fits fifteen.
  WriteSizeTest() {
    member_.context.limits.request_bytes_max = 2000;
    member_.context.limits.write_response_bytes_max = 16'000;
    PutKeys(10, 1000);
  }

  void PutKeys(int count, std::size_t bytes) {
    for (int i = 0; i < count; ++i) {
      etcdserverpb::PutRequest put;
      put.set_key("k" + std::to_string(i));
      put.set_value(std::string(bytes, 'v'));
      EXPECT_EQ(member_.Call("/etcdserverpb.KV/Put", put), "ok");
    }
    member_.node.log.clear();
  }
  // A transaction with a put, followed by `times` this operation.
  std::string Write(const std::string& operation, int times, const std::string& before = "",
                    const std::string& token = "") {
    std::string text = before + "success { request_put { key: 'x' } }";
    for (int i = 0; i < times; ++i) text += "success {" + operation + "}";
    etcdserverpb::TxnRequest request;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &request)) << text;
    return member_.Call("/etcdserverpb.KV/Txn", request, token);
  }
  static std::string Prefix(const std::string& options = "") {
    return "request_range { key: 'k' range_end: 'l' " + options + " }";
  }
  static auto NotApplied() { return testing::StartsWith("the write was not applied"); }

  WholeMember member_;
};

TEST_F(WriteSizeTest, ATransactionWhoseResponseWouldBeTooLargeNeverReachesTheLog) {
  EXPECT_THAT(Write(Prefix(), 2), NotApplied());
  EXPECT_THAT(Write("request_txn { success {" + Prefix() + "} }", 2), NotApplied());
  EXPECT_THAT(Write("request_range { key: 'k0' }", 20), NotApplied());
  EXPECT_THAT(Write(Prefix("limit: 1 sort_target: VALUE sort_order: ASCEND"), 2), NotApplied());
  EXPECT_TRUE(member_.node.log.empty());
  EXPECT_EQ(Write(Prefix(), 1), "ok");
}

TEST_F(WriteSizeTest, OnlyWhatTheResponseWouldHoldCounts) {
  EXPECT_EQ(Write(Prefix("keys_only: true"), 20), "ok");
  EXPECT_EQ(Write(Prefix("count_only: true"), 20), "ok");
  EXPECT_EQ(Write(Prefix("limit: 1"), 10), "ok");
  EXPECT_EQ(Write(Prefix("revision: 2"), 10), "ok") << "there was one key";
  EXPECT_EQ(Write(Prefix("min_mod_revision: 11"), 10), "ok");
  EXPECT_EQ(Write(Prefix(), 20, "compare { key: 'none' target: VERSION version: 1 }"), "ok")
      << "the branch is not taken";
}

TEST_F(WriteSizeTest, ADeletionWithTooManyPreviousValuesDeletesNothing) {
  PutKeys(20, 1000);
  etcdserverpb::DeleteRangeRequest request;
  request.set_key("k");
  request.set_range_end("l");
  request.set_prev_kv(true);
  EXPECT_THAT(member_.Call("/etcdserverpb.KV/DeleteRange", request), NotApplied());
  EXPECT_THAT(Write("request_delete_range { key: 'k' range_end: 'l' prev_kv: true }", 1),
              NotApplied());
  EXPECT_EQ(member_.context.store->key_count(), 20);
  request.set_prev_kv(false);
  EXPECT_EQ(member_.Call("/etcdserverpb.KV/DeleteRange", request), "ok");
}

// A request of a few hundred bytes would make every member copy the values, also in each replay.
TEST_F(WriteSizeTest, BytesCopiedByIgnoreValuePutsAreLimited) {
  member_.context.limits.request_bytes_max = 1'572'864;
  PutKeys(24, 1'500'000);
  std::string puts;
  for (int i = 0; i < 24; ++i) {
    puts += "success { request_put { key: 'k" + std::to_string(i) + "' ignore_value: true } }";
  }
  EXPECT_THAT(Write("", 0, puts), testing::HasSubstr("ignore_value would copy 36000000 bytes"));
  EXPECT_TRUE(member_.node.log.empty());
}

TEST_F(WriteSizeTest, AnUnauthorizedCallerLearnsNothingAboutTheSize) {
  PutKeys(20, 1000);
  member_.EnableAuth();
  const std::string nobody = member_.Login("nobody");
  EXPECT_EQ(Write(Prefix(), 2, "", nobody), "etcdserver: permission denied");
  etcdserverpb::DeleteRangeRequest request;
  request.set_key("k");
  request.set_range_end("l");
  request.set_prev_kv(true);
  EXPECT_EQ(member_.Call("/etcdserverpb.KV/DeleteRange", request, nobody),
            "etcdserver: permission denied");
}

// A name that is too long for a key of bbolt made every later snapshot fail.
TEST(NameLengthTest, AUserOrRoleNameThatNoSnapshotCanHoldNeverReachesTheLog) {
  WholeMember member;
  etcdserverpb::AuthRoleAddRequest role;
  etcdserverpb::AuthUserAddRequest user;
  user.mutable_options()->set_no_password(true);
  role.set_name(std::string(32769, 'n'));
  user.set_name(role.name());
  EXPECT_EQ(member.Auth("RoleAdd", role),
            "role name is too long: 32769 bytes, and the limit is 32768");
  EXPECT_EQ(member.Auth("UserAdd", user),
            "user name is too long: 32769 bytes, and the limit is 32768");
  EXPECT_TRUE(member.node.log.empty());
  role.mutable_name()->pop_back();
  user.set_name(role.name());
  EXPECT_EQ(member.Auth("RoleAdd", role), "ok");
  EXPECT_EQ(member.Auth("UserAdd", user), "ok");
}

// Regression: members of etcd 3.6 applied the put, and outvoted the member that had refused it.
TEST_F(WriteSizeTest, AWriteThatReadsAtAnImpossibleRevisionNeverReachesTheLog) {
  etcdserverpb::CompactionRequest compaction;
  compaction.set_revision(5);
  ASSERT_EQ(member_.Call("/etcdserverpb.KV/Compact", compaction), "ok");
  member_.node.log.clear();
  EXPECT_EQ(Write(Prefix("revision: 4"), 1), errors::Compacted().message);
  EXPECT_EQ(Write(Prefix("revision: 12"), 1), errors::FutureRevision().message);
  EXPECT_TRUE(member_.node.log.empty());

  member_.node.before_read = [this] { PutKeys(1, 1); };
  EXPECT_EQ(Write(Prefix("revision: 12"), 1), "ok") << "the member only had to catch up";
  EXPECT_EQ(Write(Prefix("revision: 4"), 1, "compare { key: 'none' target: VERSION version: 1 }"),
            "ok")
      << "the branch is not taken";
  EXPECT_THAT(Write(Prefix("revision: 11"), 2), NotApplied());
}

}  // namespace
}  // namespace quorate::server::api
