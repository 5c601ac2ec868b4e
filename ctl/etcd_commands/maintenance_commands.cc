#include <memory>
#include <ostream>

#include "ctl/cli/numbers.h"
#include "ctl/cli/session.h"
#include "ctl/etcd_commands/commands.h"
#include "ctl/output/print.h"
#include "ctl/output/text.h"
#include "foundation/base/bytes.h"
#include "foundation/base/closed_alarm.h"
#include "foundation/base/strings.h"
#include "foundation/etcdclient/client.h"

namespace quorate::ctl::etcd_commands {
namespace {

constexpr const char* kApiVersion = "3.6";

struct MaintenanceFlags {
  std::vector<std::string> words{};
  bool physical = false;
};

cli::Exit Compaction(cli::Session& session, const MaintenanceFlags& flags) {
  if (flags.words.size() != 1)
    return cli::Exit::BadArguments("compaction command needs 1 argument");
  const auto revision = cli::ParseInt(flags.words[0], 10);
  if (!revision.ok()) return cli::Exit::Failed(revision.error());
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->Compact(Revision{*revision}, flags.physical);
  if (!response.ok()) return cli::Exit::Failed(response.error());
  session.out() << "compacted revision " << *revision << "\n";
  return cli::Exit::Ok();
}

cli::Exit MoveLeader(cli::Session& session, const MaintenanceFlags& flags) {
  if (flags.words.size() != 1)
    return cli::Exit::BadArguments("move-leader command needs 1 argument");
  const auto target = cli::ParseUint(flags.words[0], 16);
  if (!target.ok()) return cli::Exit::BadArguments(target.error().message);
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  for (const auto& endpoint : session.Endpoints()) {
    const auto status = (*client)->StatusOf(endpoint);
    if (!status.ok()) return cli::Exit::Failed(status.error());
    if (status->leader() != status->header().member_id()) continue;
    const auto moved = (*client)->MoveLeader(endpoint, MemberId{*target});
    if (!moved.ok()) return cli::Exit::Failed(moved.error());
    session.out() << "Leadership transferred from " << ToHex(status->leader()) << " to "
                  << ToHex(*target) << "\n";
    return cli::Exit::Ok();
  }
  return cli::Exit::BadArguments("no leader endpoint given at [" +
                                 strings::Join(session.Endpoints(), " ") + "]");
}

cli::Exit AlarmList(cli::Session& session, const MaintenanceFlags& flags) {
  if (!flags.words.empty())
    return cli::Exit::BadArguments("alarm list command accepts no arguments");
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->AlarmList();
  if (!response.ok()) return cli::Exit::Failed(response.error());
  return session.Show(output::PrintAlarms(session.style(), *response));
}

cli::Exit AlarmDisarm(cli::Session& session, const MaintenanceFlags& flags) {
  if (!flags.words.empty())
    return cli::Exit::BadArguments("alarm disarm command accepts no arguments");
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->AlarmDisarm({}, etcdserverpb::NONE);
  if (!response.ok()) return cli::Exit::Failed(response.error());
  return session.Show(output::PrintAlarms(session.style(), *response));
}

cli::Exit AlarmReopen(cli::Session& session, const MaintenanceFlags& flags) {
  if (!flags.words.empty())
    return cli::Exit::BadArguments("alarm reopen command accepts no arguments");
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto response = (*client)->AlarmDisarm(MemberId{kClosedAlarmMember}, etcdserverpb::CORRUPT);
  if (!response.ok()) return cli::Exit::Failed(response.error());
  session.out() << (response->alarms().empty() ? "The cluster is not closed\n"
                                               : "Cluster reopened\n");
  return cli::Exit::Ok();
}

cli::Exit Version(cli::Session& session) {
  session.out() << session.program() << " version: " << QUORATE_ETCD_VERSION
                << "\nAPI version: " << kApiVersion << "\n";
  // Scripts that call etcdctl or etcdutl expect exactly etcd's two lines.
  if (session.program() == "quoratectl") {
    session.out() << "Quorate version: " << QUORATE_VERSION << "\n";
  }
  return cli::Exit::Ok();
}

}  // namespace

std::vector<cli::Command> MaintenanceCommands() {
  auto flags = std::make_shared<MaintenanceFlags>();

  cli::Command compaction{.name = "compaction",
                          .arguments = "<revision>",
                          .summary = "Compacts the event history in etcd",
                          .details = "The history before this revision is discarded.",
                          .words = &flags->words};
  compaction.flags = {
      {"physical", &flags->physical, "wait until the old revisions are removed from disk"}};
  compaction.run = [flags](cli::Session& s) { return Compaction(s, *flags); };

  cli::Command alarm{.name = "alarm", .summary = "Alarm related commands"};
  alarm.commands = {{.name = "disarm", .summary = "Disarms all alarms", .words = &flags->words},
                    {.name = "list", .summary = "Lists all alarms", .words = &flags->words}};
  alarm.commands[0].run = [flags](cli::Session& s) { return AlarmDisarm(s, *flags); };
  alarm.commands[1].run = [flags](cli::Session& s) { return AlarmList(s, *flags); };
  alarm.commands.push_back(
      {.name = "reopen",
       .summary = "Reopens a cluster that was closed to writes for a planned stop or a move",
       .details =
           "The operator does this itself. Use it for members that run without the operator.\n"
           "If the cluster has been moved, both copies accept writes afterwards.",
       .words = &flags->words,
       .run = [flags](cli::Session& s) { return AlarmReopen(s, *flags); },
       .no_abbreviation = true});

  cli::Command move{
      .name = "move-leader",
      .arguments = "<transferee-member-id>",
      .summary = "Transfers leadership to another etcd cluster member.",
      .details = "The member ID is hexadecimal; the leader's endpoint must be in --endpoints.",
      .words = &flags->words};
  move.run = [flags](cli::Session& s) { return MoveLeader(s, *flags); };

  cli::Command version{.name = "version", .summary = "Prints the version"};
  version.run = [](cli::Session& s) { return Version(s); };
  return {compaction, alarm, move, version};
}

}  // namespace quorate::ctl::etcd_commands
