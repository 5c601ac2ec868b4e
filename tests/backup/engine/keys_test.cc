#include "backup/codec/keys.h"

#include <gmock/gmock.h>

#include "backup/codec/key_command.h"
#include "foundation/base/bytes.h"
#include "foundation/io/real_disk.h"
#include "tests/peers/process.h"

namespace quorate::backup {
namespace {

class KeysTest : public testing::Test {
 protected:
  void Write(const std::string& name, const std::string& content) {
    ASSERT_TRUE(io::WriteFile(disk_, scratch_.path() + "/" + name, AsBytes(content)).ok());
  }

  test::ScratchDirectory scratch_;
  io::RealDisk disk_;
  codec::Keys keys_{disk_, scratch_.path()};
};

TEST_F(KeysTest, AKeyIsRawOrBase64OrHex) {
  const std::string bytes = "0123456789abcdefghijklmnopqrst\xff\n";
  Write("raw", bytes);
  Write("base64", "MDEyMzQ1Njc4OWFiY2RlZmdoaWprbG1ub3BxcnN0/wo=\n");
  Write("hex", ToHex(std::string_view(bytes)) + "\n");
  EXPECT_EQ(keys_.Read("raw").value().bytes, bytes);
  EXPECT_EQ(keys_.Read("base64").value().bytes, bytes);
  EXPECT_EQ(keys_.Read("hex").value().bytes, bytes);
}

TEST_F(KeysTest, AnInvalidKeyIsRefusedWithoutPrintingIt) {
  for (const std::string content :
       {"", "secret", "0123456789abcdef0123456789abcdef0",
        "MDEyMzQ1Njc4OWFiY2RlZmdoaWprbG1ub3BxcnN0",
        "zz23456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"}) {
    Write("k", content);
    const auto key = keys_.Read("k");
    EXPECT_EQ(key.error().code, Code::kInvalidArgument);
    EXPECT_THAT(
        key.error().message,
        testing::EndsWith("/k is not a key: it has " + std::to_string(content.size()) +
                          " bytes, but a key is 32 bytes, either raw or encoded in base64 or hex"));
  }
  EXPECT_EQ(keys_.Read("../k").error().code, Code::kInvalidArgument);
}

// A tool that syncs Secrets replaces a key under its name.
TEST_F(KeysTest, AKeyIsFoundByItsIdUnderAnyName) {
  Write("k", std::string(32, 'a'));
  const std::string id = keys_.Read("k").value().Id();
  Write("k", std::string(32, 'b'));
  Write("k-before", std::string(32, 'a'));
  Write("README", "not a key");
  EXPECT_EQ(keys_.Find("k", id).value().bytes, std::string(32, 'a'));
  EXPECT_EQ(keys_.Find("gone", id).value().bytes, std::string(32, 'a'));
}

TEST_F(KeysTest, SaysWhichKeyIsMissingOrWrong) {
  Write("k", std::string(32, 'a'));
  const std::string id = keys_.Read("k").value().Id();
  EXPECT_TRUE(keys_.Find("k", id).ok());
  EXPECT_EQ(
      keys_.Find("old", "0123456789abcdef").error(),
      (Error{Code::kFailedPrecondition, "key \"old\" is not in " + scratch_.path(), "KeyMissing"}));
  Write("k", std::string(32, 'b'));
  EXPECT_THAT(keys_.Find("k", id).error().message,
              testing::EndsWith("required key has the id " + id));
  EXPECT_THAT(codec::Keys(disk_, "").Find("k", id).error().message,
              testing::HasSubstr("--encryption-keys"));
}

class KeyCommandTest : public KeysTest {
 protected:
  codec::Keys With(const std::string& command) {
    return {disk_, codec::KeySource{.command = command}};
  }
  std::string Folder() const { return scratch_.path() + "/"; }
  // The error when the command is run for the key k.
  std::string ErrorOfCommand(const std::string& command) {
    codec::KeySource source{.command = command, .timeout = std::chrono::milliseconds(200)};
    const auto key = codec::Keys(disk_, source).Read("k");
    return key.ok() ? "" : key.error().message;
  }
};

TEST_F(KeyCommandTest, AcceptsTheSameEncodingsAsAKeyFile) {
  const std::string bytes = "0123456789abcdefghijklmnopqrst\xff\n";
  Write("raw", bytes);
  Write("base64", "MDEyMzQ1Njc4OWFiY2RlZmdoaWprbG1ub3BxcnN0/wo=\r\n");
  Write("hex", ToHex(std::string_view(bytes)) + "\n");
  const codec::Keys keys = With("cat '" + Folder() + "{key}'");
  for (const char* name : {"raw", "base64", "hex"}) {
    EXPECT_EQ(keys.Read(name).value(), (codec::SealKey{name, bytes})) << name;
  }
}

TEST_F(KeyCommandTest, RunsOnceForEachKey) {
  Write("old", std::string(32, 'a'));
  Write("new", std::string(32, 'b'));
  const codec::Keys keys =
      With("sh -c 'cd " + Folder() + "; echo $QUORATE_KEY_NAME >>asked; cat {key}'");
  const auto find = [keys](const std::string& name,
                           const std::string& id) {  // a copy, as in the archiver
    return keys.Find(name, id);
  };
  const std::string id = keys.Read("new").value().Id();
  EXPECT_TRUE(find("new", id).ok());
  EXPECT_TRUE(find("old", keys.Read("old").value().Id()).ok());
  EXPECT_THAT(find("old", id).error().message,
              testing::StartsWith("key \"old\" from --encryption-key-command is a different key"));
  EXPECT_EQ(io::ReadFile(disk_, Folder() + "asked").value(), "new\nold\n");
}

TEST_F(KeyCommandTest, AFailureSaysWhatHappenedAndShowsNoSecret) {
  const std::string none = "--encryption-key-command has no key \"k\": ";
  const std::string hint = "; see the command's standard error";
  EXPECT_EQ(ErrorOfCommand("sh -c 'echo secret; exit 7'"), none + "sh exited with code 7" + hint);
  EXPECT_EQ(ErrorOfCommand("sleep 60"), none + "sleep did not exit within 200ms" + hint);
  EXPECT_THAT(ErrorOfCommand("no-such-program"),
              testing::StartsWith(none + "no-such-program cannot"));
  EXPECT_THAT(ErrorOfCommand("true"),
              testing::HasSubstr("--encryption-key-command for \"k\" is not a key: it has 0 b"));
  EXPECT_THAT(ErrorOfCommand("echo secret"), testing::HasSubstr("it has 7 bytes, but a key is 32"));
  EXPECT_THAT(ErrorOfCommand(" "), testing::EndsWith("names no program"));
}

// Anyone with write access to the store controls the key names in manifests.
TEST_F(KeyCommandTest, RefusesUnsafeKeyNames) {
  for (const char* name : {"x;id", "$(id)", "-rf", "a b", "a'b", "../k", "a/b", ".k", ""}) {
    const auto key = With("sh -c 'touch " + Folder() + "ran; echo {key}'").Read(name);
    EXPECT_EQ(key.error().code, Code::kInvalidArgument) << name;
  }
  EXPECT_FALSE(io::Exists(disk_, Folder() + "ran").value());
}

TEST(SplitCommandTest, SupportsShellQuotingButNoExpansion) {
  using Words = std::vector<std::string>;
  EXPECT_EQ(codec::SplitCommand("  vault  kv get -field='a b' \"c\\\"\\d\" e\\ f '' $X|*;").value(),
            (Words{"vault", "kv", "get", "-field=a b", "c\"\\d", "e f", "", "$X|*;"}));
  EXPECT_FALSE(codec::SplitCommand("pass 'show").ok());
  EXPECT_FALSE(codec::SplitCommand("''").ok());
}

}  // namespace
}  // namespace quorate::backup
