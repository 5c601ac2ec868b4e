#include "server/config/config_file.h"

#include <gmock/gmock.h>

#include <algorithm>

namespace quorate::server::config {
namespace {

std::string ErrorOfFile(const std::string& text) {
  const auto options = ParseConfigFile(text);
  return options.ok() ? "ok" : options.error().message;
}

TEST(ConfigFileTest, ReadsKeysThatAreFlagNames) {
  const auto options = ParseConfigFile(
      "name: a\n"
      "listen-client-urls: http://127.0.0.1:1,http://127.0.0.1:2\n"
      "heartbeat-interval: 200\n"
      "pre-vote: false\n");
  ASSERT_TRUE(options.ok()) << options.error().message;
  EXPECT_EQ(options->name, "a");
  EXPECT_EQ(options->listen_client_urls.size(), 2U);
  EXPECT_EQ(options->heartbeat_interval, std::chrono::milliseconds(200));
  EXPECT_FALSE(options->pre_vote);
}

TEST(ConfigFileTest, ADurationWithoutAUnitIsNanoseconds) {
  EXPECT_EQ(ParseConfigFile("grpc-keepalive-min-time: 5000000000")->grpc_keepalive_min_time,
            std::chrono::seconds(5));
  EXPECT_EQ(ParseConfigFile("grpc-keepalive-min-time: 7s")->grpc_keepalive_min_time,
            std::chrono::seconds(7));
}

TEST(ConfigFileTest, MayBeJsonAndMayBeEmpty) {
  EXPECT_EQ(ParseConfigFile(R"({"name": "b"})")->name, "b");
  EXPECT_TRUE(ParseConfigFile("").ok());
}

TEST(ConfigFileTest, RefusesWhatItDoesNotKnow) {
  EXPECT_THAT(ErrorOfFile("nmae: a"), testing::HasSubstr("unknown key \"nmae\""));
  EXPECT_THAT(ErrorOfFile("discovery-config: {tokn: x}"),
              testing::HasSubstr("unknown key \"discovery-tokn\""));
  EXPECT_THAT(ErrorOfFile("client-transport-securty: {cert-file: x}"),
              testing::HasSubstr(
                  "unknown section \"client-transport-securty\"; valid sections are client-"));
  EXPECT_THAT(ErrorOfFile("name: {a: b}"),
              testing::HasSubstr("expected a string, number or boolean"));
  EXPECT_THAT(ErrorOfFile("{experimental-corrupt-check-time: 0, corrupt-check-time: 0}"),
              testing::HasSubstr("please use --corrupt-check-time only"));
  EXPECT_THAT(ErrorOfFile("peer-transport-security: {skip-client-san-verification: false}\n"
                          "experimental-peer-skip-client-san-verification: true"),
              testing::HasSubstr("please use --peer-skip-client-san-verification only"));
}

TEST(ConfigFileTest, TheDiscoveryHasASectionOfItsOwn) {
  const auto options = ParseConfigFile(
      "discovery-srv-name: blue\n"
      "discovery-config:\n"
      "  token: t\n"
      "  client:\n"
      "    endpoints: [http://b:1, http://a:1]\n"
      "    dial-timeout: 3000000000\n    request-timeout: 4s\n    max-request-bytes: 7\n"
      "    secure: {cert: /c, key: /k, cacert: /ca, insecure-transport: false}\n"
      "    auth: {username: ann, password: pw}\n");
  ASSERT_TRUE(options.ok()) << options.error().message;
  const discovery::Options& discovery = options->discovery;
  EXPECT_EQ(discovery.service_name + discovery.token, "bluet");
  EXPECT_THAT(discovery.endpoints, testing::ElementsAre("http://a:1", "http://b:1"));
  EXPECT_EQ(discovery.dial_timeout, std::chrono::seconds(3));
  EXPECT_EQ(discovery.request_timeout, std::chrono::seconds(4));
  EXPECT_EQ(discovery.cert_file + discovery.key_file + discovery.trusted_ca_file, "/c/k/ca");
  EXPECT_FALSE(discovery.insecure_transport);
  EXPECT_EQ(discovery.user + discovery.password, "annpw");
  EXPECT_EQ(options->warnings.size(), 1U);
}

TEST(ConfigFileTest, TheSectionsOfTlsHaveTheirOwnKeys) {
  const auto options = ParseConfigFile(
      "client-transport-security:\n"
      "  cert-file: /c.crt\n  key-file: /c.key\n  client-cert-file: /cc.crt\n"
      "  client-key-file: /cc.key\n  client-cert-auth: TRUE\n  trusted-ca-file: /ca.crt\n"
      "  auto-tls: false\n  allowed-cn: ['a,b', c]\n  allowed-hostname: [h]\n"
      "peer-transport-security:\n"
      "  cert-file: /p.crt\n  key-file: /p.key\n  client-cert-auth: yes\n  auto-tls: true\n"
      "  allowed-cn: d,e\n  allowed-hostname:\n  skip-client-san-verification: true\n"
      "cipher-suites: [TLS_AES_128_GCM_SHA256, TLS_AES_256_GCM_SHA384]\n"
      "tls-min-version: TLS1.2\ntls-max-version: TLS1.3\nself-signed-cert-validity: 3\n");
  ASSERT_TRUE(options.ok()) << options.error().message;
  const TlsFlags& clients = options->client_tls;
  EXPECT_EQ(clients.cert_file, "/c.crt");
  EXPECT_EQ(clients.key_file, "/c.key");
  EXPECT_THAT(options->warnings,
              testing::ElementsAre(testing::HasSubstr("--client-cert-file has no effect"),
                                   testing::HasSubstr("--client-key-file has no effect")));
  EXPECT_EQ(clients.trusted_ca_file, "/ca.crt");
  EXPECT_TRUE(clients.client_cert_auth);
  EXPECT_FALSE(clients.auto_tls);
  EXPECT_THAT(clients.allowed_cns, testing::ElementsAre("a,b", "c"));
  EXPECT_THAT(clients.allowed_hostnames, testing::ElementsAre("h"));
  const TlsFlags& peers = options->peer_tls;
  EXPECT_EQ(peers.cert_file, "/p.crt");
  EXPECT_EQ(peers.key_file, "/p.key");
  EXPECT_TRUE(peers.client_cert_auth);
  EXPECT_TRUE(peers.auto_tls);
  EXPECT_THAT(peers.allowed_cns, testing::ElementsAre("d", "e"));
  EXPECT_THAT(peers.allowed_hostnames, testing::IsEmpty());
  EXPECT_TRUE(peers.skip_client_san_verification);
  EXPECT_EQ(options->cipher_suites.size(), 2U);
  EXPECT_EQ(options->tls_max_version, "TLS1.3");
  EXPECT_EQ(options->self_signed_cert_validity, 3U);
  EXPECT_THAT(ErrorOfFile("peer-transport-security: {skip-client-san-verification: maybe}"),
              testing::HasSubstr("skip-client-san-verification"));
  EXPECT_THAT(ErrorOfFile("client-transport-security: {cert: /x}"),
              testing::HasSubstr("unknown key \"cert\""));
}

// A start with etcd's own sample file, from which most files are made, was refused at four keys.
TEST(ConfigFileTest, KeysThatEtcdIgnoresAreOnlyWarnedOf) {
  const auto options = ParseConfigFile(
      "discovery-fallback: 'proxy'\nproxy: 'off'\nproxy-failure-wait: 5000\nenable-v2: true\n"
      "cors:\ndiscovery:\ndiscovery-config:\nsocket-options: {reuse-port: true}\n"
      "experimental-snapshot-catch-up-entries: 7\n"
      "cipher-suites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]\ntls-max-version: 'TLS1.3'\n");
  ASSERT_TRUE(options.ok()) << options.error().message;
  EXPECT_EQ(options->warnings.size(), 4U);
  EXPECT_THAT(options->warnings.front(), testing::HasSubstr("discovery-fallback"));
  EXPECT_EQ(options->snapshot_catchup_entries, 7U);
  EXPECT_TRUE(options->reuse_port);
}

TEST(ConfigFileTest, AnEmptyListOfHostsAllowsAll) {
  EXPECT_THAT(ParseConfigFile("host-whitelist: ''\n")->host_whitelist, testing::ElementsAre("*"));
  EXPECT_THAT(ParseConfigFile("host-whitelist: 'a,b'\n")->host_whitelist,
              testing::ElementsAre("a", "b"));
}

TEST(ConfigFileTest, ValuesMayBeWrittenAsYamlAllows) {
  const auto options = ParseConfigFile(
      "Name: 17\npre-vote: off\nstrict-reconfig-check: No\nquota-backend-bytes: 8e9\n"
      "snapshot-count: 1_000\nheartbeat-interval: 200.0\n"
      "initial-cluster: >-\n  a=http://a:1,\n  b=http://b:1\n"
      "listen-client-urls: http://127.0.0.1:1,\n  http://127.0.0.1:2\n");
  ASSERT_TRUE(options.ok()) << options.error().message;
  EXPECT_EQ(options->name, "17");
  EXPECT_FALSE(options->pre_vote);
  EXPECT_FALSE(options->strict_reconfig_check);
  EXPECT_EQ(options->quota_backend_bytes, 8'000'000'000);
  EXPECT_EQ(options->snapshot_count, 1000U);
  EXPECT_EQ(options->heartbeat_interval, std::chrono::milliseconds(200));
  EXPECT_EQ(options->initial_cluster, "a=http://a:1, b=http://b:1");
  EXPECT_EQ(options->listen_client_urls.size(), 2U);
}

// The text `name: B<u umlaut>ro` in some encoding, as an editor saves it.
std::string Wide(std::u16string_view text, bool big_endian, std::size_t width) {
  std::string out;
  for (const char16_t c : text) {
    std::string unit(width, '\0');
    unit[0] = static_cast<char>(c & 0xffU);
    unit[1] = static_cast<char>(c >> 8U);
    if (big_endian) std::reverse(unit.begin(), unit.end());
    out += unit;
  }
  return out;
}

TEST(ConfigFileTest, AnyUnicodeEncodingAndAnyLineEndWillDo) {
  constexpr std::u16string_view kFile = u"# a comment\r\nname: B\u00fcro\r\n";
  for (const std::string& bytes :
       {std::string("# a comment\rname: B\u00fcro\rpre-vote: false\r"),
        std::string("\xef\xbb\xbf# a comment\nname: B\u00fcro"), Wide(kFile, false, 2),
        Wide(kFile, true, 2), Wide(u"\ufeff" + std::u16string(kFile), false, 2),
        Wide(u"\ufeff" + std::u16string(kFile), true, 2),
        Wide(u"\ufeff" + std::u16string(kFile), false, 4), Wide(kFile, true, 4)}) {
    const auto options = ParseConfigFile(bytes);
    ASSERT_TRUE(options.ok()) << options.error().message;
    EXPECT_EQ(options->name, "B\u00fcro");
    EXPECT_EQ(options->refused_when_new, "");
  }
}

// Started once with such a name, a member must start again; but no new one gets it.
TEST(ConfigFileTest, ATextThatIsNotUtf8IsToldWithLineAndEncoding) {
  const auto options = ParseConfigFile("pre-vote: true\nname: B\xfcro\n");
  ASSERT_TRUE(options.ok()) << options.error().message;
  EXPECT_EQ(options->name, "B\xfcro");
  EXPECT_EQ(options->refused_when_new,
            "line 2: byte 0xfc is not UTF-8; the text seems to be in ISO 8859-1 or a Windows code "
            "page such as windows-1252: write it in UTF-8");
  EXPECT_THAT(ParseConfigFile("name: \x93"
                              "a\x94")
                  ->refused_when_new,
              testing::HasSubstr("a Windows code page such as windows-1252"));
  for (const char* bytes : {"\xc0\xaf", "\xed\xa0\x80", "\xf4\x90\x80\x80", "\xe2\x82", "\x80"}) {
    EXPECT_NE(ParseConfigFile(std::string("name: ") + bytes)->refused_when_new, "");
  }
}

TEST(ConfigFileTest, AnEmptyFileIsWarnedOf) {
  for (const char* text : {"", "\n", "# name: a\n"}) {
    EXPECT_THAT(ParseConfigFile(text)->warnings,
                testing::ElementsAre(testing::HasSubstr("is empty")));
  }
}

TEST(ConfigFileTest, GarbageIsAnErrorAndNeverACrash) {
  for (const char* text : {"[", "a", "- a\n- b", "name: {x: 1}", "\x01\x02", "name: [[1]]", "? ? ?",
                           "heartbeat-interval: many", "pre-vote: maybe", "&a [*a]"}) {
    EXPECT_NE(ErrorOfFile(text), "ok") << text;
  }
}

// A file of 100 MB took more than a gigabyte of memory before it was refused.
TEST(ConfigFileTest, RefusesAFileOfMoreThanOneMebibyte) {
  EXPECT_EQ(ErrorOfFile(std::string(kConfigFileBytesMax, '#')), "ok");
  EXPECT_THAT(ErrorOfFile(std::string(kConfigFileBytesMax + 1, '#')),
              testing::HasSubstr("larger than 1 MiB"));
}

// The reason was "bad file".
TEST(ConfigFileTest, SaysWhenItIsNestedTooDeeply) {
  EXPECT_EQ(ErrorOfFile("name: " + std::string(3000, '[') + std::string(3000, ']')),
            "line 1: lists or maps are nested too deeply");
}

TEST(ConfigFileTest, SettingsThatEtcdHasDroppedGetAWarning) {
  for (const char* line :
       {"log-output: default", "log-output: [stderr]", "next-cluster-version-compatible: true",
        "v2-deprecation: not-yet", "v2-deprecation: ''"}) {
    const auto options = ParseConfigFile(line);
    ASSERT_TRUE(options.ok()) << options.error().message;
    EXPECT_THAT(options->warnings, testing::ElementsAre(testing::HasSubstr("has no effect")));
  }
}

TEST(ConfigFileTest, OfTwoKeysTheOneThatEtcdReadsWins) {
  const auto options = ParseConfigFile(
      "max-learners: 3\nexperimental-max-learners: 2\n"
      "experimental-initial-corrupt-check: false\ninitial-corrupt-check: true\n");
  ASSERT_TRUE(options.ok()) << options.error().message;
  EXPECT_EQ(options->max_learners, 3U);
  EXPECT_FALSE(options->initial_corrupt_check);
  EXPECT_THAT(options->warnings, testing::SizeIs(2));
}

}  // namespace
}  // namespace quorate::server::config
