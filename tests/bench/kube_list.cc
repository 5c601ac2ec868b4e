#include <chrono>
#include <cstdint>
#include <string>

#include "foundation/etcdclient/key_range.h"
#include "foundation/io/real_clock.h"
#include "tests/bench/connect.h"
#include "tests/bench/kube_commands.h"

namespace quorate::bench {
namespace {

// Reads all pages at the revision of the first, as kube-apiserver does. Returns the number of pods.
Result<std::uint64_t> ListPods(const Flags& flags, etcdclient::Client& client,
                               const std::string& endpoint) {
  etcdserverpb::RangeRequest request;
  request.set_key(KubeWorkload::Prefix(Resource::kPod));
  request.set_range_end(etcdclient::PrefixEnd(request.key()));
  request.set_limit(flags.page);
  request.set_keys_only(flags.keys_only);
  request.set_count_only(flags.count_only);
  const etcdclient::CallOptions call{.endpoint = endpoint, .timeout = std::chrono::minutes(10)};
  std::uint64_t pods = 0;
  while (true) {
    const etcdserverpb::RangeResponse page = TRY(client.Range(request, call));
    if (flags.count_only) return static_cast<std::uint64_t>(page.count());
    pods += static_cast<std::uint64_t>(page.kvs_size());
    if (!page.more() || page.kvs().empty()) return pods;
    if (request.revision() == 0) request.set_revision(page.header().revision());
    request.set_key(page.kvs().rbegin()->key() + '\0');
  }
}

}  // namespace

Result<nlohmann::json> RunKubeList(const Flags& flags) {
  const etcdclient::Options options = TRY(ClientOptions(flags));
  const auto client = TRY(etcdclient::MakeClient(options));
  const io::RealClock clock;
  const auto begin = clock.Now();
  for (std::uint64_t i = 0; i < flags.total; ++i) {
    const std::string& endpoint = flags.endpoints[i % flags.endpoints.size()];
    const std::uint64_t pods = TRY(ListPods(flags, *client, endpoint));
    if (pods == flags.kube.pods) continue;
    return Error{Code::kDataLoss, endpoint + " listed " + std::to_string(pods) +
                                      " pods, but --pods is " + std::to_string(flags.kube.pods)};
  }
  const std::chrono::duration<double> took = clock.Now() - begin;
  return nlohmann::json{{"ops", flags.total}, {"seconds", took.count()}};
}

}  // namespace quorate::bench
