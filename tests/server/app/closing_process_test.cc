// Three real members are closed to writes, backed up and reopened while a client keeps writing.
#include <gmock/gmock.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <random>
#include <thread>

#include "backup/contract/closing.h"
#include "foundation/base/bytes.h"
#include "foundation/base/closed_alarm.h"
#include "foundation/etcdclient/snapshot.h"
#include "tests/peers/faulty_proxy.h"
#include "tests/peers/minio.h"
#include "tests/server/app/members.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;
using testing::Not;
using Words = std::vector<std::string>;

constexpr const char* kClosedText = "this cluster is closed to writes";

class ClosingTest : public testing::Test {
 protected:
  void StartCluster(const Words& flags = {}) {
    for (const std::string& name : names_) members_.Start(name, names_, flags);
    for (const std::string& name : names_)
      ASSERT_TRUE(members_.AwaitHealthy(name)) << members_.Log(name);
    client_ = members_.Connect(names_);
  }
  void StartWriter() {
    writer_ = std::jthread([this](const std::stop_token& stop) {
      const auto client = members_.Connect(names_);
      etcdserverpb::PutRequest put;
      put.set_key("busy");
      while (!stop.stop_requested()) {
        const auto response = client->Put(put);
        if (response.ok()) {
          acknowledged_ = response->header().revision();
        } else if (response.error().message.find(kClosedText) != std::string::npos) {
          EXPECT_EQ(response.error().code, Code::kUnavailable);
          ++refusals_;
        }
      }
    });
    ASSERT_TRUE(WaitFor([&] { return acknowledged_ > 20; }));
  }
  std::int64_t Raise(std::uint64_t member = kClosedAlarmMember) {
    etcdserverpb::AlarmRequest request;
    request.set_action(etcdserverpb::AlarmRequest::ACTIVATE);
    request.set_memberid(member);
    request.set_alarm(etcdserverpb::CORRUPT);
    return client_->Call<etcdserverpb::AlarmResponse>(etcdclient::kAlarm, request)
        ->header()
        .revision();
  }
  LeaseId PutLeased(const std::string& key, seconds ttl) {
    etcdserverpb::PutRequest put;
    put.set_key(key);
    put.set_value("v");
    put.set_lease(client_->LeaseGrant(ttl)->id());
    EXPECT_TRUE(client_->Put(put).ok());
    return LeaseId{put.lease()};
  }
  Words CtlLine(Words words, const std::string& member = "a") const {
    if (words[0] == "backup") {
      words.push_back("--store=dir://" + store_);
      if (words[1] == "save" || words[1] == "archive")
        words.insert(words.end(),
                     {"--cluster-namespace=ns", "--cluster-name=db", "--cluster-uid=u"});
    }
    words.insert(words.begin(),
                 {Program("quoratectl"), "--endpoints=" + members_.Endpoint(member)});
    return words;
  }
  std::string Ctl(const Words& words, const std::map<std::string, std::string>& variables = {}) {
    const CommandResult result = RunCommand(CtlLine(words), "", variables);
    return result.out + result.err;
  }
  std::string RecordClosing(const std::string& handover = "", const std::string& backup = "") {
    const auto header = client_->AlarmList()->header();
    const backup_contract::Closing closing{ToHex(header.cluster_id()), "initial", header.revision(),
                                           "2027-01-01T00:00:00Z",     handover,  backup};
    return Ctl({"backup", "close", "ns/db/u"}, {{"QUORATE_CLOSING", FormatClosing(closing)}});
  }
  void ExpectClosedAndHealthy(const std::string& name, std::int64_t revision) {
    const auto client = members_.Connect({name});
    EXPECT_THAT(Put(*client, "k", "v"), HasSubstr(kClosedText));
    const auto status = client->StatusOf(members_.Endpoint(name)).value();
    EXPECT_EQ(status.header().revision(), revision);
    EXPECT_THAT(status.errors(), testing::ElementsAre("memberID:12649965 alarm:CLOSED "));
    EXPECT_THAT(
        members_.Http(name, "/quorate/status"),
        testing::AllOf(HasSubstr(R"("member":"c105ed")"), HasSubstr(R"("alarm":"CLOSED")")));
    EXPECT_THAT(members_.Http(name, "/health"), HasSubstr(R"("health":"true")"));
    EXPECT_EQ(members_.Http(name, "/readyz"), "ok\n");
    EXPECT_THAT(members_.Metrics(name), Not(HasSubstr("CORRUPT")));
  }

  const Words names_ = {"a", "b", "c"};
  Members members_{{"a", "b", "c", "d"}};
  ScratchDirectory scratch_;
  const std::string store_ = scratch_.path() + "/store";
  std::unique_ptr<etcdclient::Client> client_;
  std::atomic<std::int64_t> acknowledged_ = 0;
  std::atomic<int> refusals_ = 0;
  std::jthread writer_;
};

TEST_F(ClosingTest, WritesEndAtOneRevisionAndStayEndedAcrossRestarts) {
  StartCluster();
  StartWriter();
  const std::int64_t closed = Raise();
  ASSERT_TRUE(WaitFor([&] { return refusals_ > 0; }));
  EXPECT_EQ(acknowledged_, closed);
  EXPECT_EQ(Ctl({"alarm", "list"}) + Ctl({"alarm", "disarm"}), "");
  EXPECT_THAT(Ctl({"role", "add", "r"}), HasSubstr(kClosedText));
  EXPECT_THAT(Ctl({"put", "k", "v"}),
              testing::AllOf(HasSubstr(kClosedText), Not(HasSubstr("may or may not"))));
  EXPECT_EQ(Ctl({"role", "list"}), "");
  members_.Terminate("a");
  members_.Kill("b");
  members_.Kill("c");
  StartCluster();
  for (const std::string& name : names_) ExpectClosedAndHealthy(name, closed);
  EXPECT_EQ(Ctl({"alarm", "reopen"}), "Cluster reopened\n");
  EXPECT_TRUE(WaitFor([&] { return acknowledged_ > closed; }));
  EXPECT_EQ(Ctl({"alarm", "reopen"}), "The cluster is not closed\n");
}

TEST_F(ClosingTest, LeasesAndCompactionsWaitQuietlyForTheReopening) {
  StartCluster({"--auto-compaction-retention=1s", "--corrupt-check-time=1s"});
  StartWriter();
  PutLeased("abandoned", seconds(3));
  const LeaseId overdue = PutLeased("overdue", seconds(3));
  const LeaseId renewed = PutLeased("renewed", seconds(3));
  const LeaseId timer = PutLeased("timer", seconds(6));
  const std::int64_t closed = Raise();
  const auto renew = [&](LeaseId lease) { return client_->LeaseKeepAlive(lease)->ttl() == 3; };
  ASSERT_TRUE(WaitFor(
      [&] { return renew(renewed) && client_->LeaseTimeToLive(timer, false)->ttl() == 0; }));
  for (const std::string& name : names_) {
    ExpectClosedAndHealthy(name, closed);
    const std::string log = members_.Log(name);
    EXPECT_EQ(log.find(kClosedText), log.rfind(kClosedText));  // one compaction may be in flight
  }
  EXPECT_TRUE(renew(overdue) && renew(renewed));
  Ctl({"alarm", "reopen"});
  EXPECT_TRUE(WaitFor(
      [&] { return renew(overdue) && renew(renewed) && !client_->Get("abandoned")->has_value(); }));
  EXPECT_EQ(Get(*client_, "overdue") + Get(*client_, "renewed"), "vv");
}

TEST_F(ClosingTest, RealCorruptionStillShowsAndIsDisarmedByItself) {
  StartCluster();
  Raise();
  Raise(7);
  EXPECT_THAT(Ctl({"put", "k", "v"}), HasSubstr("corrupt cluster"));
  EXPECT_THAT(members_.Http("a", "/health"), HasSubstr("ALARM CORRUPT"));
  EXPECT_EQ(Ctl({"alarm", "disarm"}), "memberID:7 alarm:CORRUPT \n");
  ExpectClosedAndHealthy("a", 1);
}

TEST_F(ClosingTest, AReadOnlyClusterCanBeClosedAndReopened) {
  StartCluster({"--quorate-read-only"});
  EXPECT_EQ(Raise(), 1);
  EXPECT_EQ(Ctl({"alarm", "reopen"}), "Cluster reopened\n");
}

TEST_F(ClosingTest, OnlyRootClosesAndReopensAndOthersCanStillLogIn) {
  StartCluster({"--bcrypt-cost=4"});
  Ctl({"user", "add", "root:pw"});
  Ctl({"user", "add", "app:pw"});
  Ctl({"auth", "enable"});
  EXPECT_THAT(Ctl({"backup", "save", "--user=app:pw"}, {{"QUORATE_FINAL", "true"}}),
              HasSubstr("ClusterAccessDenied"));
  EXPECT_EQ(Ctl({"put", "k", "v", "--user=root:pw"}), "OK\n");
  EXPECT_THAT(Ctl({"backup", "save", "--user=root:pw"}, {{"QUORATE_FINAL", "true"}}),
              HasSubstr("Backup saved"));
  EXPECT_EQ(Ctl({"get", "k", "--user=root:pw"}), "k\nv\n");
  EXPECT_THAT(Ctl({"user", "add", "late:pw", "--user=root:pw"}), HasSubstr(kClosedText));
  EXPECT_THAT(Ctl({"user", "delete", "app", "--user=root:pw"}), HasSubstr(kClosedText));
  EXPECT_THAT(Ctl({"alarm", "reopen", "--user=app:pw"}), HasSubstr("permission denied"));
  EXPECT_EQ(Ctl({"alarm", "reopen", "--user=root:pw"}), "Cluster reopened\n");
}

TEST_F(ClosingTest, AJoiningMemberGetsTheAlarmAndAClientsSnapshotDoesNot) {
  StartCluster(
      {"--snapshot-count=10", "--snapshot-catchup-entries=5", "--strict-reconfig-check=false"});
  StartWriter();
  const std::int64_t closed = Raise();
  ASSERT_TRUE(WaitFor([&] { return refusals_ > 50; }));
  ASSERT_TRUE(WaitFor([&] { return client_->MemberAdd({members_.PeerUrl("d")}, false).ok(); }));
  members_.Start("d", {"a", "b", "c", "d"}, {"--initial-cluster-state=existing"});
  ASSERT_TRUE(members_.AwaitHealthy("d"));
  ExpectClosedAndHealthy("d", closed);

  const auto snapshot_has_alarm = [&](std::uint64_t member) {
    std::string file;
    const auto receive = [&](std::string_view chunk, std::uint64_t) {
      file += chunk;
      return Status();
    };
    EXPECT_TRUE(etcdclient::FetchSnapshot(*client_, members_.Endpoint("a"), receive).ok());
    etcdserverpb::AlarmMember row;
    row.set_memberid(member);
    row.set_alarm(etcdserverpb::CORRUPT);
    return file.find(row.SerializeAsString()) != std::string::npos;
  };
  Raise(kClosedAlarmMember + 1);
  EXPECT_TRUE(WaitFor([&] { return snapshot_has_alarm(kClosedAlarmMember + 1); }));
  EXPECT_FALSE(snapshot_has_alarm(kClosedAlarmMember));
}

TEST_F(ClosingTest, AFinalBackupThatCannotSucceedLeavesTheClusterOpen) {
  StartCluster();
  std::ofstream(store_) << "not a directory";
  EXPECT_THAT(Ctl({"backup", "save"}, {{"QUORATE_FINAL", "true"}}), HasSubstr("Error"));
  std::filesystem::remove(store_);
  Ctl({"backup", "handover", "ns/db", "x", "--withdraw"});
  EXPECT_THAT(Ctl({"backup", "save"}, {{"QUORATE_FINAL", "true"}, {"QUORATE_HANDOVER", "x"}}),
              HasSubstr("has been used before"));
  EXPECT_EQ(Put(*client_, "k", "v"), "");
}

// An ordinary backup retries a part of its upload for two minutes.
TEST_F(ClosingTest, AFinalBackupProbesItsBucketAndGivesUpSoonIfTheUploadFails) {
  ASSERT_FALSE(Part("minio").empty()) << kNoMinio;
  MinioServer minio(Part("minio"));
  StartCluster();
  std::mt19937 random(std::random_device{}());  // any bytes that do not compress
  std::string value(std::size_t{1} << 20U, 0);
  for (int i = 0; i < 20; ++i) {
    for (char& byte : value) byte = static_cast<char>(random());
    ASSERT_EQ(Put(*client_, "large", value), "");
  }
  ASSERT_TRUE(minio.AwaitReady()) << minio.Log();
  const auto save_refusing = [&](const std::string& request) {
    const FaultyProxy proxy(minio.endpoint(), [&](int, const std::string& head) {
      const bool refuses = head.find(request) != std::string::npos;
      return FaultyProxy::Fault{refuses ? FaultyProxy::Kind::kRefuse : FaultyProxy::Kind::kNone};
    });
    Words line = CtlLine({"backup", "save"});
    line.insert(line.end(), {"--store=s3://backups", "--s3-endpoint=" + proxy.endpoint()});
    const CommandResult result = RunCommand(line, "",
                                            {{"QUORATE_FINAL", "true"},
                                             {"QUORATE_HANDOVER", "x"},
                                             {"AWS_ACCESS_KEY_ID", MinioServer::kAccessKey},
                                             {"AWS_SECRET_ACCESS_KEY", MinioServer::kSecretKey}});
    return result.exit == 0 ? "" : "failed: " + result.err;  // a slow success prints its progress
  };
  EXPECT_THAT(save_refusing("PUT /"), HasSubstr("StoreUnreachable"));
  EXPECT_EQ(Put(*client_, "k", "v"), "");
  const auto begin = std::chrono::steady_clock::now();
  EXPECT_THAT(save_refusing("partNumber=2"), HasSubstr("StoreUnreachable"));
  EXPECT_LT(std::chrono::steady_clock::now() - begin, seconds(60));
  EXPECT_THAT(Put(*client_, "k", "v"), HasSubstr(kClosedText));
  EXPECT_EQ(save_refusing("no request"), "");
}

TEST_F(ClosingTest, AMoveCarriesEveryAcknowledgedWriteAndTheLeasesAndRoles) {
  StartCluster();
  const LeaseId lease = PutLeased("leased", seconds(600));
  Ctl({"role", "add", "r"});
  StartWriter();
  ChildProcess restore(CtlLine({"backup", "restore", "ns/db", "--newest", "--name=d",
                                "--data-dir=" + members_.DataDirectory("d"),
                                "--initial-cluster=d=" + members_.PeerUrl("d"),
                                "--initial-advertise-peer-urls=" + members_.PeerUrl("d")}),
                       scratch_.path() + "/restore.log",
                       {{"QUORATE_HANDOVER", "x"},
                        {"QUORATE_NEW_CLUSTER", "new/db"},
                        {"QUORATE_NEW_CLUSTER_UID", "v"}});
  const std::string saved =
      Ctl({"backup", "save"}, {{"QUORATE_FINAL", "true"}, {"QUORATE_HANDOVER", "x"}});
  ASSERT_TRUE(WaitFor([&] { return refusals_ > 0; })) << saved;
  ASSERT_THAT(saved, HasSubstr("Revision " + std::to_string(acknowledged_) + ","));
  const std::size_t begin = saved.find("ns/db/u/");
  const std::string backup = saved.substr(begin, saved.find('\n') - begin);
  EXPECT_THAT(Ctl({"backup", "verify", backup}), HasSubstr("is good"));
  ASSERT_THAT(RecordClosing("x", backup), HasSubstr("Closed "));
  ASSERT_EQ(restore.Wait(), 0) << std::ifstream(scratch_.path() + "/restore.log").rdbuf();
  EXPECT_THAT(Ctl({"backup", "handover", "ns/db", "x"}), HasSubstr("Taken by new/db/v"));

  members_.Start("d", {"d"});
  ASSERT_TRUE(members_.AwaitHealthy("d")) << members_.Log("d");
  const auto target = members_.Connect({"d"});
  EXPECT_EQ(target->AlarmList()->header().revision(), acknowledged_);
  EXPECT_EQ(target->LeaseKeepAlive(lease)->ttl(), 600);
  EXPECT_EQ(RunCommand(CtlLine({"role", "list"}, "d")).out, "r\n");
  EXPECT_EQ(Put(*target, "k", "v"), "");
}

TEST_F(ClosingTest, TheArchiverStoresTheLastWritesWithoutWaitingForItsInterval) {
  StartCluster();
  Ctl({"backup", "save"});
  const ChildProcess archiver(CtlLine({"backup", "archive", "--interval=10m"}),
                              scratch_.path() + "/archive.log");
  ASSERT_TRUE(WaitFor([&] { return std::filesystem::exists(store_ + "/ns/db/u/archive"); }));
  StartWriter();
  const std::string closed = std::to_string(Raise());
  EXPECT_THAT(RecordClosing(), HasSubstr("at revision " + closed));
  EXPECT_THAT(Ctl({"backup", "verify", "ns/db", "--newest"}),
              HasSubstr("up to revision " + closed));
}

}  // namespace
}  // namespace quorate::test
