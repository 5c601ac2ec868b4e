// RerunInUserNamespace: lets a test mount a file system or create a network without privileges.
//
//   if (mount(...) != 0) return test::RerunInUserNamespace("mount a tmpfs");
//
// A process that has threads cannot enter a user namespace, so the test runs again in a new
// process.
#pragma once

#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <string>

namespace quorate::test {

// Runs the current test as root of new user and mount namespaces, and adopts its result.
// Skips it if `action` is not allowed there either. The test must return after this call.
inline void RerunInUserNamespace(const std::string& action) {
  const std::string unshare = "unshare --map-root-user --mount ";
  const std::string reason = "skipped: cannot " + action + ", not even in a user namespace";
  if (std::getenv("QUORATE_IN_USER_NAMESPACE") != nullptr) GTEST_SKIP() << reason;
  // NOLINTNEXTLINE(bugprone-command-processor): the command is a constant
  if (std::system((unshare + "true 2>/dev/null").c_str()) != 0) GTEST_SKIP() << reason;

  std::string program;
  for (const char c : std::filesystem::read_symlink("/proc/self/exe").string()) {
    program += c == '\'' ? R"('\'')" : std::string(1, c);
  }
  const testing::TestInfo& info = *testing::UnitTest::GetInstance()->current_test_info();
  const std::string command =
      "QUORATE_IN_USER_NAMESPACE=1 " + unshare + "'" + program +
      "' --gtest_output= --gtest_color=no --gtest_filter=" + info.test_suite_name() + "." +
      info.name() + " 2>&1";
  // NOLINTNEXTLINE(bugprone-command-processor): it runs this program
  FILE* const child = popen(command.c_str(), "r");
  ASSERT_NE(child, nullptr);
  std::string output;
  for (int c = std::fgetc(child); c != EOF; c = std::fgetc(child)) output += static_cast<char>(c);
  ASSERT_EQ(pclose(child), 0) << output;
  if (output.find(reason) != std::string::npos) GTEST_SKIP() << reason;
  EXPECT_NE(output.find("[  PASSED  ] 1 test"), std::string::npos) << output;
}

}  // namespace quorate::test
