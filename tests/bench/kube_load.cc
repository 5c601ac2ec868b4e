#include <chrono>
#include <cstdint>
#include <memory>

#include "foundation/etcdclient/pipeline.h"
#include "foundation/io/real_clock.h"
#include "tests/bench/connect.h"
#include "tests/bench/kube_commands.h"
#include "tests/bench/kube_objects.h"

namespace quorate::bench {

Result<nlohmann::json> RunKubeLoad(const Flags& flags) {
  const KubeWorkload workload(flags.kube);
  KubeObjects objects(flags.kube, workload);
  const etcdclient::Options options = TRY(ClientOptions(flags));
  const auto pipeline = TRY(etcdclient::MakePipeline(options, flags.connections));
  const std::uint64_t total = flags.kube.pods + flags.kube.nodes;
  const auto write_of = [&](std::uint64_t tag) {
    if (tag < flags.kube.pods) return KubeRequest{.number = tag};
    return KubeRequest{.resource = Resource::kNodeLease, .number = tag - flags.kube.pods};
  };
  const auto start = [&](std::uint64_t tag) {
    pipeline->Start(etcdclient::kTxn, objects.MakeWrite(write_of(tag)), tag,
                    std::chrono::minutes(1));
  };
  const io::RealClock clock;
  const auto begin = clock.Now();
  std::uint64_t started = 0;
  std::uint64_t retries = 0;
  for (std::uint64_t finished = 0; finished < total;) {
    while (started < total && started - finished < flags.depth) start(started++);
    const auto done = pipeline->Next(std::chrono::seconds(1));
    if (!done.has_value()) continue;
    if (!done->status.ok()) {
      // A long load must survive a few stalls of the server, but not a full disk.
      if (++retries > 10 * flags.depth) return Annotate(done->status.error(), "create an object");
      start(done->tag);
      continue;
    }
    etcdserverpb::TxnResponse response;
    if (!pipeline->Parse(response)) return Error{Code::kDataLoss, "cannot parse a Txn response"};
    objects.Learn(write_of(done->tag), response);
    ++finished;
  }
  const std::chrono::duration<double> took = clock.Now() - begin;
  TRY(objects.Save(flags.state_file));
  return nlohmann::json{{"ops", total}, {"retries", retries}, {"seconds", took.count()}};
}

}  // namespace quorate::bench
