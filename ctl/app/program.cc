#include "ctl/app/program.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <ostream>
#include <string_view>
#include <utility>

#include "backup/contract/contract.h"
#include "ctl/backup_commands/commands.h"
#include "ctl/cli/command_line.h"
#include "ctl/cli/completion.h"
#include "ctl/diagnostic_commands/commands.h"
#include "ctl/etcd_commands/commands.h"

namespace quorate::ctl::app {
namespace {

// "dial-timeout" -> "ETCDCTL_DIAL_TIMEOUT"
std::string VariableOf(const std::string& flag) {
  std::string name = "ETCDCTL_";
  for (const char c : flag) {
    name += c == '-' ? '_' : (c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c);
  }
  return name;
}

std::vector<cli::Flag> GlobalFlagList(cli::GlobalFlags& flags) {
  return {
      {backup_contract::kEndpointsFlag, &flags.endpoints,
       "comma-separated client endpoints (127.0.0.1:2379)"},
      {"write-out",
       &flags.write_out,
       "output: simple, json, fields, table or protobuf",
       'w',
       {"fields", "json", "protobuf", "simple", "table"}},
      {"hex", &flags.hex, "print byte strings and ids as hexadecimal"},
      {"debug", &flags.debug, "enable client-side debug logging"},
      {"dial-timeout", &flags.dial_timeout, "timeout for connecting to one member (2s)"},
      {"command-timeout", &flags.command_timeout, "timeout for short commands (5s)"},
      {"keepalive-time", &flags.keepalive_time,
       "interval of keepalive pings on a waiting connection"},
      {"keepalive-timeout", &flags.keepalive_timeout, "timeout for a keepalive ping (6s)"},
      {"max-request-bytes", &flags.max_request_bytes, "refuse to send larger requests"},
      {"max-recv-bytes", &flags.max_recv_bytes, "ignored; responses are not limited"},
      {"insecure-transport", &flags.insecure_transport,
       "use plaintext for endpoints without https:// (true)"},
      {"insecure-skip-tls-verify", &flags.insecure_skip_tls_verify,
       "do not verify the server's certificate: for tests only"},
      {"cacert", &flags.cacert, "file with the CA certificates to trust"},
      {"cert", &flags.cert, "file with the client certificate"},
      {"key", &flags.key, "file with the client certificate's key"},
      {"user", &flags.user, "name[:password]; prompts for the password if it is omitted"},
      {"password", &flags.password, "password of --user"},
      {"auth-jwt-token", &flags.auth_jwt_token, "JSON Web Token to use instead of --user"},
      {"insecure-discovery", &flags.insecure_discovery,
       "accept members without TLS from --discovery-srv (true)"},
      {"discovery-srv", &flags.discovery_srv, "find the members by the SRV records of this domain",
       'd'},
      {"discovery-srv-name", &flags.discovery_srv_name,
       "suffix of the service that --discovery-srv looks for"},
  };
}

// Sets the flags that are not on the command line from variables ETCDCTL_*.
Status TakeEnvironment(const cli::Command& program, const cli::ParsedCommandLine& parsed,
                       cli::Session& session) {
  // If a script passes an unset variable as a certificate, that must not switch TLS off.
  const cli::GlobalFlags& flags = session.flags();
  for (const auto& [name, value] :
       {std::pair{"cert", &flags.cert}, {"key", &flags.key}, {"cacert", &flags.cacert}}) {
    if (!value->empty() || !parsed.given.contains(name)) continue;
    return Error{Code::kInvalidArgument,
                 std::string("empty string is passed to --") + name + " option"};
  }
  for (const cli::Flag& flag : program.flags) {
    const std::string variable = VariableOf(flag.name);
    const auto value = session.doors().environment(variable);
    if (!value.has_value() || value->empty()) continue;
    if (parsed.given.contains(flag.name)) {
      return Error{Code::kFailedPrecondition,
                   "conflicting environment variable \"" + variable +
                       "\" is shadowed by corresponding command-line flag (either unset "
                       "environment variable or disable flag)"};
    }
    const Status set = cli::SetFlag(flag, *value);
    if (!set.ok()) return Annotate(set.error(), variable);
  }
  return {};
}

void Add(std::vector<cli::Command>& commands, std::vector<cli::Command> more) {
  std::move(more.begin(), more.end(), std::back_inserter(commands));
}

// Commands that etcd's tool of this name does not have cannot be abbreviated.
void MarkOurOwn(const std::string& program, std::vector<cli::Command>& commands) {
  static constexpr std::array<std::string_view, 4> kOffline = {"hashkv", "migrate", "restore",
                                                               "status"};
  static constexpr std::array<std::string_view, 3> kBoth = {"completion", "defrag", "version"};
  const auto is_one_of = [](const auto& names, const std::string& name) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  const auto mark = [&](cli::Command& command) {
    command.no_abbreviation = command.name == "cluster-health" ||
                              is_one_of(kOffline, command.name) != (program == "etcdutl");
  };
  for (cli::Command& command : commands) {
    if (command.name == "snapshot") {
      std::for_each(command.commands.begin(), command.commands.end(), mark);
    } else if (!is_one_of(kBoth, command.name)) {
      mark(command);
    }
  }
}

// The headings of the program's help, in their order, with the commands below them.
struct Group {
  std::string_view title;
  std::string_view names;  // each surrounded by spaces
};
constexpr std::array<Group, 6> kGroups = {{
    {"Key-value commands", " get put del txn watch lease compaction "},
    {"Cluster maintenance commands",
     " member endpoint cluster-health alarm defrag move-leader downgrade snapshot hashkv migrate "
     "verify top log-level "},
    {"Backup commands", " backup "},
    {"Concurrency commands", " lock elect "},
    {"Authentication commands", " auth user role "},
    {"Utility commands", " make-mirror check completion options version help "},
}};

void AddGroups(cli::Command& program) {
  for (const Group& group : kGroups) {
    program.groups.emplace_back(group.title);
    for (cli::Command& command : program.commands) {
      const bool here = group.names.find(" " + command.name + " ") != std::string_view::npos;
      if (here) command.group = group.title;
    }
  }
}

cli::Command OptionsCommand(const std::vector<cli::Flag>& flags) {
  cli::Command options{.name = "options", .summary = "Show the global command-line flags"};
  options.run = [text = "The following options can be passed to any command:\n\n" +
                        cli::DescribeFlags(flags)](cli::Session& s) { return s.Show(text); };
  return options;
}

cli::Command MakeProgram(cli::Session& session) {
  cli::Command program{.name = session.program(),
                       .summary = "Command line client of etcd and Quorate clusters",
                       .flags = GlobalFlagList(session.flags())};
  program.details =
      "Each of these flags has an environment variable: ETCDCTL_ENDPOINTS, ETCDCTL_CACERT, ...\n"
      "Exit codes: 0 success, 1 error, 2 connection failed, 3 invalid input, 4 not supported,\n"
      "5 interrupted, 6 I/O error, 128 invalid arguments.\n\n"
      "  quoratectl put greeting hello\n"
      "  quoratectl get greeting --write-out=json\n"
      "  quoratectl endpoint status --cluster -w table\n"
      "  quoratectl snapshot save backup.db";
  if (session.program() != "etcdctl") {
    program.flags.push_back(
        {"timeout", &session.flags().lock_timeout,
         "how long defrag and migrate wait for a running member to stop; 0 waits forever (10s)"});
  }
  std::vector<cli::Command>& commands = program.commands;
  Add(commands, etcd_commands::KeyCommands());
  Add(commands, etcd_commands::MaintenanceCommands());
  commands.push_back(etcd_commands::DefragCommand());
  commands.push_back(etcd_commands::MigrateCommand());
  commands.push_back(etcd_commands::EndpointCommands());
  commands.push_back(etcd_commands::ClusterHealthCommand(session.flags()));
  commands.push_back(etcd_commands::WatchCommand());
  commands.push_back(etcd_commands::LeaseCommands());
  commands.push_back(etcd_commands::MemberCommands());
  commands.push_back(etcd_commands::SnapshotCommands());
  commands.push_back(etcd_commands::HashKvCommand());
  commands.push_back(etcd_commands::MirrorCommand());
  Add(commands, etcd_commands::QueueCommands());
  commands.push_back(etcd_commands::AuthCommands());
  commands.push_back(etcd_commands::UserCommands());
  commands.push_back(etcd_commands::RoleCommands());
  commands.push_back(etcd_commands::CheckCommand());
  commands.push_back(etcd_commands::DowngradeCommands());
  commands.push_back(cli::CompletionCommand());
  commands.push_back(OptionsCommand(program.flags));
  if (session.program() == "quoratectl") {
    commands.push_back(backup_commands::BackupCommands());
    commands.push_back(backup_commands::VerifyCommand());
    commands.push_back(diagnostic_commands::TopCommand());
    commands.push_back(diagnostic_commands::LogLevelCommand());
    commands.push_back(diagnostic_commands::QuotaCommands());
  } else {
    MarkOurOwn(session.program(), commands);
  }
  commands.push_back(
      {.name = cli::kHelp, .arguments = "[command]", .summary = "Help about any command"});
  AddGroups(program);
  return program;
}

}  // namespace

cli::Exit RunProgram(cli::Session& session, const std::vector<std::string>& words) {
  const cli::Command program = MakeProgram(session);
  if (auto answered = cli::HandleCompletionRequest(program, words, session))
    return *std::move(answered);
  const auto parsed = cli::ParseCommandLine(program, words);
  if (!parsed.ok()) return cli::Exit::Fail(cli::kExitError, parsed.error().message);
  if (parsed->help) return session.Show(cli::Help(parsed->path));
  const Status taken = TakeEnvironment(program, *parsed, session);
  if (!taken.ok()) session.Refuse(taken.error());
  return parsed->path.back()->run(session);
}

}  // namespace quorate::ctl::app
