#include <memory>
#include <ostream>

#include "ctl/cli/session.h"
#include "ctl/diagnostic_commands/commands.h"
#include "ctl/etcd_commands/endpoints.h"
#include "foundation/base/strings.h"
#include "foundation/etcdclient/client.h"
#include "proto/diagnostics.pb.h"

namespace quorate::ctl::diagnostic_commands {
namespace {

struct LogLevelFlags {
  std::vector<std::string> words{};
  bool cluster = false;
};

cli::Exit SetLogLevel(cli::Session& session, const LogLevelFlags& flags) {
  if (flags.words.size() != 1 || !strings::IsUtf8(flags.words[0])) {
    return cli::Exit::BadArguments("log-level takes one argument: debug, info, warn or error");
  }
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto endpoints =
      etcd_commands::ChosenEndpoints(session, **client, flags.cluster, /*needs_quorum=*/false);
  if (!endpoints.ok()) return cli::Exit::Failed(endpoints.error());
  quoratepb::SetLogLevelRequest request;
  request.set_level(flags.words[0]);
  int code = 0;
  for (const std::string& endpoint : *endpoints) {
    const auto set = (*client)->Call<quoratepb::SetLogLevelResponse>(
        etcdclient::kSetLogLevel, request, {.endpoint = endpoint});
    if (set.ok()) {
      session.out() << "Log level of " << endpoint << " set to " << request.level() << "\n";
    } else {
      session.err() << "Failed to set the log level of " << endpoint << ": " << set.error().message
                    << "\n";
      code = cli::kExitError;
    }
  }
  return cli::Exit::Fail(code, "");
}

}  // namespace

cli::Command LogLevelCommand() {
  auto flags = std::make_shared<LogLevelFlags>();
  return {.name = "log-level",
          .arguments = "<level>",
          .summary = "Changes the log level of running members until they restart",
          .details = "The level is debug, info, warn or error. At debug, every request is logged.",
          .flags = {{"cluster", &flags->cluster, "use all endpoints from the member list"}},
          .words = &flags->words,
          .run = [flags](cli::Session& session) { return SetLogLevel(session, *flags); },
          .no_abbreviation = true,
          .choices = {"debug", "error", "info", "warn"}};
}

}  // namespace quorate::ctl::diagnostic_commands
