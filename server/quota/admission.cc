#include "server/quota/admission.h"

#include <algorithm>

namespace quorate::server::quota {
namespace {

constexpr std::uint64_t kSmallGrowthMax = 4096;
// Such writes may hold twice the usual share of old revisions, so that a tenant's heartbeats pass
// its own flood.
constexpr std::uint64_t kSmallWriteMax = std::uint64_t{16} << 10U;
// A compaction keeps the tombstones of its own revision, so nothing waits for this little.
constexpr std::uint64_t kNegligibleOldBytes = std::uint64_t{64} << 10U;

Admission AdmitGrowth(const WriteCost& write, const Tenant& tenant, const Database& database) {
  if (write.growth == 0) return Admission::kPropose;
  std::uint64_t ceiling = tenant.limit;
  if (!write.creates && write.growth <= kSmallGrowthMax) {
    ceiling = std::max(tenant.limit, tenant.baseline) + tenant.limit / 10 +
              database.members * database.request_bytes_max;
  }
  const std::uint64_t after = tenant.usage.live_bytes + write.growth;
  if (after > ceiling) return Admission::kRefuse;
  return after + database.members * tenant.in_flight.growth > ceiling ? Admission::kWait
                                                                      : Admission::kPropose;
}

Admission AdmitHistory(const WriteCost& write, const Tenant& tenant, const Database& database) {
  const std::uint64_t old = tenant.usage.old_bytes / (write.bytes <= kSmallWriteMax ? 2 : 1);
  // Room for one more must remain, or the next request would raise NOSPACE before it gets here.
  const std::uint64_t needed = old + (database.members + 1) * write.bytes;
  if (needed > database.free_bytes && old > kNegligibleOldBytes)
    return Admission::kWaitForCompaction;
  const std::uint64_t in_flight = database.members * tenant.in_flight.bytes;
  return in_flight > 0 && needed + in_flight > database.free_bytes ? Admission::kWait
                                                                   : Admission::kPropose;
}

}  // namespace

Admission Admit(const WriteCost& write, const Tenant& tenant, const Database& database) {
  return std::max(AdmitGrowth(write, tenant, database), AdmitHistory(write, tenant, database));
}

}  // namespace quorate::server::quota
