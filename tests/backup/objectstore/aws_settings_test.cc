// Parsing of AWS's configuration files, and the precedence of settings.
#include "backup/objectstore/aws_settings.h"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <utility>
#include <vector>

#include "foundation/io/real_disk.h"
#include "tests/peers/process.h"

namespace quorate::backup::objectstore {
namespace {

using Values = std::map<std::string, std::string>;

constexpr const char* kClean =
    "[work]\naws_access_key_id = no\n# a = b\n\n[default]\naws_access_key_id=AKIA\n"
    "#aws_secret_access_key=old\naws_secret_access_key = a=b/c+d \nnothing\n[last]\nx=y\n";

std::string Replaced(std::string text, const std::string& from, const std::string& to) {
  for (std::size_t at = text.find(from); at != std::string::npos;
       at = text.find(from, at + to.size())) {
    text.replace(at, from.size(), to);
  }
  return text;
}

std::string Utf16(const std::string& text, bool little) {
  std::string out = little ? "\xFF\xFE" : "\xFE\xFF";
  for (const char c : text) {
    if (!little) out += '\0';
    out += c;
    if (little) out += '\0';
  }
  return out;
}

TEST(AwsFileTest, ToleratesCommonEncodingsAndFormatting) {
  const std::string clean = kClean;
  const Values keys = {{"aws_access_key_id", "AKIA"}, {"aws_secret_access_key", "a=b/c+d"}};
  const std::vector<std::pair<const char*, std::string>> forms = {
      {"clean", clean},
      {"Windows line ends", Replaced(clean, "\n", "\r\n")},
      {"old Mac line ends", Replaced(clean, "\n", "\r")},
      {"byte-order mark", "\xEF\xBB\xBF" + clean},
      {"UTF-16, little", Utf16(clean, true)},
      {"UTF-16, big, Windows line ends", Utf16(Replaced(clean, "\n", "\r\n"), false)},
      {"capitals", Replaced(Replaced(clean, "aws_access_key_id", "AWS_ACCESS_KEY_ID"),
                            "aws_secret_access_key", "Aws_Secret_Access_Key")},
      {"indented", Replaced(clean, "\naws", "\n  aws")},
      {"quoted", Replaced(clean, "a=b/c+d ", "\"a=b/c+d\"")},
      {"commented",
       Replaced(Replaced(clean, "a=b/c+d ", "a=b/c+d # mine"), "[default]", "[ default ] # home")}};
  for (const auto& [name, text] : forms) EXPECT_EQ(ParseAwsFile(text)["default"], keys) << name;
}

TEST(AwsFileTest, ParsesProfilesAndNestedSettings) {
  auto sections = ParseAwsFile(
      "region = early\n[profile dev]\nregion=eu-west-1\ns3 =\n  endpoint_url = http://a:1\n"
      "  addressing_style = path\noutput = json\n[profile \"two words\"]\nregion=x\n");
  EXPECT_EQ(sections["default"], (Values{{"region", "early"}}));
  EXPECT_EQ(sections["dev"], (Values{{"region", "eu-west-1"},
                                     {"s3", ""},
                                     {"s3.endpoint_url", "http://a:1"},
                                     {"s3.addressing_style", "path"},
                                     {"output", "json"}}));
  EXPECT_EQ(sections["two words"]["region"], "x");
}

class AwsSettingsTest : public testing::Test {
 protected:
  AwsSettingsTest() {
    std::filesystem::create_directory(home_ + "/.aws");
    std::ofstream(home_ + "/.aws/credentials")
        << "[default]\naws_access_key_id=home\naws_secret_access_key=s\n"
           "[dev]\naws_access_key_id=dev\naws_secret_access_key=d\naws_session_token=t\n";
    std::ofstream(home_ + "/.aws/config")
        << "[default]\nregion=eu-central-1\n[profile dev]\nregion=cn-north-1\n"
           "endpoint_url=http://dev:9000\nca_bundle=/ca.pem\nuse_fips_endpoint=True\n"
           "role_arn=arn:dev\nweb_identity_token_file=/dev.jwt\ns3 =\n  addressing_style = path\n";
  }
  AwsSettings Find(Values variables) {
    variables["HOME"] = home_;
    return FindAwsSettings(disk_, [&](const std::string& name) {
      const auto found = variables.find(name);
      return found == variables.end() ? std::nullopt : std::optional<std::string>(found->second);
    });
  }

  test::ScratchDirectory scratch_;
  const std::string home_ = scratch_.path();
  io::RealDisk disk_;
};

TEST_F(AwsSettingsTest, ReadsTheSelectedProfileFromTheHomeDirectory) {
  const AwsSettings usual = Find({});
  EXPECT_EQ(usual.access_key_id + " " + usual.region, "home eu-central-1");
  EXPECT_EQ(usual.endpoint + usual.ca_file + usual.session_token, "");
  const AwsSettings dev = Find({{"AWS_PROFILE", "dev"}});
  EXPECT_EQ(dev.access_key_id + dev.secret_access_key + dev.session_token, "devdt");
  EXPECT_EQ(dev.region + " " + dev.endpoint + " " + dev.ca_file,
            "cn-north-1 http://dev:9000 /ca.pem");
  EXPECT_EQ(dev.role_arn + " " + dev.web_identity_token_file, "arn:dev /dev.jwt");
  EXPECT_EQ(dev.addressing, "path");
  EXPECT_TRUE(dev.fips && !dev.dual_stack && !usual.fips);
}

// Half of a web identity in a variable is not completed from a file.
TEST_F(AwsSettingsTest, ARoleAndItsTokenComeFromOneSource) {
  const AwsSettings found = Find({{"AWS_PROFILE", "dev"}, {"AWS_ROLE_ARN", "arn:mine"}});
  EXPECT_EQ(found.role_arn + found.web_identity_token_file, "arn:mine");
}

TEST_F(AwsSettingsTest, VariablesTakePrecedenceAndKeysAreNeverMixed) {
  const AwsSettings found = Find({{"AWS_ACCESS_KEY_ID", "id\n"},
                                  {"AWS_SECRET_ACCESS_KEY", "secret"},
                                  {"AWS_PROFILE", "dev"},
                                  {"AWS_DEFAULT_REGION", "r"},
                                  {"AWS_ENDPOINT_URL", "http://all"},
                                  {"AWS_ENDPOINT_URL_S3", "http://s3"},
                                  {"AWS_CA_BUNDLE", "/mine.pem"}});
  EXPECT_EQ(found.access_key_id + " " + found.secret_access_key, "id secret");
  EXPECT_EQ(found.session_token, "") << "the token of other keys";
  EXPECT_EQ(found.region + " " + found.endpoint + " " + found.ca_file, "r http://s3 /mine.pem");
}

TEST_F(AwsSettingsTest, TheEndpointForAllServicesIsAlsoThatOfSts) {
  EXPECT_EQ(Find({{"AWS_ENDPOINT_URL", "http://all"}}).sts_endpoint, "http://all");
  EXPECT_EQ(Find({{"AWS_ENDPOINT_URL", "http://all"}, {"AWS_ENDPOINT_URL_STS", "http://sts"}})
                .sts_endpoint,
            "http://sts");
  EXPECT_NE(Find({{"AWS_ENDPOINT_URL_S3", "http://s3"}}).sts_endpoint, "http://s3");
}

TEST_F(AwsSettingsTest, ReportsWhichFilesWereSearched) {
  const AwsSettings found =
      Find({{"AWS_PROFILE", "prod"}, {"AWS_SHARED_CREDENTIALS_FILE", "~/none"}});
  EXPECT_EQ(found.access_key_id, "");
  EXPECT_THAT(found.searched, testing::StartsWith("profile prod of " + home_ + "/none (open "));
  EXPECT_THAT(found.searched, testing::EndsWith(", nor of " + home_ + "/.aws/config"));
}

}  // namespace
}  // namespace quorate::backup::objectstore
