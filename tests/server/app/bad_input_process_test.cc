// Single requests or snapshots that could crash members, break backups or expose root's account.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <future>

#include "foundation/base/bytes.h"
#include "foundation/etcdclient/snapshot.h"
#include "proto/auth.pb.h"
#include "server/peer/headers.h"
#include "server/storage/rocks_backend.h"
#include "server/wire/raftpb.h"
#include "tests/foundation/net/fixture.h"
#include "tests/server/app/members.h"

namespace quorate::test {
namespace {

using namespace etcdserverpb;  // NOLINT(google-build-using-namespace): many of its messages
using testing::HasSubstr;

// The error's text, or "".
std::string SaveSnapshot(etcdclient::Client& client, const std::string& endpoint) {
  const auto saved = etcdclient::FetchSnapshot(
      client, endpoint, [](std::string_view, std::uint64_t) { return Status(); });
  return saved.ok() ? "" : saved.error().message;
}

// The status of the answer to a snapshot without a database, as a leader of 0.2.0 sends it when its
// disk is full.
int SendEmptySnapshot(const std::string& peer_url, const ResponseHeader& receiver) {
  auto snapshot = std::make_shared<server::raft::Snapshot>();
  snapshot->metadata = {server::raft::ConfState{{MemberId{receiver.member_id()}, MemberId{2}}},
                        LogIndex{1000}, Term{50}};
  server::raft::Message message;
  message.type = server::raft::MessageType::kSnap;
  message.from = MemberId{2};
  message.to = MemberId{receiver.member_id()};
  message.term = Term{50};
  message.snapshot = std::move(snapshot);
  http::HttpRequest request;
  request.method = "POST";
  request.target = "/raft/snapshot";
  request.headers = server::peer::RequestHeaders(
      {.self = message.from, .cluster = ClusterId{receiver.cluster_id()}});
  AppendBigEndian64(request.body, server::wire::MessageSize(message));
  server::wire::AppendMessage(request.body, message);

  std::promise<int> status;
  net::RunningLoop loop("sender");
  http::HttpClient client(loop.loop, {});
  client.Fetch(net::ParseUrl(peer_url).value(), std::move(request), std::chrono::seconds(20), 4096,
               [&status](const Result<http::HttpResponse>& answer) {
                 status.set_value(answer.ok() ? answer->status : 0);
               });
  return status.get_future().get();
}

class BadInputTest : public testing::Test {
 protected:
  void Start(const std::vector<std::string>& flags = {}) {
    members_.Start("a", {"a"}, flags);
    ASSERT_TRUE(members_.AwaitHealthy("a")) << members_.Log("a");
    client_ = members_.Connect({"a"});
  }

  Members members_{{"a"}};
  std::unique_ptr<etcdclient::Client> client_;
};

// The member recorded it in its WAL, and then exited at every start.
TEST_F(BadInputTest, AnEmptySnapshotIsRefusedAndTheMemberStartsAgain) {
  Start();
  ASSERT_EQ(Put(*client_, "key", "v"), "");
  const auto status = client_->StatusOf(members_.Endpoint("a"));
  ASSERT_TRUE(status.ok());
  EXPECT_EQ(SendEmptySnapshot(members_.PeerUrl("a"), status->header()), 500);
  EXPECT_THAT(members_.Log("a"), HasSubstr("no valid meta page"));
  for (const auto& entry :
       std::filesystem::directory_iterator(members_.DataDirectory("a") + "/member/snap")) {
    EXPECT_EQ(entry.path().filename(), ".touch");
  }
  members_.Kill("a");
  Start();
  EXPECT_EQ(Get(*client_, "key"), "v");
}

TEST_F(BadInputTest, AStoreWithAnOverlongRoleNameMakesSnapshotsAgainOnceTheRoleIsDeleted) {
  Start();
  members_.Terminate("a");
  authpb::Role role;
  role.set_name(std::string(32769, 'n'));
  {
    const auto store =
        server::storage::OpenRocksBackend(members_.DataDirectory("a") + "/member/store", {})
            .value();
    server::storage::Batch batch;
    batch.Put(server::storage::Family::kAuth,
              std::string(server::storage::kAuthRolePrefix) + role.name(),
              role.SerializeAsString());
    ASSERT_TRUE(store->Commit(batch, store->position()).ok());
    ASSERT_TRUE(store->Flush(server::storage::Backend::Wait::kYes).ok());
  }
  Start();
  EXPECT_THAT(SaveSnapshot(*client_, members_.Endpoint("a")),
              HasSubstr("delete it with `etcdctl role delete NAME`"));

  const auto roles =
      client_->Call<AuthRoleListResponse>(etcdclient::kRoleList, AuthRoleListRequest());
  ASSERT_TRUE(roles.ok());
  AuthRoleDeleteRequest remove;
  remove.set_role(roles->roles(0));
  ASSERT_TRUE(client_->Call<AuthRoleDeleteResponse>(etcdclient::kRoleDelete, remove).ok());
  EXPECT_EQ(SaveSnapshot(*client_, members_.Endpoint("a")), "");
}

TEST_F(BadInputTest, ASignedTokenIsInvalidAfterAPasswordChange) {
  const ScratchDirectory keys;
  std::ofstream(keys.path() + "/secret") << "a secret";
  const std::vector<std::string> flags = {
      "--bcrypt-cost=4", "--auth-token=jwt,sign-method=HS256,priv-key=" + keys.path() + "/secret"};
  Start(flags);
  AuthUserAddRequest user;
  user.set_name("root");
  user.set_password("old");
  ASSERT_TRUE(client_->Call<AuthUserAddResponse>(etcdclient::kUserAdd, user).ok());
  AuthUserGrantRoleRequest grant;
  grant.set_user("root");
  grant.set_role("root");
  ASSERT_TRUE(client_->Call<AuthUserGrantRoleResponse>(etcdclient::kUserGrantRole, grant).ok());
  ASSERT_TRUE(client_->Call<AuthEnableResponse>(etcdclient::kAuthEnable, AuthEnableRequest()).ok());
  AuthenticateRequest login;
  login.set_name("root");
  login.set_password("old");
  etcdclient::Options options{.endpoints = {members_.Endpoint("a")}};
  options.token = client_->Call<AuthenticateResponse>(etcdclient::kAuthenticate, login)->token();
  const auto change_password = [&options] {
    AuthUserChangePasswordRequest change;
    change.set_name("root");
    change.set_password("new");
    const auto changed =
        etcdclient::MakeClient(options).value()->Call<AuthUserChangePasswordResponse>(
            etcdclient::kUserChangePassword, change);
    return changed.ok() ? "" : changed.error().message;
  };
  const auto save = [&] {
    return SaveSnapshot(*etcdclient::MakeClient(options).value(), members_.Endpoint("a"));
  };

  EXPECT_EQ(save(), "");
  EXPECT_EQ(change_password(), "");
  EXPECT_THAT(change_password(), HasSubstr("revision of auth store is old"));
  EXPECT_THAT(save(), HasSubstr("revision of auth store is old"));
  members_.Terminate("a");
  Start(flags);
  EXPECT_THAT(save(), HasSubstr("revision of auth store is old")) << "after a restart";
}

TEST(LargeWriteTest, ATransactionWithManyReadsLeavesAllMembersServingTheSameData) {
  const std::vector<std::string> names = {"a", "b", "c"};
  Members members(names);
  for (const std::string& name : names) {
    members.Start(name, names, {"--quorate-max-write-response-bytes=4000000"});
  }
  ASSERT_NE(members.AwaitLeader(names), "");
  const auto client = members.Connect({"a"});
  ASSERT_EQ(Put(*client, "/k/1", std::string(1'000'000, 'v')), "");
  TxnRequest txn;
  txn.add_success()->mutable_request_put()->set_key("x");
  txn.mutable_success(0)->mutable_request_put()->set_value("y");
  for (int i = 0; i < 127; ++i) {
    RangeRequest& range = *txn.add_success()->mutable_request_range();
    range.set_key("/k/");
    range.set_range_end("/k0");
  }
  const auto refused = client->Txn(txn);
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code, Code::kResourceExhausted);
  EXPECT_EQ(Get(*client, "x"), "(none)");

  // The size of ranges that return the transaction's own put is known only after it is applied.
  const std::string value(100'000, 'y');
  txn.mutable_success(0)->mutable_request_put()->set_value(value);
  for (int i = 1; i <= 127; ++i) {
    RangeRequest& range = *txn.mutable_success(i)->mutable_request_range();
    range.set_key("x");
    range.clear_range_end();
  }
  const auto applied = client->Txn(txn);
  ASSERT_FALSE(applied.ok());
  EXPECT_EQ(applied.error().code, Code::kUnknown);
  EXPECT_THAT(applied.error().message, HasSubstr("the write was applied at revision 3"));
  for (const std::string& name : names) {
    EXPECT_TRUE(Get(*members.Connect({name}), "x") == value) << name;
  }
}

// The forced removals left a gap in the log, which failed a CHECK.
TEST(ShortLogTest, ForceNewClusterRefusesALogThatEndsBeforeTheDatabase) {
  const std::vector<std::string> all = {"a", "b"};
  Members members(all);
  members.StartAll();
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  const std::string wal = members.DataDirectory("a") + "/member/wal";
  const std::string copy = members.DataDirectory("a") + ".wal";
  members.Terminate("a");
  std::filesystem::copy(wal, copy);
  members.Start("a", all);
  ASSERT_TRUE(members.AwaitHealthy("a")) << members.Log("a");
  ASSERT_EQ(Put(*members.Connect({"a"}), "k", "v"), "");
  members.Terminate("a");
  members.Kill("b");
  std::filesystem::remove_all(wal);
  std::filesystem::rename(copy, wal);
  EXPECT_EQ(members.Run("a", all, {"--force-new-cluster"}), 11) << members.Log("a");
  EXPECT_THAT(members.Log("a"), HasSubstr("cannot force a new cluster"));
}

}  // namespace
}  // namespace quorate::test
