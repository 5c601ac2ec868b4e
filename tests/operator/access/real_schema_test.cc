// A real API server rejects invalid EtcdUsers and EtcdRoles when they are applied, before any
// operator sees them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "foundation/io/real_clock.h"
#include "foundation/io/real_disk.h"
#include "operator/api/json.h"
#include "operator/kube/client.h"
#include "operator/kube/rest_client.h"
#include "tests/operator/api/access_cases.h"
#include "tests/peers/kube_apiserver.h"
#include "tests/peers/process.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate::op::api {
namespace {

using kube::Json;
using ::testing::HasSubstr;
namespace resources = kube::resources;

class RealAccessSchemaTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_FALSE(test::Part("kube-apiserver").empty()) << "run deploy/local/parts.sh first";
    ASSERT_TRUE(server_.AwaitReady()) << server_.Log();
    kube::ConnectionConfig config;
    config.server = server_.url();
    config.ca.file = server_.ca_file();
    config.token.inline_text = server_.token();
    http_ = kube::RestClient::Create(config, clock_, disk_).value();
    client_ = std::make_unique<kube::Client>(*http_, clock_, kube::Client::Options{});
    const std::string crds = test::SourceRoot() + "/crds/";
    const auto applied = test::RunCommand(
        {test::Part("kubectl"), "--server=" + server_.url(), "--token=" + server_.token(),
         "--certificate-authority=" + server_.ca_file(), "apply", "--server-side", "-f",
         crds + "etcdroles.yaml", "-f", crds + "etcdusers.yaml"});
    ASSERT_EQ(applied.exit, 0) << applied.err;
    for (const kube::Resource& kind : {resources::kEtcdRoles, resources::kEtcdUsers}) {
      ASSERT_TRUE(test::WaitFor([&] { return client_->ListAll(kind, "", {}).ok(); }));
    }
  }
  // Returns the server's error for this object, or "" if it would be accepted.
  template <typename T>
  std::string Ask(const kube::Resource& resource, T object) {
    object.meta.namespace_name = "default";
    Json json = ToJson(object);
    json.erase("status");
    const auto made = client_->Create(resource, json, {.dry_run = true});
    return made.ok() ? "" : made.error().message;
  }

  test::KubeApiServer server_;
  io::RealClock clock_;
  io::RealDisk disk_;
  std::unique_ptr<kube::Http> http_;
  std::unique_ptr<kube::Client> client_;
};

TEST_F(RealAccessSchemaTest, InvalidObjectsAreRejectedWithTheOperatorsMessages) {
  EXPECT_EQ(Ask(resources::kEtcdRoles, RoleWith({.prefix = ""})), "");
  EXPECT_EQ(Ask(resources::kEtcdRoles, RoleWith({.range = KeyRangeSpec{"a", ""}})), "");
  EXPECT_EQ(Ask(resources::kEtcdUsers, UserWith({"root", "app"})), "");
  AccessMistakes mistakes = MakeAccessMistakes();
  for (const EtcdRole& role : mistakes.roles) {
    EXPECT_THAT(Ask(resources::kEtcdRoles, role), HasSubstr(Validate(role).at(0).message));
  }
  for (const EtcdUser& user : mistakes.users) {
    EXPECT_THAT(Ask(resources::kEtcdUsers, user), HasSubstr(Validate(user).at(0).message));
  }
}

TEST_F(RealAccessSchemaTest, TheClusterAndTheNameAreImmutable) {
  EtcdUser user = UserWith();
  user.meta.namespace_name = "default";
  ASSERT_TRUE(client_->Create(resources::kEtcdUsers, ToJson(user)).ok());
  const auto change = [&](const Json& spec) {
    const auto patched = client_->Patch(resources::kEtcdUsers, {"default", "app"},
                                        kube::PatchType::kMerge, {{"spec", spec}}, {});
    return patched.ok() ? "" : patched.error().message;
  };
  EXPECT_EQ(change({{"roles", {"root"}}, {"clientCertificate", Json::object()}}), "");
  EXPECT_THAT(change({{"name", "other"}}), HasSubstr("create a new EtcdUser"));
  EXPECT_THAT(change({{"clusterRef", {{"name", "b"}}}}), HasSubstr("create a new EtcdUser"));
}

}  // namespace
}  // namespace quorate::op::api
