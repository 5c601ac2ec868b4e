// A stream of random requests to real etcd and to Quorate: every response, error, event and hash
// must match.
//
//   QUORATE_SEED=7 QUORATE_REQUESTS=200000 build/release/tests/requests_test --gtest_filter=Req*
//
// On a difference, the test prints the shortest sequence it found that reproduces it on new
// servers, and the command to replay it.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "tests/conformance/requests/pair.h"
#include "tests/support/root.h"
#include "tests/support/seed.h"

namespace quorate::test {
namespace {

constexpr int kPerServers = 5000;  // requests before the servers are replaced
constexpr int kBetweenLooks = 250;
// Runs are parallel, each with its own servers, because some responses involve idle waiting.
constexpr int kWorkers = 3;

using ShapeOf = Shape (*)(unsigned seed);

int Setting(const char* name, int otherwise) {
  const char* value = std::getenv(name);
  return value == nullptr ? otherwise : static_cast<int>(std::strtol(value, nullptr, 10));
}

// Replays these requests on new servers and returns the difference, or "".
std::string Repeat(const std::vector<Step>& steps, const Shape& shape) {
  Pair pair(shape);
  if (!pair.Begin().empty()) return {};
  for (const Step& step : steps) {
    std::string difference = pair.Do(step);
    if (pair.inconclusive()) return {};
    if (!difference.empty()) return difference;
  }
  return pair.CompareState();
}

// Removes requests that are not needed to reproduce a difference, within a limited number of tries.
std::vector<Step> Shrink(std::vector<Step> steps, const Shape& shape) {
  int tries = 40;
  const auto differs = [&](const std::vector<Step>& fewer) {
    return --tries >= 0 && !Repeat(fewer, shape).empty();
  };
  for (std::size_t last = 1; last < steps.size() && tries > 0; last *= 4) {
    const std::vector<Step> tail(steps.end() - static_cast<std::ptrdiff_t>(last), steps.end());
    if (!differs(tail)) continue;
    steps = tail;
    break;
  }
  for (std::size_t part = steps.size() / 2; part > 0 && tries > 0; part /= 2) {
    for (std::size_t at = 0; at + part < steps.size() && tries > 0;) {
      std::vector<Step> fewer = steps;
      const auto begin = fewer.begin() + static_cast<std::ptrdiff_t>(at);
      fewer.erase(begin, begin + static_cast<std::ptrdiff_t>(part));
      if (differs(fewer)) {
        steps = fewer;
      } else {
        at += part;
      }
    }
  }
  return steps;
}

struct Run {
  unsigned seed = 0;
  Shape shape;
  std::string difference;
  std::vector<Step> steps;
  bool inconclusive = false;
};

Run Follow(unsigned seed, const Shape& shape, int count) {
  Pair pair(shape);
  Run run{.seed = seed, .shape = shape, .difference = pair.Begin()};
  RequestMaker maker(seed);
  while (run.difference.empty() && static_cast<int>(run.steps.size()) < count) {
    run.steps.push_back(maker.Next(pair.known()));
    run.difference = pair.Do(run.steps.back());
    if (run.difference.empty() && run.steps.size() % kBetweenLooks == 0) {
      run.difference = pair.CompareState();
    }
  }
  if (run.difference.empty()) run.difference = pair.CompareState();
  run.inconclusive = pair.inconclusive();
  return run;
}

// Runs seeds in sequence, and keeps the first difference.
class Search {
 public:
  Search(ShapeOf shape, unsigned first, int requests)
      : shape_(shape), first_(first), requests_(requests) {}

  std::optional<Run> Go() {
    const int seeds = (requests_ + kPerServers - 1) / kPerServers;
    {
      std::vector<std::jthread> workers;
      const int wanted = std::min(seeds, kWorkers);
      workers.reserve(static_cast<std::size_t>(wanted));
      for (int i = 0; i < wanted; ++i) workers.emplace_back([this] { Work(); });
    }
    return std::move(found_);
  }

 private:
  void Work() {
    for (int i = next_++; i * kPerServers < requests_ && !ended_; i = next_++) {
      const unsigned seed = first_ + static_cast<unsigned>(i);
      const int count = std::min(requests_ - i * kPerServers, kPerServers);
      Run run = Follow(seed, shape_(seed), count);
      if (!run.difference.empty()) Judge(std::move(run));
    }
  }

  void Judge(Run run) {
    const std::lock_guard hold(mutex_);
    // One seed in twenty, and one more.
    const int tolerated = 1 + requests_ / kPerServers / 20;
    if (run.inconclusive && ++unavailable_ <= tolerated) {
      std::cout << "seed " << run.seed
                << " says nothing, a server was not available: " << run.difference << '\n';
      return;
    }
    if (!found_) found_ = std::move(run);
    ended_ = true;
  }

  const ShapeOf shape_;
  const unsigned first_;
  const int requests_;
  std::atomic<int> next_{0};
  std::atomic<bool> ended_ = false;
  std::mutex mutex_;
  int unavailable_ = 0;
  std::optional<Run> found_;
};

// Quorate syncs its WAL for every write, which would dominate the run time. The data is temporary,
// so it is kept in memory.
void KeepFilesInMemory() {
  constexpr std::uintmax_t kEnough = std::uintmax_t{4} << 30;
  std::error_code none;
  const auto space = std::filesystem::space("/dev/shm", none);
  if (!none && space.available > kEnough) setenv("TMPDIR", "/dev/shm", 0);
}

void FollowAll(ShapeOf shape, int requests) {
  if (Part("etcd").empty()) FAIL() << kNoEtcd;
  KeepFilesInMemory();
  const auto first = static_cast<unsigned>(FirstSeed());
  const auto found = Search(shape, first, Setting("QUORATE_REQUESTS", requests)).Go();
  if (!found) return;
  std::cout << found->difference << "\nlooking for fewer requests that show this"
            << std::endl;  // NOLINT(performance-avoid-endl): it takes minutes
  const auto* test = testing::UnitTest::GetInstance()->current_test_info();
  FAIL() << found->difference << "\nfound by\n  QUORATE_SEED=" << found->seed
         << " QUORATE_REQUESTS=" << found->steps.size() << " " << Program("../tests/requests_test")
         << " --gtest_filter=" << test->test_suite_name() << "." << test->name() << "\nshown by\n"
         << ToString(Shrink(found->steps, found->shape));
}

TEST(RequestsTest, OneMemberMatchesEtcd) {
  FollowAll([](unsigned) { return Shape{}; }, 10'000);
}

TEST(RequestsTest, ThreeMembersMatchEtcd) {
  FollowAll([](unsigned) { return Shape{.members = 3}; }, 5'000);
}

// With TLS; calls without a token are made by the user whom the certificate names.
TEST(RequestsTest, RequestsOfRestrictedUsersMatchEtcd) {
  FollowAll(
      [](unsigned seed) { return Shape{.secure = true, .users = true, .jwt = seed % 2 == 0}; },
      10'000);
}

// One etcd member and two Quorate members respond like three etcd members and hold the same data,
// whichever is asked and whichever leads.
TEST(RequestsTest, AMixedClusterMatchesEtcd) {
  FollowAll(
      [](unsigned seed) {
        return Shape{
            .members = 3, .mixed = true, .secure = true, .users = true, .jwt = seed % 2 == 0};
      },
      5'000);
}

}  // namespace
}  // namespace quorate::test
