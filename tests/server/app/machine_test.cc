// The machine's own work between entries: checkpoints of the index when they are worth it, and
// received snapshots that take the place of the state without holding up the loop.
#include "server/statemachine/machine.h"

#include <gtest/gtest.h>

#include <deque>

#include "server/apply/request.h"
#include "server/mvcc/record.h"
#include "server/mvcc/revision_id.h"
#include "server/storage/memory_backend.h"
#include "tests/sim/clock.h"
#include "tests/sim/prng.h"

namespace quorate::server::app {
namespace {

using storage::Family;

constexpr std::chrono::milliseconds kPause{10};

class FakeServices final : public statemachine::MachineServices {
 public:
  std::shared_ptr<node::SnapshotSource> MakeSnapshot(statemachine::Outgoing) override {
    return nullptr;
  }
  void ReadSnapshot(const raft::SnapshotMetadata&, storage::Backend&,
                    std::function<void(Result<statemachine::Incoming>)> done) override {
    read = std::move(done);
  }
  void ForgetSnapshot(const raft::SnapshotMetadata& snapshot, std::shared_ptr<void>) override {
    forgotten = snapshot.index;
  }
  void RevokeLease(LeaseId) override {}
  void CheckpointLeases(const std::vector<lease::LeaseCheckpoint>&) override {}
  void After(std::chrono::nanoseconds, std::function<void()> task) override {
    later.push_back(std::move(task));
  }

  std::function<void(Result<statemachine::Incoming>)> read;
  std::deque<std::function<void()>> later;
  LogIndex forgotten;
};

// A store whose disk may be behind: it refuses to begin so many flushes.
class BusyBackend final : public storage::MemoryBackend {
 public:
  BusyBackend(std::shared_ptr<storage::MemoryStorage> storage, int& refusals)
      : MemoryBackend(std::move(storage)), refusals_(refusals) {}
  Status Flush(Wait wait) override {
    if (wait == Wait::kYes || refusals_ == 0) return MemoryBackend::Flush(wait);
    --refusals_;
    return Error{Code::kUnavailable, "the disk is behind with flushes"};
  }

 private:
  int& refusals_;
};

class MachineTest : public testing::Test {
 protected:
  MachineTest() { Open(); }
  void Open() {
    auto opened = statemachine::Machine::Open(
        {.cluster = ClusterId{1}, .self = MemberId{2}, .compaction_pause = kPause},
        std::make_unique<BusyBackend>(storage_, flushes_refused_), clock_, services_, tokens_);
    ASSERT_TRUE(opened.ok()) << opened.error().message;
    machine_ = std::move(*opened);
  }
  void Put(const std::string& key) {
    Apply(key);
    ASSERT_TRUE(machine_->Commit().ok());
  }
  void Apply(const std::string& key) {
    etcdserverpb::PutRequest put;
    put.set_key(key);
    Apply(apply::RequestField::kPut, put.SerializeAsString());
  }
  void Delete(const std::string& key) {
    etcdserverpb::DeleteRangeRequest request;
    request.set_key(key);
    Apply(apply::RequestField::kDeleteRange, request.SerializeAsString());
    ASSERT_TRUE(machine_->Commit().ok());
  }
  void Compact(std::int64_t revision) {
    etcdserverpb::CompactionRequest request;
    request.set_revision(revision);
    Apply(apply::RequestField::kCompaction, request.SerializeAsString());
    ASSERT_TRUE(machine_->Commit().ok());
  }
  void Apply(apply::RequestField field, const std::string& request) {
    raft::Entry entry;
    entry.term = Term{1};
    entry.index = LogIndex{++index_};
    entry.data = raft::Payload(apply::MakeRequest(field, request, index_));
    ASSERT_TRUE(machine_->Apply(entry).fatal.ok());
  }
  static void AddMember(membership::Cluster& cluster, std::uint64_t id, const std::string& url,
                        storage::Batch& batch) {
    const raft::ConfChange change = {
        .id = 1, .type = raft::ConfChangeType::kAddNode, .member = MemberId{id}, .context = {}};
    cluster.Apply(change, {.member = {.id = MemberId{id}, .peer_urls = {url}}}, batch);
  }
  void PutMany(int count) {
    for (int i = 0; i < count; ++i) Put("key" + std::to_string(i));
  }
  // Turns until no work is left; how many.
  int WorkAll() {
    std::vector<node::Outcome> finished;
    int turns = 1;
    while (*machine_->Work(finished)) ++turns;
    return turns;
  }
  bool HasCheckpoint() { return mvcc::ReadCheckpointHead(machine_->backend()).value().has_value(); }
  // What the reading of a received snapshot ends with.
  statemachine::Incoming MakeIncoming(LogIndex index, storage::Batch batch = {}) {
    batch.Put(Family::kRev, mvcc::RowName({Revision{9}}, false).text(),
              mvcc::Encode({"received", Revision{9}, Revision{9}, 1, "v", {}}));
    statemachine::Incoming incoming;
    incoming.backend = machine_->backend().NewIncoming().value();
    EXPECT_TRUE(incoming.backend->Commit(batch, {index, Term{3}}).ok());
    incoming.restored = mvcc::Restore(*incoming.backend).value();
    return incoming;
  }

  sim::Clock clock_;
  sim::Prng random_{1};
  auth::Tokens tokens_{clock_, random_};
  FakeServices services_;
  std::shared_ptr<storage::MemoryStorage> storage_ = std::make_shared<storage::MemoryStorage>();
  int flushes_refused_ = 0;  // so many of the next ones
  std::unique_ptr<statemachine::Machine> machine_;
  std::uint64_t index_ = 0;
};

TEST_F(MachineTest, AnIdleMemberCheckpointsItsIndexAfterManyChanges) {
  PutMany(5000);
  WorkAll();
  EXPECT_FALSE(HasCheckpoint());
  clock_.Advance(std::chrono::seconds(3));
  EXPECT_GT(WorkAll(), 2);  // in slices
  EXPECT_TRUE(HasCheckpoint());
  EXPECT_EQ(machine_->FlushedIndex(), LogIndex{5000});
}

// A compaction that comes while another goes on has no hash. In etcd a small one has no pause.
TEST_F(MachineTest, SmallCompactionsDoNotPauseAndEachKeepsItsHash) {
  PutMany(100);
  for (const std::int64_t at : {20, 30, 40}) {
    Compact(at);
    WorkAll();
    EXPECT_EQ(machine_->store().finished_compact_revision(), Revision{at});
    EXPECT_NE(machine_->applier().compaction_hashes().Find(Revision{at}), nullptr) << at;
  }
}

// A batch has 1,000 rows, and each of the 1,500 counts at least once.
TEST_F(MachineTest, ALargeCompactionPausesAfterEachQuarterOfABatch) {
  for (int i = 0; i < 1500; ++i) Put("key");
  Compact(1500);
  for (std::size_t steps = 1; steps <= 5; ++steps) {
    WorkAll();
    WorkAll();
    EXPECT_LT(machine_->store().finished_compact_revision(), Revision{1500});
    EXPECT_EQ(services_.later.size(), steps);
    clock_.Advance(std::chrono::nanoseconds(kPause) / 4);
  }
  for (int step = 0; step < 3; ++step) {
    WorkAll();
    clock_.Advance(std::chrono::nanoseconds(kPause) / 4);
  }
  EXPECT_EQ(machine_->store().finished_compact_revision(), Revision{1500});
}

// The clock stands still, so no pause ever ends.
TEST_F(MachineTest, ACompactionRemovesRowsFasterThanClientsWriteThem) {
  for (int i = 0; i < 6000; ++i) Put("key");
  Compact(6000);
  WorkAll();
  for (int turn = 0; turn < 10; ++turn) {
    for (int i = 0; i < 400; ++i) Put("key");
    WorkAll();
  }
  EXPECT_EQ(machine_->store().finished_compact_revision(), Revision{6000});
}

TEST_F(MachineTest, FewChangesAreNotWorthACheckpoint) {
  PutMany(1000);
  WorkAll();
  clock_.Advance(std::chrono::seconds(3));
  WorkAll();
  EXPECT_FALSE(HasCheckpoint());
  EXPECT_TRUE(machine_->Close().ok());
  EXPECT_FALSE(HasCheckpoint());
}

TEST_F(MachineTest, AStopLeavesACheckpointBehind) {
  PutMany(5000);
  ASSERT_TRUE(machine_->Close().ok());
  EXPECT_TRUE(HasCheckpoint());
  machine_.reset();
  EXPECT_EQ(mvcc::Restore(storage::MemoryBackend(storage_))->rows, 0U);
  Open();
  EXPECT_EQ(machine_->store().key_count(), 5000);
  Put("another");
  EXPECT_EQ(machine_->store().revision(), Revision{5002});
}

// A busy disk was taken for a damaged one, and the member ended.
TEST_F(MachineTest, AFlushThatTheDiskIsTooBusyForIsMadeUpFor) {
  PutMany(3);
  flushes_refused_ = 1;
  EXPECT_TRUE(machine_->StartFlush().ok());
  EXPECT_EQ(machine_->FlushedIndex(), LogIndex{0});
  WorkAll();
  EXPECT_EQ(machine_->FlushedIndex(), LogIndex{3});
}

// Applying failed in the middle of a turn: what it has done so far is committed by nobody, and the
// checkpoint of the end found it there and aborted, instead of the typed exit.
TEST_F(MachineTest, AStopInTheMiddleOfATurnTakesNoCheckpoint) {
  PutMany(5000);
  Apply("uncommitted");
  EXPECT_TRUE(machine_->Close().ok());
  EXPECT_FALSE(HasCheckpoint());
}

TEST_F(MachineTest, AReceivedSnapshotIsSwappedInWhenItIsReadAndNobodyReadsTheOldState) {
  PutMany(3);
  bool installed = false;
  raft::Snapshot snapshot;
  snapshot.metadata.index = LogIndex{50};
  machine_->Install(snapshot, [&](Status status) { installed = status.ok(); });
  EXPECT_EQ(machine_->store().key_count(), 3);  // the loop goes on while it is read
  auto view = machine_->NewView();
  services_.read(MakeIncoming(LogIndex{50}));
  ASSERT_EQ(services_.later.size(), 1U);
  std::string value;
  EXPECT_TRUE(*view->Get(Family::kRev, mvcc::RowName({Revision{2}}, false).text(), &value));
  EXPECT_FALSE(installed);
  view.reset();
  services_.later.front()();
  EXPECT_TRUE(installed);
  EXPECT_EQ(services_.forgotten, LogIndex{50});
  EXPECT_EQ(machine_->store().revision(), Revision{9});
  EXPECT_TRUE(machine_->store().Latest("received").has_value());
  EXPECT_FALSE(machine_->store().Latest("key0").has_value());
  EXPECT_EQ(machine_->backend().position().index, LogIndex{50});
}

TEST_F(MachineTest, AReceivedSnapshotWaitsForARangeThatIsUnderWay) {
  PutMany(3);
  auto range = machine_->store().StartRange({.key = "key", .range_end = "kez"});
  ASSERT_TRUE(range.ok());
  bool installed = false;
  raft::Snapshot snapshot;
  snapshot.metadata.index = LogIndex{50};
  machine_->Install(snapshot, [&](Status status) { installed = status.ok(); });
  services_.read(MakeIncoming(LogIndex{50}));
  EXPECT_FALSE(installed);
  range->reset();
  ASSERT_EQ(services_.later.size(), 1U);
  services_.later.front()();
  EXPECT_TRUE(installed);
}

// What was known of the old content is known no more, and what the new one holds counts at once.
TEST_F(MachineTest, LeasesMembersAlarmsAndPositionAreThoseOfTheReceivedSnapshot) {
  storage::Batch old;
  ASSERT_TRUE(machine_->lessor().Grant(LeaseId{1}, 60, old).ok());
  AddMember(machine_->cluster(), 1, "http://old:1", old);
  machine_->Lead(true);

  storage::Batch batch;
  lease::Lessor lessor({}, clock_);
  ASSERT_TRUE(lessor.Grant(LeaseId{2}, 60, batch).ok());
  membership::Cluster cluster(ClusterId{1}, 1);
  AddMember(cluster, 2, "http://self:1", batch);
  AddMember(cluster, 3, "http://new:1", batch);
  cluster.SetVersion({3, 6, 0}, batch);
  apply::Alarms().Raise({MemberId{3}, apply::AlarmKind::kNoSpace}, batch);
  bool installed = false;
  raft::Snapshot snapshot;
  snapshot.metadata.index = LogIndex{50};
  machine_->Install(snapshot, [&](Status status) { installed = status.ok(); });
  services_.read(MakeIncoming(LogIndex{50}, std::move(batch)));
  ASSERT_TRUE(installed);

  EXPECT_FALSE(machine_->lessor().Exists(LeaseId{1}));
  EXPECT_TRUE(machine_->lessor().Exists(LeaseId{2}));
  EXPECT_TRUE(machine_->lessor().primary());
  EXPECT_EQ(machine_->cluster().roster()->List(), cluster.roster()->List());
  EXPECT_EQ(machine_->cluster().roster()->version, (membership::Version{3, 6, 0}));
  EXPECT_TRUE(machine_->Peers().contains(MemberId{3}));
  EXPECT_TRUE(machine_->applier().alarms().Raised(apply::AlarmKind::kNoSpace));
  // An entry that the snapshot holds is skipped, the next one is applied.
  index_ = 49;
  Delete("received");
  EXPECT_TRUE(machine_->store().Latest("received").has_value());
  Delete("received");
  EXPECT_FALSE(machine_->store().Latest("received").has_value());
}

TEST_F(MachineTest, UsersAreThoseOfTheReceivedSnapshot) {
  storage::Batch batch;
  std::string revision;
  AppendBigEndian64(revision, 7);
  batch.Put(Family::kAuth, storage::kAuthEnabled, "\1");
  batch.Put(Family::kAuth, storage::kAuthRevision, revision);
  bool installed = false;
  raft::Snapshot snapshot;
  snapshot.metadata.index = LogIndex{50};
  machine_->Install(snapshot, [&](Status status) { installed = status.ok(); });
  services_.read(MakeIncoming(LogIndex{50}, std::move(batch)));
  ASSERT_TRUE(installed);
  EXPECT_TRUE(machine_->applier().auth_store().enabled());
  EXPECT_TRUE(tokens_.enabled());
  EXPECT_EQ(tokens_.revision(), 7U);
}

TEST_F(MachineTest, WhoWatchesHearsWhatAReceivedSnapshotBrings) {
  struct Taking final : watch::Sink {
    bool Offer(watch::Response& response) override {
      events += response.events.size();
      return true;
    }
    bool HasRoom() const override { return true; }
    std::size_t events = 0;
  };
  Taking taking;
  PutMany(7);  // the snapshot brings the next revision
  machine_->hub().Create(machine_->hub().Open(taking), {.key = "received"});
  raft::Snapshot snapshot;
  snapshot.metadata.index = LogIndex{50};
  machine_->Install(snapshot, [](const Status&) {});
  services_.read(MakeIncoming(LogIndex{50}));
  WorkAll();
  EXPECT_EQ(taking.events, 1U);
}

// The checkpoint belonged to the content that was replaced.
TEST_F(MachineTest, ARestartAfterAnInstallationKnowsNothingOfTheOldCheckpoint) {
  PutMany(5000);
  ASSERT_TRUE(machine_->Close().ok());
  raft::Snapshot snapshot;
  snapshot.metadata.index = LogIndex{6000};
  machine_->Install(snapshot, [](Status status) { EXPECT_TRUE(status.ok()); });
  services_.read(MakeIncoming(LogIndex{6000}));
  EXPECT_FALSE(HasCheckpoint());
  machine_.reset();
  Open();
  EXPECT_EQ(machine_->store().key_count(), 1);
}

TEST_F(MachineTest, ASnapshotThatCannotBeReadLeavesTheOldState) {
  PutMany(3);
  Status installed;
  machine_->Install({}, [&](Status status) { installed = std::move(status); });
  services_.read(Error{Code::kDataLoss, "torn"});
  EXPECT_FALSE(installed.ok());
  EXPECT_EQ(machine_->store().key_count(), 3);
}

}  // namespace
}  // namespace quorate::server::app
