// The work that compactions and hashes do in one step, and the compaction hash against its
// definition.
#include <random>

#include "foundation/base/crc32c.h"
#include "tests/server/mvcc/fixture.h"
#include "tests/support/seed_range.h"

namespace quorate::server::mvcc {
namespace {

using storage::Family;

// Adds the size of each row that it passes to a counter.
class MeteredCursor final : public storage::Cursor {
 public:
  MeteredCursor(std::unique_ptr<storage::Cursor> rows, std::size_t& bytes)
      : rows_(std::move(rows)), bytes_(bytes) {}
  bool Valid() const override { return rows_->Valid(); }
  void Next() override {
    bytes_ += rows_->value().size();
    rows_->Next();
  }
  std::string_view key() const override { return rows_->key(); }
  std::string_view value() const override { return rows_->value(); }
  Status status() const override { return rows_->status(); }

 private:
  const std::unique_ptr<storage::Cursor> rows_;
  std::size_t& bytes_;
};

class MeteredBackend final : public storage::MemoryBackend {
 public:
  MeteredBackend(std::shared_ptr<storage::MemoryStorage> storage, std::size_t& bytes)
      : MemoryBackend(std::move(storage)), bytes_(bytes) {}
  std::unique_ptr<storage::Cursor> Scan(Family family, std::string_view begin,
                                        std::string_view end) const override {
    return std::make_unique<MeteredCursor>(MemoryBackend::Scan(family, begin, end), bytes_);
  }

 private:
  std::size_t& bytes_;
};

class CompactionStepsTest : public StoreTest {
 protected:
  struct Work {
    std::size_t steps = 0;
    std::size_t read_bytes = 0;
    std::size_t step_read_bytes_max = 0;
    std::size_t step_operations_max = 0;
  };

  CompactionStepsTest() { Restart(); }

  void Restart() {
    ASSERT_TRUE(backend_->Flush(storage::Backend::Wait::kYes).ok());
    store_.reset();
    backend_ = std::make_unique<MeteredBackend>(storage_, read_bytes_);
    store_ = Store::Open({backend_.get(), &batch_, &leases_}).value();
  }
  void PutKeys(int count, const std::string& value) {
    for (int i = 0; i < count; ++i) Put("key" + std::to_string(i), value);
  }
  Work CompactAll(const StepBudget& budget) {
    EXPECT_TRUE(store_->Compact(store_->revision()).ok());
    Commit();
    Work work;
    for (; store_->compaction_due(); ++work.steps) {
      read_bytes_ = 0;
      EXPECT_TRUE(store_->CompactStep(budget).ok());
      work.read_bytes += read_bytes_;
      work.step_read_bytes_max = std::max(work.step_read_bytes_max, read_bytes_);
      work.step_operations_max = std::max(work.step_operations_max, batch_.ops().size());
      Commit();
    }
    EXPECT_NE(store_->compaction_hashes().Find(store_->revision()), nullptr);
    return work;
  }
  std::map<std::string, std::string> StoredRows() {
    std::map<std::string, std::string> rows;
    for (auto row = backend_->Scan(Family::kRev, "", ""); row->Valid(); row->Next()) {
      rows.emplace(row->key(), row->value());
    }
    return rows;
  }

  std::size_t read_bytes_ = 0;
};

// A compaction read the whole history for its hash, 4,000 values in each turn, and then the newer
// rows again. With values of 6 KB, writes waited for 0.3 s.
TEST_F(CompactionStepsTest, ACompactionReadsNoRow) {
  PutKeys(200, std::string(6000, 'a'));
  PutKeys(100, std::string(6000, 'b'));
  EXPECT_EQ(CompactAll(1000).read_bytes, 0U);
  EXPECT_EQ(StoredRows().size(), 200U);
}

TEST_F(CompactionStepsTest, AfterAStartTheHistoryIsReadOnceInStepsOfBoundedBytes) {
  PutKeys(200, std::string(6000, 'a'));
  Restart();
  PutKeys(100, std::string(6000, 'b'));
  const Work first = CompactAll({1000, 60'000});
  EXPECT_LT(first.read_bytes, 200U * 6100);
  EXPECT_LT(first.step_read_bytes_max, 60'000U + 6100);
  PutKeys(150, "c");
  EXPECT_EQ(CompactAll(1000).read_bytes, 0U);
}

TEST_F(CompactionStepsTest, AHashAfterAStartSparesTheFirstCompactionItsRead) {
  PutKeys(200, std::string(6000, 'a'));
  Restart();
  PutKeys(100, std::string(6000, 'b'));
  Hash(0);
  EXPECT_EQ(CompactAll(1000).read_bytes, 0U);
}

// All revisions of one key were removed in one step.
TEST_F(CompactionStepsTest, TheRevisionsOfOneKeyAreRemovedInBoundedSteps) {
  for (int i = 0; i < 5000; ++i) Put("key", std::to_string(i));
  const Work work = CompactAll(100);
  EXPECT_LE(work.step_operations_max, 100U + 1);  // the last step also marks the end
  EXPECT_LE(work.steps, 55U);
  EXPECT_EQ(StoredRows().size(), 1U);
  EXPECT_EQ(Range("key"), "key=4999 count=1");
}

TEST_F(CompactionStepsTest, AStepEndsSoonWhenItsTimeIsOver) {
  for (int i = 0; i < 1000; ++i) Put("key", "v");
  EXPECT_LE(CompactAll({1000, SIZE_MAX, [] { return true; }}).step_operations_max, 100U);
}

TEST_F(CompactionStepsTest, KeysThatDidNotChangeCostAlmostNothing) {
  PutKeys(12'800, "a");
  CompactAll(1000);
  PutKeys(10, "b");
  EXPECT_LE(CompactAll(100).steps, 3U);
}

TEST_F(CompactionStepsTest, AHashStepIsBoundedByBytes) {
  PutKeys(100, std::string(6000, 'a'));
  const auto task = store_->StartHash(Revision{}).value();
  int steps = 1;
  while (!task->Step({1000, 60'000}).value()) ++steps;
  EXPECT_GE(steps, 10);
  EXPECT_EQ(task->result().hash, Hash(0));
}

TEST(RowDigestsTest, MergesBlocksThatCompactionsHaveNearlyEmptied) {
  RowDigests digests;
  for (std::int64_t i = 1; i <= 12'800; ++i) digests.Add({Revision{i}, 0}, false, "v");
  for (std::int64_t i = 1; i <= 12'800; ++i) {
    if (i % 128 != 0) digests.Remove({Revision{i}, 0});
  }
  EXPECT_LE(digests.block_count(), 4U);
}

TEST(RowDigestsTest, SumsRowsWhoseRevisionsAreFarApart) {
  const std::vector<RevisionId> ids = {
      {Revision{2}, 0},      {Revision{2}, 70'000}, {Revision{2}, 70'001}, {Revision{3}, 0},
      {Revision{3}, 65'536}, {Revision{70'000}, 1}, {Revision{70'001}, 0}};
  for (const RevisionId removed : ids) {
    RowDigests digests;
    std::uint32_t expected = 0;
    for (const RevisionId id : ids) {
      digests.Add(id, false, "v");
      if (id == removed) continue;
      expected = Crc32c(Crc32c(expected, AsBytes(RowName(id, false).text())), AsBytes("v"));
    }
    digests.Remove(removed);
    RowDigests::Sum sum{.next = {}, .last = Revision{80'000}};
    StepBudget budget(100);
    EXPECT_TRUE(digests.Continue(sum, budget));
    EXPECT_EQ(sum.digest.crc, expected);
  }
}

// Writes, deletions and restarts between compactions, and more writes during them.
class CompactionHashPropertyTest : public CompactionStepsTest,
                                   public testing::WithParamInterface<unsigned> {
 protected:
  std::size_t Draw(std::size_t below) { return random_() % below; }
  void Change() {
    const std::string key = "key" + std::to_string(Draw(GetParam() % 2 == 0 ? 3 : 300));
    if (Draw(3) > 0) {
      Put(key, std::string(Draw(400), 'v'));
    } else {
      Delete(key, Draw(20) == 0 ? kAll : "");
    }
  }
  // Up to two HashKV requests that overlap, and may be canceled before they end.
  void HashSomeRows() {
    std::vector<std::unique_ptr<HashTask>> tasks(Draw(3));
    for (auto& task : tasks) task = store_->StartHash(Revision{}).value();
    for (std::size_t steps = tasks.size() * Draw(10); steps > 0; --steps) {
      ASSERT_TRUE(tasks[Draw(tasks.size())]->Step(1 + Draw(100)).ok());
    }
  }
  // etcd's definition, from the rows before and after the compaction.
  static std::uint32_t Expected(const std::map<std::string, std::string>& before,
                                const std::map<std::string, std::string>& after, Revision previous,
                                Revision at) {
    const bool keeps = !after.empty() && DecodeRowName(after.begin()->first)->id.main <= at;
    std::uint32_t hash = Crc32c(0, AsBytes("key"));
    for (const auto& [name, value] : before) {
      const DecodedRow row = DecodeRowName(name).value();
      if (row.id.main > at || (row.id.main == previous && row.tombstone)) continue;
      if (row.id.main <= previous && keeps && !after.contains(name)) continue;
      hash = Crc32c(Crc32c(hash, AsBytes(name)), AsBytes(value));
    }
    return hash;
  }

  std::mt19937 random_{GetParam()};  // NOLINT: a fixed seed replays
};

TEST_P(CompactionHashPropertyTest, EqualsTheHashOfTheStoredRows) {
  for (int round = 0; round < 25 && !HasFailure(); ++round) {
    for (std::size_t n = Draw(Draw(2) == 0 ? 8 : 400); n > 0; --n) Change();
    if (Draw(5) == 0) Restart();
    HashSomeRows();
    const Revision previous = store_->compact_revision();
    const Revision at = store_->revision() - static_cast<std::int64_t>(Draw(4));
    if (at <= std::max(previous, Revision{0})) continue;
    const auto before = StoredRows();
    ASSERT_TRUE(store_->Compact(at).ok());
    Commit();
    while (store_->compaction_due()) {
      ASSERT_TRUE(store_->CompactStep(1 + Draw(20)).ok());
      Commit();
      if (Draw(2) == 0) Change();
    }
    const HashTask::Hash* hash = store_->compaction_hashes().Find(at);
    ASSERT_NE(hash, nullptr);
    EXPECT_EQ(hash->compact_revision, previous);
    EXPECT_EQ(hash->hash, Expected(before, StoredRows(), previous, at)) << "round " << round;
  }
}

TEST_P(CompactionHashPropertyTest, IgnoresRemovedRowsThatAnEarlierHashStillSees) {
  for (int i = 0; i < 50; ++i) Put("key", std::to_string(i));
  const Revision previous = store_->revision();
  ASSERT_TRUE(store_->Compact(previous).ok());
  Commit();
  Restart();
  auto task = store_->StartHash(Revision{}).value();
  while (store_->compaction_due()) {
    ASSERT_TRUE(store_->CompactStep(1 + Draw(20)).ok());
    Commit();
  }
  ASSERT_TRUE(task->Step(1000).value());
  task.reset();
  Put("other", "v");
  const auto before = StoredRows();
  CompactAll(1000);
  EXPECT_EQ(store_->compaction_hashes().Find(store_->revision())->hash,
            Expected(before, StoredRows(), previous, store_->revision()));
}

INSTANTIATE_TEST_SUITE_P(Seeds, CompactionHashPropertyTest, test::SeedRange(12U));

}  // namespace
}  // namespace quorate::server::mvcc
