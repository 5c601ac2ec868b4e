#include "operator/config/options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace quorate::op::config {
namespace {

std::string MessageOf(const std::vector<std::string>& arguments) {
  const auto options = ParseOptions(arguments, {});
  return options.ok() ? "" : options.error().message;
}

TEST(OperatorOptionsTest, DefaultsAreWhatTheChartExpects) {
  const auto options = ParseOptions({}, {{"POD_NAME", "op-1"}, {"POD_NAMESPACE", "q"}});
  ASSERT_TRUE(options.ok());
  EXPECT_TRUE(options->leader_elect);
  EXPECT_EQ(options->metrics_bind_address, ":8080");
  EXPECT_EQ(options->health_probe_bind_address, ":8081");
  EXPECT_EQ(options->pod_name, "op-1");
  EXPECT_EQ(options->pod_namespace, "q");
}

TEST(OperatorOptionsTest, FlagsComeWithAndWithoutEquals) {
  const auto options = ParseOptions({"--log-level=debug", "--kubeconfig", "/k", "--leader-elect",
                                     "--namespaces=a,,b", "--poll-period=500s"},
                                    {});
  EXPECT_FALSE(options.ok());
  const auto good = ParseOptions({"--log-level=debug", "--kubeconfig", "/k", "--leader-elect=false",
                                  "--namespaces=a,,b", "--poll-period=1500ms"},
                                 {});
  ASSERT_TRUE(good.ok()) << good.error().message;
  EXPECT_EQ(good->log_level, "debug");
  EXPECT_EQ(good->kubeconfig, "/k");
  EXPECT_FALSE(good->leader_elect);
  EXPECT_EQ(good->namespaces, (std::vector<std::string>{"a", "b"}));
  EXPECT_EQ(good->poll_period, std::chrono::milliseconds(1500));
}

TEST(OperatorOptionsTest, DurationsHaveGosForm) {
  const auto options = ParseOptions({"--poll-period=1m30s"}, {});
  ASSERT_TRUE(options.ok()) << options.error().message;
  EXPECT_EQ(options->poll_period, std::chrono::seconds(90));
  EXPECT_EQ(MessageOf({"--poll-period=-5s"}),
            "--poll-period: '-5s' is not a duration from 1s to 5m; see --help");
  EXPECT_FALSE(ParseOptions({"--poll-period=5m1ns"}, {}).ok());  // five minutes at most
}

TEST(OperatorOptionsTest, AFlagWinsOverItsVariable) {
  const Environment environment{{"QUORATE_OPERATOR_LOG_LEVEL", "warn"},
                                {"QUORATE_OPERATOR_WORKERS", "9"}};
  const auto options = ParseOptions({"--log-level=error"}, environment);
  ASSERT_TRUE(options.ok());
  EXPECT_EQ(options->log_level, "error");
  EXPECT_EQ(options->workers, 9);
}

TEST(OperatorOptionsTest, AnEmptyValueDoesNotConsumeTheNextFlag) {
  const auto options = ParseOptions(
      {"--namespaces=", "--workers=2", "--workers=3"},
      {{"QUORATE_OPERATOR_NAMESPACES", "a"}, {"QUORATE_OPERATOR_LEADER_ELECT", "false"}});
  ASSERT_TRUE(options.ok()) << options.error().message;
  EXPECT_TRUE(options->namespaces.empty());
  EXPECT_EQ(options->workers, 3);
  EXPECT_FALSE(options->leader_elect);
}

TEST(OperatorOptionsTest, AnInvalidVariableIsNamed) {
  const auto options = ParseOptions({}, {{"QUORATE_OPERATOR_WORKERS", "99"}});
  ASSERT_FALSE(options.ok());
  EXPECT_TRUE(options.error().message.starts_with("QUORATE_OPERATOR_WORKERS: "));
}

TEST(OperatorOptionsTest, MistakesSayWhatTheFlagTakes) {
  // The versions of CLI11 write a range differently.
  EXPECT_THAT(
      MessageOf({"--workers=0"}),
      testing::MatchesRegex("--workers: Value 0 not in range (1 to 64|.1 - 64.); see --help"));
  EXPECT_EQ(MessageOf({"--log-level=loud"}),
            "--log-level: loud not in {debug,info,warn,error}; see --help");
  EXPECT_EQ(MessageOf({"--kubeconfig"}), "--kubeconfig: 1 required FILE missing; see --help");
  EXPECT_EQ(MessageOf({"serve"}), "The following argument was not expected: serve; see --help");
  EXPECT_EQ(MessageOf({"--leader-elect=maybe"}),
            "Could not convert: --leader-elect = maybe; see --help");
  EXPECT_NE(MessageOf({"--leader-elect-renew-deadline=20s"}), "");
  EXPECT_NE(MessageOf({"--leader-elect-lease-duration=12500ms"}), "");
}

TEST(OperatorOptionsTest, HelpNamesEveryFlagWithinNinetySixColumns) {
  const std::string help = HelpText();
  for (const char* flag : {"--kubeconfig FILE", "--namespaces A,B,...", "--leader-elect\n",
                           "--server-image-repository ", "--health-probe-bind-address "}) {
    EXPECT_NE(help.find(flag), std::string::npos) << flag;
  }
  std::size_t begin = 0;
  while (begin < help.size()) {
    const std::size_t end = help.find('\n', begin);
    EXPECT_LE(end - begin, 96U) << help.substr(begin, end - begin);
    begin = end + 1;
  }
}

}  // namespace
}  // namespace quorate::op::config
