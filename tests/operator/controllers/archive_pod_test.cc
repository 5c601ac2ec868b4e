// When the archive pod is replaced, and how it and the backup pods learn about timelines.
#include "operator/controllers/backup/archive_controller.h"
#include "operator/model/timeline.h"
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

class ArchiveReplacementTest : public BackupTest {
 protected:
  void SetUp() override {
    BackupTest::SetUp();
    ChangeCluster([](Json& cluster) { cluster["spec"]["archive"]["storeRef"]["name"] = "s"; });
    first_ = Settle();
    ASSERT_NE(first_, "");
  }
  void ChangeCluster(const std::function<void(Json&)>& change) {
    api_.Mutate(resources::kEtcdClusters, {"default", "a"}, change);
  }
  void RotateSecret() {
    api_.Mutate(resources::kSecrets, {"default", "keys"},
                [](Json& secret) { secret["data"]["AWS_SECRET_ACCESS_KEY"] = "bmV3"; });
  }
  // Returns the UID of the archive pod.
  std::string Settle() {
    Run(stores_, "s");
    Run(archives_, "a");
    return kube::Uid(api_.Peek(resources::kPods, {"default", "a-archive"}));
  }
  std::string TimelinesIn(const std::string& name) {
    const Json pod = api_.Peek(resources::kPods, {"default", name});
    for (const Json& variable : pod["spec"]["containers"][0]["env"]) {
      if (variable["name"] == backup_contract::kTimelinesVariable) return variable["value"];
    }
    return "";
  }
  void ExpectNewPod() {
    const std::string uid = Settle();
    EXPECT_NE(uid, "");
    EXPECT_NE(uid, first_);
    EXPECT_EQ(Settle(), uid);
  }

  backup::ArchiveController archives_{
      Context{client_, client_, clock_, events_, "registry/quorate"}};
  std::string first_;
};

// The status had the end of a current archive only to within ten minutes.
TEST(ArchiveReportsTest, TheWindowKeepsItsLastEndWhenThePodIsGone) {
  const api::Time begin{std::chrono::hours(1)};
  const api::Time end = begin + std::chrono::minutes(9);
  backup::ArchiveReports reports;
  backup::ArchiveSummary reported{
      .first = begin, .latest = end, .revision = 150, .is_reported = true};
  reports.KeepWindow({}, end, reported);
  backup::ArchiveSummary of_status{.first = begin, .latest = begin, .revision = 99};
  reports.KeepWindow({}, end, of_status);
  EXPECT_EQ(of_status.latest, end);
  EXPECT_EQ(of_status.revision, 150);
  reported.latest = begin;  // the archiver has found damage
  reports.KeepWindow({}, end, reported);
  EXPECT_EQ(reported.latest, begin);
}

TEST_F(ArchiveReplacementTest, ARotatedSecretReachesThePod) {
  EXPECT_EQ(Settle(), first_);
  RotateSecret();
  ExpectNewPod();
}

TEST_F(ArchiveReplacementTest, ThePodOfAClusterWithoutMembersIsNotReplaced) {
  ChangeCluster([](Json& cluster) { cluster["status"]["plan"]["operation"] = "Bootstrap"; });
  RotateSecret();
  EXPECT_EQ(Settle(), first_);
}

TEST_F(ArchiveReplacementTest, ANewTimelineReachesTheArchiveAndTheBackups) {
  EXPECT_EQ(TimelinesIn("a-archive"), "");
  const std::string timelines = backup_contract::FormatTimelines(
      {{.id = "t2", .cause = backup_contract::kCauseRestore, .start = "2026-01-01T00:00:00Z"}});
  ChangeCluster([&](Json& cluster) {
    cluster["metadata"]["annotations"]["quorate.dev/timelines"] = timelines;
  });
  ExpectNewPod();
  EXPECT_EQ(TimelinesIn("a-archive"), timelines);
  PutBackup("b");
  Run(backups_, "b");
  EXPECT_EQ(TimelinesIn("b-1"), timelines);
  EndPod("b-1", true, kDone);
  Run(backups_, "b");
  EXPECT_EQ(Of("b", "timeline"), "t2") << "although quoratectl 0.2.0 reports none";
}

TEST_F(ArchiveReplacementTest, AnArchiverThatExitsBesideASidecarIsReplaced) {
  api_.Mutate(resources::kPods, {"default", "a-archive"}, [](Json& pod) {
    pod["status"] = Json::parse(R"({"phase":"Running","containerStatuses":[
        {"name":"proxy","state":{"running":{}}},
        {"name":"archive","state":{"terminated":{"exitCode":1,"message":"no access"}}}]})");
  });
  clock_.Advance(std::chrono::minutes(1));
  ExpectNewPod();
  EXPECT_NE(NotesOf("ArchiveFailed").find("no access"), std::string::npos);
}

TEST_F(ArchiveReplacementTest, APodThatWasRecreatedWithoutItsOwnerIsReplaced) {
  api_.Mutate(resources::kPods, {"default", "a-archive"},
              [](Json& pod) { pod["metadata"].erase("ownerReferences"); });
  ExpectNewPod();
}

}  // namespace
}  // namespace quorate::op::controllers
