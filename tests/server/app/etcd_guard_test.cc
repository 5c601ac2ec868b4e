#include "server/app/etcd_guard.h"

#include <gmock/gmock.h>

#include <limits>
#include <string>

#include "server/wal/reader.h"
#include "server/wal/writer.h"
#include "tests/sim/disk.h"

namespace quorate::server::app {
namespace {

using testing::HasSubstr;

// The member `a` of a cluster with `b`, as an operator starts it.
class EtcdGuardTest : public testing::Test {
 protected:
  EtcdGuardTest() {
    options_.name = "a";
    options_.data_dir = "/d";
    options_.wal_dir = "/d/member/wal";
    options_.initial_cluster = "a=http://127.0.0.1:1,b=http://127.0.0.1:2";
    options_.initial_cluster_existing = true;
    options_.initial_advertise_peer_urls = {"http://127.0.0.1:1"};
    options_.forbid_bootstrap = true;
    options_.expected_cluster_id = ClusterId{7};
  }

  void WriteLog(ClusterId cluster) {
    EXPECT_TRUE(disk_.MakeDirectories("/d/member").ok());
    auto writer = wal::Writer::Create(disk_, options_.wal_dir, {MemberId{1}, cluster},
                                      {.segment_bytes = 16384, .fill_step_bytes = 4096});
    ASSERT_TRUE(writer.ok()) << writer.error().message;
    std::vector<raft::Entry> entries;
    for (std::uint64_t index = 1; index <= 3; ++index) {
      entries.push_back(
          {raft::EntryType::kNormal, Term{2}, LogIndex{index}, raft::Payload(std::string("x"))});
    }
    const raft::HardState state{Term{2}, MemberId{1}, LogIndex{1}};
    (*writer)->Append(entries, &state);
    ASSERT_TRUE((*writer)->Sync().ok());
  }
  LogIndex Committed() {
    const auto marks = wal::ValidSnapshots(disk_, options_.wal_dir);
    return wal::Replay(disk_, options_.wal_dir, marks->back())->hard_state.commit;
  }
  // client_urls: of `a`, as `b` knows it.
  guard::ExitReason Check(std::vector<std::string> client_urls = {}) {
    const boot::AskMembers ask = [&](const boot::MembersQuestion& question,
                                     const boot::TakeAnswer& take) {
      const boot::RemoteCluster answer{
          ClusterId{7},
          {{.id = MemberId{1}, .peer_urls = {"http://127.0.0.1:1"}, .client_urls = client_urls},
           {.id = MemberId{2}, .peer_urls = {"http://127.0.0.1:2"}}}};
      for (const std::string& url : question.peer_urls) {
        if (take(url, answer)) return;
      }
    };
    return CheckBeforeEtcd(options_, disk_, ask).value_or(guard::ExitReason{});
  }

  config::Options options_;
  sim::Disk disk_{1};
};

TEST_F(EtcdGuardTest, ANewMemberMayJoinTheExpectedCluster) {
  EXPECT_EQ(Check().code, ExitCode::kOk);
  EXPECT_FALSE(io::Exists(disk_, "/d/member").value()) << "nothing is written for etcd";
  options_.expected_cluster_id = ClusterId{8};
  EXPECT_EQ(Check().code, ExitCode::kWrongIdentity);
}

TEST_F(EtcdGuardTest, AMemberThatLostItsDataDoesNotStartEmpty) {
  const guard::ExitReason ending = Check({"http://127.0.0.1:3"});
  EXPECT_EQ(ending.code, ExitCode::kDataUnusable);
  EXPECT_THAT(ending.message, HasSubstr("its data is lost"));
}

TEST_F(EtcdGuardTest, DataMustBeEtcdsOwnAndOfTheExpectedCluster) {
  WriteLog(ClusterId{7});
  EXPECT_EQ(Check({"http://127.0.0.1:3"}).code, ExitCode::kOk);
  EXPECT_EQ(Committed(), LogIndex{1}) << "nothing is changed";
  options_.expected_cluster_id = ClusterId{8};
  EXPECT_EQ(Check().code, ExitCode::kWrongIdentity);
  ASSERT_TRUE(disk_.MakeDirectories("/d/member/store").ok());
  EXPECT_THAT(Check().message, HasSubstr("holds the data of a Quorate member"));
}

// etcd's --force-new-cluster drops what is not known to be committed.
TEST_F(EtcdGuardTest, ForcingANewClusterKeepsTheWholeLog) {
  WriteLog(ClusterId{7});
  options_.force_new_cluster = true;
  EXPECT_EQ(Check().code, ExitCode::kOk);
  EXPECT_EQ(Committed(), LogIndex{3});
  EXPECT_EQ(Check().code, ExitCode::kOk) << "again, after a restart";
}

}  // namespace
}  // namespace quorate::server::app
