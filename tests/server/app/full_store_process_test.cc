// A full database, as a user sees it: etcd's runbook (compact, defragment, disarm, resume writing)
// must work repeatedly.
#include <gmock/gmock.h>
#include <sys/mount.h>

#include <cstring>
#include <filesystem>
#include <future>
#include <random>

#include "foundation/http/http_client.h"
#include "foundation/net/endpoint.h"
#include "foundation/net/event_loop.h"
#include "tests/server/app/members.h"
#include "tests/support/user_namespace.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using testing::HasSubstr;

// An incompressible value.
std::string RandomValue(std::size_t bytes) {
  static std::mt19937_64 random(1);  // NOLINT: the same bytes each time
  std::string value(bytes, '\0');
  for (std::size_t i = 0; i < bytes; i += 8) {
    const std::uint64_t word = random();
    std::memcpy(value.data() + i, &word, std::min<std::size_t>(8, bytes - i));
  }
  return value;
}

Result<http::HttpResponse> Fetch(const std::string& endpoint, const std::string& path) {
  std::promise<Result<http::HttpResponse>> answer;  // until the loop has ended
  net::EventLoop loop("client");
  loop.Start();
  http::HttpClient http(loop, {});
  http.Fetch(net::ParseUrl(endpoint).value(), {"GET", path, {}, ""}, std::chrono::seconds(20),
             1 << 20, [&](Result<http::HttpResponse> got) { answer.set_value(std::move(got)); });
  return answer.get_future().get();
}

class FullStoreTest : public testing::Test {
 protected:
  void Start(const std::vector<std::string>& names, const std::vector<std::string>& flags) {
    names_ = names;
    flags_ = flags;
    for (const std::string& name : names) members_.Start(name, names, flags);
    for (const std::string& name : names) {
      ASSERT_TRUE(members_.AwaitHealthy(name)) << members_.Log(name);
    }
    client_ = members_.Connect(names);
  }
  void Restart(const std::string& name) {
    members_.Terminate(name);
    members_.Start(name, names_, flags_);
    ASSERT_TRUE(WaitFor([&] { return Get(*client_, "key0").size() > 6; })) << members_.Log(name);
  }
  // Overwrites eight keys until a write is refused, and returns the number of successful writes.
  int Fill(std::size_t value_bytes, int writes_max = 5000) {
    for (int i = 0; i < writes_max; ++i) {
      const std::string refused =
          Put(*client_, "key" + std::to_string(i % 8), RandomValue(value_bytes));
      if (refused.empty()) continue;
      EXPECT_THAT(refused, HasSubstr("database space exceeded"));
      return i;
    }
    ADD_FAILURE() << "never refused";
    return writes_max;
  }
  etcdserverpb::StatusResponse StatusOf(const std::string& name) {
    const auto status = client_->StatusOf(members_.Endpoint(name));
    EXPECT_TRUE(status.ok()) << status.error().message;
    return status.ok() ? *status : etcdserverpb::StatusResponse();
  }
  void FollowTheRunbook() {
    const auto now = client_->Range(Everything());
    ASSERT_TRUE(now.ok()) << now.error().message;
    const auto compacted = client_->Compact(Revision{now->header().revision()}, false);
    ASSERT_TRUE(compacted.ok()) << compacted.error().message;
    etcdclient::CallOptions patient;
    patient.timeout = std::chrono::seconds(30);
    for (const std::string& name : names_) {
      const auto done = client_->Defragment(members_.Endpoint(name), patient);
      ASSERT_TRUE(done.ok()) << done.error().message << members_.Log(name);
    }
    const auto disarmed = client_->AlarmDisarm(MemberId{}, etcdserverpb::NONE);
    ASSERT_TRUE(disarmed.ok()) << disarmed.error().message;
    EXPECT_EQ(Put(*client_, "after", "1"), "") << members_.Log(names_.front());
  }
  static etcdserverpb::RangeRequest Everything() {
    etcdserverpb::RangeRequest all;
    all.set_key(std::string(1, '\0'));
    all.set_range_end(std::string(1, '\0'));
    all.set_count_only(true);
    return all;
  }

  Members members_{{"a", "b", "c"}};
  std::vector<std::string> names_;
  std::vector<std::string> flags_;
  std::unique_ptr<etcdclient::Client> client_;
};

TEST_F(FullStoreTest, TakesWritesAgainAfterTheRunbookAndAfterARestart) {
  Start({"a"}, {"--quota-backend-bytes=16777216"});
  const int first = Fill(256 << 10);
  EXPECT_GT(first, 50);
  EXPECT_GT(StatusOf("a").dbsize(), 15 << 20);
  FollowTheRunbook();
  EXPECT_LT(StatusOf("a").dbsize(), 3 << 20);
  EXPECT_GT(Fill(256 << 10), 40);
  Restart("a");
  EXPECT_GT(StatusOf("a").dbsize(), 15 << 20) << "the size is counted again";
  FollowTheRunbook();
  EXPECT_GT(Fill(256 << 10), 40);
}

TEST_F(FullStoreTest, TakesWritesAgainInAClusterOfThreeWhoseMembersAgreeOnTheSize) {
  Start({"a", "b", "c"}, {"--quota-backend-bytes=8388608"});
  Fill(128 << 10);
  FollowTheRunbook();
  EXPECT_GT(Fill(128 << 10), 30);
  EXPECT_TRUE(WaitFor([&] {
    const auto a = StatusOf("a");
    return a.dbsize() > 7 << 20 && a.dbsize() == StatusOf("b").dbsize() &&
           a.dbsize() == StatusOf("c").dbsize() && a.dbsize() == a.dbsizeinuse();
  }));
}

// Regression: counting compressed bytes admitted 201 of these; etcd stops after 5.
TEST_F(FullStoreTest, TheQuotaCountsBytesAsTheyWereWritten) {
  Start({"a"}, {"--quota-backend-bytes=53248"});
  int taken = 0;
  while (taken < 50 && Put(*client_, "key" + std::to_string(taken), std::string(4096, 'v')).empty())
    ++taken;
  EXPECT_GE(taken, 4);
  EXPECT_LE(taken, 8);
}

TEST_F(FullStoreTest, TheReportedSizeMatchesTheSnapshotSize) {
  Start({"a"}, {});
  for (int i = 0; i < 60; ++i) {
    etcdserverpb::TxnRequest txn;
    for (std::size_t n = 0; n < 100; ++n) {
      auto* put = txn.add_success()->mutable_request_put();
      put->set_key("key" + std::to_string(i) + "/" + std::to_string(n));
      put->set_value(std::string(10 * n, 'v'));
    }
    ASSERT_TRUE(client_->Txn(txn).ok());
  }
  const auto stream = client_->Open(etcdclient::kSnapshot, {});
  ASSERT_TRUE(stream.ok()) << stream.error().message;
  ASSERT_TRUE((*stream)->Write(etcdserverpb::SnapshotRequest()).ok());
  double weight = 0;
  etcdserverpb::SnapshotResponse part;
  for (auto read = (*stream)->Next(part, std::chrono::seconds(20));
       read.ok() && *read == etcdclient::Stream::Read::kMessage;
       read = (*stream)->Next(part, std::chrono::seconds(20))) {
    weight += static_cast<double>(part.blob().size());
  }
  EXPECT_NEAR(static_cast<double>(StatusOf("a").dbsize()), weight, weight / 10);
}

// Leases count against the quota too.
TEST_F(FullStoreTest, ALeaseThatNoLongerFitsRaisesTheAlarm) {
  Start({"a"}, {"--quota-backend-bytes=1"});
  const auto granted = client_->LeaseGrant(std::chrono::seconds(60));
  ASSERT_FALSE(granted.ok());
  EXPECT_THAT(granted.error().message, HasSubstr("database space exceeded"));
  EXPECT_TRUE(WaitFor([&] {
    const auto alarms = client_->AlarmList();
    return alarms.ok() && alarms->alarms_size() == 1 &&
           alarms->alarms(0).alarm() == etcdserverpb::NOSPACE;
  })) << members_.Log("a");
  const auto health = Fetch(members_.Endpoint("a"), "/health");
  ASSERT_TRUE(health.ok()) << health.error().message;
  EXPECT_EQ(health->status, 503);
  EXPECT_THAT(health->body, HasSubstr("ALARM NOSPACE"));
}

TEST_F(FullStoreTest, AQuotaThatIsSwitchedOffIsShownAsInEtcd) {
  Start({"a"}, {"--quota-backend-bytes=-1"});
  EXPECT_EQ(StatusOf("a").dbsizequota(), -1);
  EXPECT_EQ(Put(*client_, "key", "v"), "");
}

// The volume fills up before the quota is reached. Deletion, compaction and defragmentation must
// work in the remaining space.
class FullVolumeTest : public FullStoreTest {
 protected:
  void SetUp() override {
    volume_ = members_.DataDirectory("a");
    std::filesystem::create_directories(volume_);
  }
  void TearDown() override {
    if (members_.Running("a")) members_.Terminate("a");
    umount2(volume_.c_str(), MNT_DETACH);
  }
  std::string volume_;
};

TEST_F(FullVolumeTest, TakesWritesAgainAfterTheRunbook) {
  if (mount("quorate", volume_.c_str(), "tmpfs", 0, "size=400m,mode=700") != 0) {
    return RerunInUserNamespace("mount a tmpfs");
  }
  Start({"a"}, {});
  for (int round = 0; round < 3 && !HasFatalFailure(); ++round) {
    SCOPED_TRACE(round);
    EXPECT_GT(Fill(256 << 10), 80);
    FollowTheRunbook();
    ASSERT_TRUE(members_.Running("a")) << members_.Log("a");
  }
}

}  // namespace
}  // namespace quorate::test
