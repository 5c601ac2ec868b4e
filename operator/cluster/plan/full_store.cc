#include "operator/cluster/plan/full_store.h"

#include <variant>

#include "operator/cluster/plan/space.h"

namespace quorate::op::plan {
namespace {

template <typename Step>
bool Took(const Plan& plan, bool done) {
  return done && plan.next && std::holds_alternative<Step>(*plan.next);
}

}  // namespace

api::FullStoreStatus NextFullStore(const View& view, const Plan& plan, bool done) {
  api::FullStoreStatus record = view.desired().cluster.status.full_store;
  if (!view.HasQuorum()) return record;
  if (Took<DisarmSpaceAlarm>(plan, done)) record.disarmed = view.now();
  if (Took<DisarmSpaceAlarm>(plan, done) || !HasSpaceAlarm(view)) {
    record.since.reset();
    return record;
  }
  const std::int64_t revision = RevisionOf(view);
  const bool again = record.compacted && revision > record.revision &&
                     view.now() - *record.compacted >= kBetweenCompactions;
  if (!record.since || again) {
    record.since = view.now();
    record.revision = revision;
    record.compacted.reset();
  }
  if (Took<CompactHistory>(plan, done)) record.compacted = view.now();
  return record;
}

}  // namespace quorate::op::plan
