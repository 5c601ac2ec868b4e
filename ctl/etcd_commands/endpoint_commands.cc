#include <future>
#include <memory>
#include <ostream>

#include "ctl/cli/session.h"
#include "ctl/etcd_commands/commands.h"
#include "ctl/etcd_commands/endpoints.h"
#include "ctl/output/print.h"
#include "foundation/etcdclient/client.h"

namespace quorate::ctl::etcd_commands {
namespace {

struct EndpointFlags {
  bool cluster = false;
  std::int64_t rev = 0;
};

// Runs ask(endpoint) for all endpoints at once, so that members that are down cost one timeout
// together.
template <typename Ask>
auto AskAll(const std::vector<std::string>& endpoints, const Ask& ask) {
  std::vector<std::future<decltype(ask(endpoints.front()))>> answers;
  answers.reserve(endpoints.size());
  for (const std::string& endpoint : endpoints) {
    answers.push_back(std::async(std::launch::async, ask, endpoint));
  }
  return answers;
}

// Returns the reason why a member that answers is still not healthy; empty: there is none.
std::string ActiveAlarms(etcdclient::Client& client, const etcdclient::CallOptions& options) {
  const auto alarms = client.AlarmList(options);
  if (!alarms.ok()) return "Unable to fetch the alarm list";
  if (alarms->alarms().empty()) return "";
  std::string text = "Active Alarm(s): ";
  for (const auto& alarm : alarms->alarms()) {
    text += etcdserverpb::AlarmType_IsValid(alarm.alarm())
                ? etcdserverpb::AlarmType_Name(alarm.alarm()) + " "
                : "UNKNOWN ";
  }
  return text;
}

output::EndpointHealth CheckHealth(cli::Session& session, etcdclient::Client& client,
                                   const std::string& endpoint) {
  const etcdclient::CallOptions here{.endpoint = endpoint};
  const auto begin = session.clock().Now();
  // Any linearizable read will do, because it needs a quorum. "Permission denied" counts as an
  // answer too.
  const auto answer = client.Get("health", here);
  output::EndpointHealth row{endpoint, false, session.clock().Now() - begin, ""};
  if (!answer.ok() && answer.error().code != Code::kPermissionDenied) {
    row.error = answer.error().message;
    return row;
  }
  row.error = ActiveAlarms(client, here);
  row.healthy = row.error.empty();
  return row;
}

cli::Exit Health(cli::Session& session, const EndpointFlags& flags) {
  const auto client = session.Client();
  // etcdctl logs in at each endpoint, and reports a failed login as its ill health.
  const bool refused =
      !client.ok() && client.error().code == Code::kUnauthenticated && !flags.cluster;
  if (!client.ok() && !refused) return cli::Exit::SetupFailed(client.error());
  const auto endpoints =
      refused ? session.Endpoints() : ChosenEndpoints(session, **client, flags.cluster);
  if (!endpoints.ok()) return cli::Exit::Failed(endpoints.error());
  const bool simple = session.style().format == output::Format::kSimple;
  std::vector<output::EndpointHealth> rows;
  bool all_healthy = true;
  const auto check = [&](const std::string& endpoint) {
    return refused ? output::EndpointHealth{.endpoint = endpoint, .error = client.error().message}
                   : CheckHealth(session, **client, endpoint);
  };
  for (auto& answer : AskAll(*endpoints, check)) {
    rows.push_back(answer.get());
    all_healthy = all_healthy && rows.back().healthy;
    if (!simple) continue;
    const auto line = output::PrintHealth(session.style(), {rows.back()});
    (rows.back().healthy ? session.out() : session.err()) << line.value() << std::flush;
  }
  if (!simple) {
    cli::Exit shown = session.Show(output::PrintHealth(session.style(), rows));
    if (shown.code != 0) return shown;
  }
  return all_healthy ? cli::Exit::Ok() : cli::Exit::Fail(cli::kExitError, "unhealthy cluster");
}

cli::Exit Statuses(cli::Session& session, const EndpointFlags& flags) {
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto endpoints = ChosenEndpoints(session, **client, flags.cluster);
  if (!endpoints.ok()) return cli::Exit::Failed(endpoints.error());
  std::vector<output::EndpointStatus> rows;
  cli::Exit exit;
  auto answers = AskAll(*endpoints,
                        [&](const std::string& endpoint) { return (*client)->StatusOf(endpoint); });
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const std::string& endpoint = (*endpoints)[i];
    auto status = answers[i].get();
    if (status.ok()) {
      rows.push_back({endpoint, std::move(status).value()});
      continue;
    }
    session.err() << "Failed to get the status of endpoint " << endpoint << " ("
                  << status.error().message << ")\n";
    exit.code = cli::kExitError;
  }
  cli::Exit shown = session.Show(output::PrintStatuses(session.style(), rows));
  return shown.code != 0 ? shown : exit;
}

cli::Exit Hashes(cli::Session& session, const EndpointFlags& flags) {
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto endpoints = ChosenEndpoints(session, **client, flags.cluster);
  if (!endpoints.ok()) return cli::Exit::Failed(endpoints.error());
  std::vector<output::EndpointHash> rows;
  cli::Exit exit;
  for (const auto& endpoint : *endpoints) {
    auto hash = (*client)->HashKv(endpoint, Revision{flags.rev});
    if (hash.ok()) {
      rows.push_back({endpoint, std::move(hash).value()});
      continue;
    }
    session.err() << "Failed to get the hash of endpoint " << endpoint << " ("
                  << hash.error().message << ")\n";
    exit = cli::Exit::Failed(hash.error());
  }
  cli::Exit shown = session.Show(output::PrintHashes(session.style(), rows));
  return shown.code != 0 ? shown : exit;
}

}  // namespace

Result<std::vector<std::string>> ChosenEndpoints(cli::Session& session, etcdclient::Client& client,
                                                 bool cluster, bool needs_quorum) {
  if (!cluster) return session.Endpoints();
  auto members = client.MemberList(needs_quorum);
  if (!members.ok()) {
    return Annotate(std::move(members).error(),
                    "failed to fetch endpoints from etcd cluster member list");
  }
  std::vector<std::string> endpoints;
  for (const auto& member : members->members()) {
    endpoints.insert(endpoints.end(), member.clienturls().begin(), member.clienturls().end());
  }
  return endpoints;
}

cli::Command EndpointCommands() {
  auto flags = std::make_shared<EndpointFlags>();
  cli::Command group{.name = "endpoint", .summary = "Endpoint related commands"};
  group.flags = {{"cluster", &flags->cluster, "use all endpoints from the cluster's member list"}};

  cli::Command health{.name = "health",
                      .summary = "Checks the healthiness of endpoints specified in --endpoints",
                      .details = "Healthy: a linearizable read succeeds and no alarm is raised."};
  health.run = [flags](cli::Session& s) { return Health(s, *flags); };

  cli::Command status{.name = "status",
                      .summary = "Prints out the status of endpoints specified in --endpoints"};
  status.run = [flags](cli::Session& s) { return Statuses(s, *flags); };

  cli::Command hash{.name = "hashkv",
                    .summary = "Prints the KV history hash for each endpoint in --endpoints",
                    .details = "Consistent members print the same hash for the same revision."};
  hash.flags = {{"rev", &flags->rev, "hash up to this revision; 0: the latest"}};
  hash.run = [flags](cli::Session& s) { return Hashes(s, *flags); };

  group.commands = {health, status, hash};
  return group;
}

}  // namespace quorate::ctl::etcd_commands
