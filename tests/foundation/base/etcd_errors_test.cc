#include "foundation/base/etcd_errors.h"

#include <gtest/gtest.h>

#include <set>

namespace quorate::errors {
namespace {

TEST(EtcdErrorsTest, AnErrorHasTheCodeAndTheTextOfItsRow) {
  EXPECT_EQ(NoLeader(), (Error{Code::kUnavailable, "etcdserver: no leader"}));
  EXPECT_EQ(kNoLeader, "etcdserver: no leader");
}

TEST(EtcdErrorsTest, EveryTextHasOneRow) {
  std::set<std::string_view> texts;
#define QUORATE_ERROR(name, code, text) EXPECT_TRUE(texts.insert(text).second) << (text);
#include "foundation/base/etcd_errors.def"
#undef QUORATE_ERROR
  EXPECT_GT(texts.size(), 40U);
}

}  // namespace
}  // namespace quorate::errors
