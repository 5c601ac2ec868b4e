#include "foundation/io/program.h"

#include <gmock/gmock.h>

namespace quorate::io {
namespace {

using std::chrono::milliseconds;
using ::testing::HasSubstr;

std::string RunErrorOf(const ProgramOptions& call) {
  const auto output = RunProgram(call);
  return output.ok() ? "" : output.error().message;
}

TEST(ProgramTest, ItsOutputComesBackByteForByte) {
  const std::string bytes = RunProgram({.argv = {"printf", "a\\000b\\n"}}).value();
  EXPECT_EQ(bytes, std::string("a\0b\n", 4));
  EXPECT_EQ(RunProgram({.argv = {"true"}}).value(), "");
}

TEST(ProgramTest, PassesArgumentsWithoutAShell) {
  EXPECT_EQ(RunProgram({.argv = {"printf", "%s|", "$HOME;  id", "*"}}).value(), "$HOME;  id|*|");
}

TEST(ProgramTest, GetsInheritedAndExtraVariablesButNoStdin) {
  EXPECT_EQ(
      RunProgram({.argv = {"sh", "-c", "cat; echo $K-${PATH:+set}"}, .variables = {{"K", "v"}}})
          .value(),
      "v-set\n");
}

TEST(ProgramTest, AFailureNamesTheProgramAndNotItsArguments) {
  EXPECT_EQ(RunErrorOf({.argv = {"sh", "-c", "echo secret; exit 3"}}), "sh exited with code 3");
  EXPECT_EQ(RunErrorOf({.argv = {"sh", "-c", "kill -9 $$"}}), "sh was killed by signal 9");
  EXPECT_EQ(RunErrorOf({.argv = {"no-such-program", "secret"}}),
            "no-such-program cannot be started: No such file or directory");
  EXPECT_EQ(RunErrorOf({.argv = {"cat", "/dev/zero"}, .bytes_max = 10}),
            "cat printed more than 10 bytes");
}

TEST(ProgramTest, ItIsKilledWhenItTakesTooLong) {
  const auto begin = std::chrono::steady_clock::now();
  EXPECT_EQ(RunErrorOf({.argv = {"sleep", "60"}, .timeout = milliseconds(50)}),
            "sleep did not exit within 50ms");
  EXPECT_THAT(
      RunErrorOf({.argv = {"sh", "-c", "exec >&-; exec sleep 60"}, .timeout = milliseconds(50)}),
      HasSubstr("did not exit"))
      << "it prints nothing any more, but runs on";
  EXPECT_LT(std::chrono::steady_clock::now() - begin, std::chrono::seconds(30));
}

}  // namespace
}  // namespace quorate::io
