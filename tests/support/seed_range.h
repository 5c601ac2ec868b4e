// SeedRange: the seeds of a parameterized test, starting at SeedBase().
//
//   INSTANTIATE_TEST_SUITE_P(Seeds, StorePropertyTest, test::SeedRange<unsigned>(8));
//
// If the suite is instantiated as "Seeds", a test that fails prints the command that replays it.
#pragma once

#include <gtest/gtest.h>

#include <cerrno>
#include <iostream>
#include <memory>
#include <mutex>
#include <string_view>

#include "tests/support/seed.h"

namespace quorate::test {

class ReplayPrinter final : public testing::EmptyTestEventListener {
 public:
  static void Install() {
    static std::once_flag once;
    std::call_once(once, [] {
      testing::UnitTest::GetInstance()->listeners().Append(
          std::make_unique<ReplayPrinter>().release());
    });
  }

  void OnTestEnd(const testing::TestInfo& info) override {
    const std::string_view suite = info.test_suite_name();
    if (!info.result()->Failed() || !suite.starts_with("Seeds/")) return;
    const std::string_view name = info.name();
    std::cout << "replay: QUORATE_SEED_BASE=" << info.value_param() << " "
              << program_invocation_name << " --gtest_filter=" << suite << "."
              << name.substr(0, name.rfind('/')) << "/0\n";
  }
};

template <typename Seed>
auto SeedRange(Seed count) {
  ReplayPrinter::Install();
  const auto first = static_cast<Seed>(SeedBase());
  return testing::Range<Seed>(first, first + count);
}

}  // namespace quorate::test
