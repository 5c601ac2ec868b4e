#include <memory>
#include <ostream>

#include "ctl/cli/session.h"
#include "ctl/etcd_commands/commands.h"
#include "ctl/etcd_commands/wait_for_cluster.h"
#include "ctl/output/print.h"
#include "foundation/etcdclient/held_lease.h"
#include "foundation/etcdclient/outage.h"
#include "foundation/etcdclient/queue.h"

namespace quorate::ctl::etcd_commands {
namespace {

using etcdclient::HeldLease;

struct QueueFlags {
  std::vector<std::string> words{};
  std::int64_t ttl = 10;  // seconds
  bool listen = false;
};

constexpr std::chrono::seconds kElectionTtl{60};
constexpr std::chrono::milliseconds kLeaseCheck{100};

Error Interruption() {
  return {Code::kCancelled, "context canceled"};
}

etcdclient::Place::GoOn UntilInterrupted(const cli::Session& session) {
  return [&session]() -> Status {
    if (session.Interrupted()) return Interruption();
    return {};
  };
}

// A lost lease is no longer renewed. Its key may outlive an outage, but will soon be deleted.
etcdclient::Place::GoOn WhileLeaseIsHeld(const cli::Session& session, const HeldLease& lease) {
  return [&session, &lease]() -> Status {
    if (session.Interrupted()) return Interruption();
    if (lease.lost()) return Error{Code::kFailedPrecondition, "session is expired"};
    return {};
  };
}

// Turn: our place at the front of the queue, and the lease that keeps it.
struct Turn {
  std::unique_ptr<HeldLease> lease;
  std::unique_ptr<etcdclient::Place> place;
  etcdserverpb::RangeResponse key;  // as returned by the server
};

// A key that stays would block the others until its lease expires, so a signal does not end this.
Status Leave(const Turn& turn) {
  const auto while_held = [&turn]() -> Status {
    if (turn.lease->lost()) return Error{Code::kFailedPrecondition, "session is expired"};
    return {};
  };
  return etcdclient::RepeatDuringOutage(while_held, [&turn] { return turn.place->Leave(); });
}

Result<Turn> AwaitTurn(cli::Session& session, etcdclient::Client& client, const std::string& name,
                       const std::string& value, std::chrono::seconds ttl) {
  Turn turn;
  turn.lease = TRY(HeldLease::Grant(client, ttl));
  turn.place = std::make_unique<etcdclient::Place>(
      TRY(etcdclient::Place::Take(client, name, turn.lease->id(), value)));
  const auto go_on = WhileLeaseIsHeld(session, *turn.lease);
  auto front = turn.place->AwaitFront(go_on);
  if (session.Interrupted()) TRY(Leave(turn));
  turn.key = TRY(std::move(front));
  TRY(go_on());
  return turn;
}

// Keeps the turn until a signal comes or the lease is lost, then gives it up. `lost` is the error
// for a lost lease.
cli::Exit Keep(cli::Session& session, Turn& turn, const std::string& lost) {
  while (!session.doors().interrupted(kLeaseCheck)) {
    if (turn.lease->lost()) return cli::Exit::Fail(cli::kExitError, lost);
  }
  const Status left = Leave(turn);
  return left.ok() ? cli::Exit::Ok() : cli::Exit::Failed(left.error());
}

cli::Exit RunLocked(cli::Session& session, Turn& turn, const std::vector<std::string>& command) {
  const int code = session.doors().run(
      command, {{"ETCD_LOCK_KEY", turn.place->key()},
                {"ETCD_LOCK_REV", std::to_string(turn.key.header().revision())}});
  const Status left = Leave(turn);
  if (code != 0) return cli::Exit::Fail(code, "exit status " + std::to_string(code));
  return left.ok() ? cli::Exit::Ok() : cli::Exit::Failed(left.error());
}

cli::Exit Lock(cli::Session& session, const QueueFlags& flags) {
  if (flags.words.empty()) {
    return cli::Exit::BadArguments(
        "lock takes a lock name argument and an optional command to execute");
  }
  if (flags.ttl <= 0) return cli::Exit::BadArguments("--ttl must be a number of seconds above 0");
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  WaitForCluster(session, **client);
  session.CatchSignals();  // from here on a signal gives up the lock
  auto turn = AwaitTurn(session, **client, flags.words[0], "", std::chrono::seconds(flags.ttl));
  if (!turn.ok()) return cli::Exit::Failed(turn.error());
  const std::vector<std::string> command(flags.words.begin() + 1, flags.words.end());
  if (!command.empty()) return RunLocked(session, *turn, command);
  cli::Exit shown = session.Show(output::PrintRange(session.style(), turn->key));
  if (shown.code != 0) return shown;
  return Keep(session, *turn, "session expired");
}

cli::Exit Observe(cli::Session& session, etcdclient::Client& client, const std::string& name) {
  cli::Exit shown;
  const Status ended = etcdclient::ObserveFront(
      client, name,
      [&](const etcdserverpb::RangeResponse& front) -> Status {
        shown = session.Show(output::PrintRange(session.style(), front));
        if (shown.code != 0) return Interruption();
        return {};
      },
      UntilInterrupted(session));
  if (shown.code != 0 || session.Interrupted()) return shown;
  return cli::Exit::Failed(Annotate(ended.error(), "elect: observer lost"));
}

cli::Exit Elect(cli::Session& session, const QueueFlags& flags) {
  const std::size_t words = flags.words.size();
  if (words != 1 && words != 2) {
    return cli::Exit::BadArguments(
        "elect takes one election name argument and an optional proposal argument");
  }
  if (const Status set = session.Settle(); !set.ok()) return cli::Exit::SetupFailed(set.error());
  if (words == 1 && !flags.listen) {
    return cli::Exit::BadArguments("no proposal argument but -l not set");
  }
  if (words == 2 && flags.listen) return cli::Exit::BadArguments("proposal given but -l is set");
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  WaitForCluster(session, **client);
  session.CatchSignals();
  if (flags.listen) return Observe(session, **client, flags.words[0]);
  auto turn = AwaitTurn(session, **client, flags.words[0], flags.words[1], kElectionTtl);
  if (!turn.ok()) return cli::Exit::Failed(turn.error());
  cli::Exit shown = session.Show(output::PrintRange(session.style(), turn->key));
  if (shown.code != 0) return shown;
  return Keep(session, *turn, "elect: session expired");
}

}  // namespace

std::vector<cli::Command> QueueCommands() {
  auto flags = std::make_shared<QueueFlags>();

  cli::Command lock{.name = "lock",
                    .arguments = "<lockname> [exec-command arg1 arg2 ...]",
                    .summary = "Acquires a named lock",
                    .words = &flags->words};
  lock.flags = {{"ttl", &flags->ttl,
                 "session TTL: seconds until a disconnected client's lock is released (10)"}};
  lock.details =
      "Acquires the lock, prints its key and holds it until SIGINT or SIGTERM. With a command,\n"
      "holds the lock while the command runs, with ETCD_LOCK_KEY and ETCD_LOCK_REV in its\n"
      "environment, and exits with the command's exit code:\n\n"
      "  lock nightly -- ./job.sh --all";
  lock.run = [flags](cli::Session& s) { return Lock(s, *flags); };

  cli::Command elect{.name = "elect",
                     .arguments = "<election-name> [proposal]",
                     .summary = "Observes and participates in leader election",
                     .words = &flags->words};
  elect.flags = {{"listen", &flags->listen, "print the leader, now and whenever it changes", 'l'}};
  elect.details =
      "Waits until it is elected, prints its key, and stays leader until SIGINT or SIGTERM.\n"
      "Observers can read the proposal.";
  elect.run = [flags](cli::Session& s) { return Elect(s, *flags); };
  return {lock, elect};
}

}  // namespace quorate::ctl::etcd_commands
