// How the reconcile loop handles failed handshakes, missing authentication and a deletion.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "operator/access/accounts.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/cluster/observe/former_clients.h"
#include "operator/kube/secret.h"
#include "operator/model/encryption.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;
namespace resources = kube::resources;

// Fails as gRPC does (tests/foundation/etcdclient/handshake_test.cc) for the members in the set.
class RejectedClient final : public etcdclient::Client {
 public:
  RejectedClient(std::unique_ptr<etcdclient::Client> inner, const std::set<std::string>& members)
      : inner_(std::move(inner)), members_(members) {}

  Status Unary(const etcdclient::Method& method, const google::protobuf::MessageLite& request,
               google::protobuf::MessageLite& response,
               const etcdclient::CallOptions& options) override {
    for (const std::string& member : members_) {
      if (!options.endpoint.starts_with("https://" + member)) continue;
      return Error{Code::kUnavailable,
                   "failed to connect to all addresses; last error: UNKNOWN: Tls handshake failed"};
    }
    return inner_->Unary(method, request, response, options);
  }
  Result<std::unique_ptr<etcdclient::Stream>> Open(
      const etcdclient::Method& method, const etcdclient::CallOptions& options) override {
    return inner_->Open(method, options);
  }
  std::vector<std::string> endpoints() const override { return inner_->endpoints(); }
  void SetEndpoints(std::vector<std::string> endpoints) override {
    inner_->SetEndpoints(std::move(endpoints));
  }

 private:
  const std::unique_ptr<etcdclient::Client> inner_;
  const std::set<std::string>& members_;
};

class EncryptedClusterTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble(); }

  void Run(int passes) {
    for (int i = 0; i < passes; ++i) cluster_.Pass();
  }
  // "STATUS REASON MESSAGE"
  std::string Condition(const std::string& type) const {
    const Json status = cluster_.Status();
    for (const Json& one : status["conditions"]) {
      if (one["type"] != type) continue;
      return kube::Text(one, "/status") + " " + kube::Text(one, "/reason") + " " +
             kube::Text(one, "/message");
    }
    return "";
  }
  Json Secret(const char* name) const {
    return cluster_.api.Peek(resources::kSecrets, {"db", name});
  }
  void RejectAll() {
    for (const std::string& name : cluster_.MemberNames()) rejecting_.insert(name);
  }
  void Delete() {
    cluster_.DeleteInForeground();
    Run(60);
    ASSERT_TRUE(cluster_.api.All(resources::kEtcdClusters, "db").empty()) << cluster_.Trouble();
  }

  std::set<std::string> rejecting_;
  OperatedCluster cluster_{
      1, 3, api::TlsMode::kSelfSigned,
      [this](etcdclient::Options options) -> Result<std::unique_ptr<etcdclient::Client>> {
        return std::unique_ptr<etcdclient::Client>(std::make_unique<RejectedClient>(
            cluster_.etcd.Connect(std::move(options.endpoints), access::kRoot), rejecting_));
      }};
};

TEST_F(EncryptedClusterTest, FailedHandshakesAreReportedAsSuchAndNotAsALostQuorum) {
  RejectAll();
  cluster_.steps.clear();
  Run(3);
  cluster_.clock.Advance(std::chrono::hours(2));
  Run(3);
  EXPECT_THAT(kube::Text(cluster_.Status(), "/message"),
              HasSubstr("the operator's TLS handshake with a-"));
  EXPECT_THAT(Condition("QuorumLost"), StartsWith("Unknown TLSHandshakeFailed"));
  EXPECT_THAT(cluster_.steps, testing::IsEmpty());
  rejecting_.clear();
  EXPECT_TRUE(cluster_.Converge()) << cluster_.Trouble();
}

// The kubelet is silent, but the member's server visibly runs.
TEST_F(EncryptedClusterTest, AFailedHandshakeIsNoEvidenceAgainstAMember) {
  const auto members = cluster_.MemberNames();
  rejecting_ = {members.front()};
  const auto since = std::chrono::floor<std::chrono::seconds>(cluster_.clock.WallNow());
  cluster_.after_look = [&](plan::Observed& seen) {
    for (plan::Slot& slot : seen.slots) {
      if (slot.pod && slot.pod->name == members.front()) slot.pod->node_silent_since = since;
    }
  };
  Run(3);
  cluster_.clock.Advance(std::chrono::hours(2));
  Run(20);
  EXPECT_EQ(cluster_.MemberNames(), members) << cluster_.Trouble();
  EXPECT_THAT(Condition("QuorumLost"), StartsWith("False"));
}

// Only pods of etcd record the CAs that they read at their start.
TEST_F(EncryptedClusterTest, MembersThatReadTheirCasOnlyOnceAreRestartedOneAtATime) {
  RejectAll();
  cluster_.after_look = [this](plan::Observed& seen) {
    for (plan::Slot& slot : seen.slots) {
      if (slot.pod && rejecting_.contains(slot.pod->name)) slot.pod->authorities = "lost";
    }
  };
  cluster_.before_step = [this](const plan::Step& step) {
    const auto* restart = std::get_if<plan::DeletePod>(&step);
    if (restart == nullptr) return;
    EXPECT_EQ(cluster_.MemberNames().size(), 3U);
    rejecting_.erase(restart->pod);
  };
  Run(60);
  EXPECT_LE(rejecting_.size(), 1U) << "with a quorum, the last one is left to the rolling update";
  EXPECT_THAT(Condition("Available"), StartsWith("True")) << cluster_.Trouble();
}

TEST_F(EncryptedClusterTest, StaysReadyWhileADeletedCaIsReplaced) {
  const std::string old_ca = kube::SecretValue(Secret("a-tls"), "ca.crt");
  cluster_.api.Remove(resources::kSecrets, {"db", "a-ca"});
  for (int hour = 0; hour < 52; ++hour) {
    cluster_.clock.Advance(std::chrono::hours(1));
    cluster_.Pass();
    ASSERT_THAT(Condition("Ready"), StartsWith("True")) << hour;
  }
  EXPECT_THAT(kube::SecretValue(Secret("a-tls"), "ca.crt"), testing::Not(HasSubstr(old_ca)));
}

TEST_F(EncryptedClusterTest, IsNotReadyWithoutTheAuthenticationThatItAsksFor) {
  Json secret = kube::MakeObject(resources::kSecrets, {"db", "a-root"});
  secret["stringData"] = {{"pass", "mine"}};
  cluster_.api.Put(resources::kSecrets, secret);
  cluster_.ChangeSpec([](Json& spec) { spec["auth"]["enabled"] = true; });
  Run(3);
  EXPECT_THAT(Condition("Ready"), StartsWith("False AuthenticationNotEnabled"));
  EXPECT_THAT(Condition("Ready"), HasSubstr("Secret a-root has no value for the key password"));
  EXPECT_THAT(Condition("Available"), StartsWith("True"));
}

// As after a restore: the data has authentication enabled, and the root password of its source.
TEST_F(EncryptedClusterTest, BecomesReadyOnlyWhenRootCanLogIn) {
  cluster_.ChangeSpec([](Json& spec) { spec["auth"]["enabled"] = true; });
  Run(3);
  const auto etcd = cluster_.etcd.Connect({"https://a-client.db.svc:2379"}, access::kRoot);
  access::Accounts accounts(*etcd);
  access::Account root{.name = access::kRoot, .roles = {access::kRoot}, .password = "old"};
  ASSERT_TRUE(accounts.EnsureUser(root, true).ok());
  ASSERT_TRUE(accounts.SetAuthEnabled(true).ok());
  Run(3);
  EXPECT_THAT(Condition("Ready"), StartsWith("False AuthenticationNotEnabled"));
  EXPECT_THAT(Condition("Ready"), HasSubstr("the operator is creating Secret a-root"));

  root.password = "new";
  Json secret = kube::MakeObject(resources::kSecrets, {"db", "a-root"});
  secret["stringData"] = {{"password", *root.password}};
  cluster_.api.Put(resources::kSecrets, secret);
  Run(3);
  EXPECT_THAT(Condition("Ready"), StartsWith("False AuthenticationNotEnabled"));
  EXPECT_THAT(Condition("Ready"), HasSubstr("is setting the password from Secret a-root"));

  ASSERT_TRUE(accounts.EnsureUser(root, true).ok());
  Run(3);
  EXPECT_THAT(Condition("Ready"), StartsWith("True"));
}

TEST_F(EncryptedClusterTest, ADefectIsAWarningAndTheClusterStaysReady) {
  cluster_.ChangeSpec([](Json& spec) { spec["tls"]["extraSANs"] = {"etcd.example.com:2379"}; });
  Run(3);
  EXPECT_THAT(Condition("CertificatesNeedAttention"), StartsWith("True InvalidCertificate"));
  EXPECT_THAT(Condition("Ready"), StartsWith("True"));
}

TEST_F(EncryptedClusterTest, TheCaStaysWithRetainedVolumesForTheClusterThatAdoptsThem) {
  const std::string ca = kube::SecretValue(Secret("a-tls"), "ca.crt");
  Delete();
  EXPECT_EQ(Secret("a-tls"), Json());
  Json again = kube::MakeObject(resources::kEtcdClusters, {"db", "a"});
  again["spec"] = {{"replicas", 3}, {"version", "0.1.0"}, {"bootstrap", {{"adopt", true}}}};
  cluster_.api.Put(resources::kEtcdClusters, again);
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  EXPECT_EQ(kube::SecretValue(Secret("a-connection"), "ca.crt"), ca);
}

TEST_F(EncryptedClusterTest, TheCaIsDeletedWithTheDataButNotASuppliedRootSecret) {
  cluster_.api.Put(resources::kSecrets, kube::MakeObject(resources::kSecrets, {"db", "a-root"}));
  cluster_.ChangeSpec([](Json& spec) { spec["storage"]["reclaim"]["onDelete"] = "Delete"; });
  Delete();
  EXPECT_EQ(Secret("a-ca"), Json());
  EXPECT_NE(Secret("a-root"), Json());
}

TEST_F(EncryptedClusterTest, TheTlsSwitchDoesNotNameTheOperatorAsAClient) {
  const auto since = std::chrono::floor<std::chrono::seconds>(cluster_.clock.WallNow());
  const auto now = since + std::chrono::minutes(1);
  auto object =
      api::FromJson<api::EtcdCluster>(cluster_.api.Peek(resources::kEtcdClusters, {"db", "a"}))
          .value();
  object.meta.annotations[std::string(api::kAnnotationEncryption)] =
      model::FormatEncryptionRecord(api::Encryption::kPreferTls, since);
  const std::vector<pki::Caller> callers = {{"operator", false, since + std::chrono::seconds(1)},
                                            {"application", false, now}};
  kube::Client client(cluster_.api, cluster_.clock, {});
  const pki::CertificateStore cert_store(client, cluster_.clock, [&](const auto&) {
    return std::vector{pki::MemberReport{{}, callers}};
  });
  plan::FormerClients clients;
  observe::FindFormerClients(plan::MakeDesired(object, "quorate").value(), cert_store,
                             {{"a-x", "https://a-x"}}, now, clients);
  EXPECT_THAT(clients.from, ElementsAre("application"));
}

}  // namespace
}  // namespace quorate::op::act
