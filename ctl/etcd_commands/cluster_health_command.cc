// cluster-health: the command of etcdctl 2 with its output and exit codes, for old scripts.
//
// The members come from the v3 API, which etcdctl 2 did not know; each of them is asked at /health.
// Source: etcd 3.4 etcdctl/ctlv2/command (cluster_health.go, error.go).
#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <ostream>
#include <string>

#include "backup/objectstore/http_get.h"
#include "ctl/cli/session.h"
#include "ctl/etcd_commands/commands.h"
#include "foundation/base/bytes.h"
#include "foundation/etcdclient/client.h"

namespace quorate::ctl::etcd_commands {
namespace {

constexpr int kExitServerError = 4;  // this and the next are etcdctl 2's codes
constexpr int kExitClusterNotHealthy = 5;
constexpr auto kBetweenChecks = std::chrono::seconds(10);

// Members answer {"health":"true"}, and {"health":true} in etcd 3.0 and older.
Result<bool> HealthAt(const std::string& url, const backup::objectstore::HttpTls& tls) {
  backup::objectstore::HttpPage page = TRY(backup::objectstore::HttpGetPage(url, tls));
  std::erase_if(page.body, [](char c) { return c == ' ' || c == '\n'; });
  if (page.body.find("\"health\":") == std::string::npos) {
    return Error{Code::kUnavailable, url + ": the response has no health field, HTTP status " +
                                         std::to_string(page.status)};
  }
  return page.body.find(R"("health":"true")") != std::string::npos ||
         page.body.find(R"("health":true)") != std::string::npos;
}

// Tries the member's client URLs in turn until one answers.
bool CheckMember(std::ostream& out, const etcdserverpb::Member& member,
                 const backup::objectstore::HttpTls& tls) {
  const std::string name = "member " + ToHex(member.id());
  if (member.clienturls().empty()) {
    out << name << " is unreachable: no available published client urls\n";
    return false;
  }
  std::string urls;
  for (const std::string& url : member.clienturls()) {
    const Result<bool> healthy = HealthAt(url + "/health", tls);
    if (healthy.ok()) {
      out << name << (*healthy ? " is healthy: got healthy" : " is unhealthy: got unhealthy")
          << " result from " << url << "\n";
      return *healthy;
    }
    out << "failed to check the health of " << name << " on " << url << ": "
        << healthy.error().message << "\n";
    urls.append(urls.empty() ? "" : " ").append(url);
  }
  out << name << " is unreachable: [" << urls << "] are all unreachable\n";
  return false;
}

bool CheckMembers(std::ostream& out, const etcdserverpb::MemberListResponse& members,
                  const backup::objectstore::HttpTls& tls) {
  int healthy = 0;
  for (const auto& member : members.members()) {
    if (CheckMember(out, member, tls)) ++healthy;
    out.flush();
  }
  const bool all = healthy == members.members_size();
  const char* state = all ? "healthy" : "degraded";
  if (!all && healthy == 0) state = "unavailable";
  out << "cluster is " << state << "\n" << std::flush;
  return all;
}

cli::Exit NoMembers(cli::Session& session, const Error& why) {
  session.out() << "cluster may be unhealthy: failed to list members\n" << std::flush;
  return cli::Exit::Fail(kExitServerError, why.message);
}

cli::Exit ClusterHealth(cli::Session& session, bool forever) {
  const auto options = session.ClientOptions();
  if (!options.ok()) return cli::Exit::SetupFailed(options.error());
  const auto client = session.Client();
  if (!client.ok()) return NoMembers(session, client.error());
  // Serializable, so that the list is also available without a quorum.
  const auto members = (*client)->MemberList(false);
  if (!members.ok()) return NoMembers(session, members.error());
  const auto tls = options->tls.value_or(etcdclient::TlsOptions());
  const backup::objectstore::HttpTls pages{tls.ca, tls.certificate, tls.key, tls.skip_verify};
  while (!forever || !session.Interrupted()) {
    const bool healthy = CheckMembers(session.out(), *members, pages);
    if (!forever) return healthy ? cli::Exit::Ok() : cli::Exit::Fail(kExitClusterNotHealthy, "");
    session.out() << "\nnext check after 10 second...\n\n" << std::flush;
    if (session.doors().interrupted(kBetweenChecks)) break;
  }
  return cli::Exit::Ok();
}

}  // namespace

cli::Command ClusterHealthCommand(cli::GlobalFlags& global) {
  auto forever = std::make_shared<bool>(false);
  cli::Command command{.name = "cluster-health",
                       .summary = "Checks the health of all members, as etcdctl 2 did",
                       .details =
                           "Exit codes as in etcdctl 2: 0 all members are healthy, 5 some are not, "
                           "4 the members cannot\n"
                           "be listed. In new scripts, use \"endpoint health --cluster\"."};
  command.flags = {
      {"forever", forever.get(), "check every 10 seconds until Ctrl-C", 'f'},
      {"endpoint", &global.endpoints, "etcdctl 2 alias for --endpoints"},
      {"peers", &global.endpoints, "etcdctl 2 alias for --endpoints", 'C'},
      {"ca-file", &global.cacert, "etcdctl 2 alias for --cacert"},
      {"cert-file", &global.cert, "etcdctl 2 alias for --cert"},
      {"key-file", &global.key, "etcdctl 2 alias for --key"},
      {"username", &global.user, "etcdctl 2 alias for --user", 'u'},
      {"total-timeout", &global.command_timeout, "etcdctl 2 alias for --command-timeout"},
  };
  command.run = [forever](cli::Session& s) { return ClusterHealth(s, *forever); };
  return command;
}

}  // namespace quorate::ctl::etcd_commands
