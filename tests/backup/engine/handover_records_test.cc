// The race between receipts and a withdrawal, call by call, in a write-once bucket.
#include <gmock/gmock.h>

#include <array>
#include <condition_variable>
#include <mutex>
#include <thread>

#include "backup/objectstore/directory_store.h"
#include "backup/snapshot/closings.h"
#include "foundation/io/real_disk.h"
#include "tests/backup/engine/memory_store.h"
#include "tests/peers/process.h"

namespace quorate::backup {
namespace {

// Returns whether its cluster may accept writes.
using Party = std::function<bool(const snapshot::HandoverRecords&)>;

Party Taker(const std::string& folder, const std::string& time = "now") {
  return [=](const snapshot::HandoverRecords& records) {
    return records.Take({folder, time}).ok();
  };
}

Party Withdrawer(const std::string& time = "now") {
  return [=](const snapshot::HandoverRecords& records) {
    const auto handover = records.Withdraw(time);
    return handover.ok() && handover->state.receipts.empty();
  };
}

bool RunParty(const Party& party, Bucket& bucket) {
  bucket.write_once = true;
  MemoryStore store(bucket);
  return party(snapshot::HandoverRecords::Open(store, "a/db", "x").value());
}

constexpr unsigned kRaceStepsMax = 10;

// Bit n of the schedule says which party makes the n-th call to the store.
std::array<bool, 2> Race(const std::array<Party, 2>& parties, unsigned schedule) {
  std::mutex mutex;
  std::condition_variable changed;
  std::array<Bucket, 2> buckets;  // one each, because a waiting call holds its bucket's lock
  std::array<bool, 2> done{};
  std::array<bool, 2> serves{};
  unsigned steps = 0;
  const auto run = [&](unsigned self) {
    std::unique_lock lock(mutex);
    buckets[self].fault = [&, self](Request request, const std::string&) {
      if (request == Request::kPutAnswer) return Status();
      changed.wait(lock, [&] { return done[1 - self] || ((schedule >> steps) & 1U) == self; });
      ++steps;
      changed.notify_all();
      buckets[self].objects.insert(buckets[1 - self].objects.begin(),
                                   buckets[1 - self].objects.end());
      return Status();
    };
    serves[self] = RunParty(parties[self], buckets[self]);
    done[self] = true;
    changed.notify_all();
  };
  std::thread other(run, 1U);
  run(0U);
  other.join();
  return serves;
}

std::set<std::array<bool, 2>> OutcomesOf(const std::array<Party, 2>& parties) {
  std::set<std::array<bool, 2>> outcomes;
  for (unsigned schedule = 0; schedule < 1U << kRaceStepsMax; ++schedule)
    outcomes.insert(Race(parties, schedule));
  return outcomes;
}

TEST(HandoverRecordsTest, NoInterleavingLetsTwoClustersServe) {
  const std::set<std::array<bool, 2>> at_most_one = {{false, false}, {false, true}, {true, false}};
  EXPECT_EQ(OutcomesOf({Taker("b/db/1"), Withdrawer()}), at_most_one);
  EXPECT_EQ(OutcomesOf({Taker("b/db/1"), Taker("c/db/2")}), at_most_one);
}

TEST(HandoverRecordsTest, TheRaceCatchesASourceThatLooksBeforeItWithdraws) {
  const Party careless = [](const snapshot::HandoverRecords& records) {
    return records.Read()->state.receipts.empty() && records.Withdraw("now").ok();
  };
  EXPECT_TRUE(OutcomesOf({Taker("b/db/1"), careless}).contains({true, true}));
}

bool RunUntilCrash(const Party& party, Bucket& bucket, int calls) {
  bucket.fault = [&](Request, const std::string&) {
    return calls-- > 0 ? Status() : Error{Code::kUnavailable, "killed"};
  };
  const bool serves = RunParty(party, bucket);
  bucket.fault = nullptr;
  return serves;
}

TEST(HandoverRecordsTest, EitherSideCanCrashAtAnyCallAndTryAgain) {
  for (int calls = 0; calls < 8; ++calls) {
    Bucket taken;
    RunUntilCrash(Taker("b/db/1"), taken, calls);
    EXPECT_TRUE(RunParty(Taker("b/db/1", "later"), taken));
    Bucket withdrawn;
    RunUntilCrash(Withdrawer(), withdrawn, calls);
    EXPECT_TRUE(RunParty(Withdrawer("later"), withdrawn));
    for (int source_calls = 0; source_calls < 8; ++source_calls) {
      Bucket bucket;
      bool target = RunUntilCrash(Taker("b/db/1"), bucket, calls);
      bool source = RunUntilCrash(Withdrawer(), bucket, source_calls);
      target |= RunParty(Taker("b/db/1", "later"), bucket);
      source |= RunParty(Withdrawer("later"), bucket);
      EXPECT_FALSE(target && source) << calls << " " << source_calls;
    }
  }
}

// Deleting a probe removes its empty directories, which failed the other side's listing or write.
TEST(HandoverRecordsTest, BothSidesCanCheckADirectoryAtOnce) {
  const test::ScratchDirectory scratch;
  const auto check = [&] {
    io::RealDisk disk;
    objectstore::DirectoryStore store(disk, scratch.path());
    const auto records = snapshot::HandoverRecords::Open(store, "a/db", "x").value();
    const auto once = [&]() -> Status {
      for (int i = 0; i < 10; ++i) {
        TRY(records.Read());
        TRY(store.ListFolders("a/db"));
      }
      return records.CheckAccess();
    };
    for (int i = 0; i < 300; ++i) {
      const Status checked = once();
      ASSERT_TRUE(checked.ok()) << checked.error().message;
    }
  };
  const std::jthread target(check);
  check();
}

TEST(HandoverRecordsTest, ALateTargetLeavesNoReceiptAndADamagedOneCounts) {
  Bucket bucket;
  EXPECT_TRUE(RunParty(Taker("b/db/1"), bucket));
  EXPECT_FALSE(RunParty(Taker("c/db/2"), bucket));
  EXPECT_FALSE(RunParty(Taker("b/db/3"), bucket));
  EXPECT_TRUE(RunParty(Taker("b/db/1"), bucket));
  for (auto& [key, bytes] : bucket.objects) bytes = "{";
  EXPECT_FALSE(RunParty(Withdrawer(), bucket));
}

}  // namespace
}  // namespace quorate::backup
