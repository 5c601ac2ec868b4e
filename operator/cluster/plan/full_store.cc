#include "operator/cluster/plan/full_store.h"

#include <variant>

#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/rules/defragment.h"
#include "operator/cluster/plan/space.h"

namespace quorate::op::plan {
namespace {

template <typename Step>
bool Took(const Plan& plan, bool done) {
  return done && plan.step() && std::holds_alternative<Step>(*plan.step());
}

}  // namespace

// While the alarm is raised, only deletions advance the revision. A defragmentation is finished
// first, or a steady stream of expiring leases would postpone it forever.
bool NeedsAnotherCompaction(const View& view) {
  const api::FullStoreStatus& record = MemoryOf(view.desired()).full_store;
  return record.compacted && RevisionOf(view) > record.revision && IsStoreFull(view) &&
         !IsDefragmentationPending(view, *record.compacted);
}

bool IsFullOfLiveKeys(const View& view) {
  const auto& database = view.observed().database;
  return database && database->is_full_of_live_keys && IsStoreFull(view);
}

api::FullStoreStatus NextFullStore(const View& view, const Plan& plan, bool done) {
  api::FullStoreStatus record = MemoryOf(view.desired()).full_store;
  if (!view.HasQuorum()) return record;
  if (Took<DisarmSpaceAlarm>(plan, done)) record.disarmed = view.now();
  if (Took<DisarmSpaceAlarm>(plan, done) || !HasSpaceAlarm(view) || IsFullOfLiveKeys(view)) {
    record.since.reset();
    return record;
  }
  if (!record.since || NeedsAnotherCompaction(view)) {
    record.since = view.now();
    record.revision = RevisionOf(view);
    record.compacted.reset();
  }
  if (Took<CompactHistory>(plan, done)) record.compacted = view.now();
  return record;
}

}  // namespace quorate::op::plan
