// Which credentials a command line selects, and when it prompts for a password.
#include "ctl/cli/session.h"

#include <gmock/gmock.h>

#include <sstream>

#include "backup/snapshot/manifest.h"
#include "ctl/backup_commands/commands.h"
#include "ctl/cli/command_line.h"
#include "foundation/base/bytes.h"
#include "foundation/etcdclient/client.h"
#include "foundation/io/disk.h"
#include "foundation/tls/certificate.h"
#include "tests/sim/clock.h"
#include "tests/sim/disk.h"
#include "tests/support/name_server.h"

namespace quorate::ctl {
namespace {

class SessionTest : public testing::Test {
 protected:
  // Returns "user password token" from the client's options. Prompts are recorded in prompts_.
  std::string Credentials() {
    const auto options = session_.ClientOptions();
    if (!options.ok()) return options.error().message;
    return options->user + " " + options->password + " " + options->token;
  }

  sim::Clock clock_;
  sim::Disk disk_{1};
  std::istringstream in_;
  std::ostringstream out_;
  std::ostringstream err_;
  std::string typed_;  // the answer to every prompt
  std::string prompts_;
  cli::Session session_{
      {clock_, disk_, in_, out_, err_, false,
       [this](const std::string& prompt) {
         prompts_ += prompt;
         return typed_;
       },
       [](const auto&, const auto&) { return 0; }, [](const std::string&) { return std::nullopt; },
       [](std::chrono::milliseconds) { return false; }},
      "etcdctl"};
};

TEST_F(SessionTest, APasswordMayFollowTheNameOrStandAlone) {
  session_.flags().user = "ann:p:w";
  EXPECT_EQ(Credentials(), "ann p:w ");
  session_.flags().user = "ann:x";
  session_.flags().password = "pw";
  EXPECT_EQ(Credentials(), "ann:x pw ");
  EXPECT_EQ(prompts_, "");
}

TEST_F(SessionTest, AMissingPasswordIsAskedForOnce) {
  session_.flags().user = "ann";
  typed_ = "pw";
  EXPECT_EQ(Credentials(), "ann pw ");
  EXPECT_EQ(Credentials(), "ann pw ");
  EXPECT_EQ(prompts_, "Password: ");
}

// As with etcd's client, a user without a password stays anonymous.
TEST_F(SessionTest, LoginNeedsBothANameAndAPassword) {
  session_.flags().user = "ann:";
  EXPECT_EQ(Credentials(), "  ");
  session_.flags().user = ":pw";
  session_.flags().password = "";
  EXPECT_EQ(Credentials(), "  ");
  session_.flags().user = "ann";
  session_.flags().password = "";
  EXPECT_EQ(Credentials(), "  ");
  EXPECT_EQ(Credentials(), "  ");
  EXPECT_EQ(prompts_, "Password: ");
}

TEST_F(SessionTest, ATokenTakesPrecedenceOverAUser) {
  session_.flags().auth_jwt_token = "a.b.c";
  session_.flags().user = "ann";
  EXPECT_EQ(Credentials(), "  a.b.c");
  EXPECT_EQ(prompts_, "");
}

// Regression: a mistyped --store looked like an empty store, for which nothing was printed.
TEST_F(SessionTest, ReportsAStoreWithoutBackups) {
  cli::Command program{.name = "quoratectl"};
  program.commands = {backup_commands::BackupCommands()};
  const auto asked = cli::ParseCommandLine(program, {"backup", "list", "--store=dir:///bakcups"});
  ASSERT_TRUE(asked.ok()) << asked.error().message;
  EXPECT_EQ(asked->path.back()->run(session_).code, 0);
  EXPECT_EQ(out_.str(), "");
  EXPECT_EQ(err_.str(), "no complete backup in dir:///bakcups\n");
}

// Regression: the node of a restored member restarted after the backup had been deleted, and the
// member failed to start.
TEST_F(SessionTest, AFinishedRestoreNoLongerNeedsItsBackup) {
  ASSERT_TRUE(disk_.MakeDirectories("data/member").ok());
  ASSERT_TRUE(io::WriteFile(disk_, "data/backup.fetched", {}).ok());  // it was killed at its end
  cli::Command program{.name = "quoratectl"};
  program.commands = {backup_commands::BackupCommands()};
  const auto asked =
      cli::ParseCommandLine(program, {"backup", "restore", "a/b/gone", "--store=dir:///backups",
                                      "--data-dir=data", "--skip-existing"});
  ASSERT_TRUE(asked.ok()) << asked.error().message;
  EXPECT_EQ(asked->path.back()->run(session_).code, 0);
  EXPECT_EQ(out_.str(), "data already holds a member: left unchanged\n");
  EXPECT_EQ(disk_.List("data").value(), std::vector<std::string>{"member"});
}

TEST_F(SessionTest, ACheckOfAStoreReadsTheKeyToo) {
  const auto check = [&](const std::string& key) {
    EXPECT_TRUE(disk_.MakeDirectories("keys").ok());
    EXPECT_TRUE(io::WriteFile(disk_, "keys/2027", AsBytes(key)).ok());
    cli::Command program{.name = "quoratectl"};
    program.commands = {backup_commands::BackupCommands()};
    const auto asked =
        cli::ParseCommandLine(program, {"backup", "check", "--store=dir:///backups",
                                        "--encryption-keys=keys", "--encryption-key=2027"});
    return asked.ok() ? asked->path.back()->run(session_).text : asked.error().message;
  };
  EXPECT_EQ(check(std::string(32, 'k')), "");
  EXPECT_THAT(out_.str(), testing::EndsWith("Key 2027 can encrypt backups\n"));
  EXPECT_THAT(check("password"), testing::StartsWith("InvalidArguments: keys/2027 is not a key"));
}

TEST_F(SessionTest, BackupMomentsOmitsWhatTheGivenKeysCannotRestore) {
  backup::snapshot::Manifest manifest;
  manifest.created = "2026-11-21T00:00:00Z";
  manifest.revision = 7;
  const std::string folder = "/backups/db/20261121T000000Z-7";
  ASSERT_TRUE(disk_.MakeDirectories(folder).ok());
  const std::string json = backup::snapshot::ToJson(manifest);
  ASSERT_TRUE(io::WriteFile(disk_, folder + "/manifest.json", AsBytes(json)).ok());
  const auto list = [&](const std::string& allow_unencrypted) {
    out_.str("");
    cli::Command program{.name = "quoratectl"};
    program.commands = {backup_commands::BackupCommands()};
    const auto parsed = cli::ParseCommandLine(
        program, {"backup", "moments", "--store=dir:///backups", "--encryption-keys=keys",
                  "--allow-unencrypted=" + allow_unencrypted});
    EXPECT_EQ(parsed.value().path.back()->run(session_).code, 0);
    return out_.str();
  };
  EXPECT_THAT(list("true"), testing::HasSubstr("2026-11-21T00:00:00Z"));
  EXPECT_EQ(list("false"), "");
  EXPECT_THAT(err_.str(), testing::HasSubstr("unencrypted backups and segments are not listed"));
}

TEST_F(SessionTest, KeysOfBackupsHaveOneSource) {
  cli::Command program{.name = "quoratectl"};
  program.commands = {backup_commands::BackupCommands()};
  const auto asked = cli::ParseCommandLine(
      program, {"backup", "verify", "latest", "--store=dir:///backups", "--encryption-keys=keys",
                "--encryption-key-command=pass {key}"});
  ASSERT_TRUE(asked.ok()) << asked.error().message;
  const cli::Exit exit = asked->path.back()->run(session_);
  EXPECT_EQ(exit.code, cli::kExitBadArguments);
  EXPECT_EQ(exit.text,
            "InvalidArguments: --encryption-keys and --encryption-key-command are mutually "
            "exclusive: use the one that provides all keys");
}

// Regression: gRPC read these files itself, and failed to connect without reporting why.
class TlsFilesTest : public SessionTest {
 protected:
  void Save(const std::string& name, const std::string& text) {
    ASSERT_TRUE(io::WriteFile(disk_, name, AsBytes(text)).ok());
  }
  // "" when the files can be used.
  std::string LoadError(const std::string& cacert, const std::string& cert,
                        const std::string& key) {
    session_.flags().cacert = cacert;
    session_.flags().cert = cert;
    session_.flags().key = key;
    const auto options = session_.ClientOptions();
    return options.ok() ? "" : options.error().message;
  }

  tls::PemPair ann_ = tls::MakeCertificate({.common_name = "ann"}).value();
  tls::PemPair bob_ = tls::MakeCertificate({.common_name = "bob"}).value();
};

TEST_F(TlsFilesTest, ToleratesByteOrderMarksCommentsAndAnyOrder) {
  Save("chain", "\xef\xbb\xbf" + bob_.certificate + "# Ann\r\n" + ann_.certificate);
  Save("key", "Bag Attributes\n" + ann_.key);
  ASSERT_EQ(LoadError("chain", "chain", "key"), "");
  const auto options = session_.ClientOptions();
  EXPECT_EQ(options->tls->certificate, ann_.certificate + bob_.certificate);
  EXPECT_EQ(options->tls->key, ann_.key);
  EXPECT_EQ(options->tls->ca, bob_.certificate + ann_.certificate);
}

TEST_F(TlsFilesTest, AnErrorNamesTheFileAndTheFix) {
  Save("ann.crt", ann_.certificate);
  Save("bob.key", bob_.key);
  Save("locked.key",
       "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n");
  EXPECT_EQ(LoadError("", "ann.crt", "bob.key"),
            "load bob.key: the private key does not match the certificate in ann.crt (CN \"ann\"); "
            "use the key that the certificate was issued for");
  EXPECT_THAT(LoadError("", "ann.crt", "locked.key"),
              testing::StartsWith("load locked.key: the private key is encrypted"));
  EXPECT_EQ(LoadError("bob.key", "", ""),
            "load bob.key: expected a CERTIFICATE, but it holds only PRIVATE KEY");
  EXPECT_EQ(LoadError("", "ann.crt", ""),
            "--cert needs --key too: the file with the certificate's private key");
  EXPECT_EQ(LoadError("", "", "bob.key"),
            "--key needs --cert too: the file with the certificate of this key");
}

// Sessions that discover their endpoints from these SRV records of example.com.
class DiscoveryTest : public SessionTest {
 protected:
  // The endpoints, or the error's text.
  std::string Find(const std::map<std::string, std::vector<test::NameServer::Srv>>& records) {
    const test::NameServer dns(records);
    cli::Session::Doors doors = session_.doors();
    doors.name_servers = {{"127.0.0.1", dns.port()}};
    cli::Session session(doors, "etcdctl");
    session.flags() = session_.flags();
    session.flags().discovery_srv = "example.com";
    auto options = session.ClientOptions();
    if (!options.ok()) return options.error().message;
    options_ = std::move(*options);
    std::string text;
    for (const std::string& endpoint : session.Endpoints()) text += endpoint + " ";
    return text;
  }

  etcdclient::Options options_;
};

TEST_F(DiscoveryTest, TheMembersComeFromDns) {
  EXPECT_EQ(Find({{"_etcd-client-ssl._tcp.example.com", {{"a.example.com", 2379}}},
                  {"_etcd-client._tcp.example.com", {{"b.example.com", 2380}}}}),
            "https://a.example.com:2379 http://b.example.com:2380 ");
  EXPECT_THAT(options_.endpoints,
              testing::ElementsAre("https://a.example.com:2379", "http://b.example.com:2380"));
  EXPECT_FALSE(options_.tls.has_value());
  session_.flags().discovery_srv_name = "blue";
  EXPECT_EQ(Find({{"_etcd-client-blue._tcp.example.com", {{"c.example.com", 2379}}}}),
            "http://c.example.com:2379 ");
}

TEST_F(DiscoveryTest, InsecureMembersMayBeLeftOut) {
  session_.flags().insecure_discovery = false;
  EXPECT_EQ(Find({{"_etcd-client-ssl._tcp.example.com", {{"a.example.com", 2379}}},
                  {"_etcd-client._tcp.example.com", {{"b.example.com", 2380}}}}),
            "https://a.example.com:2379 ");
  EXPECT_EQ(err_.str(), "ignoring discovered insecure endpoint \"http://b.example.com:2380\"\n");
  ASSERT_TRUE(options_.tls.has_value());
  EXPECT_EQ(options_.tls->server_name, "example.com");
}

TEST_F(DiscoveryTest, ADomainWithoutRecordsIsAnError) {
  EXPECT_EQ(Find({}),
            "dns lookup errors: lookup _etcd-client-ssl._tcp.example.com: no such host and lookup "
            "_etcd-client._tcp.example.com: no such host");
}

TEST(ExitTest, AnErrorThatEtcdsClientDoesNotKnowIsShownWithItsCode) {
  EXPECT_EQ(cli::Exit::Failed({Code::kUnimplemented, "not built yet"}).text,
            "rpc error: code = Unimplemented desc = not built yet");
  EXPECT_EQ(cli::Exit::Failed({Code::kUnknown, "auth: x"}).text,
            "rpc error: code = Unknown desc = auth: x");
  EXPECT_EQ(cli::Exit::Failed({Code::kUnknown, "etcdserver: x"}).text, "etcdserver: x");
  EXPECT_EQ(cli::Exit::Failed({Code::kDeadlineExceeded, "context deadline exceeded"}).text,
            "context deadline exceeded");
}

}  // namespace
}  // namespace quorate::ctl
