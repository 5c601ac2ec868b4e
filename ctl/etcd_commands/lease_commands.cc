#include <algorithm>
#include <memory>
#include <optional>
#include <ostream>

#include "ctl/cli/numbers.h"
#include "ctl/cli/session.h"
#include "ctl/etcd_commands/commands.h"
#include "ctl/output/print.h"
#include "ctl/output/text.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/etcdclient/client.h"
#include "foundation/etcdclient/outage.h"

namespace quorate::ctl::etcd_commands {
namespace {

struct LeaseFlags {
  std::vector<std::string> words{};
  bool keys = false;
  bool once = false;
};

Result<LeaseId> ParseLease(const std::string& text) {
  const auto id = cli::ParseInt(text, 16);
  if (!id.ok()) {
    return Error{Code::kInvalidArgument,
                 "bad lease ID arg (" + id.error().message + "), expecting ID in Hex"};
  }
  return LeaseId{*id};
}

cli::Exit Grant(cli::Session& session, const LeaseFlags& flags) {
  if (flags.words.size() != 1)
    return cli::Exit::BadArguments("lease grant command needs TTL argument");
  const auto ttl = cli::ParseInt(flags.words[0], 10);
  if (!ttl.ok()) return cli::Exit::BadArguments("bad TTL (" + ttl.error().message + ")");
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->LeaseGrant(std::chrono::seconds(*ttl));
  if (!response.ok()) {
    return cli::Exit::Fail(cli::kExitError,
                           "failed to grant lease (" + response.error().message + ")");
  }
  return session.Show(output::PrintLeaseGrant(session.style(), *response));
}

cli::Exit Revoke(cli::Session& session, const LeaseFlags& flags) {
  if (flags.words.size() != 1)
    return cli::Exit::BadArguments("lease revoke command needs 1 argument");
  const auto id = ParseLease(flags.words[0]);
  if (!id.ok()) return cli::Exit::BadArguments(id.error().message);
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->LeaseRevoke(*id);
  if (!response.ok()) {
    return cli::Exit::Fail(cli::kExitError,
                           "failed to revoke lease (" + response.error().message + ")");
  }
  return session.Show(output::PrintLeaseRevoke(session.style(), id->value, *response));
}

cli::Exit TimeToLive(cli::Session& session, const LeaseFlags& flags) {
  if (flags.words.size() != 1) {
    return cli::Exit::BadArguments("lease timetolive command needs lease ID as argument");
  }
  if (const Status set = session.Settle(); !set.ok()) return cli::Exit::SetupFailed(set.error());
  const auto id = ParseLease(flags.words[0]);
  if (!id.ok()) return cli::Exit::BadArguments(id.error().message);
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->LeaseTimeToLive(*id, flags.keys);
  if (!response.ok()) return cli::Exit::Fail(cli::kExitBadConnection, response.error().message);
  return session.Show(output::PrintLeaseTimeToLive(session.style(), flags.keys, *response));
}

cli::Exit ListLeases(cli::Session& session) {
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->LeaseLeases();
  if (!response.ok()) return cli::Exit::Fail(cli::kExitBadConnection, response.error().message);
  return session.Show(output::PrintLeases(session.style(), *response));
}

cli::Exit ReportExpiry(cli::Session& session, LeaseId id) {
  session.out() << "lease " << output::ZeroHex(id.value) << " expired or revoked.\n";
  return cli::Exit::Ok();
}

// These are final only before the first renewal. Later, authentication may just have been enabled.
bool IsForbidden(const Error& error) {
  return error.code == Code::kPermissionDenied || error.message == errors::kUserNameEmpty;
}

// Renews the lease after each third of its time, until the lease is gone or, as in etcdctl, its
// whole time has passed without a response. Next waits for the pause between renewals.
cli::Exit KeepAliveForever(cli::Session& session, etcdclient::Client& client, LeaseId id) {
  etcdserverpb::LeaseKeepAliveRequest request;
  request.set_id(id.value);
  // A member that does not respond is left while the lease still has time.
  std::chrono::milliseconds pause(2000);
  std::optional<io::Clock::Instant> renewed;
  std::chrono::seconds ttl(0);
  // etcdctl waits for the first renewal as long as the dial timeout says.
  const auto first_timeout =
      std::max(session.CommandTimeout(),
               std::chrono::ceil<std::chrono::milliseconds>(session.flags().dial_timeout));
  while (!renewed || session.clock().Now() - *renewed < ttl) {
    auto stream = client.Open(etcdclient::kLeaseKeepAlive,
                              {.timeout = renewed ? session.CommandTimeout() : first_timeout});
    if (!stream.ok() && (!renewed || !etcdclient::IsOutage(stream.error()))) {
      return cli::Exit::Failed(stream.error());
    }
    while (stream.ok()) {
      etcdserverpb::LeaseKeepAliveResponse response;
      const Status sent = (*stream)->Write(request);
      const auto read = sent.ok() ? (*stream)->Next(response, pause) : sent.error();
      if (!renewed && !read.ok() && IsForbidden(read.error()))
        return cli::Exit::Failed(read.error());
      if (!read.ok() || *read != etcdclient::Stream::Read::kMessage) break;
      if (response.ttl() <= 0) return ReportExpiry(session, id);
      renewed = session.clock().Now();
      ttl = std::chrono::seconds(response.ttl());
      cli::Exit shown = session.Show(output::PrintLeaseKeepAlive(session.style(), response));
      if (shown.code != 0) return shown;
      pause = std::max(std::chrono::milliseconds(500),
                       std::chrono::milliseconds(response.ttl() * 1000 / 3));
      const auto idle = (*stream)->Next(response, pause);
      if (!idle.ok() || *idle == etcdclient::Stream::Read::kEnd) break;
    }
    etcdclient::PauseBeforeRetry();
  }
  return ReportExpiry(session, id);
}

cli::Exit KeepAlive(cli::Session& session, const LeaseFlags& flags) {
  if (flags.words.size() != 1) {
    return cli::Exit::BadArguments("lease keep-alive command needs lease ID as argument");
  }
  const auto id = ParseLease(flags.words[0]);
  if (!id.ok()) return cli::Exit::BadArguments(id.error().message);
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  if (!flags.once) return KeepAliveForever(session, **client, *id);
  const auto response = (*client)->LeaseKeepAlive(*id);
  if (!response.ok()) return cli::Exit::Fail(cli::kExitBadConnection, response.error().message);
  if (response->ttl() <= 0) {
    return cli::Exit::Fail(cli::kExitBadConnection, std::string(errors::kLeaseNotFound));
  }
  return session.Show(output::PrintLeaseKeepAlive(session.style(), *response));
}

}  // namespace

cli::Command LeaseCommands() {
  auto flags = std::make_shared<LeaseFlags>();
  const auto about = [&flags](const char* name, const char* arguments, const char* summary) {
    return cli::Command{
        .name = name, .arguments = arguments, .summary = summary, .words = &flags->words};
  };
  cli::Command grant = about("grant", "<ttl>", "Creates leases");
  grant.details =
      "ttl is the number of seconds after which the lease expires unless it is renewed.";
  grant.run = [flags](cli::Session& s) { return Grant(s, *flags); };

  cli::Command revoke = about("revoke", "<leaseID>", "Revokes leases and deletes their keys");
  revoke.run = [flags](cli::Session& s) { return Revoke(s, *flags); };

  cli::Command ttl = about("timetolive", "<leaseID>", "Get lease information");
  ttl.flags = {{"keys", &flags->keys, "list the keys attached to this lease"}};
  ttl.run = [flags](cli::Session& s) { return TimeToLive(s, *flags); };

  cli::Command list = about("list", "", "List all active leases");
  list.run = [](cli::Session& s) { return ListLeases(s); };

  cli::Command keep = about("keep-alive", "<leaseID>", "Keeps leases alive (renew)");
  keep.flags = {{"once", &flags->once, "renew once and exit"}};
  keep.run = [flags](cli::Session& s) { return KeepAlive(s, *flags); };

  return {.name = "lease",
          .summary = "Lease related commands",
          .details = "Lease IDs are hexadecimal.",
          .commands = {grant, revoke, ttl, list, keep}};
}

}  // namespace quorate::ctl::etcd_commands
