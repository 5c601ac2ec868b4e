#include "operator/cluster/observe/server_facts.h"

#include <gtest/gtest.h>

#include "foundation/base/exit_code.h"
#include "operator/api/names.h"
#include "operator/cluster/observe/facts.h"
#include "operator/cluster/plan/server_kind.h"

namespace quorate::op::observe {
namespace {

using kube::Json;

Json EtcdPod() {
  Json pod = {{"metadata",
               {{"name", "a-x1"},
                {"annotations",
                 {{std::string(api::kAnnotationServer), "Etcd"},
                  {std::string(api::kAnnotationAuthorities), "ca-1"}}}}},
              {"spec",
               {{"containers",
                 {{{"name", "server"},
                   {"image", "quay.io/coreos/etcd:v3.5.33"},
                   {"args", {"--name=a-x1", "--quota-backend-bytes=4096"}}}}}}}};
  return pod;
}

Json Ended(const char* container, int code, const std::string& message) {
  return {{"name", container},
          {"restartCount", 6},
          {"state", {{"waiting", {{"reason", "CrashLoopBackOff"}}}}},
          {"lastState", {{"terminated", {{"exitCode", code}, {"message", message}}}}}};
}

TEST(ServerFactsTest, WhatEtcdDoesNotReportIsReadFromItsPod) {
  const plan::PodFacts pod = PodFactsOf(EtcdPod());
  EXPECT_EQ(pod.server, api::ServerKind::kEtcd);
  EXPECT_EQ(pod.authorities, "ca-1");
  etcdserverpb::StatusResponse status;
  status.set_version("3.5.33");
  plan::ServerFacts server;
  AddEtcdFacts(status, pod, server);
  EXPECT_EQ(server.version, "3.5.33");
  EXPECT_EQ(server.quota_bytes, 4096);
}

// Its exit codes say whether the member's data can ever serve again.
TEST(ServerFactsTest, TheGuardsExitCodeCountsForTheMember) {
  Json pod = EtcdPod();
  pod["status"]["initContainerStatuses"] = {
      Ended("guard", 11, R"({"exit":11,"class":"data unusable","message":"its data is lost"})")};
  pod["status"]["containerStatuses"] = {
      {{"name", "server"}, {"restartCount", 0}, {"state", {{"waiting", Json::object()}}}}};
  const plan::PodFacts facts = PodFactsOf(pod);
  ASSERT_TRUE(facts.last_exit);
  EXPECT_EQ(facts.last_exit->code, static_cast<int>(ExitCode::kDataUnusable));
  EXPECT_EQ(facts.last_exit->message, "its data is lost");
  EXPECT_EQ(facts.restarts, 6);
}

TEST(ServerFactsTest, TheReasonInEtcdsLogIsFoundAndUnderstood) {
  Json pod = EtcdPod();
  pod["status"]["containerStatuses"] = {Ended("server", 1,
                                              "{\"level\":\"info\",\"msg\":\"starting\"}\n"
                                              "{\"level\":\"fatal\",\"msg\":\"failed to "
                                              "save\",\"error\":\"write: no space left on device\"}"
                                              "\n")};
  const plan::PodFacts facts = PodFactsOf(pod);
  ASSERT_TRUE(facts.last_exit);
  EXPECT_EQ(facts.last_exit->message, "failed to save: write: no space left on device");
  EXPECT_EQ(facts.last_exit->code, static_cast<int>(ExitCode::kDiskFull));
  EXPECT_EQ(ExplainExit({.code = 2, .message = "flag provided but not defined: -x"}).code,
            static_cast<int>(ExitCode::kBadConfiguration));
}

class ServerComparisonTest : public testing::Test {
 protected:
  ServerComparisonTest() {
    api::EtcdCluster cluster;
    cluster.meta = {.name = "a", .uid = "u"};
    cluster.spec.version = "0.1.0";
    desired_ = plan::MakeDesired(cluster, "registry/quorate").value();
    plan::Slot slot;
    slot.object.status.server = {api::ServerKind::kEtcd, "3.6.5", "etcd:v3.6.5"};
    slot.volume.emplace();
    slot.volume->member_id = "7";
    slot.volume->server = api::ServerKind::kEtcd;
    slot.pod.emplace();
    slot.pod->server = api::ServerKind::kEtcd;
    slot.pod->authorities = "ca-1";
    slot.pod->revision = plan::DesiredFor(desired_, slot).revision;
    observed_.slots = {slot};
  }

  plan::PodFacts& Pod() { return *observed_.slots[0].pod; }

  plan::Desired desired_;
  plan::Observed observed_;
};

// It will be replaced, and is not restarted before.
TEST_F(ServerComparisonTest, APodOfTheOldServerIsNotOutdated) {
  ASSERT_NE(Pod().revision, desired_.revision);
  CompareServerPods(desired_, observed_);
  EXPECT_EQ(Pod().revision, desired_.revision);
  EXPECT_TRUE(Pod().other_image);
}

// etcd reads its CAs only at its start.
TEST_F(ServerComparisonTest, ANewCaMakesThePodsOfEtcdOutdated) {
  CompareServerPods(desired_, observed_);
  observed_.certificates.authorities = "ca-1";
  CompareTrustedCas(desired_, observed_);
  EXPECT_EQ(Pod().revision, desired_.revision);
  observed_.certificates.authorities = "ca-2";
  CompareTrustedCas(desired_, observed_);
  EXPECT_NE(Pod().revision, desired_.revision);
}

}  // namespace
}  // namespace quorate::op::observe
