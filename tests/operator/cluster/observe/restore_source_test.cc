// A backup that was copied to a second store, when the first store is gone.
#include "operator/cluster/observe/restore_source.h"

#include <gtest/gtest.h>

#include <string>

#include "operator/kube/client.h"
#include "operator/kube/resource.h"
#include "tests/sim/clock.h"
#include "tests/sim/kube_api.h"

namespace quorate::op::observe {
namespace {

using kube::Json;
namespace resources = kube::resources;

class RestoreSourceTest : public testing::Test {
 protected:
  RestoreSourceTest() {
    PutStore("s");
    PutStore("far");
    Json backup = kube::MakeObject(resources::kEtcdBackups, {"default", "b"});
    backup["spec"] = {{"clusterRef", {{"name", "a"}}},
                      {"storeRef", {{"name", "s"}}},
                      {"copyStoreRef", {{"name", "far"}}}};
    api_.Put(resources::kEtcdBackups, backup);
    SetCopy("Completed");
  }
  void PutStore(const std::string& name) {
    Json store = kube::MakeObject(resources::kEtcdBackupStores, {"default", name});
    store["spec"]["s3"] = {{"bucket", "bucket-" + name}, {"region", "eu-west-1"}};
    api_.Put(resources::kEtcdBackupStores, store);
  }
  void SetCopy(const std::string& phase) {
    api_.Mutate(resources::kEtcdBackups, {"default", "b"}, [&](Json& object) {
      object["status"] = {
          {"phase", "Completed"}, {"location", "a/b"}, {"copy", {{"phase", phase}}}};
    });
  }
  plan::RestoreSource Find() {
    api::RestoreSpec named;
    named.backup_ref = api::LocalRef{"b"};
    const auto found = FindRestoreSource(named, "default", reader_);
    EXPECT_TRUE(found.ok()) << found.error().message;
    return *found;
  }

  sim::Clock clock_;
  sim::KubeApi api_{clock_, 1};
  kube::Client reader_{api_, clock_, {}};
};

TEST_F(RestoreSourceTest, TheFirstStoreComesFirst) {
  const plan::RestoreSource source = Find();
  EXPECT_EQ(source.store_name, "s");
  EXPECT_EQ(source.copy_store, "far");
  EXPECT_EQ(source.note, "");
  api_.Remove(resources::kEtcdBackupStores, {"default", "far"});
  EXPECT_EQ(Find().copy_store, "");
}

TEST_F(RestoreSourceTest, ACopyReplacesAStoreThatIsGone) {
  api_.Remove(resources::kEtcdBackupStores, {"default", "s"});
  const plan::RestoreSource source = Find();
  EXPECT_EQ(source.problem, "");
  EXPECT_EQ(source.store_name, "far");
  EXPECT_EQ(source.path, "a/b");
  EXPECT_EQ(source.note,
            "the backup comes from its copy in EtcdBackupStore far, because EtcdBackupStore s "
            "cannot be used");
  SetCopy("Running");
  EXPECT_EQ(Find().problem,
            "backup store s does not exist in namespace default; create it or choose another one");
}

}  // namespace
}  // namespace quorate::op::observe
