#include "server/config/parse.h"

#include <gmock/gmock.h>

#include "server/config/flag_table.h"
#include "server/config/validate.h"

namespace quorate::server::config {
namespace {

using Arguments = std::vector<std::string>;
using Environment = std::map<std::string, std::string>;

Options MustParse(const Arguments& arguments, const Environment& environment = {}) {
  ParseOutcome outcome = ParseCommandLine(arguments, environment);
  for (const ParseError& error : outcome.errors) ADD_FAILURE() << error.message;
  return outcome.options;
}

ParseError MustFail(const Arguments& arguments, const Environment& environment = {}) {
  const ParseOutcome outcome = ParseCommandLine(arguments, environment);
  if (outcome.errors.empty()) {
    ADD_FAILURE() << "no error";
    return {};
  }
  return outcome.errors.front();
}

TEST(ParseTest, TakesOneOrTwoDashesAndEqualsOrSpace) {
  EXPECT_EQ(MustParse({"--name=a"}).name, "a");
  EXPECT_EQ(MustParse({"-name=a"}).name, "a");
  EXPECT_EQ(MustParse({"--name", "a"}).name, "a");
  EXPECT_EQ(MustParse({"-name", "a"}).name, "a");
}

TEST(ParseTest, ABooleanMayStandAloneAndNeedsEqualsToBeFalse) {
  EXPECT_TRUE(MustParse({"--force-new-cluster"}).force_new_cluster);
  EXPECT_FALSE(MustParse({"--pre-vote=false"}).pre_vote);
  EXPECT_EQ(MustFail({"--pre-vote", "false"}).message, "\"false\" is not a valid flag");
}

TEST(ParseTest, ReadsHowUsersLogIn) {
  const Options options =
      MustParse({"--auth-token=jwt,ttl=1m", "--bcrypt-cost=4"}, {{"ETCD_AUTH_TOKEN_TTL", "60"}});
  EXPECT_EQ(options.auth_token, "jwt,ttl=1m");
  EXPECT_EQ(options.bcrypt_cost, 4U);
  EXPECT_EQ(options.auth_token_ttl, 60U);
  EXPECT_TRUE(options.warnings.empty());
}

TEST(ParseTest, ReadsTheEnvironment) {
  EXPECT_EQ(MustParse({}, {{"ETCD_DATA_DIR", "/d"}}).data_dir, "/d");
  EXPECT_TRUE(MustParse({}, {{"QUORATE_FORBID_BOOTSTRAP", "true"}}).forbid_bootstrap);
  EXPECT_TRUE(MustParse({}, {{"QUORATE_DISCOVERY_SERVICE", "1"}}).discovery_service);
}

TEST(ParseTest, AFlagGivenBothWaysIsAnError) {
  const ParseError error = MustFail({"--data-dir=/a"}, {{"ETCD_DATA_DIR", "/b"}});
  EXPECT_THAT(error.message,
              testing::HasSubstr("is shadowed by corresponding command-line flag (either unset "
                                 "environment variable or disable flag)"));
  EXPECT_EQ(error.exit_code, 1);
}

TEST(ParseTest, AnUnknownVariableIsOnlyAWarning) {  // Kubernetes sets these for a service "etcd"
  EXPECT_THAT(MustParse({}, {{"ETCD_PORT", "tcp://10.0.0.1:2379"}}).warnings,
              testing::ElementsAre("unrecognized environment variable ETCD_PORT"));
}

TEST(ParseTest, AnUnknownFlagExitsTwo) {
  const ParseError error = MustFail({"--no-such"});
  EXPECT_EQ(error.exit_code, 2);
  EXPECT_THAT(error.message, testing::StartsWith("flag provided but not defined: -no-such"));
}

TEST(ParseTest, TheHostsThatRequestsMayName) {
  EXPECT_THAT(MustParse({}).host_whitelist, testing::ElementsAre("*"));
  EXPECT_THAT(MustParse({"--host-whitelist=b.example,a.example,b.example"}).host_whitelist,
              testing::ElementsAre("a.example", "b.example"));
  EXPECT_THAT(MustParse({}, {{"ETCD_HOST_WHITELIST", "localhost"}}).host_whitelist,
              testing::ElementsAre("localhost"));
  EXPECT_THAT(MustParse({"--host-whitelist="}).host_whitelist, testing::ElementsAre(""))
      << "no host is allowed, as in etcd";
}

TEST(ParseTest, TheFlagsOfADiscovery) {
  const Options options =
      MustParse({"--discovery-srv=example.com", "--discovery-srv-name=blue", "--discovery-token=t",
                 "--discovery-endpoints=b:1,a:1,b:1", "--discovery-dial-timeout=3s",
                 "--discovery-request-timeout=-1s", "--discovery-insecure-transport=false",
                 "--discovery-insecure-skip-tls-verify", "--discovery-cert=/c",
                 "--discovery-key=/k", "--discovery-cacert=/ca", "--discovery-user=ann",
                 "--discovery-password=pw", "--discovery-proxy=p:1", "--discovery-fallback=exit"},
                {{"ETCD_DISCOVERY", "http://x/y"}});
  const discovery::Options& discovery = options.discovery;
  EXPECT_EQ(discovery.domain + discovery.service_name + discovery.token, "example.combluet");
  EXPECT_THAT(discovery.endpoints, testing::ElementsAre("a:1", "b:1"));
  EXPECT_EQ(discovery.dial_timeout, std::chrono::seconds(3));
  EXPECT_EQ(discovery.request_timeout.count(), 0);
  EXPECT_TRUE(!discovery.insecure_transport && discovery.insecure_skip_verify);
  EXPECT_EQ(discovery.cert_file + discovery.key_file + discovery.trusted_ca_file, "/c/k/ca");
  EXPECT_EQ(discovery.user + discovery.password, "annpw");
  EXPECT_EQ(discovery.url + discovery.proxy, "http://x/yp:1");
  EXPECT_TRUE(options.warnings.empty());
  EXPECT_THAT(MustParse({"--discovery-keepalive-time=9s"}).warnings,
              testing::ElementsAre(testing::HasSubstr("has no effect")));
  EXPECT_EQ(MustFail({"--discovery-fallback=retry"}).exit_code, 2);
}

TEST(ParseTest, TheFlagsOfTlsSetOneSideEach) {
  const Options options = MustParse(
      {"--cert-file=/c.crt", "--key-file=/c.key", "--client-cert-auth", "--trusted-ca-file=/ca.crt",
       "--client-crl-file=/c.crl", "--client-cert-allowed-hostname=a,b", "--auto-tls=FALSE",
       "--peer-cert-file=/p.crt", "--peer-key-file=/p.key", "--peer-client-cert-file=/pc.crt",
       "--peer-client-key-file=/pc.key", "--peer-client-cert-auth", "--peer-trusted-ca-file=/pca",
       "--peer-crl-file=/p.crl", "--peer-cert-allowed-cn=x,y", "--peer-auto-tls",
       "--peer-skip-client-san-verification"});
  const TlsFlags& clients = options.client_tls;
  EXPECT_EQ(clients.cert_file + clients.key_file, "/c.crt/c.key");
  EXPECT_EQ(clients.trusted_ca_file + clients.crl_file, "/ca.crt/c.crl");
  EXPECT_TRUE(clients.client_cert_auth);
  EXPECT_FALSE(clients.auto_tls);
  EXPECT_THAT(clients.allowed_hostnames, testing::ElementsAre("a", "b"));
  const TlsFlags& peers = options.peer_tls;
  EXPECT_EQ(peers.cert_file + peers.key_file, "/p.crt/p.key");
  EXPECT_EQ(peers.client_cert_file + peers.client_key_file, "/pc.crt/pc.key");
  EXPECT_EQ(peers.trusted_ca_file + peers.crl_file, "/pca/p.crl");
  EXPECT_TRUE(peers.client_cert_auth && peers.auto_tls && peers.skip_client_san_verification);
  EXPECT_THAT(peers.allowed_cns, testing::ElementsAre("x", "y"));
  EXPECT_THAT(MustParse({"--peer-cert-allowed-hostname=z"}).peer_tls.allowed_hostnames,
              testing::ElementsAre("z"));
  EXPECT_EQ(MustFail({"--auto-tls=maybe"}).exit_code, 2);
}

TEST(ParseTest, TheFlagsOfTlsThatBothSidesShare) {
  const Options options =
      MustParse({"--cipher-suites=TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384",
                 "--tls-min-version=TLS1.3", "--tls-max-version=TLS1.3"},
                {{"ETCD_SELF_SIGNED_CERT_VALIDITY", "5"}, {"ETCD_PEER_TRUSTED_CA_FILE", "/ca"}});
  EXPECT_EQ(options.cipher_suites.size(), 2U);
  EXPECT_EQ(options.tls_min_version, "TLS1.3");
  EXPECT_EQ(options.tls_max_version, "TLS1.3");
  EXPECT_EQ(options.self_signed_cert_validity, 5U);
  EXPECT_EQ(options.peer_tls.trusted_ca_file, "/ca");
  EXPECT_TRUE(MustParse({"--cipher-suites="}).cipher_suites.empty());
  EXPECT_EQ(MustFail({"--self-signed-cert-validity=long"}).exit_code, 2);
}

// An empty list that allowed every name would open a cluster to all clients of its CA.
TEST(ParseTest, AnEmptyListOfAllowedNamesDoesNotAllowAll) {
  EXPECT_THAT(MustParse({"--peer-cert-allowed-cn="}).peer_tls.allowed_cns,
              testing::ElementsAre(""));
}

// `ENV ETCD_VERSION=3.6.14` is a usual line in images: it stopped the start, and ETCD_VERSION=1
// printed the version and ended with 0.
TEST(ParseTest, VariablesThatAreNoSettingsAreOnlyWarnedOf) {
  for (const char* name : {"ETCD_VERSION", "ETCD_HELP"}) {
    const Options options = MustParse({}, {{name, "1"}});
    EXPECT_FALSE(options.print_version || options.print_help);
    EXPECT_THAT(options.warnings, testing::ElementsAre(testing::HasSubstr(name)));
  }
}

TEST(ParseTest, AConfigFileMakesFlagsAndVariablesVoid) {
  const ParseOutcome outcome =
      ParseCommandLine({"--name=a", "--host-whitelist=x", "--config-file=c.yml"},
                       {{"ETCD_CERT_FILE", "/x"}, {"ETCD_PRE_VOTE", "maybe"}, {"ETCD_NAME", "b"}});
  EXPECT_TRUE(outcome.errors.empty());
  EXPECT_EQ(outcome.config_file, "c.yml");
  EXPECT_THAT(outcome.void_settings,
              testing::UnorderedElementsAre("--name", "--host-whitelist", "ETCD_CERT_FILE",
                                            "ETCD_PRE_VOTE", "ETCD_NAME"));
  EXPECT_EQ(MustFail({"--pre-vote=maybe", "--config-file=c.yml"}).exit_code, 2);
}

TEST(ParseTest, UrlsAreSortedAndCountOnceAndBlanksMeanNothing) {
  EXPECT_THAT(MustParse({"--listen-client-urls=http://127.0.0.1:2, http://127.0.0.1:1,"
                         "http://127.0.0.1:2"})
                  .listen_client_urls,
              testing::ElementsAre("http://127.0.0.1:1", "http://127.0.0.1:2"));
  EXPECT_EQ(MustParse({"--listen-peer-urls="}).listen_peer_urls, Options().listen_peer_urls)
      << "an empty value leaves the default";
  EXPECT_EQ(MustFail({"--advertise-client-urls=nonsense"}).exit_code, 2);
}

TEST(ParseTest, FlagsOfEtcd2AreIgnored) {
  EXPECT_EQ(MustParse({"-force", "--snapshot=true", "--name=a"}).name, "a");
  EXPECT_EQ(MustParse({"--name=a", "--"}).name, "a");
  EXPECT_EQ(MustFail({"--", "x"}).message, "\"x\" is not a valid flag");
}

TEST(ParseTest, ATextThatIsNotUtf8IsToldWithItsSource) {
  EXPECT_THAT(MustParse({"--name=B\xfcro"}).refused_when_new,
              testing::StartsWith("--name: byte 0xfc is not UTF-8"));
  EXPECT_THAT(MustParse({}, {{"ETCD_INITIAL_CLUSTER", "B\xfcro=http://a:1"}}).refused_when_new,
              testing::StartsWith("ETCD_INITIAL_CLUSTER: byte 0xfc"));
  EXPECT_EQ(MustParse({"--data-dir=/B\xfcro"}).refused_when_new, "") << "paths are bytes";
}

TEST(ParseTest, TakesTheExperimentalSpellingWithAWarning) {
  const Options options = MustParse({"--experimental-watch-progress-notify-interval=5s"});
  EXPECT_EQ(options.watch_progress_notify_interval, std::chrono::seconds(5));
  EXPECT_EQ(options.warnings.size(), 1U);
}

TEST(ParseTest, AFlagInBothSpellingsIsRefusedAsByEtcd) {
  const std::string refusal =
      "cannot set --experimental-memory-mlock and --memory-mlock at the same time, please use "
      "--memory-mlock only";
  EXPECT_EQ(MustFail({"--memory-mlock=false", "--experimental-memory-mlock=false"}).message,
            refusal);
  EXPECT_EQ(MustFail({"--experimental-memory-mlock=false", "--memory-mlock=false"}).message,
            refusal);
  EXPECT_EQ(
      MustFail({}, {{"ETCD_MEMORY_MLOCK", "false"}, {"ETCD_EXPERIMENTAL_MEMORY_MLOCK", "false"}})
          .message,
      refusal);
  EXPECT_EQ(
      MustFail({"--memory-mlock=false"}, {{"ETCD_EXPERIMENTAL_MEMORY_MLOCK", "false"}}).message,
      refusal);
}

TEST(ParseTest, FeatureGatesOfEtcdAreKnownAndWhatIsNotBuiltIsWarnedOf) {
  EXPECT_TRUE(MustParse({}).initial_corrupt_check) << "checks are on unless switched off";
  EXPECT_TRUE(MustParse({}).compact_hash_check);
  const Options off =
      MustParse({"--feature-gates=InitialCorruptCheck=false,CompactHashCheck=false"});
  EXPECT_FALSE(off.initial_corrupt_check);
  EXPECT_FALSE(off.compact_hash_check);
  EXPECT_TRUE(
      MustParse({"--feature-gates=InitialCorruptCheck=true,AllBeta=true"}).initial_corrupt_check);
  EXPECT_FALSE(MustParse({"--experimental-initial-corrupt-check=false"}).initial_corrupt_check);
  EXPECT_THAT(MustParse({"--feature-gates=SetMemberLocalAddr=true"}).warnings,
              testing::ElementsAre(testing::HasSubstr("SetMemberLocalAddr has no effect")));
  EXPECT_TRUE(MustParse({"--feature-gates=LeaseCheckpoint=true"}).lease_checkpoints);
  EXPECT_THAT(MustFail({"--feature-gates=Nonsense=true"}).message,
              testing::HasSubstr("unrecognized feature gate: Nonsense"));
  EXPECT_THAT(MustFail({"--feature-gates=InitialCorruptCheck"}).message,
              testing::HasSubstr("missing bool value"));
  EXPECT_THAT(MustFail({"--compact-hash-check-time=0s"}).message, testing::HasSubstr("above zero"));
}

TEST(ParseTest, AutoCompactionIsHoursADurationOrRevisions) {
  const auto complete = [](const std::string& mode, const std::string& retention) {
    Options options =
        MustParse({"--auto-compaction-mode=" + mode, "--auto-compaction-retention=" + retention});
    const Status status = Complete(options);
    EXPECT_EQ(status.ok(), mode != "never" && retention != "x");
    return options;
  };
  EXPECT_EQ(complete("periodic", "3").auto_compaction_period, std::chrono::hours(3));
  EXPECT_EQ(complete("periodic", "5m").auto_compaction_period, std::chrono::minutes(5));
  EXPECT_EQ(complete("periodic", "0").auto_compaction_period.count(), 0);
  EXPECT_EQ(complete("revision", "1000").auto_compaction_revisions, 1000);
  EXPECT_EQ(complete("periodic", "").auto_compaction_period.count(), 0);
  const Options never = complete("revision", "5m");  // etcd starts, and never compacts
  EXPECT_EQ(never.auto_compaction_revisions, 0);
  EXPECT_THAT(never.warnings, testing::ElementsAre(testing::HasSubstr("nothing is compacted")));
  complete("periodic", "x");
  complete("never", "1");
}

TEST(ParseTest, AFlagWithoutEffectSaysSo) {
  EXPECT_THAT(MustParse({"--backend-batch-limit=5"}).warnings,
              testing::ElementsAre(testing::HasSubstr("--backend-batch-limit has no effect")));
  for (const char* flag : {"--client-cert-file=/c", "--client-key-file=/k", "--enable-pprof",
                           "--memory-mlock", "--experimental-stop-grpc-service-on-defrag=true"}) {
    EXPECT_FALSE(MustParse({flag}).warnings.empty()) << flag;
  }
  EXPECT_TRUE(MustParse({"--backend-batch-limit=0", "--enable-pprof=false"}).warnings.empty())
      << "manifests spell out defaults";
  EXPECT_EQ(MustFail({"--backend-batch-limit=many"}).exit_code, 2);
}

TEST(ParseTest, EveryWorkingFlagRefusesGarbageOrIsAText) {
  for (const Flag& flag : Flags()) {
    if (flag.kind != FlagKind::kWorks) continue;
    Options options;
    const Status status = SetFlag(options, flag, "\x01 garbage");
    if (status.ok()) continue;
    EXPECT_THAT(status.error().message, testing::HasSubstr(std::string(flag.name)));
  }
}

TEST(ParseTest, EveryDefaultShownInHelpIsTheDefaultInForce) {
  for (const Flag& flag : Flags()) {
    if (flag.kind != FlagKind::kWorks || flag.default_text.find('<') != std::string_view::npos ||
        flag.default_text.empty() || flag.set == nullptr) {
      continue;
    }
    Options options;
    EXPECT_TRUE(SetFlag(options, flag, flag.default_text).ok()) << flag.name;
  }
}

TEST(ParseTest, HelpNamesEveryFlag) {
  const std::string help = HelpText();
  for (const Flag& flag : Flags()) EXPECT_THAT(help, testing::HasSubstr(std::string(flag.name)));
}

TEST(ParseTest, OfTwoVariablesTheOneThatEtcdReadsWins) {
  const Environment old = {{"ETCD_EXPERIMENTAL_BACKEND_BBOLT_FREELIST_TYPE", "array"}};
  EXPECT_THAT(MustParse({"--backend-bbolt-freelist-type=map"}, old).warnings,
              testing::ElementsAre(testing::HasSubstr("is ignored")));
  const Options options = MustParse({}, {{"ETCD_EXPERIMENTAL_MAX_LEARNERS", "2"},
                                         {"ETCD_MAX_LEARNERS", "3"},
                                         {"ETCD_EXPERIMENTAL_INITIAL_CORRUPT_CHECK", "false"},
                                         {"ETCD_INITIAL_CORRUPT_CHECK", "true"}});
  EXPECT_EQ(options.max_learners, 3U);
  EXPECT_FALSE(options.initial_corrupt_check);
}

TEST(ParseTest, TheGatesOfEtcd37GetAWarningUnlessTheyAreAtTheirDefaults) {
  EXPECT_THAT(MustParse({"--feature-gates=FastLeaseKeepAlive=false,PriorityRequest=true"}).warnings,
              testing::SizeIs(2));
  EXPECT_THAT(MustParse({"--feature-gates=FastLeaseKeepAlive=true,PriorityRequest=false"}).warnings,
              testing::IsEmpty());
}

}  // namespace
}  // namespace quorate::server::config
