// A snapshot as RocksDB's own files, from the leader's database to the follower's: damage on the
// way and at the source, and a stop of the follower after each step.
#include "server/statemachine/received_files.h"

#include <gmock/gmock.h>

#include <atomic>
#include <filesystem>
#include <thread>

#include "foundation/base/bytes.h"
#include "foundation/io/real_disk.h"
#include "server/snapshot/conf_state.h"
#include "server/snapshot/snap_file.h"
#include "server/statemachine/incoming.h"
#include "server/statemachine/outgoing.h"
#include "server/statemachine/replay.h"
#include "server/storage/rocks_backend.h"
#include "server/wal/writer.h"
#include "tests/peers/process.h"

namespace quorate::server::app {
namespace {

class ReceivedFilesTest : public testing::Test {
 protected:
  static constexpr wal::WriterOptions kSmallWal{std::uint64_t{1} << 20U, 4096};

  void SetUp() override {
    for (const char* directory : {"leader/snap", "follower/snap"}) {
      ASSERT_TRUE(disk_.MakeDirectories(Path(directory)).ok());
    }
    leader_ = storage::OpenRocksBackend(Path("leader/store"), {}).value();
    ASSERT_TRUE(
        wal::Writer::Create(disk_, Path("follower/wal"), {MemberId{2}, ClusterId{1}}, kSmallWal)
            .ok());
    Restart();
    Commit(10, 1);
    auto snapshot = std::make_shared<raft::Snapshot>();
    snapshot->metadata = {Voters(10), LogIndex{10}, Term{1}};
    message_.term = Term{2};
    message_.snapshot = std::move(snapshot);
  }

  std::string Path(const std::string& name) const { return scratch_.path() + "/" + name; }
  static raft::ConfState Voters(std::uint64_t index) {
    raft::ConfState state;
    state.voters = {MemberId{2}, MemberId{index}};
    return state;
  }
  // Every commit changes several families, so that a state between two commits would show.
  void Commit(std::uint64_t index, std::uint64_t term) {
    storage::Batch batch;
    batch.Put(storage::Family::kLease, "lease", std::to_string(index));
    batch.Put(storage::Family::kIndex, "chunk", std::to_string(index));
    batch.Put(storage::Family::kMeta, storage::kConfState, snapshot::ToJson(Voters(index)));
    ASSERT_TRUE(leader_->Commit(batch, {LogIndex{index}, Term{term}}).ok());
  }
  std::unique_ptr<statemachine::OutgoingSnapshot> Open() {
    return std::make_unique<statemachine::OutgoingSnapshot>(
        statemachine::Outgoing{leader_->NewView(), leader_.get()}, "", disk_,
        Path("leader/snap/partial-send"));
  }
  static std::string ReadFiles(statemachine::OutgoingSnapshot& outgoing) {
    std::string stream(outgoing.PrepareFiles().value(), '\0');
    EXPECT_EQ(*outgoing.Read(std::as_writable_bytes(std::span(stream))), stream.size());
    return stream;
  }
  std::unique_ptr<statemachine::ReceivedFiles> BeginReceiving() {
    return std::make_unique<statemachine::ReceivedFiles>(
        disk_, Path("follower/snap"), 1, message_,
        [](const std::string& path) { return storage::OpenRocksReader(path); });
  }
  Result<raft::SnapshotMetadata> Receive(std::string_view stream) {
    const auto files = BeginReceiving();
    TRY(files->Write(stream));
    return files->Finish();
  }
  void Record(const raft::SnapshotMetadata& snapshot) {
    const raft::HardState state{Term{2}, MemberId{}, snapshot.index};
    wal_->Mark({snapshot.index, snapshot.term, snapshot.conf_state});
    wal_->Append({}, &state);
    ASSERT_TRUE(wal_->Sync().ok());
  }
  // Does what a start does with the follower's directory.
  void Restart() {
    wal_.reset();
    follower_.reset();
    ASSERT_TRUE(statemachine::RemovePartial(disk_, Path("follower/snap")).ok());
    follower_ = storage::OpenRocksBackend(Path("follower/store"), {}).value();
    auto replayed = statemachine::ReplayLog(disk_, Path("follower/wal"), Path("follower/snap"),
                                            *follower_, kSmallWal);
    ASSERT_TRUE(replayed.ok()) << replayed.error().message;
    wal_ = std::move(replayed->writer);
    statemachine::RemoveReceived(disk_, Path("follower/snap"), LogIndex{UINT64_MAX});
  }
  Result<statemachine::Incoming> Read(const raft::SnapshotMetadata& snapshot) {
    return statemachine::ReadIncoming(disk_, Path("follower/snap"), snapshot, *follower_);
  }
  void ExpectFollowerAt(std::uint64_t index) {
    EXPECT_EQ(follower_->position().index, LogIndex{index});
    for (const auto& [family, key] : {std::pair(storage::Family::kLease, "lease"),
                                      std::pair(storage::Family::kIndex, "chunk")}) {
      std::string value = "0";
      EXPECT_TRUE(follower_->Get(family, key, &value).ok());
      EXPECT_EQ(value, std::to_string(index));
    }
    EXPECT_THAT(*disk_.List(Path("follower/snap")), testing::IsEmpty());
  }
  void ExpectRefused(std::string_view stream, Code code) {
    const auto received = Receive(stream);
    ASSERT_FALSE(received.ok());
    EXPECT_EQ(received.error().code, code) << received.error().message;
    ExpectFollowerAt(0);
  }
  std::vector<std::string> Tables(const std::string& directory) {
    std::vector<std::string> paths;
    for (const auto& file : std::filesystem::directory_iterator(Path(directory))) {
      if (file.path().extension() == ".sst") paths.push_back(file.path());
    }
    return paths;
  }

  test::ScratchDirectory scratch_;
  io::RealDisk disk_;
  std::unique_ptr<storage::Backend> leader_;
  std::unique_ptr<storage::Backend> follower_;
  std::unique_ptr<wal::Writer> wal_;
  raft::Message message_;
};

TEST_F(ReceivedFilesTest, TheFollowerAdoptsTheFilesWithAnIdentityOfItsOwn) {
  const auto received = Receive(ReadFiles(*Open()));
  ASSERT_TRUE(received.ok()) << received.error().message;
  EXPECT_EQ(received->index, LogIndex{10});
  auto incoming = Read(*received);
  ASSERT_TRUE(incoming.ok()) << incoming.error().message;
  ASSERT_TRUE(follower_->Adopt(std::move(incoming->backend)).ok());
  ExpectFollowerAt(10);
  EXPECT_NE(*io::ReadFile(disk_, Path("follower/store/IDENTITY")),
            *io::ReadFile(disk_, Path("leader/store/IDENTITY")));
}

TEST_F(ReceivedFilesTest, TheLeaderLinksItsFilesAndRemovesTheLinks) {
  auto outgoing = Open();
  ASSERT_TRUE(outgoing->PrepareFiles().ok());
  const std::vector<std::string> links = Tables("leader/snap/partial-send");
  EXPECT_FALSE(links.empty());
  for (const std::string& link : links) EXPECT_EQ(std::filesystem::hard_link_count(link), 2U);
  outgoing.reset();
  EXPECT_THAT(*disk_.List(Path("leader/snap")), testing::IsEmpty());
}

// The end of a view makes RocksDB rewrite files, which the links would then keep as a second copy.
TEST_F(ReceivedFilesTest, TheLeaderKeepsItsViewUntilTheLastFileIsRead) {
  std::shared_ptr<storage::Reader> view = leader_->NewView();
  const std::weak_ptr<storage::Reader> observed = view;
  statemachine::OutgoingSnapshot outgoing({std::move(view), leader_.get()}, "", disk_,
                                          Path("leader/snap/partial-send"));
  std::vector<std::byte> stream(outgoing.PrepareFiles().value());
  ASSERT_TRUE(outgoing.Read(std::span(stream).first(1)).ok());
  EXPECT_FALSE(observed.expired());
  ASSERT_TRUE(outgoing.Read(std::span(stream).subspan(1)).ok());
  EXPECT_TRUE(observed.expired());
  EXPECT_THAT(Tables("leader/snap/partial-send"), testing::IsEmpty());
}

TEST_F(ReceivedFilesTest, FilesThatAreNewerThanTheMessageBringTheirOwnIndexTermAndMembers) {
  const auto outgoing = Open();
  Commit(15, 2);
  const auto received = Receive(ReadFiles(*outgoing));
  ASSERT_TRUE(received.ok()) << received.error().message;
  EXPECT_EQ(received->index, LogIndex{15});
  EXPECT_EQ(received->term, Term{2});
  EXPECT_EQ(received->conf_state.voters, Voters(15).voters);
}

TEST_F(ReceivedFilesTest, ACheckpointBesideRunningCommitsHoldsWholeCommits) {
  for (int round = 0; round < 3; ++round) {
    const auto outgoing = Open();
    std::string stream;
    std::atomic<bool> read{false};
    std::jthread sender([&] {
      stream = ReadFiles(*outgoing);
      read = true;
    });
    while (!read) Commit(leader_->position().index.value + 1, 2);
    sender.join();
    const auto received = Receive(stream);
    ASSERT_TRUE(received.ok()) << received.error().message;
    EXPECT_EQ(received->conf_state.voters, Voters(received->index.value).voters);
    Record(*received);
    Restart();
    ExpectFollowerAt(received->index.value);
  }
}

TEST_F(ReceivedFilesTest, FilesOfALaterTermThanTheMessageAreRefused) {
  Commit(15, 3);
  ExpectRefused(ReadFiles(*Open()), Code::kFailedPrecondition);
}

TEST_F(ReceivedFilesTest, FilesThatEndBeforeTheirMessageAreRefused) {
  auto snapshot = std::make_shared<raft::Snapshot>(*message_.snapshot);
  snapshot->metadata.index = LogIndex{11};
  message_.snapshot = std::move(snapshot);
  ExpectRefused(ReadFiles(*Open()), Code::kDataLoss);
}

TEST_F(ReceivedFilesTest, ACutOrDamagedStreamLeavesNothing) {
  std::string stream = ReadFiles(*Open());
  ExpectRefused("", Code::kDataLoss);
  ExpectRefused(std::string_view(stream).substr(0, stream.size() - 1), Code::kDataLoss);
  stream[stream.size() / 2] = static_cast<char>(~stream[stream.size() / 2]);
  ExpectRefused(stream, Code::kDataLoss);
}

TEST_F(ReceivedFilesTest, AFileThatIsDamagedOnTheLeadersDiskDoesNotSpread) {
  ASSERT_TRUE(leader_->Flush(storage::Backend::Wait::kYes).ok());
  const std::string table = std::ranges::max(Tables("leader/store"));
  ASSERT_TRUE((*disk_.Open(table, io::OpenMode::kReadWrite))->WriteAt(4, AsBytes("??")).ok());
  ExpectRefused(ReadFiles(*Open()), Code::kDataLoss);
}

TEST_F(ReceivedFilesTest, TheSameSnapshotMayArriveWhileItIsBeingInstalled) {
  const std::string stream = ReadFiles(*Open());
  auto incoming = Read(*Receive(stream));
  ASSERT_TRUE(incoming.ok());
  ASSERT_TRUE(Receive(stream).ok());
  ASSERT_TRUE(follower_->Adopt(std::move(incoming->backend)).ok());
  ExpectFollowerAt(10);
}

TEST_F(ReceivedFilesTest, AStopBeforeTheWalRecordLeavesTheOldDatabaseAndNoFiles) {
  const std::string stream = ReadFiles(*Open());
  const auto unfinished = BeginReceiving();
  ASSERT_TRUE(unfinished->Write(std::string_view(stream).substr(0, stream.size() / 2)).ok());
  Restart();
  ExpectFollowerAt(0);
  ASSERT_TRUE(Receive(stream).ok());
  Restart();
  ExpectFollowerAt(0);
}

TEST_F(ReceivedFilesTest, AStopAfterTheWalRecordEndsWithTheNewDatabase) {
  enum class Step { kRecorded, kOpened, kRenamed, kOldOneMoved };
  for (const Step step : {Step::kRecorded, Step::kOpened, Step::kRenamed, Step::kOldOneMoved}) {
    const std::uint64_t index = leader_->position().index.value + 1;
    Commit(index, 2);
    const auto received = Receive(ReadFiles(*Open()));
    ASSERT_TRUE(received.ok());
    Record(*received);
    if (step >= Step::kOpened) {
      ASSERT_TRUE(Read(*received).ok());
    }
    follower_.reset();
    if (step >= Step::kRenamed) {
      std::filesystem::rename(
          Path("follower/snap/" + snapshot::ReceivedDirectoryName(received->index)),
          Path("follower/store.next"));
    }
    if (step >= Step::kOldOneMoved) {
      std::filesystem::rename(Path("follower/store"), Path("follower/store.old.9"));
    }
    Restart();
    ExpectFollowerAt(index);
  }
}

}  // namespace
}  // namespace quorate::server::app
