// What `ps` still shows of a command line after the program has read it.
#include "ctl/cli/secrets.h"

#include <gtest/gtest.h>

namespace quorate::ctl {
namespace {

// The command line with its secrets replaced by "*".
std::string Shown(std::vector<std::string> words) {
  for (const auto& [word, begin] : cli::FindSecrets(words)) words.at(word).replace(begin, 99, "*");
  std::string text;
  for (const auto& word : words) text += (text.empty() ? "" : " ") + word;
  return text;
}

TEST(SecretsTest, PasswordsAndTokensAreFoundInEverySpelling) {
  EXPECT_EQ(Shown({"get", "k", "--user=root:pw"}), "get k --user=root:*");
  EXPECT_EQ(Shown({"--user", "root:pw:1", "get", "k"}), "--user root:* get k");
  EXPECT_EQ(Shown({"get", "k", "--user", "root", "--password", "pw"}),
            "get k --user root --password *");
  EXPECT_EQ(Shown({"--password=pw", "get", "k"}), "--password=* get k");
  EXPECT_EQ(Shown({"--auth-jwt-token=a.b.c", "get", "k"}), "--auth-jwt-token=* get k");
  EXPECT_EQ(Shown({"make-mirror", "--dest-user=u:pw", "--dest-password", "x", "h:1"}),
            "make-mirror --dest-user=u:* --dest-password * h:1");
  EXPECT_EQ(Shown({"--username=u:pw", "cluster-health"}), "--username=u:* cluster-health");
  EXPECT_EQ(Shown({"cluster-health", "-u", "u:pw"}), "cluster-health -u u:*");
}

TEST(SecretsTest, TheNewUsersPasswordIsFoundToo) {
  EXPECT_EQ(Shown({"user", "add", "ann:pw"}), "user add ann:*");
  EXPECT_EQ(Shown({"us", "--user=root:x", "a", "ann:pw"}), "us --user=root:* a ann:*");
  EXPECT_EQ(Shown({"user", "add", "ann", "--new-user-password", "pw"}),
            "user add ann --new-user-password *");
}

TEST(SecretsTest, OtherArgumentsAreNotMasked) {
  EXPECT_EQ(Shown({"put", "a:b", "c:d", "--endpoints=http://h:1"}),
            "put a:b c:d --endpoints=http://h:1");
  EXPECT_EQ(Shown({"user", "get", "ann"}), "user get ann");
  EXPECT_EQ(Shown({"get", "--password"}), "get --password");
  EXPECT_EQ(Shown({}), "");
}

}  // namespace
}  // namespace quorate::ctl
