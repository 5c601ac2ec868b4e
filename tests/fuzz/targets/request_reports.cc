// A client's encoded request as the load reports, the slow request log and the audit log read it.
// They also see requests that were refused, so the bytes may be anything.
#include <vector>

#include "foundation/base/check.h"
#include "server/audit/events.h"
#include "server/load/key_prefix.h"
#include "server/load/request_keys.h"
#include "server/load/request_text.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"

namespace quorate::server::load {
namespace {

// A client must not be able to make a line of the log as long as its request.
constexpr std::size_t kDescriptionBytesMax = 2048;
constexpr std::string_view kPaths[] = {
    "/etcdserverpb.KV/Range",          "/etcdserverpb.KV/Put",
    "/etcdserverpb.KV/DeleteRange",    "/etcdserverpb.KV/Txn",
    "/etcdserverpb.KV/Compact",        "/etcdserverpb.Lease/LeaseRevoke",
    "/etcdserverpb.Auth/UserAdd",      "/etcdserverpb.Auth/RoleGrantPermission",
    "/etcdserverpb.Cluster/MemberAdd", "/etcdserverpb.Maintenance/Alarm",
    "/etcdserverpb.Watch/Watch",       "/v3lockpb.Lock/Lock"};

void NameKeys(std::string_view path, const Exchange& exchange) {
  std::vector<KeyAccess> accesses;
  AppendKeys(KindOfMethod(path), exchange, accesses);
  for (const KeyAccess& access : accesses) {
    CHECK(access.key.size() + access.range_end.size() <= exchange.request.size());
    const std::string_view prefix = PrefixOf(access.key);
    CHECK(access.key.starts_with(prefix) && access.key.starts_with(ChildOf(prefix, access.key)));
    (void)KubernetesResourceOf(access.key);
    CHECK(NameOfRange(access.key, access.range_end).size() <= kDescriptionBytesMax);
  }
}

FUZZ_TARGET(request_reports) {
  fuzz::Feed feed(input);
  const std::string_view path = kPaths[feed.Below(std::size(kPaths))];
  const bool failed = feed.Flag();
  const std::string_view response = feed.Text();
  const std::string_view request = feed.Rest();
  NameKeys(path, {request, response, response.size()});
  CHECK(DescribeRequest(path, request).size() <= kDescriptionBytesMax);
  CHECK(DescribeEntry(request).size() <= kDescriptionBytesMax);

  audit::Exchange call{path, request, response, {}};
  if (failed) call.result = Error{Code::kUnavailable, "etcdserver: request timed out"};
  for (const bool shows_keys : {false, true}) {
    (void)audit::FindChanges(call, shows_keys);
    (void)audit::DescribeDenial(call, shows_keys);
  }
}

}  // namespace
}  // namespace quorate::server::load
