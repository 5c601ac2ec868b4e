// EtcdUsers and EtcdRoles that `kubectl replace` or `helm upgrade --force` has overwritten.
#include "tests/operator/controllers/access_fixture.h"

namespace quorate::op::controllers {
namespace {

class ReplacedAccountTest : public AccessTest {
 protected:
  ReplacedAccountTest() {
    SetAuthentication(true);
    PutRole("app");
    PutUser("app");
    Pass();
    Soon();
    Soon();
  }
  void ReplaceAndDelete(const kube::Resource& resource) {
    api_.Mutate(resource, {"default", "app"},
                [](Json& object) { object["metadata"].erase("finalizers"); });
    Pass();
    api_.Delete(resource, {"default", "app"});
    Pass();
  }
  bool IsInEtcd(access::AccountKind kind) {
    return std::ranges::count(access::Accounts(*Connect("root")).List(kind).value(), "app") > 0;
  }
};

TEST_F(ReplacedAccountTest, DeletingTheUserRevokesIt) {
  ASSERT_TRUE(IsInEtcd(access::AccountKind::kUser));
  ReplaceAndDelete(resources::kEtcdUsers);
  EXPECT_FALSE(IsInEtcd(access::AccountKind::kUser));
}

TEST_F(ReplacedAccountTest, DeletingTheRoleRemovesIt) {
  ASSERT_TRUE(IsInEtcd(access::AccountKind::kRole));
  ReplaceAndDelete(resources::kEtcdRoles);
  EXPECT_FALSE(IsInEtcd(access::AccountKind::kRole));
}

TEST_F(ReplacedAccountTest, AUserThatIsReplacedDuringAnOutageIsRevokedAfterIt) {
  SetAvailable(false);
  ReplaceAndDelete(resources::kEtcdUsers);
  SetAvailable(true);
  Soon();
  EXPECT_FALSE(IsInEtcd(access::AccountKind::kUser));
}

}  // namespace
}  // namespace quorate::op::controllers
