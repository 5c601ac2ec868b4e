// Differential test of etcdctl and etcdutl: random command lines run with our tools and with
// etcd's, each against a real etcd in the same state. The output, the exit code and the resulting
// data must be the same.
//
// QUORATE_LINES sets the number of command lines, and QUORATE_SEED the first seed. A failure prints
// the line and the command that replays it. docs/reference/differences.md explains what
// IsKnownDifference accepts.
#include <gtest/gtest.h>

#include <algorithm>
#include <atomic>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <memory>
#include <regex>
#include <thread>
#include <vector>

#include "foundation/etcdclient/client.h"
#include "tests/ctl/commands/command_generator.h"
#include "tests/ctl/commands/masks.h"
#include "tests/peers/etcd.h"
#include "tests/support/root.h"
#include "tests/support/seed.h"

namespace quorate::test {
namespace {

using namespace etcdserverpb;  // NOLINT(google-build-using-namespace): for the messages about users

constexpr std::uint64_t kLinesPerSeed = 40;
constexpr std::size_t kWorkers = 6;  // each with two etcds of its own

std::string Replaced(std::string text, const std::string& what, const std::string& with) {
  for (std::size_t at = 0; (at = text.find(what, at)) != std::string::npos; at += with.size()) {
    text.replace(at, what.size(), with);
  }
  return text;
}

// The length of a server's Raft log depends on its earlier requests.
std::string WithoutLogIndexes(const std::string& text) {
  static const std::regex kNamed("(\"?[rR]aft(Applied)?Index\"? ?: ?)[0-9]+");
  static const std::regex kListed("\\b([0-9]{2,})(, | +\\| +)\\1\\b");  // index and applied index
  return std::regex_replace(std::regex_replace(text, kNamed, "$1INDEX"), kListed, "INDEX$2INDEX");
}

struct Outcome {
  int exit = 0;
  std::string out{};
  std::string err{};  // without logs and usage

  std::string Shown() const {
    return "exit " + std::to_string(exit) + "\n" + out + "---- stderr\n" + err;
  }
};

// Each tool has its own help text and completion scripts, so the test only compares whether they
// are printed.
constexpr const char* kUsage = "USAGE\n";
constexpr const char* kScript = "SCRIPT\n";

// One of the two tools, with its own server and folder.
class Side {
 public:
  Side(std::string folder, const EtcdServer::Ports& shared)
      : programs_(std::move(folder)),
        etcd_(Part("etcd"),
              {"--unsafe-no-fsync", "--bcrypt-cost=4", "--advertise-client-urls=http://127.0.0.1:1",
               "--initial-advertise-peer-urls=http://127.0.0.1:" + std::to_string(shared.peer),
               "--initial-cluster=default=http://127.0.0.1:" + std::to_string(shared.peer)}) {}

  // Resets the server to the data that the command lines expect, and returns its revision.
  Result<std::int64_t> Begin() {
    if (client_ == nullptr) {
      if (!etcd_.AwaitHealthy()) return Error{Code::kUnavailable, etcd_.Log()};
      // As root, so that it also works while a line has authentication enabled.
      client_ = TRY(etcdclient::MakeClient(
          {.endpoints = {etcd_.endpoint()}, .user = "root", .password = kRootPassword}));
    }
    TRY(RemoveUsers());
    const auto leases = TRY(client_->LeaseLeases());
    for (const auto& lease : leases.leases()) {
      TRY(client_->LeaseRevoke(LeaseId{lease.id()}));
    }
    etcdserverpb::DeleteRangeRequest all;
    all.set_key(std::string(1, '\0'));
    all.set_range_end(std::string(1, '\0'));
    TRY(client_->DeleteRange(all));
    for (const std::int64_t id : {0x1234, 0xabcd}) {
      TRY(client_->LeaseGrant(std::chrono::seconds(100'000), LeaseId{id}));
    }
    etcdserverpb::PutRequest put;
    put.set_value("value");
    std::int64_t revision = 0;
    for (const char* key : {"a", "[a,z]", "b", "k", "key/1", "w"}) {
      put.set_key(key);
      revision = TRY(client_->Put(put)).header().revision();
    }
    return revision;
  }

  // Both sides read the same file.
  void Save(const Side& other) const {
    const std::string path = scratch_.path() + "/kept.db";
    if (std::filesystem::exists(path)) return;
    RunCommand({Part("etcdctl"), "--endpoints=" + etcd_.endpoint(), "snapshot", "save", path});
    std::filesystem::copy_file(path, other.scratch_.path() + "/kept.db");
  }

  Outcome Run(const GeneratedCommand& line) const {
    if (line.program ==
        "etcdutl") {  // etcd's own hashkv writes to the file, which invalidates its digest
      std::filesystem::copy_file(scratch_.path() + "/kept.db", scratch_.path() + "/saved.db",
                                 std::filesystem::copy_options::overwrite_existing);
    }
    // A tool that hangs shows exit code 124.
    std::vector<std::string> command = {"/usr/bin/timeout", "30", programs_ + "/" + line.program};
    for (const auto& word : line.words) command.push_back(WithRealPaths(word));
    auto environment = line.environment;
    for (auto& [name, value] : environment) value = WithRealPaths(value);
    const CommandResult result = RunCommand(command, line.input, environment);
    const auto normalize = [this](const std::string& text) {
      return WithoutLogIndexes(
          Masked(Replaced(Replaced(text, etcd_.endpoint(), kEndpoint), scratch_.path(), kFolder)));
    };
    Outcome outcome{result.exit, "", normalize(ErrorLines(result.err))};
    const bool usage = result.out.find("\nUSAGE:\n") != std::string::npos ||
                       result.out.find("Usage:\n  ") != std::string::npos;
    if (result.out.find(" completion for etcd") != std::string::npos) {
      outcome.out = kScript;
    } else if (!usage) {
      outcome.out = normalize(result.out);
    } else if (result.exit == 0) {
      outcome.out = kUsage;
    }
    return outcome;
  }

  // Keys, revision, leases, alarms, users and roles.
  std::string State() {
    etcdserverpb::RangeRequest range;
    range.set_key(std::string(1, '\0'));
    range.set_range_end(std::string(1, '\0'));
    const auto keys = client_->Range(range);
    const auto leases = client_->LeaseLeases();
    const auto alarms = client_->AlarmList();
    if (!keys.ok() || !leases.ok() || !alarms.ok()) return "no answer";
    std::string text = "revision " + std::to_string(keys->header().revision()) + ", " +
                       std::to_string(leases->leases_size()) + " leases, " +
                       std::to_string(alarms->alarms_size()) + " alarms\n";
    for (const auto& kv : keys->kvs()) text += kv.ShortDebugString() + "\n";
    const auto users = Users();
    return text + (users.ok() ? *users : users.error().message);
  }

  // Returns the names of the restored data directories, and deletes them.
  std::string Restored() const {
    std::vector<std::string> names;
    for (const auto& entry : std::filesystem::directory_iterator(scratch_.path())) {
      const std::string name = entry.path().filename();
      if (name.starts_with("restored")) names.push_back(name);
    }
    std::sort(names.begin(), names.end());
    std::string text;
    for (const auto& name : names) {
      text += name + "\n";
      std::filesystem::remove_all(scratch_.path() + "/" + name);
    }
    return text;
  }

 private:
  template <typename Response, typename Request>
  Result<Response> CallEtcd(const etcdclient::Method& method, const Request& request) {
    return client_->Call<Response>(method, request);
  }

  // Also disables authentication, because the lines of a seed may end while it is enabled.
  Status RemoveUsers() {
    TRY(CallEtcd<AuthDisableResponse>(etcdclient::kAuthDisable, AuthDisableRequest()));
    const auto users =
        TRY(CallEtcd<AuthUserListResponse>(etcdclient::kUserList, AuthUserListRequest()));
    for (const auto& name : users.users()) {
      AuthUserDeleteRequest user;
      user.set_name(name);
      TRY(CallEtcd<AuthUserDeleteResponse>(etcdclient::kUserDelete, user));
    }
    const auto roles =
        TRY(CallEtcd<AuthRoleListResponse>(etcdclient::kRoleList, AuthRoleListRequest()));
    for (const auto& name : roles.roles()) {
      AuthRoleDeleteRequest role;
      role.set_role(name);
      TRY(CallEtcd<AuthRoleDeleteResponse>(etcdclient::kRoleDelete, role));
    }
    return {};
  }

  Result<std::string> Users() {
    const auto status =
        TRY(CallEtcd<AuthStatusResponse>(etcdclient::kAuthStatus, AuthStatusRequest()));
    std::string text = "authentication " + std::string(status.enabled() ? "on" : "off") +
                       ", revision " + std::to_string(status.authrevision()) + "\n";
    const auto users =
        TRY(CallEtcd<AuthUserListResponse>(etcdclient::kUserList, AuthUserListRequest()));
    for (const auto& name : users.users()) {
      AuthUserGetRequest user;
      user.set_name(name);
      const auto found = TRY(CallEtcd<AuthUserGetResponse>(etcdclient::kUserGet, user));
      text += "user " + name + ":";
      for (const auto& role : found.roles()) text += " " + role;
      text += "\n";
    }
    const auto roles =
        TRY(CallEtcd<AuthRoleListResponse>(etcdclient::kRoleList, AuthRoleListRequest()));
    for (const auto& name : roles.roles()) {
      AuthRoleGetRequest role;
      role.set_role(name);
      const auto found = TRY(CallEtcd<AuthRoleGetResponse>(etcdclient::kRoleGet, role));
      text += "role " + name + ":\n";
      for (const auto& permission : found.perm()) text += permission.ShortDebugString() + "\n";
    }
    return text;
  }

  std::string WithRealPaths(const std::string& text) const {
    return Replaced(Replaced(text, kEndpoint, etcd_.endpoint()), kFolder, scratch_.path());
  }

  std::string programs_;
  ScratchDirectory scratch_;
  EtcdServer etcd_;
  std::unique_ptr<etcdclient::Client> client_;
};

// Intended differences; the manual explains each of them.
bool IsKnownDifference(const Outcome& theirs, const Outcome& ours) {
  const auto stderr_has = [](const Outcome& outcome, const char* text) {
    return outcome.err.find(text) != std::string::npos;
  };
  if (stderr_has(theirs, "panic: runtime error")) return true;  // etcdctl crashed
  // With two errors, each tool may report a different one, and etcdctl prompts for a password
  // first.
  const char* format = "unsupported output format";
  if ((stderr_has(theirs, format) || stderr_has(ours, format)) && theirs.exit != 0 &&
      ours.exit != 0) {
    return ours.out.empty();
  }
  if (theirs.exit == ours.exit) {
    // After the URLs that do not match, etcdutl names what they were resolved to.
    if (stderr_has(theirs, " (resolved urls: ") &&
        theirs.err.starts_with(ours.err.substr(0, ours.err.size() - 1))) {
      return true;
    }
    // etcdctl says this in its log.
    if (stderr_has(ours, "conflicting environment variable")) return true;
    // For leases, etcdctl prints only the header as protobuf, and ours prints the whole response.
    const bool header = theirs.out.starts_with("\b") && ours.out.starts_with("\n");
    if (header && ours.out.find(theirs.out) != std::string::npos) return true;
    // Our error also says which part of a transaction is missing.
    if (theirs.err == "Error: EOF\n" && ours.err.starts_with("Error: EOF: "))
      return theirs.out == ours.out;
    // Our error also names the given value, or the invalid flag in a transaction's line.
    return (stderr_has(theirs, "unknown consistency flag") &&
            stderr_has(ours, "unknown consistency flag")) ||
           (stderr_has(theirs, "invalid txn request: ") &&
            ours.err.starts_with(theirs.err.substr(0, theirs.err.size() - 1)));
  }
  // etcdctl cannot print this response as protobuf, and reports that after executing the command.
  if (stderr_has(theirs, "marshal unsupported for type")) return ours.exit == 0;
  if (theirs.exit == 128) return stderr_has(theirs, "--count-only is only for") && ours.exit == 0;
  return false;
}

struct Pair {
  EtcdServer::Ports ports;
  Side theirs{std::filesystem::path(Part("etcdctl")).parent_path(), ports};
  Side ours{std::filesystem::path(Program("etcdctl")).parent_path(), ports};
};

// Runs the lines of one seed. Returns false if the data of the two servers has diverged.
bool RunSeed(Pair& pair, std::uint64_t seed, std::uint64_t count) {
  const auto base = pair.theirs.Begin();
  const auto same = pair.ours.Begin();
  if (!base.ok() || !same.ok() || *base != *same) {
    ADD_FAILURE() << "cannot reset the two servers to the same state";
    return false;
  }
  pair.theirs.Save(pair.ours);
  CommandGenerator lines(seed, *base);
  for (std::uint64_t i = 0; i < count; ++i) {
    const GeneratedCommand line = lines.Next();
    const Outcome theirs = pair.theirs.Run(line);
    const Outcome ours = pair.ours.Run(line);
    const std::string repeat =
        "\n" + Shown(line) + "\nagain: QUORATE_SEED=" + std::to_string(seed) +
        " QUORATE_LINES=" + std::to_string(i + 1) + " build/release/tests/ctl_differential_test";
    if (!IsKnownDifference(theirs, ours)) {
      EXPECT_EQ(ours.Shown(), theirs.Shown()) << repeat;
    }
    const std::string expected = pair.theirs.State();
    const std::string state = pair.ours.State();
    EXPECT_EQ(state, expected) << repeat;
    if (state != expected) return false;
  }
  EXPECT_EQ(pair.ours.Restored(), pair.theirs.Restored())
      << "again: QUORATE_SEED=" << seed << " QUORATE_LINES=" << count
      << " build/release/tests/ctl_differential_test";
  return true;
}

TEST(DifferentialTest, ATransactionWhoseInputEndsEarly) {
  if (Part("etcd").empty() || Part("etcdctl").empty() || Part("etcdutl").empty()) FAIL() << kNoEtcd;
  Pair pair;
  EXPECT_TRUE(RunSeed(pair, 221778615, kLinesPerSeed));
  GeneratedCommand line;
  line.program = "etcdctl";
  line.words = {std::string("--endpoints=") + kEndpoint, "txn"};
  line.input = "\nput a b\n";
  const Outcome ours = pair.ours.Run(line);
  EXPECT_TRUE(ours.err.starts_with("Error: EOF: the empty line after")) << ours.Shown();
  EXPECT_TRUE(IsKnownDifference(pair.theirs.Run(line), ours));
}

TEST(DifferentialTest, RandomCommandLinesBehaveAsInEtcdsTools) {
  if (Part("etcd").empty() || Part("etcdctl").empty() || Part("etcdutl").empty()) FAIL() << kNoEtcd;
  const std::uint64_t lines = EnvNumber("QUORATE_LINES", 2000);
  const std::uint64_t first = FirstSeed();
  const std::uint64_t seeds = (lines + kLinesPerSeed - 1) / kLinesPerSeed;
  std::atomic<std::uint64_t> next{0};
  const auto work = [&] {
    std::unique_ptr<Pair> pair;
    for (std::uint64_t seed = next++; seed < seeds; seed = next++) {
      if (pair == nullptr) pair = std::make_unique<Pair>();
      const auto count = std::min<std::uint64_t>(lines - seed * kLinesPerSeed, kLinesPerSeed);
      if (!RunSeed(*pair, first + seed, count)) pair = nullptr;
    }
  };
  // Most of the time passes in the two seconds in which etcdctl lets a deletion be interrupted.
  std::vector<std::jthread> workers;
  workers.reserve(kWorkers);
  for (std::size_t i = 0; i < kWorkers; ++i) workers.emplace_back(work);
}

}  // namespace
}  // namespace quorate::test
