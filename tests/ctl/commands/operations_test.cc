#include "ctl/etcd_commands/operations.h"

#include <gtest/gtest.h>

#include <sstream>

namespace quorate::ctl {
namespace {

const std::string kZero(1, '\0');

TEST(OperationsTest, APrefixEndsAfterItsLastByteThatCanGrow) {
  EXPECT_EQ(etcd_commands::PrefixEnd("foo"), "fop");
  EXPECT_EQ(etcd_commands::PrefixEnd("a\xff"), "b");
  EXPECT_EQ(etcd_commands::PrefixEnd("\xff\xff"), kZero);
  EXPECT_EQ(etcd_commands::PrefixEnd(""), kZero);
}

TEST(OperationsTest, TheEmptyPrefixIsEveryKey) {
  const auto request = etcd_commands::BuildRange({.words = {""}, .prefix = true});
  ASSERT_TRUE(request.ok());
  EXPECT_EQ(request->key(), kZero);
  EXPECT_EQ(request->range_end(), kZero);
}

TEST(OperationsTest, AscendingByKeyIsNotAskedForSoThatTheServerCanStopAtTheLimit) {
  EXPECT_EQ(etcd_commands::BuildRange({.words = {"a"}, .order = "ascend"})->sort_order(),
            etcdserverpb::RangeRequest::NONE);
  EXPECT_EQ(etcd_commands::BuildRange({.words = {"a"}, .order = "ASCEND", .sort_by = "modify"})
                ->sort_order(),
            etcdserverpb::RangeRequest::ASCEND);
}

TEST(OperationsTest, MistakesHaveEtcdctlsTextAndExitCode) {
  const auto exit_of = [](const etcd_commands::GetFlags& flags) {
    const cli::Exit exit = etcd_commands::ExitOfBuild(etcd_commands::BuildRange(flags).error());
    return std::to_string(exit.code) + " " + exit.text;
  };
  EXPECT_EQ(exit_of({}),
            "128 get command needs one argument as key and an optional argument as range_end");
  EXPECT_EQ(exit_of({.words = {"a"}, .order = "up"}), "4 bad sort order up");
  EXPECT_EQ(exit_of({.words = {"a"}, .consistency = "x"}), "4 unknown consistency flag \"x\"");
  EXPECT_EQ(exit_of({.words = {"a"}, .prefix = true, .from_key = true}),
            "128 `--prefix` and `--from-key` cannot be set at the same time, choose one");
}

TEST(OperationsTest, AValueComesFromStandardInputWhenItIsNotAWord) {
  std::istringstream in("from stdin\n");
  EXPECT_EQ(etcd_commands::BuildPut({.words = {"k"}}, &in)->value(), "from stdin\n");
  EXPECT_FALSE(etcd_commands::BuildPut({.words = {"k"}}, nullptr).ok());
  EXPECT_EQ(etcd_commands::BuildPut({.words = {"k"}, .lease = "zz"}, &in).error().message,
            "put command needs 1 argument and input from stdin or 2 arguments");
  EXPECT_EQ(etcd_commands::BuildPut({.words = {"k", "v"}, .lease = "zz"}, &in).error().message,
            "bad lease ID (strconv.ParseInt: parsing \"zz\": invalid syntax), expecting ID in Hex");
  EXPECT_EQ(etcd_commands::BuildPut({.words = {"k", "v"}, .lease = "694d"}, nullptr)->lease(),
            0x694d);
}

}  // namespace
}  // namespace quorate::ctl
