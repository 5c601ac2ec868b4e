#include "server/auth/auth_store.h"

#include <gmock/gmock.h>

#include "foundation/base/base64.h"
#include "foundation/base/etcd_errors.h"
#include "server/auth/password.h"
#include "server/storage/memory_backend.h"
#include "tests/sim/clock.h"
#include "tests/sim/disk.h"
#include "tests/sim/prng.h"

namespace quorate::server::auth {
namespace {

using authpb::Permission;
using storage::Family;
using std::string_literals::operator""s;
using testing::ElementsAre;
using testing::IsEmpty;

const Error kOk{Code::kUnknown, "ok"};

class AuthStoreTest : public testing::Test {
 protected:
  AuthStoreTest() : tokens_(MakeTokens()), auth_store_(*tokens_) {}

  // The error of an operation, or kOk.
  static Error ErrorOf(const Status& status) { return status.ok() ? kOk : status.error(); }

  Error AddUser(const std::string& name, const std::string& password = "") {
    etcdserverpb::AuthUserAddRequest request;
    request.set_name(name);
    request.set_password(password);
    EXPECT_TRUE(HashPasswordOf(request, kBcryptCostMin, random_).ok());
    return ErrorOf(auth_store_.UserAdd(request, batch_));
  }
  Error AddUserWithoutPassword(const std::string& name) {
    etcdserverpb::AuthUserAddRequest request;
    request.set_name(name);
    request.mutable_options()->set_no_password(true);
    return ErrorOf(auth_store_.UserAdd(request, batch_));
  }
  Error DeleteUser(const std::string& name) {
    etcdserverpb::AuthUserDeleteRequest request;
    request.set_name(name);
    return ErrorOf(auth_store_.UserDelete(request, batch_));
  }
  Error ChangePassword(const std::string& name, const std::string& password) {
    etcdserverpb::AuthUserChangePasswordRequest request;
    request.set_name(name);
    request.set_password(password);
    EXPECT_TRUE(HashPasswordOf(request, kBcryptCostMin, random_).ok());
    return ErrorOf(auth_store_.UserChangePassword(request, batch_));
  }
  Error GrantRole(const std::string& user, const std::string& role) {
    etcdserverpb::AuthUserGrantRoleRequest request;
    request.set_user(user);
    request.set_role(role);
    return ErrorOf(auth_store_.UserGrantRole(request, batch_));
  }
  Error RevokeRole(const std::string& user, const std::string& role) {
    etcdserverpb::AuthUserRevokeRoleRequest request;
    request.set_name(user);
    request.set_role(role);
    return ErrorOf(auth_store_.UserRevokeRole(request, batch_));
  }
  Error AddRole(const std::string& name) {
    etcdserverpb::AuthRoleAddRequest request;
    request.set_name(name);
    return ErrorOf(auth_store_.RoleAdd(request, batch_));
  }
  Error DeleteRole(const std::string& name) {
    etcdserverpb::AuthRoleDeleteRequest request;
    request.set_role(name);
    return ErrorOf(auth_store_.RoleDelete(request, batch_));
  }
  Error Grant(const std::string& role, const std::string& key, const std::string& range_end = "",
              Permission::Type type = Permission::READ) {
    etcdserverpb::AuthRoleGrantPermissionRequest request;
    request.set_name(role);
    request.mutable_perm()->set_key(key);
    request.mutable_perm()->set_range_end(range_end);
    request.mutable_perm()->set_permtype(type);
    return ErrorOf(auth_store_.RoleGrantPermission(request, batch_));
  }
  Error Revoke(const std::string& role, const std::string& key, const std::string& range_end = "") {
    etcdserverpb::AuthRoleRevokePermissionRequest request;
    request.set_role(role);
    request.set_key(key);
    request.set_range_end(range_end);
    return ErrorOf(auth_store_.RoleRevokePermission(request, batch_));
  }

  // Users root (with the role) and alice, who may read the key a; authentication is on.
  void StartWithAlice() {
    EXPECT_EQ(AddUser("root", "rootpw"), kOk);
    EXPECT_EQ(GrantRole("root", "root"), kOk);
    EXPECT_EQ(AddUser("alice", "alicepw"), kOk);
    EXPECT_EQ(AddRole("reader"), kOk);
    EXPECT_EQ(Grant("reader", "a"), kOk);
    EXPECT_EQ(GrantRole("alice", "reader"), kOk);
    EXPECT_EQ(ErrorOf(auth_store_.Enable(batch_)), kOk);
  }
  Caller Now(const std::string& user) const { return {user, auth_store_.revision()}; }
  Error Reads(const Caller& caller, std::string_view key) const {
    return ErrorOf(auth_store_.CheckAccess(caller, Access::kRead, KeyRange::FromEtcd(key, "")));
  }
  std::vector<std::string> RolesOf(std::string_view user) const {
    const auto response = auth_store_.UserGet(user);
    if (!response.ok()) return {"no such user"};
    return {response->roles().begin(), response->roles().end()};
  }
  // The ranges of a role, each as "key-end:type".
  std::vector<std::string> RangesOf(std::string_view role) const {
    const auto response = auth_store_.RoleGet(role);
    std::vector<std::string> ranges;
    for (const Permission& each : response->perm()) {
      ranges.push_back(each.key() + "-" + each.range_end() + ":" +
                       Permission::Type_Name(each.permtype()));
    }
    return ranges;
  }
  // Commits the rows so far to a store, from which another member starts.
  std::unique_ptr<storage::MemoryBackend> Store() {
    auto store =
        std::make_unique<storage::MemoryBackend>(std::make_shared<storage::MemoryStorage>());
    EXPECT_TRUE(store->Commit(batch_, {LogIndex{1}, Term{1}}).ok());
    return store;
  }
  std::unique_ptr<Tokens> MakeTokens() {
    return Tokens::Make(TokenOptions{}, disk_, clock_, random_).value();
  }

  sim::Clock clock_;
  sim::Prng random_{1};
  sim::Disk disk_{1};
  std::unique_ptr<Tokens> tokens_;
  AuthStore auth_store_;
  storage::Batch batch_;
};

TEST_F(AuthStoreTest, EnablingNeedsTheUserRootWithTheRoleRoot) {
  EXPECT_EQ(ErrorOf(auth_store_.Enable(batch_)),
            (Error{Code::kFailedPrecondition, "etcdserver: root user does not exist"}));
  EXPECT_EQ(AddUser("root"), kOk);
  EXPECT_EQ(ErrorOf(auth_store_.Enable(batch_)),
            (Error{Code::kFailedPrecondition, "etcdserver: root user does not have root role"}));
  EXPECT_FALSE(auth_store_.enabled());
  EXPECT_EQ(GrantRole("root", "root"), kOk) << "the role root needs no row";
  EXPECT_EQ(ErrorOf(auth_store_.Enable(batch_)), kOk);
  EXPECT_TRUE(auth_store_.enabled());
  EXPECT_TRUE(tokens_->enabled());
  EXPECT_EQ(ErrorOf(auth_store_.Enable(batch_)), kOk) << "once more changes nothing";
}

TEST_F(AuthStoreTest, RootStaysWhileAuthenticationIsOn) {
  const Error refused{Code::kInvalidArgument, "etcdserver: invalid auth management"};
  EXPECT_EQ(AddRole("root"), kOk);
  StartWithAlice();
  EXPECT_EQ(DeleteUser("root"), refused);
  EXPECT_EQ(DeleteRole("root"), refused);
  EXPECT_EQ(RevokeRole("root", "root"), refused);
  EXPECT_EQ(GrantRole("alice", "root"), kOk);
  EXPECT_EQ(RevokeRole("alice", "root"), kOk) << "only root must keep the role";
  auth_store_.Disable(batch_);
  EXPECT_EQ(RevokeRole("root", "root"), kOk);
  EXPECT_EQ(DeleteRole("root"), kOk);
  EXPECT_EQ(DeleteUser("root"), kOk);
}

TEST_F(AuthStoreTest, RejectsInvalidOperations) {
  const auto failed = [](const char* text) { return Error{Code::kFailedPrecondition, text}; };
  const auto invalid = [](const char* text) { return Error{Code::kInvalidArgument, text}; };
  EXPECT_EQ(AddUser(""), invalid("etcdserver: user name is empty"));
  EXPECT_EQ(AddUser("alice"), kOk);
  EXPECT_EQ(AddUser("alice"), failed("etcdserver: user name already exists"));
  EXPECT_EQ(DeleteUser("bob"), failed("etcdserver: user name not found"));
  EXPECT_EQ(ChangePassword("bob", "x"), failed("etcdserver: user name not found"));
  EXPECT_EQ(GrantRole("bob", "reader"), failed("etcdserver: user name not found"));
  EXPECT_EQ(GrantRole("alice", "reader"), failed("etcdserver: role name not found"));
  EXPECT_EQ(RevokeRole("bob", "reader"), failed("etcdserver: user name not found"));
  EXPECT_EQ(RevokeRole("alice", "reader"), failed("etcdserver: role is not granted to the user"));
  EXPECT_EQ(auth_store_.UserGet("bob").error(), failed("etcdserver: user name not found"));

  EXPECT_EQ(AddRole(""), invalid("etcdserver: role name is empty"));
  EXPECT_EQ(AddRole("reader"), kOk);
  EXPECT_EQ(AddRole("reader"), failed("etcdserver: role name already exists"));
  EXPECT_EQ(DeleteRole("writer"), failed("etcdserver: role name not found"));
  EXPECT_EQ(Grant("writer", "a"), failed("etcdserver: role name not found"));
  EXPECT_EQ(Grant("writer", "b", "a"), invalid("etcdserver: invalid auth management"));
  EXPECT_EQ(Grant("reader", ""), invalid("etcdserver: invalid auth management"));
  EXPECT_EQ(ErrorOf(auth_store_.RoleGrantPermission({}, batch_)),
            invalid("etcdserver: permission not given"));
  EXPECT_EQ(Revoke("writer", "a"), failed("etcdserver: role name not found"));
  EXPECT_EQ(Revoke("reader", "a"), failed("etcdserver: permission is not granted to the role"));
  EXPECT_EQ(auth_store_.RoleGet("writer").error(), failed("etcdserver: role name not found"));
}

TEST_F(AuthStoreTest, TheRevisionCountsChangesButNotEnabling) {
  std::uint64_t expected = 1;
  const auto raised = [&](std::uint64_t by) { return auth_store_.revision() == (expected += by); };
  EXPECT_TRUE(raised(0));
  EXPECT_EQ(AddUser("root"), kOk);
  EXPECT_TRUE(raised(1));
  EXPECT_EQ(GrantRole("root", "root"), kOk);
  EXPECT_TRUE(raised(1));
  EXPECT_EQ(GrantRole("root", "root"), kOk);
  EXPECT_TRUE(raised(0)) << "root has the role already";
  EXPECT_EQ(ErrorOf(auth_store_.Enable(batch_)), kOk);
  EXPECT_TRUE(raised(0));
  EXPECT_EQ(AddRole("reader"), kOk);
  EXPECT_TRUE(raised(1));
  EXPECT_EQ(Grant("reader", "a"), kOk);
  EXPECT_TRUE(raised(1));
  EXPECT_EQ(Grant("reader", "a"), kOk);
  EXPECT_TRUE(raised(1)) << "the same permission again";
  EXPECT_EQ(Revoke("reader", "a"), kOk);
  EXPECT_TRUE(raised(1));
  EXPECT_NE(Revoke("reader", "a"), kOk);
  EXPECT_TRUE(raised(0)) << "a refused change";
  EXPECT_EQ(ChangePassword("root", "x"), kOk);
  EXPECT_TRUE(raised(1));
  EXPECT_EQ(RevokeRole("root", "reader"), errors::RoleNotGranted());
  EXPECT_TRUE(raised(0));
  EXPECT_EQ(DeleteRole("reader"), kOk);
  EXPECT_TRUE(raised(1));
  auth_store_.Disable(batch_);
  EXPECT_TRUE(raised(1));
  auth_store_.Disable(batch_);
  EXPECT_TRUE(raised(0)) << "it is off already";
  EXPECT_EQ(DeleteUser("root"), kOk);
  EXPECT_TRUE(raised(1));
  EXPECT_EQ(tokens_->revision(), expected);
}

TEST_F(AuthStoreTest, AUserMayDoWhatItsRolesAllow) {
  StartWithAlice();
  EXPECT_EQ(Reads(Now("alice"), "a"), kOk);
  EXPECT_EQ(Reads(Now("alice"), "b"),
            (Error{Code::kPermissionDenied, "etcdserver: permission denied"}));
  EXPECT_EQ(Reads(Now("root"), "b"), kOk);
  EXPECT_EQ(Reads(Now("nobody"), "a"), errors::PermissionDenied());
  EXPECT_EQ(Reads(Caller{}, "a"),
            (Error{Code::kInvalidArgument, "etcdserver: user name is empty"}));
  EXPECT_EQ(Revoke("reader", "a"), kOk);
  EXPECT_EQ(Reads(Now("alice"), "a"), errors::PermissionDenied());
  auth_store_.Disable(batch_);
  EXPECT_EQ(Reads(Caller{}, "b"), kOk);
}

TEST_F(AuthStoreTest, ARequestFromBeforeAChangeIsRefused) {
  StartWithAlice();
  const Caller before = Now("alice");
  EXPECT_EQ(ErrorOf(auth_store_.CheckUnchanged(before)), kOk);
  EXPECT_EQ(AddUser("bob"), kOk);
  const Error old{Code::kInvalidArgument, "etcdserver: revision of auth store is old"};
  EXPECT_EQ(Reads(before, "a"), old);
  EXPECT_EQ(ErrorOf(auth_store_.CheckUnchanged(before)), old);
  EXPECT_EQ(ErrorOf(auth_store_.CheckUnchanged(Caller{})), kOk);
}

TEST_F(AuthStoreTest, SomeRequestsNeedRootAndSomeAnyUser) {
  EXPECT_EQ(ErrorOf(auth_store_.CheckRoot(Caller{})), kOk);
  EXPECT_EQ(ErrorOf(auth_store_.CheckAuthenticated(Caller{})), kOk);
  StartWithAlice();
  EXPECT_EQ(ErrorOf(auth_store_.CheckRoot(Now("root"))), kOk);
  EXPECT_EQ(ErrorOf(auth_store_.CheckRoot(Now("alice"))), errors::PermissionDenied());
  EXPECT_EQ(ErrorOf(auth_store_.CheckRoot(Now("nobody"))), errors::UserNotFound());
  EXPECT_EQ(ErrorOf(auth_store_.CheckRoot(Caller{})), errors::UserNameEmpty());
  EXPECT_EQ(ErrorOf(auth_store_.CheckAuthenticated(Now("alice"))), kOk);
  EXPECT_EQ(ErrorOf(auth_store_.CheckAuthenticated(Caller{})), errors::UserNameEmpty());
}

TEST_F(AuthStoreTest, DeletingARoleTakesItFromItsUsers) {
  StartWithAlice();
  EXPECT_EQ(AddRole("b"), kOk);
  EXPECT_EQ(GrantRole("alice", "b"), kOk);
  EXPECT_THAT(RolesOf("alice"), ElementsAre("b", "reader"));
  EXPECT_EQ(DeleteRole("reader"), kOk);
  EXPECT_THAT(RolesOf("alice"), ElementsAre("b"));
  EXPECT_EQ(AddRole("reader"), kOk);
  EXPECT_FALSE(auth_store_.HasRole("alice", "reader")) << "a new role of that name is another one";
}

TEST_F(AuthStoreTest, TheRoleRootAllowsEveryKey) {
  EXPECT_EQ(AddRole("root"), kOk);
  EXPECT_THAT(RangesOf("root"), ElementsAre("-\0:READWRITE"s));
}

TEST_F(AuthStoreTest, GrantingARangeAgainReplacesItsType) {
  EXPECT_EQ(AddRole("r"), kOk);
  EXPECT_EQ(Grant("r", "b", "", Permission::READWRITE), kOk);
  EXPECT_EQ(Grant("r", "a", "c"), kOk);
  EXPECT_EQ(Grant("r", "b", "", Permission::READ), kOk);
  EXPECT_THAT(RangesOf("r"), ElementsAre("a-c:READ", "b-:READ"));
}

// This is undesirable, but etcd's members do it, and all members must allow the same.
TEST_F(AuthStoreTest, GrantingTheSecondRangeOfAKeyAgainAddsAPermissionAsInEtcd) {
  EXPECT_EQ(AddRole("r"), kOk);
  EXPECT_EQ(Grant("r", "a", "b", Permission::READWRITE), kOk);
  EXPECT_EQ(Grant("r", "a", "c", Permission::READWRITE), kOk);
  EXPECT_EQ(Grant("r", "a", "c", Permission::READ), kOk);
  EXPECT_THAT(RangesOf("r"), ElementsAre("a-b:READWRITE", "a-c:READWRITE", "a-c:READ"));
  EXPECT_EQ(Revoke("r", "a", "c"), kOk);
  EXPECT_THAT(RangesOf("r"), ElementsAre("a-b:READWRITE"));
}

TEST_F(AuthStoreTest, ALoginChecksThePasswordAndGetsAToken) {
  EXPECT_EQ(auth_store_.BeginLogin("alice").error(),
            (Error{Code::kFailedPrecondition, "etcdserver: authentication is not enabled"}));
  StartWithAlice();
  const auto login = auth_store_.BeginLogin("alice");
  ASSERT_TRUE(login.ok());
  EXPECT_TRUE(PasswordMatches("alicepw", login->hash));
  EXPECT_FALSE(PasswordMatches("rootpw", login->hash));
  EXPECT_EQ(login->revision, auth_store_.revision());

  etcdserverpb::InternalAuthenticateRequest request;
  request.set_name("alice");
  request.set_simple_token(tokens_->GenerateTokenPrefix());
  const auto token = auth_store_.Authenticate(request, LogIndex{9}, /*awaited=*/true);
  ASSERT_TRUE(token.ok());
  EXPECT_EQ(*tokens_->Identify({.token = *token}), Now("alice"));

  EXPECT_EQ(ChangePassword("alice", "new"), kOk);
  EXPECT_FALSE(tokens_->Identify({.token = *token}).ok()) << "the login was with the old password";
}

// The duration of a login must not reveal whether the user exists.
TEST_F(AuthStoreTest, AnUnknownUserCostsAsMuchAsAWrongPassword) {
  StartWithAlice();
  const auto login = auth_store_.BeginLogin("nobody");
  ASSERT_TRUE(login.ok());
  EXPECT_EQ(login->hash.substr(0, 7), auth_store_.BeginLogin("root")->hash.substr(0, 7));
  EXPECT_EQ(login->hash.size(), 60U);
  for (const char* password : {"", "rootpw", "nobody"}) {
    EXPECT_FALSE(PasswordMatches(password, login->hash)) << password;
  }
  etcdserverpb::InternalAuthenticateRequest request;
  request.set_name("nobody");
  EXPECT_EQ(auth_store_.Authenticate(request, LogIndex{9}, true).error(), errors::AuthFailed());
}

TEST_F(AuthStoreTest, AUserWithoutPasswordCannotLogIn) {
  StartWithAlice();
  EXPECT_EQ(AddUserWithoutPassword("machine"), kOk);
  EXPECT_EQ(auth_store_.BeginLogin("machine").error(),
            (Error{Code::kUnknown,
                   "auth: authentication failed, password was given for no password user"}));
  EXPECT_EQ(ChangePassword("machine", "x"), kOk);
  EXPECT_FALSE(auth_store_.BeginLogin("machine").ok()) << "a new password does not change that";
  etcdserverpb::InternalAuthenticateRequest request;
  request.set_name("machine");
  EXPECT_EQ(auth_store_.Authenticate(request, LogIndex{9}, true).error(), errors::AuthFailed());
}

TEST_F(AuthStoreTest, DisablingInvalidatesAllSimpleTokens) {
  StartWithAlice();
  const std::string token = *tokens_->Assign("alice", "abc", LogIndex{1}, true);
  auth_store_.Disable(batch_);
  EXPECT_EQ(ErrorOf(auth_store_.Enable(batch_)), kOk);
  EXPECT_FALSE(tokens_->Identify({.token = token}).ok());
}

TEST_F(AuthStoreTest, AnotherMemberFindsEverythingInTheStore) {
  StartWithAlice();
  EXPECT_EQ(AddUser("gone"), kOk);
  EXPECT_EQ(DeleteUser("gone"), kOk);
  const auto store = Store();
  const auto tokens = MakeTokens();
  AuthStore loaded(*tokens);
  ASSERT_TRUE(loaded.Load(*store).ok());
  EXPECT_TRUE(loaded.enabled());
  EXPECT_EQ(loaded.revision(), auth_store_.revision());
  EXPECT_EQ(tokens->revision(), auth_store_.revision());
  EXPECT_THAT(loaded.UserList().users(), ElementsAre("alice", "root"));
  EXPECT_THAT(loaded.RoleList().roles(), ElementsAre("reader"));
  const auto allowed = [&loaded, this](std::string_view key) {
    return loaded.CheckAccess(Now("alice"), Access::kRead, KeyRange::FromEtcd(key, "")).ok();
  };
  EXPECT_TRUE(allowed("a"));
  EXPECT_FALSE(allowed("b"));
}

// A member that had missed a change of a password got it with a snapshot, and kept accepting the
// tokens that the change had invalidated everywhere else.
TEST_F(AuthStoreTest, AChangeReceivedInASnapshotInvalidatesTokens) {
  StartWithAlice();
  const auto tokens = MakeTokens();
  AuthStore behind(*tokens);
  ASSERT_TRUE(behind.Load(*Store()).ok());
  etcdserverpb::InternalAuthenticateRequest login;
  login.set_name("alice");
  login.set_simple_token(tokens_->GenerateTokenPrefix());
  const auto token = behind.Authenticate(login, LogIndex{9}, /*awaited=*/true);
  ASSERT_TRUE(token.ok());
  ASSERT_TRUE(behind.Load(*Store()).ok());
  EXPECT_TRUE(tokens->Identify({.token = *token}).ok()) << "nothing has changed";

  EXPECT_EQ(ChangePassword("alice", "new"), kOk);
  ASSERT_TRUE(behind.Load(*Store()).ok());
  EXPECT_FALSE(tokens->Identify({.token = *token}).ok());
}

TEST_F(AuthStoreTest, RowsMatchEtcdByteForByte) {
  etcdserverpb::AuthUserAddRequest request;
  request.set_name("bob");
  request.set_hashedpassword(EncodeBase64("hash", Base64::kStandard));
  ASSERT_TRUE(auth_store_.UserAdd(request, batch_).ok());
  EXPECT_EQ(AddRole("r"), kOk);
  EXPECT_EQ(Grant("r", "k", "l", Permission::WRITE), kOk);
  EXPECT_EQ(GrantRole("bob", "r"), kOk);
  const auto store = Store();
  const auto row = [&store](std::string_view key) {
    std::string value;
    EXPECT_TRUE(*store->Get(Family::kAuth, key, &value));
    return value;
  };
  EXPECT_EQ(row("u/bob"),
            "\x0a\x03"
            "bob"
            "\x12\x04"
            "hash"
            "\x1a\x01"
            "r"
            "\x22\x00"s);
  EXPECT_EQ(row("r/r"),
            "\x0a\x01"
            "r"
            "\x12\x08"
            "\x08\x01"
            "\x12\x01"
            "k"
            "\x1a\x01"
            "l");
  EXPECT_EQ(row("authRevision"), "\0\0\0\0\0\0\0\x05"s);
}

TEST_F(AuthStoreTest, AStoreOfAnEarlierVersionHasNoRowsAndRevisionOne) {
  const auto store = Store();
  ASSERT_TRUE(auth_store_.Load(*store).ok());
  EXPECT_FALSE(auth_store_.enabled());
  EXPECT_EQ(auth_store_.revision(), 1U);
  EXPECT_EQ(auth_store_.AuthStatus().authrevision(), 1U);
  EXPECT_THAT(auth_store_.UserList().users(), IsEmpty());
  auth_store_.StoreRevision(batch_);
  std::string value;
  EXPECT_TRUE(*Store()->Get(Family::kAuth, "authRevision", &value));
  EXPECT_EQ(value, "\0\0\0\0\0\0\0\x01"s);
}

TEST_F(AuthStoreTest, RefusesADamagedRow) {
  const std::pair<std::string, std::string> rows[] = {{"u/bob", "\xff\xff"},
                                                      {"u/bob",
                                                       "\x0a\x03"
                                                       "eve"},
                                                      {"r/r", "\xff"},
                                                      {"authRevision", "1"}};
  for (const auto& [key, value] : rows) {
    batch_.Clear();
    batch_.Put(Family::kAuth, key, value);
    const Status status = auth_store_.Load(*Store());
    ASSERT_FALSE(status.ok()) << key;
    EXPECT_EQ(status.error().code, Code::kDataLoss);
    EXPECT_EQ(status.error().message.find("eve"), std::string::npos);
  }
}

// Members before etcd 3.5 wrote the password into the log. Every member that reads such an entry
// must come to the same hash.
TEST_F(AuthStoreTest, AnOldEntryWithAPasswordGivesTheSameHashEverywhere) {
  etcdserverpb::AuthUserAddRequest request;
  request.set_name("old");
  request.set_password("oldpw");
  const auto tokens = MakeTokens();
  AuthStore other(*tokens);
  storage::Batch other_batch;
  ASSERT_TRUE(auth_store_.UserAdd(request, batch_).ok());
  ASSERT_TRUE(other.UserAdd(request, other_batch).ok());
  EXPECT_EQ(batch_.value(batch_.ops()[0]), other_batch.value(other_batch.ops()[0]));
  EXPECT_EQ(batch_.value(batch_.ops()[0]).find("oldpw"), std::string_view::npos);
}

}  // namespace
}  // namespace quorate::server::auth
