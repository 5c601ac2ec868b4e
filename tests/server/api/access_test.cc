// What each method returns to an anonymous caller, a user without permissions and root, with
// authentication enabled.
#include <google/protobuf/text_format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <iterator>

#include "foundation/base/log.h"
#include "foundation/net/event_loop.h"
#include "proto/lock.pb.h"
#include "tests/server/api/whole_member.h"

namespace quorate::server::api {
namespace {

using namespace etcdserverpb;  // NOLINT(google-build-using-namespace): the table names them all

constexpr const char* kOk = "ok";
constexpr const char* kEmpty = "etcdserver: user name is empty";
constexpr const char* kDenied = "etcdserver: permission denied";
constexpr const char* kBadToken = "etcdserver: invalid auth token";

template <typename Request>
Request Make(const std::string& text) {
  Request request;
  EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &request)) << text;
  return request;
}

template <typename Request>
std::unique_ptr<google::protobuf::Message> Boxed(const std::string& text = "") {
  return std::make_unique<Request>(Make<Request>(text));
}

class AccessTest : public testing::Test {
 protected:
  // Lease 2 has the key b, and the role "a" may read and write the key a.
  AccessTest() {
    EXPECT_EQ(
        member_.Call("/etcdserverpb.Lease/LeaseGrant", Make<LeaseGrantRequest>("ID: 2 TTL: 600")),
        kOk);
    EXPECT_EQ(Put("b", 2), kOk);
    member_.AddRole("a", "a");
    member_.AddUser("alice", "a");
    member_.EnableAuth();
  }
  ~AccessTest() override { Forget(); }

  std::string Put(const std::string& key, std::int64_t lease = 0, const std::string& token = "") {
    PutRequest put;
    put.set_key(key);
    put.set_lease(lease);
    return member_.Call("/etcdserverpb.KV/Put", put, token);
  }
  std::string Txn(const std::string& text, const std::string& token) {
    return member_.Call("/etcdserverpb.KV/Txn", Make<TxnRequest>(text), token);
  }
  // The first response to a watch of [key, range_end).
  WatchResponse Watch(const std::string& key, const std::string& range_end,
                      const std::string& token) {
    Open("/etcdserverpb.Watch/Watch", token);
    WatchRequest request;
    request.mutable_create_request()->set_key(key);
    request.mutable_create_request()->set_range_end(range_end);
    stream_->on_message(request.SerializeAsString());
    member_.node.Run();
    WatchResponse response;
    EXPECT_TRUE(!stream_->sent.empty() && response.ParseFromString(stream_->sent.front()));
    return response;
  }
  // Sends one message on a stream and returns its final status, or "open".
  std::string SendOnStream(const std::string& path, const google::protobuf::Message& message,
                           const std::string& token) {
    Open(path, token);
    stream_->on_message(message.SerializeAsString());
    member_.node.Run();
    if (!stream_->end) return "open";
    return stream_->end->ok() ? kOk : stream_->end->error().message;
  }

  WholeMember member_;
  std::shared_ptr<ClientStream> stream_;  // the last one

 private:
  void Open(const std::string& path, const std::string& token) {
    Forget();
    ClientStream::Metadata metadata;
    if (!token.empty()) metadata["token"] = token;
    stream_ = OpenStream(member_.router, path, std::move(metadata));
  }
  // The handlers hold the stream, and the stream its handlers.
  void Forget() {
    if (stream_ == nullptr) return;
    if (stream_->on_cancel) stream_->on_cancel();
    stream_->on_message = nullptr;
    stream_->on_half_close = nullptr;
    stream_->on_cancel = nullptr;
    member_.node.Run();
  }
};

struct Row {
  const char* path;
  std::unique_ptr<google::protobuf::Message> request;
  const char* anonymous;
  const char* without_rights;
  const char* root = kOk;
};

std::vector<Row> Rows() {
  std::vector<Row> rows;
  const auto add = [&rows](const char* path, std::unique_ptr<google::protobuf::Message> request,
                           const char* anonymous, const char* without_rights,
                           const char* root = kOk) {
    rows.push_back({path, std::move(request), anonymous, without_rights, root});
  };
  add("KV/Range", Boxed<RangeRequest>("key: 'b'"), kEmpty, kDenied);
  add("KV/Range", Boxed<RangeRequest>("key: 'b' serializable: true"), kEmpty, kDenied);
  add("KV/Range", Boxed<RangeRequest>("key: 'b' range_end: 'c'"), kEmpty, kDenied);
  add("KV/Put", Boxed<PutRequest>("key: 'b'"), kEmpty, kDenied);
  add("KV/DeleteRange", Boxed<DeleteRangeRequest>("key: 'b'"), kEmpty, kDenied);
  add("KV/Txn", Boxed<TxnRequest>("success { request_put { key: 'b' } }"), kEmpty, kDenied);
  add("KV/Txn", Boxed<TxnRequest>("success { request_range { key: 'b' } }"), kEmpty, kDenied);
  add("KV/Compact", Boxed<CompactionRequest>("revision: 1"), kEmpty, kDenied);

  add("Lease/LeaseGrant", Boxed<LeaseGrantRequest>("TTL: 60"), kEmpty, kOk);
  add("Lease/LeaseRevoke", Boxed<LeaseRevokeRequest>("ID: 2"), kEmpty, kDenied);
  add("Lease/LeaseTimeToLive", Boxed<LeaseTimeToLiveRequest>("ID: 2"), kEmpty, kOk);
  add("Lease/LeaseTimeToLive", Boxed<LeaseTimeToLiveRequest>("ID: 2 keys: true"), kEmpty, kDenied);
  add("Lease/LeaseLeases", Boxed<LeaseLeasesRequest>(), kEmpty, kDenied);

  add("Cluster/MemberAdd", Boxed<MemberAddRequest>("peerURLs: 'http://n:1'"), kEmpty, kDenied);
  add("Cluster/MemberRemove", Boxed<MemberRemoveRequest>("ID: 2"), kEmpty, kDenied);
  add("Cluster/MemberUpdate", Boxed<MemberUpdateRequest>("ID: 2 peerURLs: 'http://n:1'"), kEmpty,
      kDenied);
  add("Cluster/MemberPromote", Boxed<MemberPromoteRequest>("ID: 2"), kEmpty, kDenied,
      "etcdserver: can only promote a learner member");
  add("Cluster/MemberList", Boxed<MemberListRequest>(), kEmpty, kOk);

  add("Maintenance/Alarm", Boxed<AlarmRequest>("action: GET"), kEmpty, kOk);
  add("Maintenance/Alarm", Boxed<AlarmRequest>("action: ACTIVATE alarm: NOSPACE"), kEmpty, kDenied);
  add("Maintenance/Alarm", Boxed<AlarmRequest>("action: DEACTIVATE alarm: NOSPACE"), kEmpty,
      kDenied);
  add("Maintenance/Status", Boxed<StatusRequest>(), kEmpty, kOk);
  add("Maintenance/Defragment", Boxed<DefragmentRequest>(), kEmpty, kDenied, "no answer");
  add("Maintenance/Hash", Boxed<HashRequest>(), kEmpty, kDenied);
  add("Maintenance/HashKV", Boxed<HashKVRequest>(), kEmpty, kDenied);
  add("Maintenance/Downgrade", Boxed<DowngradeRequest>("action: CANCEL"), kEmpty, kDenied,
      "etcdserver: cluster version not found during downgrade");
  add("Maintenance/MoveLeader", Boxed<MoveLeaderRequest>("targetID: 2"), kEmpty, kDenied);

  add("Auth/AuthEnable", Boxed<AuthEnableRequest>(), kEmpty, kDenied);
  add("Auth/AuthDisable", Boxed<AuthDisableRequest>(), kEmpty, kDenied);
  add("Auth/AuthStatus", Boxed<AuthStatusRequest>(), kEmpty, kDenied);
  add("Auth/UserAdd", Boxed<AuthUserAddRequest>("name: 'n' password: 'n'"), kEmpty, kDenied);
  add("Auth/UserGet", Boxed<AuthUserGetRequest>("name: 'alice'"), kEmpty, kDenied);
  add("Auth/UserGet", Boxed<AuthUserGetRequest>("name: 'nobody'"), kEmpty, kOk);
  add("Auth/UserList", Boxed<AuthUserListRequest>(), kEmpty, kDenied);
  add("Auth/UserDelete", Boxed<AuthUserDeleteRequest>("name: 'alice'"), kEmpty, kDenied);
  add("Auth/UserChangePassword",
      Boxed<AuthUserChangePasswordRequest>("name: 'nobody' password: 'n'"), kEmpty, kDenied);
  add("Auth/UserGrantRole", Boxed<AuthUserGrantRoleRequest>("user: 'nobody' role: 'a'"), kEmpty,
      kDenied);
  add("Auth/UserRevokeRole", Boxed<AuthUserRevokeRoleRequest>("name: 'alice' role: 'a'"), kEmpty,
      kDenied);
  add("Auth/RoleAdd", Boxed<AuthRoleAddRequest>("name: 'n'"), kEmpty, kDenied);
  add("Auth/RoleGet", Boxed<AuthRoleGetRequest>("role: 'a'"), kEmpty, kDenied);
  add("Auth/RoleList", Boxed<AuthRoleListRequest>(), kEmpty, kDenied);
  add("Auth/RoleDelete", Boxed<AuthRoleDeleteRequest>("role: 'a'"), kEmpty, kDenied);
  add("Auth/RoleGrantPermission",
      Boxed<AuthRoleGrantPermissionRequest>("name: 'a' perm { key: 'b' }"), kEmpty, kDenied);
  add("Auth/RoleRevokePermission", Boxed<AuthRoleRevokePermissionRequest>("role: 'a' key: 'a'"),
      kEmpty, kDenied);
  return rows;
}

TEST_F(AccessTest, EachMethodRequiresTheRightUser) {
  const std::string nobody = member_.Login("nobody");
  const std::vector<Row> rows = Rows();
  const auto ask = [this](const Row& row, const std::string& token) {
    return member_.Call(std::string("/etcdserverpb.") + row.path, *row.request, token);
  };
  for (const Row& row : rows) {
    SCOPED_TRACE(row.path + (" " + row.request->ShortDebugString()));
    EXPECT_EQ(ask(row, ""), row.anonymous);
    EXPECT_EQ(ask(row, nobody), row.without_rights);
    EXPECT_EQ(ask(row, "nonsense"), kBadToken);
  }
  // root's calls change the member, so each method gets a new member.
  for (const Row& row : rows) {
    SCOPED_TRACE(row.path + (" " + row.request->ShortDebugString()));
    WholeMember member;
    const auto put = Make<PutRequest>("key: 'b'");
    EXPECT_EQ(member.Call("/etcdserverpb.KV/Put", put), kOk);
    EXPECT_EQ(
        member.Call("/etcdserverpb.Lease/LeaseGrant", Make<LeaseGrantRequest>("ID: 2 TTL: 600")),
        kOk);
    member.AddRole("a", "a");
    member.AddUser("alice", "a");
    member.EnableAuth();
    EXPECT_EQ(
        member.Call(std::string("/etcdserverpb.") + row.path, *row.request, member.Login("root")),
        row.root);
  }
}

TEST_F(AccessTest, AUserMayDoOnlyWhatItsRoleAllows) {
  const std::string alice = member_.Login("alice");
  EXPECT_EQ(Put("a", 0, alice), kOk);
  EXPECT_EQ(Put("b", 0, alice), kDenied);
  EXPECT_EQ(Put("a", 2, alice), kDenied) << "the lease has a key that he may not write";
}

// CVE-2026-33343: operations inside nested transactions were not checked.
TEST_F(AccessTest, APermissionCountsAtAnyDepthOfATransaction) {
  const std::string alice = member_.Login("alice");
  const std::int64_t revision = member_.context.store->revision().value;
  for (const char* operation :
       {"request_put { key: 'b' }", "request_range { key: 'b' }",
        "request_delete_range { key: 'b' }", "request_txn { compare { key: 'b' } }"}) {
    SCOPED_TRACE(operation);
    std::string text = operation;
    for (const char* branch : {"success", "failure", "success"}) {
      text = std::string(branch).append(" { ").append(text).append(" }");
      EXPECT_EQ(Txn(text, alice), kDenied);
      text = std::string("request_txn { ").append(text).append(" }");
    }
  }
  EXPECT_EQ(member_.context.store->revision().value, revision);
  EXPECT_EQ(Txn("success { request_txn { success { request_put { key: 'a' } } } }", alice), kOk);
}

// In a mixed cluster every Quorate member refused this transaction, and a member of etcd, which had
// left out the range before it checked the user, put the key (etcd-io/etcd#18667).
TEST_F(AccessTest, ATransactionWithoutReadPermissionIsNotProposed) {
  const std::string alice = member_.Login("alice");
  const char* const txn =
      "success { request_range { key: 'b' } } success { request_put { key: 'a' } }";
  member_.node.log.clear();
  EXPECT_EQ(Txn(txn, alice), kDenied);
  EXPECT_EQ(Txn(txn, ""), kEmpty);
  EXPECT_EQ(Txn(txn, "nonsense"), kBadToken);
  EXPECT_TRUE(member_.node.log.empty());
  EXPECT_EQ(Txn(txn, member_.Login("root")), kOk);
}

// GHSA-xg4h-6gfc-h4m8: a watch to the end of all keys was checked as a watch of one key.
TEST_F(AccessTest, AWatchNeedsPermissionForAllItsKeys) {
  const std::string alice = member_.Login("alice");
  for (const std::string& end : {std::string(1, '\0'), std::string("b"), std::string("a\1")}) {
    const WatchResponse refused = Watch("a", end, alice);
    EXPECT_TRUE(refused.created() && refused.canceled());
    EXPECT_EQ(refused.watch_id(), -1);
    EXPECT_EQ(refused.cancel_reason(),
              "rpc error: code = PermissionDenied desc = etcdserver: permission denied");
  }
  EXPECT_EQ(Put("b", 0, member_.Login("root")), kOk);
  EXPECT_EQ(stream_->sent.size(), 1U) << "no event follows";

  const WatchResponse created = Watch("a", "", alice);
  EXPECT_TRUE(created.created() && !created.canceled());
  EXPECT_EQ(Put("a", 0, alice), kOk);
  EXPECT_EQ(stream_->sent.size(), 2U);
}

TEST_F(AccessTest, AWatchWithoutAUserIsRejectedWithEtcdsMessage) {
  EXPECT_EQ(Watch("a", "", "").cancel_reason(),
            "rpc error: code = InvalidArgument desc = etcdserver: user name is empty");
  EXPECT_EQ(Watch("a", "", "nonsense").cancel_reason(),
            "rpc error: code = Unauthenticated desc = etcdserver: invalid auth token");
}

// CVE-2026-33413: lease calls did not require authentication.
TEST_F(AccessTest, RenewingALeaseNeedsWritePermissionForItsKeys) {
  const auto renew = Make<LeaseKeepAliveRequest>("ID: 2");
  const std::string path = "/etcdserverpb.Lease/LeaseKeepAlive";
  EXPECT_EQ(SendOnStream(path, renew, ""), kEmpty);
  EXPECT_EQ(SendOnStream(path, renew, member_.Login("alice")), kDenied);
  EXPECT_EQ(SendOnStream(path, renew, member_.Login("root")), "open");
  EXPECT_EQ(stream_->sent.size(), 1U);
}

TEST_F(AccessTest, OnlyRootTakesASnapshot) {
  const std::string path = "/etcdserverpb.Maintenance/Snapshot";
  EXPECT_EQ(SendOnStream(path, SnapshotRequest(), ""), kEmpty);
  EXPECT_EQ(SendOnStream(path, SnapshotRequest(), member_.Login("alice")), kDenied);
  EXPECT_EQ(SendOnStream(path, SnapshotRequest(), member_.Login("root")), "open");
}

// When a call has two errors, which one is reported is part of the API.
TEST_F(AccessTest, ABadRequestIsNoticedBeforeABadToken) {
  EXPECT_EQ(Put("", 0, "nonsense"), "etcdserver: key is not provided");
  EXPECT_EQ(member_.Call("/etcdserverpb.KV/Range", RangeRequest(), "nonsense"),
            "etcdserver: key is not provided");
  EXPECT_EQ(member_.Call("/etcdserverpb.Cluster/MemberAdd", MemberAddRequest(), "nonsense"),
            "etcdserver: given member URLs are invalid");
}

// Regression: a token was refused by a member other than the one that issued it.
TEST_F(AccessTest, ATokenOfAnEntryThatIsNotAppliedYetIsAwaited) {
  const LogIndex entry = member_.node.status().applied + 1;
  member_.node.before_read = [&] {
    EXPECT_TRUE(member_.node.tokens.Assign("alice", "abc", entry, /*awaited=*/true).ok());
  };
  net::EventLoop loop("call");
  loop.Start();
  const auto call = std::make_shared<TestCall>(
      "/etcdserverpb.KV/Put", Make<PutRequest>("key: 'a'").SerializeAsString(),
      TestCall::Metadata{{"token", "abc." + std::to_string(entry.value - 1)}});
  call->event_loop = &loop;
  member_.router.FindMethod("/etcdserverpb.KV/Put")->second.unary(call);
  member_.node.Run();
  loop.RunSync([] {});
  EXPECT_TRUE(call->reply.has_value()) << (call->refusal ? call->refusal->message : "no answer");
  loop.Stop();
}

// Regression: a client used an expired token for hours, and every call was logged.
TEST_F(AccessTest, ManyBadTokensAreAFewLinesInTheLog) {
  std::string path = testing::TempDir() + "access_test_XXXXXX";
  close(mkstemp(path.data()));
  ASSERT_TRUE(log::Configure({.outputs = {path}}));
  for (int i = 0; i < 1000; ++i) EXPECT_EQ(Put("a", 0, "nonsense"), kBadToken);
  ASSERT_TRUE(log::Configure({}));
  std::ifstream log(path);
  const auto lines = std::count(std::istreambuf_iterator<char>(log), {}, '\n');
  std::remove(path.c_str());
  EXPECT_EQ(lines, 10 + audit::AuditLog::kDenialBurst);
}

// Lock calls KV on behalf of its client.
TEST_F(AccessTest, ALockNeedsPermissionForItsKeys) {
  const auto request = Make<v3lockpb::LockRequest>("name: 'jobs' lease: 2");
  const auto lock = [&](const std::string& token) {
    return member_.Call("/v3lockpb.Lock/Lock", request, token);
  };
  EXPECT_EQ(lock(""), kEmpty);
  EXPECT_EQ(lock(member_.Login("nobody")), kDenied);
  EXPECT_EQ(lock(member_.Login("root")), kOk);
}

TEST_F(AccessTest, ACertificateIdentifiesTheUserWithClientCertAuth) {
  const auto put = [this](const std::string& name = "alice") {
    const auto call = std::make_shared<TestCall>("/etcdserverpb.KV/Put",
                                                 Make<PutRequest>("key: 'a'").SerializeAsString());
    call->tls_peer = tls::TlsPeer{.common_name = name, .verified = true};
    member_.router.FindMethod("/etcdserverpb.KV/Put")->second.unary(call);
    return call->refusal ? call->refusal->message : kOk;
  };
  EXPECT_EQ(put(), kEmpty);
  member_.context.limits.client_cert_auth = true;
  EXPECT_EQ(put(), kOk);
  EXPECT_EQ(put(""), kDenied) << "a certificate without a name is somebody without rights";
}

// Regression: such a certificate could grant leases and propose empty transactions. Then it could
// not even pass a health probe.
TEST_F(AccessTest, ACertificateOfAnUnknownUserReadsOnlyStatusMembersAndAlarms) {
  tls::TlsPeer peer{.verified = true};
  const auto refused = [&](const std::string& path, const google::protobuf::Message& request,
                           TestCall::Metadata metadata = {}) {
    const auto call = std::make_shared<TestCall>("/etcdserverpb." + path,
                                                 request.SerializeAsString(), std::move(metadata));
    call->tls_peer = peer;
    member_.router.FindMethod(call->path())->second.unary(call);
    member_.node.Run();
    return call->refusal.has_value();
  };
  EXPECT_TRUE(refused("Maintenance/Status", StatusRequest())) << "without --client-cert-auth";
  member_.context.limits.client_cert_auth = true;
  const auto nested = Make<TxnRequest>("success { request_txn {} }");
  for (const char* name : {"application", ""}) {
    peer.common_name = name;
    for (const Row& row : Rows()) {
      const std::string path = row.path;
      const bool is_open = path == "Maintenance/Status" || path == "Cluster/MemberList" ||
                           (path == "Maintenance/Alarm" && row.request->ByteSizeLong() == 0);
      EXPECT_EQ(refused(path, *row.request), !is_open) << path;
      EXPECT_EQ(refused(path, *row.request, {{"grpcgateway-accept", ""}}), !is_open) << path;
      EXPECT_TRUE(refused(path, *row.request, {{"token", "nonsense"}})) << path;
    }
    EXPECT_TRUE(refused("KV/Txn", nested));
  }
  peer.common_name = "nobody";
  EXPECT_FALSE(refused("KV/Txn", nested)) << "a user without a role is a user";
  peer.verified = false;
  EXPECT_TRUE(refused("Maintenance/Status", StatusRequest()));
}

TEST_F(AccessTest, ATransactionWithoutKeysNeedsAUserOnlyIfItEntersTheLog) {
  EXPECT_EQ(Txn("", ""), kOk);
  EXPECT_EQ(Txn("", "nonsense"), kBadToken);
  EXPECT_EQ(Txn("success { request_txn {} }", ""), kEmpty);
}

// Regression: a put without permission raised the alarm, which then blocked root's writes.
TEST_F(AccessTest, OnlyACallerWhoMayWriteRaisesTheNoSpaceAlarm) {
  const std::string alice = member_.Login("alice");
  member_.context.applier->quota().SetUsed(apply::kQuotaDefault);
  EXPECT_EQ(Put("b"), kEmpty);
  EXPECT_EQ(Put("b", 0, "nonsense"), kBadToken);
  EXPECT_EQ(Put("b", 0, alice), kDenied);
  EXPECT_EQ(Txn("success { request_put { key: 'b' } }", alice), kDenied);
  EXPECT_FALSE(member_.context.Raised(apply::AlarmKind::kNoSpace));
  EXPECT_EQ(Put("a", 0, alice), "etcdserver: mvcc: database space exceeded");
  EXPECT_TRUE(member_.context.Raised(apply::AlarmKind::kNoSpace));
}

class LoginTest : public AccessTest {
 protected:
  std::string Authenticate(const std::string& user, const std::string& password) {
    AuthenticateRequest request;
    request.set_name(user);
    request.set_password(password);
    return member_.Auth("Authenticate", request);
  }
  std::string ChangePassword(const std::string& user, const std::string& password) {
    AuthUserChangePasswordRequest request;
    request.set_name(user);
    request.set_password(password);
    return member_.Auth("UserChangePassword", request, root_);
  }

  const std::string root_ = member_.Login("root");
  static constexpr const char* kWrong =
      "etcdserver: authentication failed, invalid user ID or password";
};

TEST_F(LoginTest, NeedsTheRightPassword) {
  EXPECT_EQ(Authenticate("alice", "alice"), kOk);
  EXPECT_EQ(Authenticate("alice", "Alice"), kWrong);
  EXPECT_EQ(Authenticate("alice", ""), kWrong);
  EXPECT_EQ(Authenticate("unknown", "alice"), kWrong);
}

// Twenty logins with a name of 1 MiB wrote 21 MB of log.
TEST_F(LoginTest, ManyFailuresAreAFewShortLinesInTheLog) {
  std::string path = testing::TempDir() + "access_test_XXXXXX";
  close(mkstemp(path.data()));
  ASSERT_TRUE(log::Configure({.outputs = {path}}));
  for (int i = 0; i < 30; ++i) EXPECT_EQ(Authenticate(std::string(100'000, 'n'), "x"), kWrong);
  ASSERT_TRUE(log::Configure({}));
  std::ifstream log(path);
  const std::string text(std::istreambuf_iterator<char>(log), {});
  std::remove(path.c_str());
  EXPECT_EQ(std::count(text.begin(), text.end(), '\n'), 10 + audit::AuditLog::kDenialBurst);
  EXPECT_LT(text.size(), 20'000U);
}

TEST_F(LoginTest, ClientsTakeTurnsByTheirAddress) {
  EXPECT_EQ(Authenticate("alice", "Alice"), kWrong);
  EXPECT_EQ(member_.environment.password_client, "10.0.0.7");
}

TEST_F(LoginTest, RetriesIfThePasswordChangesConcurrently) {
  member_.environment.before_password = [this] { EXPECT_EQ(ChangePassword("alice", "new"), kOk); };
  EXPECT_EQ(Authenticate("alice", "alice"), kWrong);
  EXPECT_EQ(Authenticate("alice", "new"), kOk);
}

// CVE-2021-28235: passwords appeared in the log.
TEST_F(LoginTest, TheLogHoldsNoPassword) {
  AuthUserAddRequest user;
  user.set_name("carol");
  user.set_password("a-secret");
  EXPECT_EQ(member_.Auth("UserAdd", user, root_), kOk);
  EXPECT_EQ(Authenticate("carol", "a-secret"), kOk);
  EXPECT_EQ(ChangePassword("carol", "a-secret"), kOk);
  for (const std::string& entry : member_.node.log) {
    EXPECT_EQ(entry.find("a-secret"), std::string::npos);
  }
}

// Regression: after a restart, thousands of clients logged in at once, timed out and retried.
// Checking the passwords of abandoned calls delayed the other calls until they timed out too.
TEST_F(LoginTest, SkipsThePasswordCheckOfACancelledCall) {
  const auto give_up_at = [this](const char* method, const google::protobuf::Message& request) {
    const auto call = std::make_shared<TestCall>(std::string("/etcdserverpb.Auth/") + method,
                                                 request.SerializeAsString(),
                                                 TestCall::Metadata{{"token", root_}});
    member_.environment.before_password = [call] { call->Cancel(); };
    member_.router.FindMethod(call->path())->second.unary(call);
    member_.node.Run();
  };
  const std::size_t proposed = member_.node.log.size();
  give_up_at("Authenticate", Make<AuthenticateRequest>("name: 'alice' password: 'alice'"));
  give_up_at("UserAdd", Make<AuthUserAddRequest>("name: 'carol' password: 'carol'"));
  EXPECT_EQ(member_.node.log.size(), proposed) << "nothing came of the work";
}

TEST_F(LoginTest, IsRefusedWhileAuthenticationIsOff) {
  EXPECT_EQ(member_.Auth("AuthDisable", AuthDisableRequest(), root_), kOk);
  EXPECT_EQ(Authenticate("alice", "alice"), "etcdserver: authentication is not enabled");
  EXPECT_EQ(Put("b"), kOk) << "anybody may write again";
}

TEST_F(AccessTest, AClusterOfVersion37TellsEverybodyItsAuthStatus) {
  member_.node.SetClusterVersion({3, 6, 0});
  EXPECT_EQ(member_.Auth("AuthStatus", AuthStatusRequest()), kEmpty);
  ASSERT_EQ(member_.Auth("AuthStatus", AuthStatusRequest(), member_.Login("root")), kOk);
  const std::string roots = member_.reply;
  member_.node.SetClusterVersion({3, 7, 0});
  for (const std::string& token : {std::string(), member_.Login("alice")}) {
    EXPECT_EQ(member_.Auth("AuthStatus", AuthStatusRequest(), token), kOk);
    EXPECT_EQ(member_.reply, roots);
  }
}

}  // namespace
}  // namespace quorate::server::api
