#include <cstdlib>
#include <iomanip>
#include <map>
#include <memory>
#include <ostream>
#include <string_view>
#include <utility>

#include "backup/objectstore/http_get.h"
#include "ctl/cli/session.h"
#include "ctl/etcd_commands/check_writes.h"
#include "ctl/etcd_commands/commands.h"
#include "ctl/etcd_commands/operations.h"
#include "ctl/output/text.h"

namespace quorate::ctl::etcd_commands {
namespace {

struct CheckFlags {
  std::vector<std::string> words{};
  std::string load = "s";
  std::string prefix{};
  bool auto_compact = false;
  bool auto_defrag = false;
};

// Load: how much both checks write. Source: etcdctl 3.6, check perf and check datascale.
struct Load {
  int writes_per_second = 0;  // of check perf
  std::size_t clients = 0;    // writes at once
  std::uint64_t writes = 0;   // of check datascale
};

const std::map<std::string, Load> kLoads = {
    {"s", {150, 50, 10'000}},         {"small", {150, 50, 10'000}},
    {"m", {1000, 200, 100'000}},      {"medium", {1000, 200, 100'000}},
    {"l", {8000, 500, 1'000'000}},    {"large", {8000, 500, 1'000'000}},
    {"xl", {15000, 1000, 3'000'000}}, {"xLarge", {15000, 1000, 3'000'000}}};
constexpr int kConnections = 8;
constexpr std::chrono::minutes kCleaning{5};  // for each step after the writes

void PrintErrors(std::ostream& out, const WriteStats& measured) {
  if (!measured.errors.empty()) out << "FAIL: too many errors\n";
  for (const auto& [text, count] : measured.errors) {
    out << "FAIL: ERROR(" << text << ") -> " << count << "\n";
  }
}

// Prints one line for each limit. Returns whether all limits are met.
bool Judge(std::ostream& out, const WriteStats& measured, const Load& load) {
  bool pass = measured.errors.empty();
  const auto judge = [&](bool holds, const std::string& good, const std::string& bad) {
    out << (holds ? "PASS: " + good : bad) << "\n";
    pass = pass && holds;
  };
  const auto seconds = [](double number) { return std::to_string(number) + "s"; };
  PrintErrors(out, measured);
  const std::string rate = std::to_string(static_cast<int>(measured.WritesPerSecond()) + 1);
  judge(measured.WritesPerSecond() / load.writes_per_second > 0.9,
        "Throughput is " + rate + " writes/s", "FAIL: Throughput too low: " + rate + " writes/s");
  judge(measured.Slowest() <= 0.5, "Slowest request took " + seconds(measured.Slowest()),
        "Slowest request took too long: " + seconds(measured.Slowest()));
  judge(measured.Deviation() <= 0.1, "Stddev is " + seconds(measured.Deviation()),
        "Stddev too high: " + seconds(measured.Deviation()));
  out << (pass ? "PASS" : "FAIL") << std::endl;
  return pass;
}

Result<etcdserverpb::RangeResponse> CountBelow(etcdclient::Client& client,
                                               const std::string& prefix) {
  etcdserverpb::RangeRequest range;
  CoverPrefix(range, prefix);
  range.set_count_only(true);
  return client.Range(range);
}

Status CleanUp(cli::Session& session, const CheckFlags& flags) {
  auto* const client = TRY(session.Client());
  etcdserverpb::DeleteRangeRequest all;
  CoverPrefix(all, flags.prefix);
  const auto deleted = TRY(client->DeleteRange(all, {.timeout = kCleaning}));
  if (flags.auto_compact) {
    const Revision revision{deleted.header().revision()};
    session.out() << "Compacting with revision " << revision.value << std::endl;
    TRY(client->Compact(revision, true, {.timeout = kCleaning}));
    session.out() << "Compacted with revision " << revision.value << std::endl;
  }
  if (!flags.auto_defrag) return {};
  for (const auto& endpoint : session.Endpoints()) {
    session.out() << "Defragmenting " << output::Quote(endpoint) << std::endl;
    TRY(client->Defragment(endpoint, {.timeout = kCleaning}));
    session.out() << "Defragmented " << output::Quote(endpoint) << std::endl;
  }
  return {};
}

// Checks the flags, and that there is no key below the prefix. `quote` stands around the command
// that the text recommends. An exit code other than 0: the check cannot begin.
cli::Exit Prepare(cli::Session& session, const CheckFlags& flags, const std::string& quote) {
  if (!flags.words.empty())
    return cli::Exit::BadArguments("check takes no arguments but its flags");
  if (!kLoads.contains(flags.load)) {
    return cli::Exit::Fail(cli::kExitBadFeature, "unknown load option " + flags.load);
  }
  if (flags.prefix.empty()) {
    return cli::Exit::BadArguments(
        "--prefix must not be empty: all keys below it are deleted at the end");
  }
  const auto client = session.Client();
  if (!client.ok()) return cli::Exit::SetupFailed(client.error());
  const auto there = CountBelow(**client, flags.prefix);
  if (!there.ok()) return cli::Exit::Failed(there.error());
  if (there->count() == 0) return cli::Exit::Ok();
  return cli::Exit::Fail(cli::kExitInvalidInput,
                         "prefix " + output::Quote(flags.prefix) + " has keys. Delete with " +
                             quote + "etcdctl del --prefix " + flags.prefix + quote + " first");
}

Result<WriteStats> Write(cli::Session& session, const WriteLoad& work) {
  auto options = TRY(session.ClientOptions());
  auto* const client = TRY(session.Client());
  options.token = TRY(client->LogIn({}));
  const auto pipeline = TRY(etcdclient::MakePipeline(options, kConnections));
  return RunWriteLoad(session, *pipeline, work);
}

cli::Exit CheckPerf(cli::Session& session, const CheckFlags& flags) {
  cli::Exit ready = Prepare(session, flags, "'");
  if (ready.code != 0) return ready;
  const Load& load = kLoads.at(flags.load);
  const auto measured = Write(session, {.prefix = flags.prefix,
                                        .key_bytes = 256,
                                        .value_bytes = 1024,
                                        .max_in_flight = load.clients,
                                        .writes_per_second = load.writes_per_second,
                                        .time = std::chrono::seconds(60)});
  if (!measured.ok()) return cli::Exit::Failed(measured.error());
  const Status clean = CleanUp(session, flags);
  if (!clean.ok()) return cli::Exit::Failed(clean.error());
  if (session.Interrupted())
    return cli::Exit::Fail(cli::kExitInterrupted, "interrupted; the check has no result");
  return Judge(session.out(), *measured, load) ? cli::Exit::Ok()
                                               : cli::Exit::Fail(cli::kExitError, "");
}

// The memory that the first endpoint's process takes, in bytes.
Result<double> MemoryOfMember(cli::Session& session) {
  constexpr std::string_view kName = "\nprocess_resident_memory_bytes ";
  const auto options = TRY(session.ClientOptions());
  const std::string endpoint = options.endpoints.at(0);
  const auto tls = options.tls.value_or(etcdclient::TlsOptions());
  const std::string scheme = options.tls.has_value() ? "https://" : "http://";
  const std::string url =
      (endpoint.find("://") == std::string::npos ? scheme + endpoint : endpoint) + "/metrics";
  const std::string metrics =
      TRY(backup::objectstore::HttpGet(url, {tls.ca, tls.certificate, tls.key, tls.skip_verify}));
  const std::size_t at = metrics.find(kName);
  const double bytes =
      at == std::string::npos ? 0 : std::strtod(metrics.c_str() + at + kName.size(), nullptr);
  if (bytes > 0) return bytes;
  return Error{Code::kNotFound, url + " has no process_resident_memory_bytes"};
}

cli::Exit UnknownMemory(cli::Session& session, const Error& why, const char* when) {
  session.out() << "fetch error: " << why.message
                << "\nFAIL: Could not read process_resident_memory_bytes " << when
                << " the put operations." << std::endl;
  return cli::Exit::Fail(cli::kExitError, "");
}

cli::Exit CheckDatascale(cli::Session& session, const CheckFlags& flags) {
  cli::Exit ready = Prepare(session, flags, "");
  if (ready.code != 0) return ready;
  const Load& load = kLoads.at(flags.load);
  const auto before = MemoryOfMember(session);
  if (!before.ok()) return UnknownMemory(session, before.error(), "before");
  session.out() << "Start data scale check for work load [" << load.writes
                << " key-value pairs, 1024 bytes per key-value, " << load.clients
                << " concurrent clients]." << std::endl;
  const auto measured = Write(session, {.prefix = flags.prefix,
                                        .key_bytes = 512,
                                        .value_bytes = 512,
                                        .max_in_flight = load.clients,
                                        .writes = load.writes});
  if (!measured.ok()) return cli::Exit::Failed(measured.error());
  const auto after = MemoryOfMember(session);
  const Status clean = CleanUp(session, flags);
  if (!clean.ok()) return cli::Exit::Failed(clean.error());
  if (session.Interrupted())
    return cli::Exit::Fail(cli::kExitInterrupted, "interrupted; the check has no result");
  if (!after.ok()) return UnknownMemory(session, after.error(), "after");
  PrintErrors(session.out(), *measured);
  if (!measured->errors.empty()) return cli::Exit::Fail(cli::kExitError, "");
  session.out() << "PASS: Approximate system memory used : " << std::fixed << std::setprecision(2)
                << (*after - *before) / (1024 * 1024) << " MB." << std::endl;
  return cli::Exit::Ok();
}

cli::Command MakeCheck(const std::string& name, const std::string& loads,
                       cli::Exit (*run)(cli::Session&, const CheckFlags&)) {
  const auto flags = std::make_shared<CheckFlags>();
  flags->prefix = "/etcdctl-check-" + name + "/";
  cli::Command check{.name = name, .words = &flags->words};
  check.flags = {
      {"load", &flags->load, loads, 0, {"small", "medium", "large", "xLarge"}},
      {"prefix", &flags->prefix,
       "prefix of the test keys, which are deleted at the end (" + flags->prefix + ")"},
      {"auto-compact", &flags->auto_compact, "compact the history at the end"},
      {"auto-defrag", &flags->auto_defrag, "defragment all endpoints at the end"},
  };
  check.run = [flags, run](cli::Session& s) { return run(s, *flags); };
  return check;
}

}  // namespace

cli::Command CheckCommand() {
  cli::Command perf = MakeCheck(
      "perf", "s(mall), m(edium), l(arge) or xl: 150, 1000, 8000 or 15000 writes per second (s)",
      CheckPerf);
  perf.summary = "Check the performance of the etcd cluster";
  perf.details =
      "Writes 256-byte keys with 1,024-byte values at the load's rate for one minute. Passes if "
      "at\n"
      "least 90 % of the rate was reached, no write failed or took over 0.5 s, and the standard\n"
      "deviation is at most 0.1 s. This puts real load on the cluster; do not run it on a busy "
      "one.";
  cli::Command datascale = MakeCheck(
      "datascale", "s(mall), m(edium), l(arge) or xl: 10000, 100000, 1 or 3 million keys (s)",
      CheckDatascale);
  datascale.summary =
      "Check the memory usage of holding data for different workloads on a given server endpoint.";
  datascale.details =
      "Writes that many 512-byte keys with 512-byte values as fast as possible, and prints the\n"
      "memory growth of the first endpoint's process, according to its /metrics. Then deletes the\n"
      "keys. Do not run it on a busy cluster.";
  return {.name = "check",
          .summary = "commands for checking properties of the etcd cluster",
          .commands = {perf, datascale}};
}

}  // namespace quorate::ctl::etcd_commands
