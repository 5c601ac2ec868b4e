#include <algorithm>
#include <memory>
#include <ostream>
#include <utility>

#include "backup/offline/key_space.h"
#include "backup/offline/restored_database.h"
#include "ctl/cli/session.h"
#include "ctl/cli/top_flags.h"
#include "ctl/diagnostic_commands/commands.h"
#include "ctl/etcd_commands/endpoints.h"
#include "ctl/output/print_top.h"
#include "foundation/base/strings.h"
#include "foundation/etcdclient/client.h"

namespace quorate::ctl::diagnostic_commands {
namespace {

// A scan visits every key, which takes the member about a second for ten million.
constexpr auto kKeySpaceInterval = std::chrono::seconds(15);
constexpr std::string_view kEnterScreen = "\x1b[?1049h";
constexpr std::string_view kLeaveScreen = "\x1b[?1049l";
constexpr std::string_view kClearScreen = "\x1b[H\x1b[2J";

struct TopFlags {
  std::vector<std::string> words{};
  cli::KeySpaceFlags key_space{};
  bool cluster = false;
  bool once = false;
  std::chrono::nanoseconds interval = std::chrono::seconds(2);
  std::string sort = "requests";
  std::vector<std::string> show{};
  std::string snapshot{};
};

Result<output::TopOptions> MakeTopOptions(const TopFlags& flags) {
  if (!flags.words.empty()) {
    return Error{Code::kInvalidArgument, "top takes no argument; use --prefix or --snapshot"};
  }
  if (flags.interval < std::chrono::milliseconds(100)) {
    return Error{Code::kInvalidArgument, "--interval must be at least 100ms"};
  }
  output::TopOptions options{.limit = TRY(flags.key_space.ToRequest()).limit()};
  options.prefix = flags.key_space.prefix;
  options.asks_all_members = flags.cluster;
  options.order = strings::ToLower(flags.sort);
  if (std::ranges::count(output::kTopOrders, options.order) == 0) {
    return Error{Code::kInvalidArgument,
                 "--sort must be one of " + strings::Join(output::kTopOrders, ", ")};
  }
  for (const std::string& section : flags.show) {
    if (std::ranges::count(output::kTopSections, strings::ToLower(section)) == 0) {
      return Error{Code::kInvalidArgument,
                   "--show takes a list of " + strings::Join(output::kTopSections, ", ")};
    }
    if (!flags.snapshot.empty() && strings::ToLower(section) != "size") {
      return Error{Code::kInvalidArgument, "a snapshot has only the table size, not " + section};
    }
    options.sections.insert(strings::ToLower(section));
  }
  return options;
}

Error ExplainTopError(const std::string& endpoint, const Error& error) {
  if (error.code == Code::kUnimplemented) {
    return {Code::kFailedPrecondition,
            endpoint + " runs etcd or an older Quorate; save a snapshot, and use --snapshot"};
  }
  const bool names_endpoint = error.message.find(endpoint) != std::string::npos;
  Error explained = names_endpoint ? error : Annotate(error, endpoint);
  if (error.code == Code::kPermissionDenied) explained.message += "; top needs the root role";
  return explained;
}

class Sampler {
 public:
  Sampler(cli::Session& session, etcdclient::Client& client, std::vector<std::string> endpoints,
          const TopFlags& flags, const output::TopOptions& options)
      : session_(session),
        client_(client),
        endpoints_(std::move(endpoints)),
        key_space_request_(flags.key_space.ToRequest().value()),
        shows_size_(options.Shows("size")) {
    // A name that is not among the first on any one member may still be in the sum.
    load_request_.set_limit(options.prefix.empty() ? 4 * key_space_request_.limit() : UINT32_MAX);
  }

  output::TopReport Sample() {
    output::TopReport report;
    for (const std::string& endpoint : endpoints_) {
      const Status asked = Ask(endpoint, report);
      if (!asked.ok()) report.errors.push_back(ExplainTopError(endpoint, asked.error()).message);
    }
    report.key_space = key_space_;
    return report;
  }

 private:
  Status Ask(const std::string& endpoint, output::TopReport& report) {
    const etcdclient::CallOptions call{.endpoint = endpoint, .one_round = true};
    auto load = TRY(client_.Call<quoratepb::LoadResponse>(etcdclient::kLoad, load_request_, call));
    const bool is_new = std::ranges::count(report.members, load.member_id(),
                                           &quoratepb::LoadResponse::member_id) == 0;
    if (is_new) report.members.push_back(std::move(load));
    if (!shows_size_ || (key_space_ && session_.clock().Now() < next_scan_)) return {};
    key_space_ = TRY(
        client_.Call<quoratepb::KeySpaceResponse>(etcdclient::kKeySpace, key_space_request_, call));
    next_scan_ = session_.clock().Now() + kKeySpaceInterval;
    return {};
  }

  cli::Session& session_;
  etcdclient::Client& client_;
  const std::vector<std::string> endpoints_;
  const quoratepb::KeySpaceRequest key_space_request_;
  const bool shows_size_;
  quoratepb::LoadRequest load_request_;
  std::optional<quoratepb::KeySpaceResponse> key_space_;
  io::Clock::Instant next_scan_;
};

cli::Exit ShowLive(cli::Session& session, Sampler& sampler, output::TopReport report,
                   output::TopOptions options, std::chrono::nanoseconds interval) {
  session.CatchSignals();
  session.out() << kEnterScreen;
  cli::Exit shown;
  for (;; report = sampler.Sample()) {
    options.screen = session.doors().screen();
    session.out() << kClearScreen;
    shown = session.Show(output::PrintTop(session.style(), report, options));
    const auto pause = std::chrono::ceil<std::chrono::milliseconds>(interval);
    if (shown.code != 0 || session.doors().interrupted(pause)) break;
  }
  session.out() << kLeaveScreen << std::flush;
  return shown;
}

Result<quoratepb::KeySpaceResponse> ReadSnapshotFile(io::Disk& disk, const TopFlags& flags) {
  auto key_space =
      backup::offline::ReadKeySpace(disk, flags.snapshot, flags.key_space.ToRequest().value());
  if (!key_space.ok() && key_space.error().code == Code::kDataLoss) {
    return Error{Code::kDataLoss,
                 key_space.error().message +
                     "; decompress a compressed file first, and use \"backup top\" for a backup"};
  }
  if (key_space.ok() && backup::offline::HasDigest(TRY(disk.Stat(flags.snapshot)).size)) {
    const Status intact = backup::offline::CheckDigest(disk, flags.snapshot);
    if (!intact.ok()) return Annotate(intact.error(), flags.snapshot + " is damaged");
  }
  return key_space;
}

cli::Exit ShowSnapshot(cli::Session& session, const TopFlags& flags,
                       const output::TopOptions& options) {
  if (const Status set = session.Settle(); !set.ok()) return cli::Exit::SetupFailed(set.error());
  const auto key_space = ReadSnapshotFile(session.disk(), flags);
  if (!key_space.ok()) return cli::Exit::Fail(cli::kExitError, key_space.error().message);
  return session.Show(output::PrintTop(session.style(), {.key_space = *key_space}, options));
}

cli::Exit Top(cli::Session& session, const TopFlags& flags) {
  const Result<output::TopOptions> options = MakeTopOptions(flags);
  if (!options.ok()) return cli::Exit::BadArguments(options.error().message);
  if (!flags.snapshot.empty()) return ShowSnapshot(session, flags, *options);
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  auto endpoints =
      etcd_commands::ChosenEndpoints(session, **client, flags.cluster, /*needs_quorum=*/false);
  if (!endpoints.ok()) return cli::Exit::Failed(endpoints.error());
  Sampler sampler(session, **client, *std::move(endpoints), flags, *options);
  output::TopReport report = sampler.Sample();
  if (report.members.empty()) {
    return cli::Exit::Fail(cli::kExitError, strings::Join(report.errors, "\n"));
  }
  const bool is_live = !flags.once && session.style().format != output::Format::kJson &&
                       session.doors().screen && session.doors().screen();
  if (is_live) return ShowLive(session, sampler, std::move(report), *options, flags.interval);
  cli::Exit shown = session.Show(output::PrintTop(session.style(), report, *options));
  if (shown.code == 0 && !report.errors.empty()) shown.code = cli::kExitError;
  return shown;
}

}  // namespace

cli::Command TopCommand() {
  auto flags = std::make_shared<TopFlags>();
  cli::Command top{.name = "top",
                   .summary = "Shows what fills the database and who loads the cluster",
                   .flags = flags->key_space.Describe(),
                   .words = &flags->words};
  const std::vector<cli::Flag> more = {
      {"cluster", &flags->cluster, "use all endpoints from the member list"},
      {"sort",
       &flags->sort,
       "order of the load: requests, writes, reads or bytes (requests)",
       0,
       {output::kTopOrders.begin(), output::kTopOrders.end()}},
      {"show",
       &flags->show,
       "tables to show: size, quotas, prefixes, keys, users, clients, slow, watchers",
       0,
       {output::kTopSections.begin(), output::kTopSections.end()}},
      {"once", &flags->once, "print once, even on a terminal"},
      {"interval", &flags->interval, "time between updates on a terminal (2s)"},
      {"snapshot", &flags->snapshot, "show the sizes in this snapshot file of etcd or Quorate"},
  };
  top.flags.insert(top.flags.end(), more.begin(), more.end());
  top.details =
      "On a terminal, it updates until Ctrl-C. It needs the root role, and never shows values.\n"
      "Each member reports the requests that it has received, so use --cluster for all of them.\n\n"
      "  quoratectl top --cluster\n"
      "  quoratectl top --show size --prefix /registry/secrets/\n"
      "  quoratectl top --cluster --sort bytes -w json\n"
      "  quoratectl top --snapshot backup.db";
  top.run = [flags](cli::Session& session) { return Top(session, *flags); };
  return top;
}

}  // namespace quorate::ctl::diagnostic_commands
