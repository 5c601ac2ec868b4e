// Which requests a member with --quorate-read-only refuses, and who may still make changes.
#include <google/protobuf/text_format.h>

#include "proto/lock.pb.h"
#include "tests/server/api/whole_member.h"

namespace quorate::server::api {
namespace {

using namespace etcdserverpb;  // NOLINT(google-build-using-namespace): the table names them all

class ReadOnlyTest : public testing::Test {
 protected:
  ReadOnlyTest() {
    PutRequest put;
    put.set_key("k");
    put.set_value("v");
    EXPECT_EQ(member_.Call("/etcdserverpb.KV/Put", put), "ok");
    LeaseGrantRequest lease;
    lease.set_id(7);
    lease.set_ttl(60);
    EXPECT_EQ(member_.Call("/etcdserverpb.Lease/LeaseGrant", lease), "ok");
    member_.context.limits.read_only = true;
  }

  // Whether the member refuses the request because it is read-only.
  template <typename Request>
  bool Refuses(const std::string& path, const std::string& text = "", bool by_operator = false) {
    Request request;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &request)) << text;
    TestCall::Metadata metadata;
    if (by_operator) metadata["quorate-operator"] = "true";
    const std::size_t logged = member_.node.log.size();
    const auto call = CallMethod(member_.router, path, request.SerializeAsString(), metadata);
    member_.node.Run();
    const bool refused =
        call->refusal && call->refusal->message.find("this cluster is read-only") < 50;
    EXPECT_TRUE(!refused || member_.node.log.size() == logged) << path;
    return refused;
  }

  WholeMember member_;
};

TEST_F(ReadOnlyTest, EveryChangeOfAClientIsRefused) {
  EXPECT_TRUE(Refuses<PutRequest>("/etcdserverpb.KV/Put", "key: 'k'"));
  EXPECT_TRUE(Refuses<DeleteRangeRequest>("/etcdserverpb.KV/DeleteRange", "key: 'k'"));
  EXPECT_TRUE(Refuses<TxnRequest>("/etcdserverpb.KV/Txn", "success { request_put { key: 'k' } }"));
  EXPECT_TRUE(Refuses<TxnRequest>(
      "/etcdserverpb.KV/Txn",
      "failure { request_txn { success { request_delete_range { key: 'k' } } } }"));
  EXPECT_TRUE(Refuses<CompactionRequest>("/etcdserverpb.KV/Compact", "revision: 2"));
  EXPECT_TRUE(Refuses<LeaseGrantRequest>("/etcdserverpb.Lease/LeaseGrant", "TTL: 60"));
  EXPECT_TRUE(Refuses<LeaseRevokeRequest>("/etcdserverpb.Lease/LeaseRevoke", "ID: 7"));
  EXPECT_TRUE(Refuses<AuthEnableRequest>("/etcdserverpb.Auth/AuthEnable"));
  EXPECT_TRUE(Refuses<AuthUserAddRequest>("/etcdserverpb.Auth/UserAdd", "name: 'u'"));
  EXPECT_TRUE(
      Refuses<MemberAddRequest>("/etcdserverpb.Cluster/MemberAdd", "peerURLs: 'http://x:1'"));
  EXPECT_TRUE(Refuses<MemberRemoveRequest>("/etcdserverpb.Cluster/MemberRemove", "ID: 2"));
  EXPECT_TRUE(
      Refuses<AlarmRequest>("/etcdserverpb.Maintenance/Alarm", "action: ACTIVATE alarm: 1"));
  EXPECT_TRUE(Refuses<DowngradeRequest>("/etcdserverpb.Maintenance/Downgrade",
                                        "action: ENABLE version: '3.5'"));
  EXPECT_TRUE(Refuses<v3lockpb::LockRequest>("/v3lockpb.Lock/Lock", "name: 'l'"));
}

TEST_F(ReadOnlyTest, ReadsAreServed) {
  EXPECT_FALSE(Refuses<RangeRequest>("/etcdserverpb.KV/Range", "key: 'k'"));
  EXPECT_FALSE(
      Refuses<TxnRequest>("/etcdserverpb.KV/Txn", "success { request_range { key: 'k' } }"));
  EXPECT_FALSE(Refuses<LeaseTimeToLiveRequest>("/etcdserverpb.Lease/LeaseTimeToLive", "ID: 7"));
  EXPECT_FALSE(Refuses<LeaseLeasesRequest>("/etcdserverpb.Lease/LeaseLeases"));
  EXPECT_FALSE(Refuses<MemberListRequest>("/etcdserverpb.Cluster/MemberList"));
  EXPECT_FALSE(Refuses<StatusRequest>("/etcdserverpb.Maintenance/Status"));
  EXPECT_FALSE(Refuses<HashKVRequest>("/etcdserverpb.Maintenance/HashKV"));
  EXPECT_FALSE(Refuses<AlarmRequest>("/etcdserverpb.Maintenance/Alarm"));
  EXPECT_FALSE(Refuses<AuthUserListRequest>("/etcdserverpb.Auth/UserList"));
}

TEST_F(ReadOnlyTest, TheOperatorChangesMembersAndUsersButNoKeys) {
  constexpr bool kByOperator = true;
  EXPECT_FALSE(Refuses<AuthUserAddRequest>("/etcdserverpb.Auth/UserAdd", "name: 'u'", kByOperator));
  EXPECT_FALSE(Refuses<MemberAddRequest>("/etcdserverpb.Cluster/MemberAdd",
                                         "peerURLs: 'http://x:1' isLearner: true", kByOperator));
  EXPECT_FALSE(Refuses<CompactionRequest>("/etcdserverpb.KV/Compact", "revision: 2", kByOperator));
  EXPECT_TRUE(Refuses<PutRequest>("/etcdserverpb.KV/Put", "key: 'k'", kByOperator));
  EXPECT_TRUE(Refuses<LeaseRevokeRequest>("/etcdserverpb.Lease/LeaseRevoke", "ID: 7", kByOperator));
}

}  // namespace
}  // namespace quorate::server::api
