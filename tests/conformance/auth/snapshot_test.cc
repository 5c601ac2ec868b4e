// Users survive a snapshot from real etcd to Quorate, and back.

#include <gtest/gtest.h>

#include <filesystem>

#include "foundation/etcdclient/client.h"
#include "tests/peers/etcd.h"
#include "tests/support/root.h"

namespace quorate::test {
namespace {

using namespace etcdserverpb;  // NOLINT(google-build-using-namespace): many requests

std::unique_ptr<etcdclient::Client> As(const EtcdServer& server, const std::string& user,
                                       const std::string& password) {
  return etcdclient::MakeClient(
             {.endpoints = {server.endpoint()}, .user = user, .password = password})
      .value();
}

std::string Put(etcdclient::Client& client, const std::string& key) {
  PutRequest put;
  put.set_key(key);
  const auto done = client.Put(put);
  return done.ok() ? "ok" : done.error().message;
}

template <typename Response, typename Request>
void Must(etcdclient::Client& client, const etcdclient::Method& method, const Request& request) {
  const auto response = client.Call<Response>(method, request);
  ASSERT_TRUE(response.ok()) << method.path << ": " << response.error().message;
}

// Adds root, and alice with write access to [a, b), and enables authentication.
void AddUsers(const EtcdServer& server) {
  const auto client = etcdclient::MakeClient({.endpoints = {server.endpoint()}}).value();
  AuthRoleAddRequest role;
  role.set_name("writer");
  Must<AuthRoleAddResponse>(*client, etcdclient::kRoleAdd, role);
  AuthRoleGrantPermissionRequest permission;
  permission.set_name("writer");
  permission.mutable_perm()->set_key("a");
  permission.mutable_perm()->set_range_end("b");
  permission.mutable_perm()->set_permtype(authpb::Permission::WRITE);
  Must<AuthRoleGrantPermissionResponse>(*client, etcdclient::kRoleGrantPermission, permission);
  for (const auto& [name, of] : {std::pair("root", "root"), std::pair("alice", "writer")}) {
    AuthUserAddRequest user;
    user.set_name(name);
    user.set_password(name);
    Must<AuthUserAddResponse>(*client, etcdclient::kUserAdd, user);
    AuthUserGrantRoleRequest grant;
    grant.set_user(name);
    grant.set_role(of);
    Must<AuthUserGrantRoleResponse>(*client, etcdclient::kUserGrantRole, grant);
  }
  Must<AuthEnableResponse>(*client, etcdclient::kAuthEnable, AuthEnableRequest());
}

// Restarts `to` from a snapshot of `from`.
void Restore(const EtcdServer& from, EtcdServer& to) {
  const ScratchDirectory scratch;
  const std::string file = scratch.path() + "/snapshot";
  const auto saved = RunCommand({Part("etcdctl"), "--endpoints", from.endpoint(),
                                 "--user=root:root", "snapshot", "save", file});
  ASSERT_EQ(saved.exit, 0) << saved.err;
  to.Kill();
  std::filesystem::remove_all(to.data_directory());
  const auto restored =
      RunCommand({Part("etcdutl"), "snapshot", "restore", file, "--data-dir", to.data_directory(),
                  "--initial-cluster", "default=" + to.peer_url(), "--initial-advertise-peer-urls",
                  to.peer_url()});
  ASSERT_EQ(restored.exit, 0) << restored.err;
  to.Restart();
  ASSERT_TRUE(to.AwaitHealthy()) << to.Log();
}

TEST(AuthSnapshotTest, UsersCanLogInAfterARestoreOnTheOtherServer) {
  if (Part("etcd").empty() || Part("etcdutl").empty()) FAIL() << kNoEtcd;
  const std::string ours = Program("quorate-server");
  for (const auto& [from, to] : {std::pair(Part("etcd"), ours), std::pair(ours, Part("etcd"))}) {
    SCOPED_TRACE(from);
    EtcdServer first(from, {"--bcrypt-cost=4"});
    EtcdServer second(to, {"--bcrypt-cost=4"});
    ASSERT_TRUE(first.AwaitHealthy() && second.AwaitHealthy()) << first.Log() << second.Log();
    AddUsers(first);
    Restore(first, second);
    const auto alice = As(second, "alice", "alice");
    EXPECT_EQ(Put(*alice, "a1"), "ok");
    EXPECT_EQ(Put(*alice, "b"), "etcdserver: permission denied");
    EXPECT_EQ(Put(*As(second, "alice", "wrong"), "a1"),
              "etcdserver: authentication failed, invalid user ID or password");
    EXPECT_EQ(Put(*As(second, "root", "root"), "b"), "ok");
  }
}

}  // namespace
}  // namespace quorate::test
