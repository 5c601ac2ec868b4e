// Data written by each released format must open completely: a member's data directory, a snapshot
// and a backup store. When a format changes, add an archive of the previous one, written by the old
// programs, with its content in expected.json.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <ostream>

#include "foundation/base/bytes.h"
#include "foundation/etcdclient/client.h"
#include "tests/peers/process.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

namespace fs = std::filesystem;

struct Sample {
  std::string commit;
  std::int64_t compact_revision = 0;
  std::int64_t least_bytes = 0;  // of its database
};

void PrintTo(const Sample& sample, std::ostream* out) {
  *out << sample.commit;
}

class StoredTest : public testing::TestWithParam<Sample> {
 protected:
  void SetUp() override {
    const std::string archive =
        SourceRoot() + "/tests/samples/stored-" + GetParam().commit + ".tgz";
    const CommandResult unpacked =
        RunCommand({"/usr/bin/tar", "xzf", archive, "-C", scratch_.path()});
    ASSERT_EQ(unpacked.exit, 0) << unpacked.err;
    std::ifstream file(scratch_.path() + "/expected.json");
    expected_ = nlohmann::json::parse(file, nullptr, false);
    ASSERT_TRUE(expected_.is_object());
  }

  // Starts the member in `directory`, which was created for the sample's peer URL.
  void Start(const std::string& directory) {
    endpoint_ = "http://127.0.0.1:" + std::to_string(FreePort());
    member_ = std::make_unique<ChildProcess>(
        std::vector<std::string>{
            Program("quorate-server"), "--name=s1", "--data-dir=" + directory,
            "--listen-client-urls=" + endpoint_, "--advertise-client-urls=" + endpoint_,
            "--listen-peer-urls=http://127.0.0.1:" + std::to_string(FreePort()),
            std::string("--initial-advertise-peer-urls=") + kPeerUrl,
            std::string("--initial-cluster=s1=") + kPeerUrl},
        log_);
    etcdclient::Options options{.endpoints = {endpoint_}};
    if (expected_.contains("password")) {
      options.user = "root";
      options.password = Text("password");
    }
    const auto serves = [&] {
      auto client = etcdclient::MakeClient(options);
      if (!client.ok()) return false;
      client_ = std::move(*client);
      return client_->AlarmList().ok();
    };
    ASSERT_TRUE(WaitFor(serves, std::chrono::seconds(30))) << Log();
  }
  // Runs a quoratectl restore command, and starts the restored member.
  void RestoreAndStart(std::vector<std::string> command) {
    const std::string directory = scratch_.path() + "/restored";
    command.insert(command.begin(), Program("quoratectl"));
    command.insert(command.end(), {"--name=s1", "--data-dir=" + directory,
                                   std::string("--initial-advertise-peer-urls=") + kPeerUrl,
                                   std::string("--initial-cluster=s1=") + kPeerUrl});
    const CommandResult restored = RunCommand(command);
    ASSERT_EQ(restored.exit, 0) << restored.err;
    Start(directory);
  }
  std::int64_t Number(const char* name) const { return expected_.at(name).get<std::int64_t>(); }
  std::uint64_t Id(const char* name) const { return expected_.at(name).get<std::uint64_t>(); }
  std::string Text(const char* name) const { return expected_.at(name).get<std::string>(); }
  std::string Log() const {
    std::ifstream file(log_);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  void ExpectEveryKey() {
    const auto hash = client_->HashKv(endpoint_, Revision{Number("revision")});
    ASSERT_TRUE(hash.ok()) << hash.error().message;
    EXPECT_EQ(hash->hash(), Number("hash"));
    EXPECT_EQ(hash->compact_revision(), GetParam().compact_revision);
    etcdserverpb::RangeRequest all;
    all.set_key(std::string(1, '\0'));
    all.set_range_end(std::string(1, '\0'));
    all.set_count_only(true);
    const auto counted = client_->Range(all);
    ASSERT_TRUE(counted.ok()) << counted.error().message;
    EXPECT_EQ(counted->count(), Number("keys"));
    EXPECT_EQ(counted->header().revision(), Number("revision"));
    const auto leases = client_->LeaseLeases();
    ASSERT_TRUE(leases.ok() && leases->leases_size() == 1);
    EXPECT_EQ(ToHex(static_cast<std::uint64_t>(leases->leases(0).id())), Text("lease"));
    // The first release stored no size with the database, so it is counted at the start.
    const auto status = client_->StatusOf(endpoint_);
    ASSERT_TRUE(status.ok()) << status.error().message;
    EXPECT_GT(status->dbsize(), GetParam().least_bytes);
    EXPECT_LT(status->dbsize(), GetParam().least_bytes * 4);
    etcdserverpb::PutRequest put;
    put.set_key("written later");
    EXPECT_TRUE(client_->Put(put).ok());
  }

  static constexpr const char* kPeerUrl = "http://127.0.0.1:33380";

  ScratchDirectory scratch_;
  const std::string log_ = scratch_.path() + "/member.log";
  nlohmann::json expected_;
  std::string endpoint_;
  std::unique_ptr<ChildProcess> member_;
  std::unique_ptr<etcdclient::Client> client_;
};

TEST_P(StoredTest, TheDataDirectoryStartsAsTheSameMember) {
  Start(scratch_.path() + "/data-dir");
  ExpectEveryKey();
  const auto status = client_->StatusOf(endpoint_);
  ASSERT_TRUE(status.ok());
  EXPECT_EQ(status->header().member_id(), Id("member_id"));
  EXPECT_EQ(status->header().cluster_id(), Id("cluster_id"));
}

TEST_P(StoredTest, TheDataDirectoryBecomesASnapshot) {
  const std::string file = scratch_.path() + "/saved.db";
  const CommandResult saved = RunCommand({Program("quoratectl"), "snapshot", "save", "-w", "json",
                                          "--data-dir=" + scratch_.path() + "/data-dir", file});
  ASSERT_EQ(saved.exit, 0) << saved.err;
  EXPECT_EQ(nlohmann::json::parse(saved.out).at("revision"), Number("revision"));
  ASSERT_NO_FATAL_FAILURE(RestoreAndStart({"snapshot", "restore", file}));
  ExpectEveryKey();
}

TEST_P(StoredTest, TheSnapshotIsRestored) {
  ASSERT_NO_FATAL_FAILURE(
      RestoreAndStart({"snapshot", "restore", scratch_.path() + "/snapshot.db"}));
  ExpectEveryKey();
}

TEST_P(StoredTest, TheBackupIsListedAndIntact) {
  const std::string store = "--store=dir://" + scratch_.path() + "/store";
  const CommandResult listed = RunCommand({Program("quoratectl"), "backup", store, "list"});
  ASSERT_EQ(listed.exit, 0) << listed.err;
  const std::string location = listed.out.substr(0, listed.out.find(','));
  const std::string revision = "Z-" + std::to_string(Number("revision"));
  EXPECT_TRUE(location.ends_with(revision) || location.find(revision + "-") != std::string::npos)
      << listed.out;
  const CommandResult verified =
      RunCommand({Program("quoratectl"), "backup", store, "verify", location});
  EXPECT_EQ(verified.exit, 0) << verified.err;
  ASSERT_NO_FATAL_FAILURE(RestoreAndStart({"backup", store, "restore", location}));
  ExpectEveryKey();
}

using StoredArchiveTest = StoredTest;

TEST_P(StoredArchiveTest, TheEncryptedBackupAndItsArchiveAreRestored) {
  const std::string keys = scratch_.path() + "/keys";
  fs::create_directory(keys);
  // The SHA-256 of the word "sample".
  std::ofstream(keys + "/sample")
      << "af2bdbe1aa9b6ec1e2ade1d694f41fc71a831d0268e9891562113d8a62add1bf";
  ASSERT_NO_FATAL_FAILURE(
      RestoreAndStart({"backup", "--store=dir://" + scratch_.path() + "/encrypted-store",
                       "--encryption-keys=" + keys, "restore", "prod/orders",
                       "--revision=" + std::to_string(Number("revision"))}));
  ExpectEveryKey();
}

const Sample kFirst{"3178d3e", 150, 50'000};
const Sample kSecond{"b7c855ef", 20, 12'000};
const Sample kThird{"92c3de53", 20, 12'000};
const Sample kFourth{"2a9d5df1", 20, 12'000};
const Sample kFifth{"eda7476f", 20, 12'000};
const Sample kSixth{"e3cedffc", 20, 12'000};
std::string NameOf(const testing::TestParamInfo<Sample>& info) {
  return "Of" + info.param.commit;
}

INSTANTIATE_TEST_SUITE_P(Released, StoredTest,
                         testing::Values(kFirst, kSecond, kThird, kFourth, kFifth, kSixth), NameOf);
INSTANTIATE_TEST_SUITE_P(Released, StoredArchiveTest,
                         testing::Values(kSecond, kThird, kFourth, kFifth, kSixth), NameOf);

}  // namespace
}  // namespace quorate::test
