// The Secrets of root and of users: supplied by the user, restored from a backup, or annotated.
#include "tests/operator/controllers/access_fixture.h"

namespace quorate::op::controllers {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

class CredentialsTest : public AccessTest {
 protected:
  void SupplyRoot(const Json& values) {
    Json secret = Make(resources::kSecrets, "a-root");
    secret["stringData"] = values;
    api_.Remove(resources::kSecrets, {"default", "a-root"});
    api_.Put(resources::kSecrets, secret);
  }
  // As a backup tool does: the same object without UID, owners and status.
  void Restore(const kube::Resource& resource, const std::string& name) {
    Json object = api_.Peek(resource, {"default", name});
    for (const char* field : {"uid", "ownerReferences", "resourceVersion"}) {
      object["metadata"].erase(field);
    }
    object.erase("status");
    api_.Remove(resource, {"default", name});
    api_.Put(resource, object);
  }
};

TEST_F(CredentialsTest, ASuppliedRootPasswordIsUsedAndItsSecretStaysTheUsers) {
  SupplyRoot({{"password", "mine"}});
  SetAuthentication(true);
  Pass();
  EXPECT_TRUE(IsAuthEnabled());
  EXPECT_EQ(LogIn("root", "mine"), "");
  EXPECT_EQ(kube::ControllerUid(Secret("a-root")), "");
  EXPECT_EQ(kube::Label(Secret("a-root"), api::kLabelCluster), "");
  EXPECT_EQ(Secret("a-root")["data"].size(), 1U);
  SetAuthentication(false);
  Pass();
  EXPECT_FALSE(IsAuthEnabled());
}

TEST_F(CredentialsTest, AnUnusableRootPasswordIsReportedUntilItIsCorrected) {
  SupplyRoot({{"password", "mine\n"}});
  SetAuthentication(true);
  PutUser("app");
  Pass();
  EXPECT_FALSE(IsAuthEnabled());
  EXPECT_THAT(Events(), HasSubstr("has no effect yet: Secret a-root has a line break"));
  EXPECT_THAT(UserReady("app"), StartsWith("True AuthenticationOff"));
  SupplyRoot({{"password", "mine"}});
  Soon();
  EXPECT_TRUE(IsAuthEnabled());
}

// The condition Available lags behind each kind of outage.
TEST_F(CredentialsTest, AnOutageIsNotReportedAsAProblemOfAuthentication) {
  const auto set_ready = [&](const char* status) {
    api_.Mutate(resources::kPods, {"default", "a-1"},
                [&](Json& pod) { pod["status"]["conditions"][0]["status"] = status; });
  };
  SetAuthentication(true);
  set_ready("False");
  Pass();
  EXPECT_EQ(Events(), "");
  set_ready("True");
  etcd_.LoseAnswers(1000, /*after=*/false);
  Soon();
  EXPECT_EQ(Events(), "");
  etcd_.LoseAnswers(0, /*after=*/false);
  Soon();
  EXPECT_TRUE(IsAuthEnabled());
  etcd_.Stop(kube::Uid(api_.Peek(resources::kPods, {"default", "a-1"})));
  Later();
  EXPECT_THAT(Events(), Not(HasSubstr("AuthenticationNotSet")));
}

TEST_F(CredentialsTest, AnOutageWhileAuthenticationIsDisabledIsNotReported) {
  SetAuthentication(true);
  Pass();
  etcd_.LoseAnswers(1000, /*after=*/false);
  SetAuthentication(false);
  Pass();
  ASSERT_TRUE(IsAuthEnabled());
  EXPECT_THAT(Events(), Not(HasSubstr("AuthenticationNotSet")));
  etcd_.LoseAnswers(0, /*after=*/false);
  Soon();
  EXPECT_FALSE(IsAuthEnabled());
}

TEST_F(CredentialsTest, ARestoredUserKeepsItsPassword) {
  SetAuthentication(true);
  PutUser("app");
  Pass();
  const Json data = Secret("app-connection")["data"];
  Restore(resources::kSecrets, "app-connection");
  Restore(resources::kEtcdUsers, "app");
  Soon();
  EXPECT_THAT(UserReady("app"), StartsWith("True Kept"));
  EXPECT_EQ(Secret("app-connection")["data"], data);
  EXPECT_EQ(kube::ControllerUid(Secret("app-connection")),
            kube::Uid(api_.Peek(resources::kEtcdUsers, {"default", "app"})));
}

// The Secret was kept with the data, and the manifest of the adopting cluster has no spec.auth.
TEST_F(CredentialsTest, AnAdoptingClusterKeepsAuthenticationAndTheRootPassword) {
  SetAuthentication(true);
  PutUser("app");
  Pass();
  const std::string password = Value("a-root", "password");
  api_.Mutate(resources::kSecrets, {"default", "a-root"}, [](Json& secret) {
    secret["metadata"]["labels"][std::string(api::kLabelClusterUid)] = "an-earlier-uid";
    secret["metadata"]["annotations"]["quorate.dev/authentication"] = "an-earlier-uid";
  });
  SetAuthentication(false);
  Later();
  EXPECT_TRUE(IsAuthEnabled());
  EXPECT_THAT(Events(), HasSubstr("AuthenticationNotSet authentication is on although"));
  EXPECT_THAT(UserReady("app"), StartsWith("True Kept"));
  SetAuthentication(true);
  Later();
  EXPECT_EQ(LogIn("root", password), "");
  EXPECT_EQ(kube::Label(Secret("a-root"), api::kLabelClusterUid), cluster_uid_);
  EXPECT_THAT(Events(), Not(HasSubstr("PasswordReplaced")));
}

TEST_F(CredentialsTest, AuthenticationThatAnOlderReleaseEnabledCanBeDisabled) {
  SetAuthentication(true);
  Pass();
  const Json owners = Secret("a-tls")["metadata"]["ownerReferences"];
  api_.Mutate(resources::kSecrets, {"default", "a-root"}, [&](Json& secret) {
    secret["metadata"]["ownerReferences"] = owners;
    secret["metadata"]["annotations"]["quorate.dev/authentication"] = "true";
  });
  SetAuthentication(false);
  Pass();
  EXPECT_FALSE(IsAuthEnabled());
}

TEST_F(CredentialsTest, AUsersSecretKeepsOtherPeoplesFields) {
  PutUser("app");
  Pass();
  api_.Mutate(resources::kSecrets, {"default", "app-connection"}, [](Json& secret) {
    secret["metadata"]["annotations"]["reflector/allowed"] = "true";
    secret["metadata"]["labels"]["team"] = "shop";
  });
  ChangeSpec(resources::kEtcdUsers, "app", {{"clientCertificate", {{"duration", "30h"}}}});
  Pass();
  EXPECT_FALSE(Secret("app-connection")["data"].contains("password"));
  EXPECT_EQ(kube::Annotation(Secret("app-connection"), "reflector/allowed"), "true");
  EXPECT_EQ(kube::Label(Secret("app-connection"), "team"), "shop");
}

TEST_F(CredentialsTest, AUserNeverTakesTheNameOfTheClustersDeletedSecret) {
  api_.Remove(resources::kSecrets, {"default", "a-connection"});
  PutUser("a");
  Pass();
  EXPECT_THAT(UserReady("a"), StartsWith("False SecretTaken"));
  EXPECT_TRUE(Secret("a-connection").is_null());
}

}  // namespace
}  // namespace quorate::op::controllers
