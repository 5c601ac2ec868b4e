#include <atomic>
#include <memory>
#include <optional>
#include <ostream>
#include <thread>
#include <utility>

#include "ctl/cli/session.h"
#include "ctl/etcd_commands/commands.h"
#include "ctl/etcd_commands/operations.h"
#include "ctl/etcd_commands/txn_text.h"
#include "ctl/etcd_commands/wait_for_cluster.h"
#include "ctl/output/print.h"
#include "ctl/output/text.h"
#include "foundation/base/mutex.h"
#include "foundation/base/strings.h"
#include "foundation/etcdclient/watch.h"

namespace quorate::ctl::etcd_commands {
namespace {

using etcdserverpb::WatchResponse;

struct WatchFlags {
  std::vector<std::string> words{};
  std::optional<std::vector<std::string>> command{};  // to run for each event; nullopt: no "--"
  bool interactive = false;
  bool prefix = false;
  bool prev_kv = false;
  bool progress_notify = false;
  std::int64_t rev = 0;
};

// Returns key and range end: from the words, or from ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END.
Result<std::vector<std::string>> KeysOf(const cli::Session& session, const WatchFlags& flags) {
  const std::string key = session.doors().environment("ETCDCTL_WATCH_KEY").value_or("");
  const std::string end = session.doors().environment("ETCDCTL_WATCH_RANGE_END").value_or("");
  if (key.empty() && !end.empty()) {
    return BadArguments("ETCDCTL_WATCH_KEY is empty but got ETCDCTL_WATCH_RANGE_END=" +
                        output::Quote(end));
  }
  if (key.empty()) return flags.words;
  if (!flags.words.empty()) {
    return BadArguments("bad number of arguments (found conflicting environment key)");
  }
  if (end.empty()) return std::vector<std::string>{key};
  return std::vector<std::string>{key, end};
}

Result<etcdserverpb::WatchCreateRequest> BuildWatch(const cli::Session& session,
                                                    const WatchFlags& flags) {
  const std::vector<std::string> keys = TRY(KeysOf(session, flags));
  if (keys.empty() || keys.size() > 2) return BadArguments("bad number of arguments");
  if (flags.command && flags.command->empty()) {
    return BadArguments("bad number of arguments (found separator --, but no commands)");
  }
  if (keys.size() == 2 && flags.prefix) {
    return BadArguments("`range_end` and `--prefix` are mutually exclusive");
  }
  etcdserverpb::WatchCreateRequest request;
  request.set_key(keys[0]);
  if (keys.size() == 2) request.set_range_end(keys[1]);
  if (flags.prefix) CoverPrefix(request, keys[0]);
  request.set_start_revision(flags.rev);
  request.set_prev_kv(flags.prev_kv);
  request.set_progress_notify(flags.progress_notify);
  return request;
}

// As in etcdctl, a watch requires a leader, so that it does not fall silent on a member that is cut
// off. The history of a single member can be read without one, as after a loss of the quorum.
Result<std::unique_ptr<etcdclient::Watch>> StartWatch(
    const cli::Session& session, etcdclient::Client& client,
    const etcdserverpb::WatchCreateRequest& request) {
  const etcdclient::CallOptions options{.require_leader = request.start_revision() == 0 ||
                                                          client.endpoints().size() > 1};
  return RepeatUntilAnswered(session,
                             [&] { return etcdclient::Watch::Start(client, request, options); });
}

// Runs the command once for each event.
cli::Exit RunFor(cli::Session& session, const std::vector<std::string>& command,
                 const WatchResponse& response) {
  for (const auto& event : response.events()) {
    const int code = session.doors().run(
        command,
        {{"ETCD_WATCH_REVISION", std::to_string(response.header().revision())},
         {"ETCD_WATCH_EVENT_TYPE", event.type() == mvccpb::Event::PUT ? "\"PUT\"" : "\"DELETE\""},
         {"ETCD_WATCH_KEY", output::Quote(event.kv().key())},
         {"ETCD_WATCH_VALUE", output::Quote(event.kv().value())}});
    if (code != 0) {
      std::vector<std::string> quoted;
      quoted.reserve(command.size());
      for (const auto& word : command) quoted.push_back(output::Quote(word));
      session.err() << "command [" << strings::Join(quoted, " ") << "] error (exit status " << code
                    << ")\n";
      return cli::Exit::Fail(cli::kExitError, "");
    }
  }
  return cli::Exit::Ok();
}

// Prints one response and runs the command for each of its events. Exit code kExitInterrupted: the
// server has ended the watch.
cli::Exit ShowAnswer(cli::Session& session, const std::vector<std::string>& command,
                     const WatchResponse& response) {
  if (response.canceled()) {
    session.err() << "watch was canceled (" << etcdclient::WhyEnded(response).message << ")\n";
  } else if (response.events().empty()) {
    session.out() << "progress notify: " << response.header().revision() << "\n";
  }
  cli::Exit shown = session.Show(output::PrintWatch(session.style(), response));
  if (shown.code != 0) return shown;
  if (response.canceled()) {
    return cli::Exit::Fail(cli::kExitInterrupted, "watch is canceled by the server");
  }
  return command.empty() ? cli::Exit::Ok() : RunFor(session, command, response);
}

cli::Exit WatchOne(cli::Session& session, const WatchFlags& flags) {
  if (const Status set = session.Settle(); !set.ok()) return cli::Exit::SetupFailed(set.error());
  const auto request = BuildWatch(session, flags);
  if (!request.ok()) return cli::Exit::BadArguments(request.error().message);
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  auto watch = StartWatch(session, **client, *request);
  if (!watch.ok()) return cli::Exit::Failed(watch.error());
  while (true) {
    const auto next = (*watch)->Next(std::nullopt);
    if (!next.ok()) return cli::Exit::Failed(next.error());
    if (!next->has_value()) continue;
    cli::Exit shown =
        ShowAnswer(session, flags.command.value_or(std::vector<std::string>()), **next);
    if (shown.code != 0) return shown;
  }
}

cli::Command MakeWatchCommand(WatchFlags& flags) {
  cli::Command watch{.name = "watch",
                     .arguments = "<key> [range_end] [-- command...]",
                     .summary = "Watches events stream on keys or prefixes",
                     .words = &flags.words,
                     .after_dashes = &flags.command};
  watch.flags = {
      {"prefix", &flags.prefix, "all keys with the prefix <key>"},
      {"rev", &flags.rev, "start at this revision; 0: the current one"},
      {"prev-kv", &flags.prev_kv, "print the previous key-value pair with each event"},
      {"progress-notify", &flags.progress_notify,
       "print periodic progress notifications from the server"},
  };
  return watch;
}

// Watchers: any number of watches at once, each on its own thread. Their outputs are not mixed up.
class Watchers {
 public:
  Watchers(cli::Session& session, etcdclient::Client& client)
      : session_(session), client_(client) {}
  ~Watchers() {
    for (auto& one : all_) one->watch->Cancel();
    for (auto& one : all_) one->thread.join();
  }
  Watchers(const Watchers&) = delete;
  Watchers& operator=(const Watchers&) = delete;

  Status Add(std::vector<std::string> command, const etcdserverpb::WatchCreateRequest& request) {
    auto one = std::make_unique<One>();
    one->command = std::move(command);
    one->watch = TRY(StartWatch(session_, client_, request));
    one->thread = std::thread([this, &one = *one] { Follow(one); });
    all_.push_back(std::move(one));
    return {};
  }

  void AskProgress() {
    for (auto& one : all_) one->asked = true;
  }

 private:
  struct One {
    std::vector<std::string> command;  // the program to run for each event
    std::unique_ptr<etcdclient::Watch> watch;
    std::atomic<bool> asked = false;  // a progress notice must be requested
    std::thread thread;
  };

  void Follow(One& one) {
    while (true) {
      // If this fails, the notice is lost.
      if (one.asked.exchange(false)) (void)one.watch->RequestProgress();
      const auto next = one.watch->Next(std::chrono::milliseconds(100));
      if (!next.ok()) return;
      if (!next->has_value()) continue;
      const MutexLock lock(output_);
      if (ShowAnswer(session_, one.command, **next).code != 0) return;
    }
  }

  cli::Session& session_;  // used only for output, under the lock output_
  etcdclient::Client& client_;
  Mutex output_;
  std::vector<std::unique_ptr<One>> all_;
};

// Carries out one line that the user has typed, or prints why it is wrong.
void TakeLine(cli::Session& session, Watchers& watchers, const std::string& line) {
  const auto refuse = [&](const std::string& why) {
    session.err() << "Invalid command " << line << " (" << why << ")\n";
  };
  auto words = SplitWords(line);
  if (!words.ok()) return refuse(words.error().message);
  if (words->empty()) {
    session.err() << "Invalid command: " << line << " (watch and progress supported)\n";
    return;
  }
  const std::string verb = words->front();
  if (verb == "progress") return watchers.AskProgress();
  if (verb != "watch") return refuse("only support watch");
  if (words->size() == 1 && !session.doors().environment("ETCDCTL_WATCH_KEY").has_value()) {
    return refuse("command type or key is not provided");
  }
  WatchFlags flags;
  words->erase(words->begin());
  const auto asked = cli::ParseCommandLine(MakeWatchCommand(flags), *words);
  if (!asked.ok()) {
    const std::string why = asked.error().message;
    return refuse(why.substr(0, why.find('\n')));
  }
  const auto request = BuildWatch(session, flags);
  if (!request.ok()) return refuse(request.error().message);
  const Status added = watchers.Add(flags.command.value_or(std::vector<std::string>()), *request);
  if (!added.ok()) refuse(added.error().message);
}

cli::Exit WatchInteractively(cli::Session& session) {
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  Watchers watchers(session, **client);
  TextLines lines(session.doors().in);
  while (const auto line = lines.Next()) TakeLine(session, watchers, *line);
  return cli::Exit::Fail(cli::kExitInvalidInput, "error reading watch request line: EOF");
}

}  // namespace

cli::Command WatchCommand() {
  auto flags = std::make_shared<WatchFlags>();
  cli::Command watch = MakeWatchCommand(*flags);
  watch.flags.push_back(
      {"interactive", &flags->interactive,
       "read commands from standard input: \"watch [options] <key>\", \"progress\"", 'i'});
  watch.details =
      "A command after \"--\" runs for each event, with ETCD_WATCH_REVISION, "
      "ETCD_WATCH_EVENT_TYPE,\n"
      "ETCD_WATCH_KEY and ETCD_WATCH_VALUE in its environment:\n\n"
      "  watch config/ --prefix -- ./reload.sh\n\n"
      "After a lost connection, the watch resumes without a gap, at another endpoint if necessary.";
  watch.run = [flags](cli::Session& s) {
    return flags->interactive ? WatchInteractively(s) : WatchOne(s, *flags);
  };
  return watch;
}

}  // namespace quorate::ctl::etcd_commands
