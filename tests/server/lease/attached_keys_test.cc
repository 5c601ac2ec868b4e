#include "server/lease/attached_keys.h"

#include <gtest/gtest.h>

#include <random>
#include <set>

#include "foundation/base/fields.h"
#include "tests/support/seed_range.h"

namespace quorate::server::lease {
namespace {

void ExpectListed(const KeyList& list, const std::set<std::string>& expected) {
  EXPECT_EQ(std::vector<std::string>(list.begin(), list.end()),
            std::vector<std::string>(expected.begin(), expected.end()));
  EXPECT_EQ(list.size(), expected.size());
  std::string encoded;
  for (const std::string& key : expected) fields::AppendText(encoded, 1, key);
  EXPECT_EQ(list.encoded_bytes(), encoded.size());
}

TEST(AttachedKeysTest, AListSharesTheKeysInsteadOfCopyingThem) {
  AttachedKeys keys;
  for (int i = 0; i < 1000; ++i) keys.Add("key" + std::to_string(i));
  const KeyList before = keys.List();
  keys.Add("last");
  EXPECT_EQ((*keys.List().begin()).data(), (*before.begin()).data());
}

class AttachedKeysPropertyTest : public testing::TestWithParam<unsigned> {};

TEST_P(AttachedKeysPropertyTest, EqualsASortedSetAndEarlierListsStayUnchanged) {
  std::mt19937 random(GetParam());  // NOLINT: a fixed seed replays
  AttachedKeys keys;
  std::set<std::string> model;
  for (unsigned round = 0; round < 12 && !HasFailure(); ++round) {
    const KeyList earlier = keys.List();
    const std::set<std::string> earlier_model = model;
    for (int i = 0; i < 800; ++i) {
      const std::size_t number = random() % 400;
      const std::string key =
          std::to_string(number) + std::string(number % 50 == 0 ? 5000 : number % 200, 'x');
      if (random() % 3 < round % 4) {
        keys.Remove(key);
        model.erase(key);
      } else {
        keys.Add(key);
        model.insert(key);
      }
      const std::string from = std::to_string(random() % 400);
      const auto first = model.lower_bound(from);
      EXPECT_EQ(keys.FirstFrom(from).value_or("none"), first == model.end() ? "none" : *first);
    }
    ExpectListed(keys.List(), model);
    ExpectListed(earlier, earlier_model);
  }
}

INSTANTIATE_TEST_SUITE_P(Seeds, AttachedKeysPropertyTest, test::SeedRange(5U));

}  // namespace
}  // namespace quorate::server::lease
