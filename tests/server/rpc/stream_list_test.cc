// The list of a connection's open streams.
#include "server/rpc/stream_list.h"

#include <gtest/gtest.h>

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

namespace quorate::server::rpc {
namespace {

struct Item {
  explicit Item(int item_number) : number(item_number) {}
  int number;
  StreamList<Item>::Links links;
};

std::vector<int> Numbers(const StreamList<Item>& list) {
  std::vector<int> numbers;
  for (const Item* item = list.first(); item != nullptr; item = item->links.next) {
    numbers.push_back(item->number);
  }
  return numbers;
}

TEST(StreamListTest, AnyOfThemCanBeTakenOut) {
  for (int gone = 1; gone <= 3; ++gone) {
    StreamList<Item> list;
    std::vector<Item*> items;
    for (int number = 1; number <= 3; ++number) {
      auto item = std::make_shared<Item>(number);
      items.push_back(item.get());
      list.Add(std::move(item));
    }
    EXPECT_EQ(list.Remove(*items[static_cast<std::size_t>(gone) - 1])->number, gone);
    std::vector<int> rest = {3, 2, 1};
    std::erase(rest, gone);
    EXPECT_EQ(Numbers(list), rest);
    while (!list.empty()) list.Remove(*list.first());
    EXPECT_EQ(list.first(), nullptr);
  }
}

TEST(StreamListTest, HoldsAStreamUntilItIsTakenOut) {
  StreamList<Item> list;
  auto item = std::make_shared<Item>(1);
  const std::weak_ptr<Item> watched = item;
  list.Add(std::move(item));
  EXPECT_FALSE(watched.expired());
  list.Remove(*list.first());
  EXPECT_TRUE(watched.expired());
}

}  // namespace
}  // namespace quorate::server::rpc
