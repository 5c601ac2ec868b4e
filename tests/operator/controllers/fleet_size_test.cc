// What many clusters and backups cost the API server.
#include <gmock/gmock.h>

#include "operator/controllers/backup/archive_controller.h"
#include "operator/controllers/backup/archive_pod.h"
#include "operator/controllers/backup/archive_summary.h"
#include "operator/controllers/backup/backup_index.h"
#include "operator/controllers/backup/reconcile_throttle.h"
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::minutes;
using ::testing::HasSubstr;

class FleetSizeTest : public BackupTest {
 protected:
  api::EtcdCluster Cluster() {
    return *api::FromJson<api::EtcdCluster>(api_.Peek(resources::kEtcdClusters, {"default", "a"}));
  }
};

// Every report used to be written to the pod, and again to the status of its cluster.
TEST_F(FleetSizeTest, AnArchiveThatHasNothingNewCostsNoWrite) {
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& cluster) {
    cluster["spec"]["archive"] = {{"storeRef", {{"name", "s"}}}};
  });
  std::string problem;
  backup::ArchiveController archives(
      Context{client_, client_, clock_, events_, "registry/quorate"}, [&](const std::string&) {
        return Json{{"clusterId", "abc"},
                    {"revision", 9},
                    {"firstRevision", 5},
                    {"completeUntil", kube::FormatTime(clock_.WallNow())},
                    {"problem", problem}}
            .dump();
      });
  const auto look = [&] { ASSERT_TRUE(archives.Reconcile({"default", "a"}).ok()); };
  look();
  api_.Mutate(resources::kPods, {"default", "a-archive"}, [](Json& pod) {
    pod["status"] = {{"phase", "Running"}, {"podIP", "10.0.0.7"}};
  });
  const std::size_t before = api_.writes().size();
  for (int i = 0; i < 30; ++i) {
    clock_.Advance(minutes(1));
    look();
  }
  EXPECT_LE(api_.writes().size() - before, 4U);
  const auto written = [&] {
    return kube::Annotation(api_.Peek(resources::kPods, {"default", "a-archive"}),
                            backup::kAnnotationArchive);
  };
  problem = "the store is full";
  clock_.Advance(minutes(1));
  look();
  EXPECT_THAT(written(), HasSubstr(problem)) << "a significant change is written at once";

  clock_.Advance(minutes(1));
  look();
  Json pod = api_.Peek(resources::kPods, {"default", "a-archive"});
  archives.reports().ApplyNewest(pod);
  EXPECT_EQ(kube::Annotation(pod, backup::kAnnotationArchiveAsked),
            kube::FormatTime(clock_.WallNow()));
}

TEST_F(FleetSizeTest, TheStatusFollowsAnArchiveEveryTenMinutes) {
  api::LastBackupStatus written;
  written.first_recoverable_time = api::Time(hours(1));
  written.latest_recoverable_time = api::Time(hours(5));
  written.archived_revision = 40;
  const auto after = [&](minutes later, std::int64_t revision) {
    api::LastBackupStatus present = written;
    present.latest_recoverable_time = api::Time(hours(5) + later);
    present.archived_revision = revision;
    backup::KeepRecentStatus(written, present);
    return present.latest_recoverable_time == written.latest_recoverable_time;
  };
  EXPECT_TRUE(after(minutes(9), 50));
  EXPECT_FALSE(after(minutes(10), 50));
  EXPECT_FALSE(after(minutes(9), 30)) << "the cluster went back";
}

// A node's clock was a day ahead for a while, and the archive's times with it.
TEST_F(FleetSizeTest, AnArchiveFromTheFutureIsNotLateAndHidesNoProblem) {
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& cluster) {
    cluster["spec"]["archive"] = {{"storeRef", {{"name", "s"}}}};
  });
  const auto now = std::chrono::floor<std::chrono::seconds>(clock_.WallNow());
  const auto summary = [&](const std::string& problem) {
    const Json answer{{"clusterId", "abc"},
                      {"revision", 9},
                      {"completeUntil", kube::FormatTime(now + hours(24))},
                      {"problem", problem}};
    Json pod;
    pod["metadata"]["annotations"][backup::kAnnotationArchive] = answer.dump();
    api::EtcdBackup full;
    full.spec.store_ref.name = "s";
    full.status.phase = api::BackupPhase::kCompleted;
    full.status.cluster_uid = cluster_uid_;
    full.status.cluster_id = "abc";
    full.status.revision = 5;
    full.status.completion_time = now - hours(2);
    return backup::SummarizeArchive(Cluster(), &pod, {full}, now);
  };
  EXPECT_EQ(summary("").problem, "");
  EXPECT_EQ(summary("").latest, now);
  EXPECT_THAT(summary("AccessDenied").problem, HasSubstr("AccessDenied"));
}

TEST_F(FleetSizeTest, TheIndexFollowsEveryChangeOfABackup) {
  backup::BackupIndex index(client_);
  const auto names = [&](const std::string& cluster) {
    std::string all;
    const auto backups = index.OfCluster({"default", cluster});
    for (const api::EtcdBackup& backup : *backups) {
      all += backup.meta.name + ":" + std::string(api::Word(backup.status.phase)) + " ";
    }
    return all;
  };
  PutBackup("one");
  PutBackup("two");
  EXPECT_EQ(names("a"), "one:Pending two:Pending ");
  EXPECT_EQ(names("b"), "");
  Complete("two");
  api_.Remove(resources::kEtcdBackups, {"default", "one"});
  EXPECT_EQ(names("a"), "two:Completed ");
}

TEST_F(FleetSizeTest, OnlyLongReconcilesAreThrottled) {
  backup::ReconcileThrottle throttle(clock_);
  const ObjectRef ref{"default", "n"};
  { const backup::ReconcileThrottle::Timer timer(throttle, ref); }
  EXPECT_FALSE(throttle.RemainingDelay(ref));
  {
    const backup::ReconcileThrottle::Timer timer(throttle, ref);
    clock_.Advance(milliseconds(100));
  }
  EXPECT_EQ(throttle.RemainingDelay(ref), milliseconds(2000));
  clock_.Advance(milliseconds(2000));
  EXPECT_FALSE(throttle.RemainingDelay(ref));
}

TEST_F(FleetSizeTest, AFinishedBackupOfLastWeekCostsNoRequest) {
  PutBackup("old");
  Complete("old");
  clock_.Advance(hours(24 * 7));
  class Cache final : public kube::Reader {
   public:
    explicit Cache(sim::KubeApi& api) : objects_(api) {}
    Result<Json> Get(const kube::Resource& resource, const ObjectRef& ref) override {
      return objects_.Peek(resource, ref);
    }
    Result<std::vector<kube::ObjectPtr>> List(const kube::Resource& /*resource*/,
                                              std::string_view /*ns*/,
                                              std::string_view /*selector*/) override {
      return std::vector<kube::ObjectPtr>();
    }

   private:
    sim::KubeApi& objects_;
  } cache(api_);
  backup::BackupController controller(Context{client_, cache, clock_, events_, "registry/quorate"});
  const std::size_t before = api_.reads();
  EXPECT_TRUE(controller.Reconcile({"default", "old"}).ok());
  EXPECT_EQ(api_.reads(), before);
}

}  // namespace
}  // namespace quorate::op::controllers
