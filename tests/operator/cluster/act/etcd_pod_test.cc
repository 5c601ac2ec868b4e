// The pod of a member that runs etcd itself.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "operator/api/names.h"
#include "operator/cluster/act/etcd_server.h"
#include "operator/cluster/act/member_pod.h"
#include "operator/cluster/observe/facts.h"
#include "tests/sim/clock.h"
#include "tests/sim/kube_api.h"
#include "tests/sim/prng.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsSupersetOf;
using ::testing::Not;
using ::testing::StartsWith;

using Words = std::vector<std::string>;

class EtcdPodTest : public testing::Test {
 protected:
  EtcdPodTest() {
    cluster_.meta = {.name = "a", .namespace_name = "db", .uid = "u-1"};
    cluster_.spec.server = api::ServerKind::kEtcd;
    cluster_.spec.version = "3.6.5";
    cluster_.status.cluster_id = "cafe";
    observed_.certificates.authorities = "ca-1";
  }

  Json Make() {
    const auto desired = plan::MakeDesired(cluster_, "registry/quorate");
    EXPECT_TRUE(desired.ok()) << desired.error().message;
    const Context context{client_,  cert_store_, connect_, clock_, random_, std::chrono::seconds(1),
                          *desired, observed_};
    return MakeMemberPod(context,
                         {"a-x1", plan::Start::kExisting, "a-x1=https://a-x1.a-peer.db.svc:2380",
                          ClusterId{0xcafe}, "voter"});
  }
  static Json ServerOf(const Json& pod) { return pod["spec"]["containers"][0]; }
  static Words ArgsOf(const Json& container) { return container["args"].get<Words>(); }

  sim::Clock clock_;
  sim::Prng random_{1};
  sim::KubeApi api_{clock_, 1};
  kube::Client client_{api_, clock_, {}};
  pki::CertificateStore cert_store_{client_, clock_};
  Connector connect_;
  api::EtcdCluster cluster_;
  plan::Observed observed_;
};

TEST_F(EtcdPodTest, RunsTheOfficialImageWithFlagsThatItKnows) {
  const Json server = ServerOf(Make());
  EXPECT_EQ(server["image"], "quay.io/coreos/etcd:v3.6.5");
  EXPECT_EQ(server["command"], Json::array({"etcd"}));
  EXPECT_THAT(ArgsOf(server), Not(Contains(HasSubstr("quorate-"))));
  EXPECT_THAT(ArgsOf(server),
              IsSupersetOf({"--data-dir=/var/lib/quorate/data", "--initial-cluster-state=existing",
                            "--peer-skip-client-san-verification=true",
                            "--feature-gates=InitialCorruptCheck=true"}));
  EXPECT_EQ(server["readinessProbe"]["httpGet"]["path"], "/readyz");
  cluster_.spec.image.repository = "mirror/etcd";
  cluster_.spec.image.tag = "3.6.5-0";
  EXPECT_EQ(ServerOf(Make())["image"], "mirror/etcd:3.6.5-0");
}

// etcd has no flag that keeps a member from bootstrapping again.
TEST_F(EtcdPodTest, TheGuardsOfAQuorateMemberComeFirst) {
  cluster_.spec.config.extra_args["experimental-x"] = "1";
  const Json pod = Make();
  const Json guard = pod["spec"]["initContainers"][0];
  EXPECT_EQ(guard["name"], "guard");
  EXPECT_THAT(guard["image"].get<std::string>(), StartsWith("registry/quorate:"));
  EXPECT_EQ(guard["command"], Json::array({"/usr/local/bin/quorate-server"}));
  EXPECT_THAT(ArgsOf(guard),
              IsSupersetOf({"--quorate-guard-etcd=true", "--quorate-forbid-bootstrap=true",
                            "--quorate-expected-cluster-id=cafe"}));
  EXPECT_THAT(ArgsOf(guard), Not(Contains(HasSubstr("experimental-x"))));
  EXPECT_THAT(ArgsOf(ServerOf(pod)), Contains("--experimental-x=1"));
  EXPECT_EQ(guard["volumeMounts"], ServerOf(pod)["volumeMounts"]);
  EXPECT_EQ(guard["securityContext"], ServerOf(pod)["securityContext"]);
  for (const char* field : {"ports", "livenessProbe", "startupProbe"}) {
    EXPECT_FALSE(guard.contains(field)) << field;
  }
}

// The flag tables are those of each release's server/etcdmain/config.go.
TEST_F(EtcdPodTest, EachReleaseGetsItsOwnFlagNames) {
  const Words args = {"--name=a", "--initial-corrupt-check=true", "--corrupt-check-time=1h",
                      "--feature-gates=LeaseCheckpoint=true",
                      "--peer-cert-allowed-hostname=a.svc,b.example"};
  EXPECT_THAT(
      EtcdArguments(args, "3.5.11"),
      ElementsAre("--name=a", "--experimental-initial-corrupt-check=true",
                  "--experimental-corrupt-check-time=1h", "--peer-cert-allowed-hostname=a.svc"));
  EXPECT_THAT(EtcdArguments(args, "3.5.33"), Contains(args.back()));
  EXPECT_THAT(EtcdArguments({"--experimental-corrupt-check-time=1h"}, "3.7.1"),
              ElementsAre("--corrupt-check-time=1h"));
  EXPECT_THAT(EtcdArguments(args, "3.6.0"),
              ElementsAre("--name=a", "--corrupt-check-time=1h", args.back(),
                          "--feature-gates=InitialCorruptCheck=true,LeaseCheckpoint=true"));
}

TEST_F(EtcdPodTest, OldReleasesAreProbedWithoutKillingAMemberThatLacksAQuorum) {
  cluster_.spec.version = "3.5.9";
  const Json server = ServerOf(Make());
  EXPECT_EQ(server["livenessProbe"]["tcpSocket"]["port"], api::kClientPort);
  EXPECT_EQ(server["readinessProbe"]["httpGet"]["path"], "/health?exclude=NOSPACE");
}

// etcd does not respond during a defragmentation.
TEST_F(EtcdPodTest, TheLivenessProbeOutlastsADefragmentation) {
  const Json probe = ServerOf(Make())["livenessProbe"];
  EXPECT_GE(probe["periodSeconds"].get<int>() * probe["failureThreshold"].get<int>(), 600);
}

class OtherServerTest : public EtcdPodTest {
 protected:
  // An etcd member that has responded once.
  plan::Slot& Slot(api::ServerKind data) {
    plan::Slot slot;
    slot.object.meta.name = "a-x1";
    slot.volume.emplace();
    slot.volume->member_id = "7";
    slot.volume->server = data;
    slot.object.status.server = {api::ServerKind::kEtcd, "3.5.33", "mirror/etcd:v3.5.33"};
    observed_.slots = {slot};
    return observed_.slots[0];
  }
};

// The spec now requests Quorate, and a new member will replace this one.
TEST_F(OtherServerTest, APodIsRecreatedWithTheServerThatWroteItsData) {
  Slot(api::ServerKind::kEtcd);
  cluster_.spec.server = api::ServerKind::kQuorate;
  cluster_.spec.version = "0.1.0";
  cluster_.spec.config.extra_args["quorate-disk-reserve-bytes"] = "1";
  const Json pod = Make();
  EXPECT_EQ(ServerOf(pod)["image"], "mirror/etcd:v3.5.33");
  EXPECT_EQ(pod["spec"]["initContainers"][0]["image"], "registry/quorate:0.1.0");
  EXPECT_THAT(ArgsOf(ServerOf(pod)), Contains("--experimental-initial-corrupt-check=true"));
  EXPECT_THAT(ArgsOf(ServerOf(pod)), Not(Contains(HasSubstr("disk-reserve"))));

  const plan::PodFacts facts = observe::PodFactsOf(pod);
  EXPECT_EQ(facts.server, api::ServerKind::kEtcd);
  EXPECT_EQ(facts.image, "mirror/etcd:v3.5.33");
  EXPECT_GT(facts.quota_bytes, 0);
}

TEST_F(OtherServerTest, AMemberOfQuorateStaysOneUntilItIsReplaced) {
  Slot(api::ServerKind::kQuorate).object.status.server.reset();
  const Json pod = Make();
  EXPECT_THAT(ServerOf(pod)["image"].get<std::string>(), StartsWith("registry/quorate:"))
      << "its record is lost, and every Quorate can read its data";
  EXPECT_FALSE(pod["spec"].contains("initContainers"));
  EXPECT_EQ(kube::Annotation(pod, api::kAnnotationServer), "");
}

}  // namespace
}  // namespace quorate::op::act
