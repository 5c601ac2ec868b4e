// Compare, in examples and against a model that keeps the set of each copy's writes.
#include "backup/contract/position.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "tests/sim/prng.h"
#include "tests/support/seed.h"

namespace quorate::backup_contract {
namespace {

// Cluster "a" was copied at revision 50, and later restored in place to revision 40.
Position ExampleAt(const std::string& timeline, std::int64_t revision,
                   const std::string& cluster = "a") {
  return MakePosition({{.id = "copy"},  // as an earlier release has stored it
                       {"copy", "initial", "Restore", "", 50, "", "initial", 1000, "a", ""},
                       {"back", "initial", "Restore", "", 40, "", "initial", 2000, "a", "a"}},
                      timeline, cluster, revision);
}

TEST(PositionTest, ComparesWritesAndNotRevisionNumbers) {
  EXPECT_EQ(Compare(ExampleAt("initial", 50), ExampleAt("copy", 1000)), Order::kSame);
  EXPECT_EQ(Compare(ExampleAt("initial", 51), ExampleAt("copy", 1000)), Order::kContains);
  EXPECT_EQ(Compare(ExampleAt("initial", 50), ExampleAt("copy", 1001)), Order::kContained);
  EXPECT_EQ(Compare(ExampleAt("initial", 51), ExampleAt("copy", 1001)), Order::kDiverged);
  EXPECT_EQ(Compare(ExampleAt("initial", 9), ExampleAt("initial", 5, "b")), Order::kDiverged);
  EXPECT_EQ(Compare(ExampleAt("", 9), ExampleAt("", 5, "b")), Order::kDiverged);
  EXPECT_EQ(Compare(ExampleAt("initial", 9), ExampleAt("initial", 1, "b")), Order::kContains);
}

TEST(PositionTest, ARestoreInPlaceReplacesItsParentButNotTheWritesOfACopy) {
  EXPECT_EQ(Compare(ExampleAt("back", 2000), ExampleAt("initial", 60)), Order::kContains);
  EXPECT_EQ(Compare(ExampleAt("back", 2001), ExampleAt("copy", 1001)), Order::kDiverged);
}

TEST(PositionTest, WhatIsMissingIsUnknown) {
  EXPECT_EQ(Compare({}, ExampleAt("initial", 5)), Order::kUnknown);
  EXPECT_EQ(Compare(ExampleAt("initial", 9, ""), ExampleAt("initial", 5, "")), Order::kUnknown);
  Position volume = ExampleAt("initial", 5);
  volume.revision_max = kAnyRevision;
  EXPECT_EQ(Compare(volume, ExampleAt("initial", 5)), Order::kContains);
  EXPECT_EQ(Compare(volume, ExampleAt("initial", 6)), Order::kUnknown);
}

TEST(PositionTest, ToleratesDamagedTextAndRecords) {
  EXPECT_EQ(ParsePosition(FormatPosition(ExampleAt("back", 2005))), ExampleAt("back", 2005));
  for (const char* bad : {"", ";;1", "t:1;;1", "t:1:x;;1", "t:1:2;;", "t:1:2;u;2"})
    EXPECT_FALSE(ParsePosition(bad).known()) << bad;
  const std::vector<Timeline> cycle = {{"x", "y", "", "", 5, "", "y", 5},
                                       {"y", "x", "", "", 5, "", "x", 5}};
  EXPECT_EQ(MakePosition(cycle, "x", "", 9).spans.size(), 2U);
}

using WriteSet = std::set<int>;

struct ModelTimeline {
  std::string id;
  std::string cluster;
  std::int64_t start = 1;
  std::map<std::int64_t, WriteSet> states{{1, {}}};  // by revision; a recovery keeps older ones
  WriteSet given_up{};
};

class WriteSetModel {
 public:
  struct Copy {
    const ModelTimeline& on;
    std::int64_t revision;

    bool Covers(const Copy& other) const {
      return std::ranges::all_of(other.on.states.at(other.revision), [&](int write) {
        return on.states.at(revision).contains(write) || on.given_up.contains(write);
      });
    }
  };

  explicit WriteSetModel(std::uint64_t seed) : random_(seed) {
    Add({"initial", "a"});
    Add({"initial", "b"});
    for (std::uint64_t forks = random_.Below(14); forks > 0; --forks) Fork();
  }

  Copy AnyCopy() {
    const ModelTimeline& on = AnyTimeline();
    return {on, Between(on.start, on.states.rbegin()->first)};
  }
  Position Exact(const Copy& copy) const {
    return MakePosition(records_, copy.on.id, copy.on.cluster, copy.revision);
  }
  // From incomplete records, a lower bound and a report.
  Position Vague(const Copy& copy) {
    std::vector<Timeline> records;
    for (Timeline record : records_) {
      if (random_.Chance(150)) record.source_cluster = record.parent_cluster = "";
      if (random_.Chance(150)) record.branch_revision = record.start_revision = 0;
      if (random_.Chance(850)) records.push_back(record);
    }
    const bool is_bound = random_.Chance(400);
    Position position = MakePosition(records, copy.on.id, copy.on.cluster,
                                     is_bound ? Between(0, copy.revision) : copy.revision);
    if (is_bound) position.revision_max = kAnyRevision;
    return ParsePosition(FormatPosition(position));
  }

 private:
  std::int64_t Between(std::int64_t first, std::int64_t last) {
    return first +
           static_cast<std::int64_t>(random_.Below(static_cast<std::uint64_t>(last - first + 1)));
  }
  const ModelTimeline& AnyTimeline() { return timelines_[random_.Below(timelines_.size())]; }
  void Add(ModelTimeline timeline) {
    for (std::uint64_t left = random_.Below(4); left > 0; --left) {
      auto [revision, writes] = *timeline.states.rbegin();
      writes.insert(++writes_);
      timeline.states[revision + 1] = writes;
    }
    timelines_.push_back(std::move(timeline));
  }
  void Fork() {
    const ModelTimeline& source = AnyTimeline();
    const std::int64_t branch =
        Between(source.states.begin()->first, source.states.rbegin()->first);
    const bool is_recovery = random_.Chance(300);
    const std::int64_t start = is_recovery ? branch : branch + 100;
    const std::string id = "t" + std::to_string(timelines_.size());
    ModelTimeline next{id, is_recovery ? source.cluster : id, start, {}, source.given_up};
    if (is_recovery) next.states.insert(source.states.begin(), source.states.find(branch));
    next.states[start] = source.states.at(branch);
    Timeline record{id, "initial", "", "", branch, "", source.id, start, source.cluster};
    if (is_recovery || random_.Chance(500)) {
      const ModelTimeline& parent = is_recovery ? source : AnyTimeline();
      record.parent = parent.id;
      record.parent_cluster = parent.cluster;
      next.given_up.merge(WriteSet(parent.given_up));
      next.given_up.merge(WriteSet(parent.states.rbegin()->second));
    }
    records_.push_back(record);
    Add(std::move(next));
  }

  sim::Prng random_;
  std::vector<ModelTimeline> timelines_;
  std::vector<Timeline> records_;
  int writes_ = 0;
};

TEST(PositionTest, AgreesWithTheSetsOfWritesAndNeverClaimsAMissingWrite) {
  const std::uint64_t first = test::FirstSeed();
  for (std::uint64_t seed = first; seed < first + 1000; ++seed) {
    WriteSetModel model(seed);
    for (int pair = 0; pair < 20; ++pair) {
      const WriteSetModel::Copy a = model.AnyCopy();
      const WriteSetModel::Copy b = model.AnyCopy();
      const Order order = Compare(model.Exact(a), model.Exact(b));
      EXPECT_NE(order, Order::kUnknown);
      EXPECT_EQ(order == Order::kDiverged, !a.Covers(b) && !b.Covers(a));
      for (const auto& [x, y] :
           {std::pair(model.Exact(a), model.Exact(b)), std::pair{model.Vague(a), model.Vague(b)}}) {
        EXPECT_TRUE(!Contains(x, y) || a.Covers(b));
        EXPECT_EQ(Compare(x, y) == Order::kContains, Compare(y, x) == Order::kContained);
        ASSERT_FALSE(HasFailure()) << FormatPosition(x) << " and " << FormatPosition(y)
                                   << "\nreplay: QUORATE_SEED=" << seed << " backup_histories_test";
      }
    }
  }
}

}  // namespace
}  // namespace quorate::backup_contract
