// What the record cache keeps, what it drops, and how much memory it counts.
#include "server/mvcc/record_cache.h"

#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>

namespace quorate::server::mvcc {
namespace {

constexpr std::size_t kSmallCacheBytes = std::size_t{1} << 20U;
constexpr std::int64_t kSmallCacheRecords = kSmallCacheBytes / RecordCache::kChargeMin;

RevisionId CachedId(std::int64_t main) {
  return {Revision{main}, 0};
}

std::string Incompressible(std::size_t size, std::mt19937& random) {
  std::string bytes(size, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random());
  return bytes;
}

TEST(RecordCacheTest, CompressesLargeRecords) {
  RecordCache cache(kSmallCacheBytes);
  for (std::int64_t i = 1; i <= 200; ++i) {
    cache.Add(CachedId(i), std::string(10000, 'x') + std::to_string(i));
  }
  for (std::int64_t i = 1; i <= 200; ++i) {
    EXPECT_EQ(cache.Find(CachedId(i)), std::string(10000, 'x') + std::to_string(i));
  }
}

TEST(RecordCacheTest, IgnoresARecordThatWouldPushOutManyOthers) {
  RecordCache cache(kSmallCacheBytes);
  cache.Add(CachedId(1), std::string(kSmallCacheBytes / 64 + 1, 'x'));
  EXPECT_FALSE(cache.Contains(CachedId(1)));
  EXPECT_EQ(cache.bytes(), 0U);
}

TEST(RecordCacheTest, AHotKeyDoesNotPushOutTheRecordsOfOtherKeys) {
  RecordCache cache(2 * RecordCache::kReplacedKept * RecordCache::kChargeMin);
  cache.Add(CachedId(1), "quiet");
  for (std::int64_t i = 2; i < 100000; ++i) {
    if (i > 2) cache.NoteReplaced(CachedId(i - 1));
    cache.Add(CachedId(i), "hot");
    ASSERT_TRUE(cache.Contains(CachedId(i - 1))) << "a watcher wants the previous value";
  }
  EXPECT_EQ(cache.Find(CachedId(1)), "quiet");
  EXPECT_EQ(cache.bytes(), (RecordCache::kReplacedKept + 2) * RecordCache::kChargeMin);
}

TEST(RecordCacheTest, AFullCacheDropsTheOldestRecordThatWasNotRead) {
  RecordCache cache(kSmallCacheBytes);
  for (std::int64_t i = 1; i <= kSmallCacheRecords; ++i) cache.Add(CachedId(i), "v");
  ASSERT_EQ(cache.Find(CachedId(1)), "v");
  cache.Add(CachedId(kSmallCacheRecords + 1), "v");
  EXPECT_TRUE(cache.Contains(CachedId(1)));
  EXPECT_FALSE(cache.Contains(CachedId(2)));
  EXPECT_TRUE(cache.Contains(CachedId(kSmallCacheRecords + 1)));
}

TEST(RecordCacheTest, StaysWithinItsSizeAndReturnsOnlyWhatWasAdded) {
  std::mt19937 random(7);  // NOLINT: a fixed seed replays
  RecordCache cache(kSmallCacheBytes);
  std::map<RevisionId, std::string> records;
  int hits = 0;
  for (int step = 0; step < 20000; ++step) {
    const RevisionId id{Revision{static_cast<std::int64_t>(1 + random() % 300)},
                        static_cast<std::int64_t>(random() % 3)};
    const auto [record, added] = records.try_emplace(id);
    if (added) {
      record->second = Incompressible(random() % 5000, random);
      record->second.append(random() % 2 * (random() % 5000), 'x');
    }
    if (step % 3 == 0) cache.Add(id, record->second);
    if (step % 7 == 0) cache.NoteReplaced(id);
    if (const auto found = cache.Find(id)) {
      ASSERT_EQ(*found, record->second);
      ++hits;
    }
    ASSERT_LE(cache.bytes(), kSmallCacheBytes);
  }
  EXPECT_GT(hits, 5000);
}

}  // namespace
}  // namespace quorate::server::mvcc
