// quorate-bench: drives one kind of request at etcd or Quorate and prints rate and latencies.
//
//   quorate-bench put --endpoints 127.0.0.1:2379 --depth 64 --conns 8 --seconds 10
//   quorate-bench get --serializable ...      quorate-bench put --rate 2000 ...
//   quorate-bench watch --streams 20 --watchers 500 --total 50
#include <CLI/CLI.hpp>
#include <chrono>
#include <iostream>
#include <string>

#include "foundation/etcdclient/pipeline.h"
#include "foundation/etcdclient/snapshot.h"
#include "foundation/io/real_clock.h"
#include "tests/bench/calls.h"
#include "tests/bench/connect.h"
#include "tests/bench/failover.h"
#include "tests/bench/fan_out.h"
#include "tests/bench/flags.h"
#include "tests/bench/load.h"

namespace quorate::bench {
namespace {

void AddOptions(CLI::App& app, Flags& flags) {
  app.require_subcommand(1);
  app.fallthrough();
  app.add_option("--endpoints", flags.endpoints,
                 "member addresses; connections are spread over them")
      ->delimiter(',')
      ->allow_extra_args(false);
  app.add_option("--cacert", flags.ca_file, "PEM file: connect with TLS, trust this CA");
  app.add_option("--cert", flags.cert_file, "PEM file: the client's certificate");
  app.add_option("--key", flags.key_file, "PEM file: the client's private key");
  app.add_option("--conns", flags.connections, "connections (8)");
  app.add_option("--depth", flags.depth, "maximum number of requests in flight (64)");
  app.add_option("--seconds", flags.seconds, "duration of the run (10)");
  app.add_option("--total", flags.total, "stop after this many requests");
  app.add_option("--rate", flags.rate,
                 "send this many requests per second instead of keeping --depth in flight");
  app.add_option("--keys", flags.keys, "number of distinct keys, chosen at random (100000)");
  app.add_option("--key-size", flags.key_bytes, "bytes (16)");
  app.add_option("--val-size", flags.value_bytes, "bytes (256)");
  app.add_flag("--random-values", flags.random_values, "put values that cannot be compressed");
  app.add_flag("--json", flags.json, "print one line of JSON");
}

void AddCallCommand(CLI::App& app, Flags& flags) {
  CLI::App* call = app.add_subcommand("call", "Any sequence of unary requests, --total times");
  call->add_option("--request", flags.requests,
                   R"(for example 'KV/Put key: "$key" value: "$value" lease: $n'; repeatable)")
      ->allow_extra_args(false);
  call->add_option("--first", flags.first, "the first value of $n, $key and $hex (1)");
  call->add_option("--step", flags.step, "their increase from one sequence to the next (1)");
  call->add_option("--watch", flags.watch, R"(watch meanwhile, for example 'key: "$key"')");
  call->add_option("--watchers", flags.watchers, "number of such watchers (1)");
  call->add_option("--events", flags.events, "wait until they have had so many events (0)");
  call->add_flag("--probe", flags.probe, "measure how long small reads and writes wait meanwhile");
  call->add_option("--user", flags.user, "log in as this user");
  call->add_option("--password", flags.password, "the user's password");
}

int Fail(const Error& error) {
  std::cerr << "Error: " << error.message << "\n";
  return 1;
}

int Report(const Flags& flags, const Result<nlohmann::json>& results) {
  if (!results.ok()) return Fail(results.error());
  std::cout << results->dump(flags.json ? -1 : 2) << "\n";
  return 0;
}

// One snapshot, received, compared with its digest and dropped.
int RunSnapshot(const Flags& flags) {
  const auto options = ClientOptions(flags);
  if (!options.ok()) return Fail(options.error());
  auto client = etcdclient::MakeClient(*options);
  if (!client.ok()) return Fail(client.error());
  const io::RealClock clock;
  const auto begin = clock.Now();
  auto done = etcdclient::FetchSnapshot(
      **client, flags.endpoints[0],
      [](std::string_view /*chunk*/, std::uint64_t /*remaining*/) { return Status(); });
  if (!done.ok()) return Fail(done.error());
  const double seconds = std::chrono::duration<double>(clock.Now() - begin).count();
  if (flags.json) {
    std::cout << "{\"bytes\":" << done->bytes << ",\"seconds\":" << seconds << "}" << std::endl;
  } else {
    std::cout << done->bytes << " bytes in " << seconds << " s" << std::endl;
  }
  return 0;
}

int RunOnPipeline(const Flags& flags, const std::string& command) {
  const auto options = ClientOptions(flags);
  if (!options.ok()) return Fail(options.error());
  auto pipeline = etcdclient::MakePipeline(*options, flags.connections);
  if (!pipeline.ok()) return Fail(pipeline.error());
  if (command == "failover") return RunFailover(flags, **pipeline);
  if (command == "txn") return RunLoad(flags, Kind::kTxn, **pipeline);
  if (command == "get") return RunLoad(flags, Kind::kGet, **pipeline);
  if (command == "range") return RunLoad(flags, Kind::kRange, **pipeline);
  return RunLoad(flags, Kind::kPut, **pipeline);
}

int Main(int argc, char** argv) {
  Flags flags;
  CLI::App app("Load generator for etcd and Quorate", "quorate-bench");
  AddOptions(app, flags);
  CLI::App* put = app.add_subcommand("put", "Puts");
  put->add_flag("--sequential", flags.sequential, "write keys in order instead of at random");
  CLI::App* get = app.add_subcommand("get", "Linearizable reads of single keys");
  get->add_flag("--serializable", flags.serializable, "read from the member's local state");
  CLI::App* range = app.add_subcommand("range", "Range reads of keys written by put");
  range->add_option("--limit", flags.limit, "keys per range (1)");
  range->add_flag("--serializable", flags.serializable, "read from the member's local state");
  app.add_subcommand("txn", "Compare-and-swap on the mod revision, with a read on failure");
  CLI::App* watch = app.add_subcommand("watch", "Puts to one key that all watchers watch");
  watch->add_option("--streams", flags.streams, "(100)");
  watch->add_option("--watchers", flags.watchers, "watchers per stream (1)");
  watch->add_option("--hold", flags.hold,
                    "seconds to wait between the last watch and the first put (0)");
  CLI::App* failover = app.add_subcommand("failover", "Puts while a member is killed");
  failover->add_option("--pid", flags.pid, "the process that gets SIGKILL")->required();
  failover->add_option("--after", flags.after, "seconds of load before the kill (1)");
  app.add_subcommand("snapshot", "Fetches one snapshot and discards it");
  AddCallCommand(app, flags);
  CLI11_PARSE(app, argc, argv);
  const std::string command = app.get_subcommands()[0]->get_name();
  if (command == "txn" && flags.keys < flags.depth) {
    return Fail({Code::kInvalidArgument, "txn needs at least as many keys as requests in flight"});
  }
  if (command == "range" && (flags.limit == 0 || flags.keys < flags.limit)) {
    return Fail({Code::kInvalidArgument, "--limit must be between 1 and --keys"});
  }
  if (flags.depth == 0 || flags.connections < 1) {
    return Fail({Code::kInvalidArgument, "--depth and --conns must be at least 1"});
  }
  if (command == "call" && flags.total == 0) flags.total = 1;
  if (command == "call") return Report(flags, RunCalls(flags));
  if (command == "failover" && flags.rate <= 0) flags.rate = 100;
  if (command == "watch" && flags.total == 0) flags.total = 100;
  if (command == "watch") return RunFanOut(flags);
  if (command == "snapshot") return RunSnapshot(flags);
  return RunOnPipeline(flags, command);
}

}  // namespace
}  // namespace quorate::bench

int main(int argc, char** argv) {
  return quorate::bench::Main(argc, argv);
}
