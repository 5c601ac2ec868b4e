// The address flags of etcd before 2.0, which old guides still use.
#include "server/config/legacy_address_flags.h"

#include <gmock/gmock.h>

#include <map>
#include <string>
#include <vector>

#include "server/config/parse.h"
#include "server/config/validate.h"

namespace quorate::server::config {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using Environment = std::map<std::string, std::string>;

// The options that a member would start with.
Options Started(const std::vector<std::string>& arguments, const Environment& environment = {}) {
  ParseOutcome outcome = ParseCommandLine(arguments, environment);
  for (const ParseError& error : outcome.errors) ADD_FAILURE() << error.message;
  const Status complete = Complete(outcome.options, "10.9.9.9");
  EXPECT_TRUE(complete.ok()) << complete.error().message;
  return outcome.options;
}

ParseError Refusal(const std::vector<std::string>& arguments, const Environment& environment = {}) {
  const ParseOutcome outcome = ParseCommandLine(arguments, environment);
  return outcome.errors.empty() ? ParseError{0, "no error"} : outcome.errors.front();
}

TEST(LegacyAddressFlagsTest, EachFlagSetsTheUrlsOfItsSuccessor) {
  const Options options = Started({"-addr", "10.0.0.7:4001", "-bind-addr=0.0.0.0:4002",
                                   "-peer-addr=10.0.0.7:7001", "--peer-bind-addr", "[::1]:7002"});
  EXPECT_THAT(options.advertise_client_urls, ElementsAre("http://10.0.0.7:4001"));
  EXPECT_THAT(options.listen_client_urls, ElementsAre("http://0.0.0.0:4002"));
  EXPECT_THAT(options.initial_advertise_peer_urls, ElementsAre("http://10.0.0.7:7001"));
  EXPECT_THAT(options.listen_peer_urls, ElementsAre("http://[::1]:7002"));
  EXPECT_EQ(options.initial_cluster, "default=http://10.0.0.7:7001");
  EXPECT_THAT(options.warnings,
              testing::Contains(HasSubstr("use --listen-client-urls=http://0.0.0.0:4002")));
}

TEST(LegacyAddressFlagsTest, AnAdvertisedAddressAloneAlsoSetsTheListenAddress) {
  const Options options = Started({"-addr=10.0.0.7:4001", "-peer-addr=10.0.0.7:7001"});
  EXPECT_THAT(options.listen_client_urls, ElementsAre("http://[::]:4001"));
  EXPECT_THAT(options.listen_peer_urls, ElementsAre("http://[::]:7001"));
}

TEST(LegacyAddressFlagsTest, AListenAddressMayBeGivenAlone) {
  const Options options = Started({"-bind-addr=127.0.0.1:4001"});
  EXPECT_THAT(options.listen_client_urls, ElementsAre("http://127.0.0.1:4001"));
  EXPECT_EQ(options.advertise_client_urls, Options().advertise_client_urls);
}

TEST(LegacyAddressFlagsTest, ASideWithACertificateGetsHttps) {
  const ParseOutcome outcome =
      ParseCommandLine({"-addr=10.0.0.7:4001", "-peer-addr=10.0.0.7:7001"},
                       {{"ETCD_CERT_FILE", "/c.crt"}, {"ETCD_KEY_FILE", "/c.key"}});
  EXPECT_THAT(outcome.options.advertise_client_urls, ElementsAre("https://10.0.0.7:4001"));
  EXPECT_THAT(outcome.options.listen_client_urls, ElementsAre("https://[::]:4001"));
  EXPECT_THAT(outcome.options.initial_advertise_peer_urls, ElementsAre("http://10.0.0.7:7001"));
}

TEST(LegacyAddressFlagsTest, AnOldFlagBesideItsSuccessorIsRefused) {
  const ParseError both = Refusal({"-addr=10.0.0.7:1", "--advertise-client-urls=http://a:1"});
  EXPECT_EQ(both.message, "Set only one of flags -advertise-client-urls and -addr");
  EXPECT_EQ(both.exit_code, 1);
  EXPECT_EQ(
      Refusal({"-peer-bind-addr=10.0.0.7:1"}, {{"ETCD_LISTEN_PEER_URLS", "http://10.0.0.7:2380"}})
          .message,
      "Set only one of flags -listen-peer-urls and -peer-bind-addr");
  EXPECT_EQ(Refusal({"-addr=10.0.0.7:1", "--listen-client-urls=http://10.0.0.7:2"}).message,
            "Set only one of flags -listen-client-urls and -addr");
}

TEST(LegacyAddressFlagsTest, UnmappableValuesAreRejectedWithAHint) {
  for (const char* value : {"localhost:4001", "10.0.0.7", ":4001", "10.0.0.7:port"}) {
    const ParseError error = Refusal({"-addr", value});
    EXPECT_EQ(error.exit_code, 2) << value;
    EXPECT_THAT(error.message, testing::StartsWith("invalid value \"" + std::string(value) +
                                                   "\" for flag -addr: "));
  }
  EXPECT_THAT(
      Refusal({"-peers=10.0.0.8:7001"}).message,
      HasSubstr(
          "flag \"-peers\" is no longer supported; list all initial members in --initial-cluster"));
}

// As in etcd 3.6, because a container may have an ETCD_ADDR that its clients read.
TEST(LegacyAddressFlagsTest, VariablesOfTheseNamesAreNotSettings) {
  const Options options = Started({}, {{"ETCD_ADDR", "etcd:4001"}, {"ETCD_PEERS", "a:1"}});
  EXPECT_EQ(options.advertise_client_urls, Options().advertise_client_urls);
  EXPECT_THAT(options.warnings, testing::Contains("unrecognized environment variable ETCD_ADDR"));
}

TEST(LegacyAddressFlagsTest, AConfigurationFileReplacesThemToo) {
  const ParseOutcome outcome = ParseCommandLine({"-addr=10.0.0.7:1", "--config-file=c.yml"}, {});
  EXPECT_TRUE(outcome.errors.empty());
  EXPECT_THAT(outcome.void_settings, ElementsAre("--addr"));
}

}  // namespace
}  // namespace quorate::server::config
