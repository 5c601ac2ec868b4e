// The leases, users, roles and alarms of a backup, with a real quorate-server and a real etcd.
#include <gmock/gmock.h>

#include <atomic>
#include <thread>

#include "backup/objectstore/directory_store.h"
#include "backup/restore/restore.h"
#include "backup/snapshot/report.h"
#include "backup/snapshot/save.h"
#include "foundation/io/real_disk.h"
#include "tests/backup/engine/no_progress.h"
#include "tests/peers/etcd.h"
#include "tests/support/root.h"

namespace quorate::backup {
namespace {

class LiveInventoryTest : public testing::TestWithParam<const char*> {
 protected:
  void SetUp() override {
    const bool etcd = std::string_view(GetParam()) == "etcd";
    if (etcd && test::Part("etcd").empty()) FAIL() << test::kNoEtcd;
    server_ = std::make_unique<test::EtcdServer>(etcd ? test::Part("etcd")
                                                      : test::Program("quorate-server"));
    ASSERT_TRUE(server_->AwaitHealthy()) << server_->Log();
    client_ = *etcdclient::MakeClient({.endpoints = {server_->endpoint()}});
  }

  template <typename Response, typename Request>
  void Do(const etcdclient::Method& method, const Request& request) {
    const auto done = client_->Call<Response>(method, request);
    EXPECT_TRUE(done.ok()) << method.path << ": " << done.error().message;
  }
  void AddRootAndEnable() {
    etcdserverpb::AuthRoleAddRequest role;
    role.set_name("root");
    Do<etcdserverpb::AuthRoleAddResponse>(etcdclient::kRoleAdd, role);
    etcdserverpb::AuthUserAddRequest user;
    user.set_name("root");
    user.set_password("secret");
    Do<etcdserverpb::AuthUserAddResponse>(etcdclient::kUserAdd, user);
    etcdserverpb::AuthUserGrantRoleRequest grant;
    grant.set_user("root");
    grant.set_role("root");
    Do<etcdserverpb::AuthUserGrantRoleResponse>(etcdclient::kUserGrantRole, grant);
    Do<etcdserverpb::AuthEnableResponse>(etcdclient::kAuthEnable,
                                         etcdserverpb::AuthEnableRequest());
  }
  // What the test restore of a new backup compared, or why it failed.
  std::string SaveAndVerify() {
    now_ += std::chrono::seconds(1);
    const auto saved = snapshot::Save(*client_, store_, {}, now_, Ignore);
    if (!saved.ok()) return saved.error().message;
    const auto verified = restore::Verify(store_, snapshot::Find(store_, saved->location).value(),
                                          disk_, scratch_.path(), false, Ignore);
    EXPECT_TRUE(!verified.ok() || verified->key_count.has_value());
    return verified.ok() ? snapshot::ListOf(verified->same) : verified.error().message;
  }

  test::ScratchDirectory scratch_;
  io::RealDisk disk_;
  objectstore::DirectoryStore store_{disk_, scratch_.path() + "/store"};
  std::unique_ptr<test::EtcdServer> server_;
  std::unique_ptr<etcdclient::Client> client_;
  std::chrono::system_clock::time_point now_{std::chrono::hours(490'000)};
};

INSTANTIATE_TEST_SUITE_P(Of, LiveInventoryTest, testing::Values("quorate", "etcd"),
                         [](const auto& server) { return std::string(server.param); });

TEST_P(LiveInventoryTest, ATestRestoreMatchesAlsoWithAuthentication) {
  for (int i = 0; i < 3; ++i) {
    ASSERT_TRUE(client_->LeaseGrant(std::chrono::seconds(600)).ok());
  }
  EXPECT_EQ(SaveAndVerify(), "leases (3), users (0), roles (0) and alarms (0)");
  AddRootAndEnable();
  client_ = *etcdclient::MakeClient(
      {.endpoints = {server_->endpoint()}, .user = "root", .password = "secret"});
  EXPECT_EQ(SaveAndVerify(), "leases (3), users (1), roles (1) and alarms (0)");
}

// Each lease has the id of one that was revoked just before.
TEST_P(LiveInventoryTest, ConcurrentLeaseChangesAreNotDamage) {
  ASSERT_TRUE(client_->LeaseGrant(std::chrono::seconds(600), LeaseId{99}).ok());
  std::atomic<bool> done = false;
  std::atomic<int> rounds = 0;
  std::thread others([&] {
    const auto client = *etcdclient::MakeClient({.endpoints = {server_->endpoint()}});
    for (std::int64_t id = 1; !done; id = id % 5 + 1) {
      static_cast<void>(client->LeaseRevoke(LeaseId{id}).ok());
      EXPECT_TRUE(client->LeaseGrant(std::chrono::seconds(600), LeaseId{id}).ok());
      etcdserverpb::PutRequest put;
      put.set_key("k" + std::to_string(id));
      put.set_lease(id);
      EXPECT_TRUE(client->Put(put).ok());
      ++rounds;
    }
  });
  for (int i = 0; i < 15; ++i) {
    EXPECT_THAT(SaveAndVerify(), testing::MatchesRegex("leases \\([1-6]\\), users .*"));
  }
  done = true;
  others.join();
  EXPECT_GT(rounds, 15);
}

}  // namespace
}  // namespace quorate::backup
