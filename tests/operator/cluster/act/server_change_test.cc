// A cluster of real etcd moves to Quorate's server and back, while a client writes. The operator's
// own planner and steps do it; only Kubernetes is simulated.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <string>

#include "operator/api/names.h"
#include "operator/kube/resource.h"
#include "tests/operator/cluster/act/checked_writer.h"
#include "tests/operator/cluster/act/operated_cluster.h"
#include "tests/operator/cluster/act/real_members.h"
#include "tests/peers/etcd.h"
#include "tests/support/wait.h"

namespace quorate::op::act {
namespace {

using kube::Json;
namespace resources = kube::resources;

class ServerChangeTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_NE(test::Part("etcd"), "") << test::kNoEtcd;
    // Otherwise every change of members waits until all have been connected for five seconds.
    setenv("ETCD_STRICT_RECONFIG_CHECK", "false", 1);
    real_.Serve(cluster_.api, cluster_.nodes);
  }

  void BeginWithEtcd(const Json& more) {
    cluster_.api.Mutate(resources::kEtcdClusters, {"db", "a"}, [&](Json& object) {
      object["spec"].update({{"server", "Etcd"}, {"version", "3.6.14"}});
      object["spec"].update(more);
    });
    ASSERT_TRUE(Until([&] { return cluster_.IsReady(); })) << Trouble();
  }
  void ChangeTo(const char* server, const char* version) {
    cluster_.ChangeSpec([&](Json& spec) {
      spec["server"] = server;
      spec["version"] = version;
    });
  }

  // Runs operator passes until the condition holds. Kubernetes' clock runs `speed_` times as fast
  // as that of the real servers.
  bool Until(const std::function<bool()>& condition) {
    auto before = std::chrono::steady_clock::now();
    return test::WaitFor(
        [&] {
          cluster_.Pass();
          real_.Tick();
          if (writer_ && Urls() != writer_endpoints_) writer_->MoveTo(writer_endpoints_ = Urls());
          const auto now = std::chrono::steady_clock::now();
          cluster_.clock.JumpWall(speed_ * (now - before) - std::chrono::seconds(1));
          before = now;
          return condition();
        },
        std::chrono::seconds(60));
  }
  // Of the voters that serve clients.
  std::vector<std::string> Urls() {
    std::vector<std::string> urls;
    for (const std::string& name : cluster_.MemberNames()) {
      const std::string url = real_.ToReal("http://" + name + ".a-peer.db.svc:2379");
      const bool votes = kube::Label(cluster_.Pod(name), api::kLabelRole) == "voter";
      if (votes && real_.Serves(url)) urls.push_back(url);
    }
    return urls;
  }
  // How many pods run this program.
  std::ptrdiff_t Running(const char* program) {
    return std::ranges::count_if(cluster_.MemberNames(), [&](const std::string& name) {
      const std::string command = cluster_.Pod(name)["spec"]["containers"][0]["command"][0];
      return command.ends_with(program);
    });
  }
  std::string Trouble() const { return cluster_.Trouble() + "\n" + real_.Logs(); }

  int speed_ = 10;
  RealMembers real_;
  OperatedCluster cluster_{1, 3, api::TlsMode::kNone, [this](etcdclient::Options options) {
                             return real_.Connect(std::move(options));
                           }};
  std::vector<std::string> writer_endpoints_;
  std::optional<CheckedWriter> writer_;
};

TEST_F(ServerChangeTest, EtcdBecomesQuorateAndEtcdAgainUnderAWriter) {
  ASSERT_NO_FATAL_FAILURE(BeginWithEtcd(Json::object()));
  ASSERT_EQ(Running("etcd"), 3);
  const auto client = etcdclient::MakeClient({.endpoints = Urls()}).value();
  const std::uint64_t id = client->MemberList(true)->header().cluster_id();
  writer_.emplace(Urls());

  ChangeTo("Quorate", "0.1.0");
  ASSERT_TRUE(Until([&] { return Running("quorate-server") == 3 && cluster_.IsReady(); }))
      << Trouble();
  const int written = writer_->written();
  EXPECT_GT(written, 0);

  ChangeTo("Etcd", "3.6.14");
  ASSERT_TRUE(Until([&] { return Running("etcd") == 3 && cluster_.IsReady(); })) << Trouble();
  EXPECT_GT(writer_->written(), written);
  client->SetEndpoints(Urls());
  const auto list = client->MemberList(true);
  ASSERT_TRUE(list.ok()) << list.error().message;
  EXPECT_EQ(list->members_size(), 3);
  EXPECT_EQ(list->header().cluster_id(), id) << "it is the same cluster";
  EXPECT_EQ(kube::Text(cluster_.Status(), "/currentVersion"), "3.6.14");
  EXPECT_LT(writer_->longest_pause(), std::chrono::seconds(5));
  writer_->StopAndCheck();
}

// A compaction alone does not shrink etcd's database.
TEST_F(ServerChangeTest, AFullEtcdDatabaseIsDefragmentedBeforeItAcceptsWritesAgain) {
  ASSERT_NO_FATAL_FAILURE(BeginWithEtcd({{"config", {{"quotaBackend", "16Mi"}}}}));
  speed_ = 60;
  const auto client = etcdclient::MakeClient({.endpoints = Urls()}).value();
  etcdserverpb::PutRequest put;
  put.set_key("k");
  put.set_value(std::string(1 << 20, 'x'));
  int written = 0;
  while (client->Put(put).ok() && written < 100) ++written;
  ASSERT_LT(written, 100) << "the quota was never reached";

  ASSERT_TRUE(Until([&] { return client->Put(put).ok(); })) << Trouble();
  const auto defragmented = std::ranges::count_if(
      cluster_.steps, [](const std::string& step) { return step.starts_with("Defragment "); });
  EXPECT_EQ(defragmented, 3);
  EXPECT_EQ(client->Get("k")->value_or(""), put.value());
}

}  // namespace
}  // namespace quorate::op::act
