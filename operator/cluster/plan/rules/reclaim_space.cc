// Rule 12: make room in a store that has reached its quota. The operator compacts the history,
// waits until the store is smaller, and disarms the alarm, so that writes are taken again.
//
// The history goes up to the revision that the store had when the operator saw the alarm. Clients
// get a moment to read it (kKept); nothing but deletions is written in the meantime. What was done
// is in status.fullStore (full_store.h). If the keys themselves need the room, a person has to act.
// When keys were deleted, the operator compacts again, because they are history then.
//
// A volume that is full is another matter: nothing is compacted for it, but the alarm is disarmed
// when it has room again.
#include <algorithm>
#include <chrono>

#include "operator/cluster/plan/full_store.h"
#include "operator/cluster/plan/rules/defragment.h"
#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/cluster/plan/space.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kRoomRule = "12 make room";
constexpr PlanMaker kRoom{kRoomRule, api::Operation::kMakeRoom};
constexpr PlanMaker kHelpless{kRoomRule, api::Operation::kNone};
constexpr auto kKept = std::chrono::minutes(1);
constexpr auto kShrinksWithin = std::chrono::minutes(2);
constexpr const char* kStoreIsFull = "the store has reached its quota and takes no writes";

// Whether the next large write could exceed the quota, which is why the alarm was raised.
bool IsNearQuota(const View& view) {
  const std::int64_t large = 2 * view.spec().config.max_request_bytes.Units().value_or(0);
  return std::ranges::any_of(view.members(), [&](const MemberView& member) {
    const ServerFacts* server = member.server();
    return server && server->quota_bytes > 0 && server->store_bytes + large > server->quota_bytes;
  });
}

Verdict GiveBack(const View& view, const api::FullStoreStatus& record) {
  return DefragmentNextMember(
      view, kRoom, std::string(kStoreIsFull) + "; its history was compacted", *record.compacted);
}

Verdict Shrink(const View& view, const api::FullStoreStatus& record) {
  if (!record.since || *record.since + kKept > view.now()) {
    Plan wait = kRoom.Wait("", std::string(kStoreIsFull) + "; its history will be compacted",
                           "clients to read the last changes");
    wait.look_again = record.since.value_or(view.now()) + kKept;
    return wait;
  }
  if (!record.compacted) {
    return WaitIfRefused(view,
                         kRoom.Act(CompactHistory{record.revision}, "",
                                   std::string(kStoreIsFull) + "; its history up to revision " +
                                       std::to_string(record.revision) + " is compacted",
                                   {"DisarmSpaceAlarm once the store is smaller"}));
  }
  if (Verdict smaller = GiveBack(view, record)) return smaller;
  if (view.now() - *record.compacted < kShrinksWithin) {
    return kRoom.WaitBriefly(view, "", std::string(kStoreIsFull) + "; its history was compacted",
                             "the store to become smaller");
  }
  Plan wait = kHelpless.Wait(
      "", std::string(kStoreIsFull) + ", and without its history it is still too large",
      "keys to be deleted, or storage.size or config.quotaBackend to be raised");
  wait.hopeless = true;
  wait.look_again = *record.compacted + kBetweenCompactions;
  return wait;
}

}  // namespace

Verdict ReclaimSpace(const View& view) {
  if (view.spec().maintenance.no_space != api::Automation::kAuto) return std::nullopt;
  if (!view.HasQuorum() || !HasSpaceAlarm(view) || !FullVolumes(view).empty()) return std::nullopt;
  const api::FullStoreStatus& record = view.desired().cluster.status.full_store;
  const bool compacted = record.since && record.compacted;
  if (IsStoreFull(view) || (IsNearQuota(view) && !compacted)) return Shrink(view, record);
  if (Verdict smaller = compacted ? GiveBack(view, record) : std::nullopt) return smaller;
  if (!compacted && !KnowsFreeSpace(view)) return std::nullopt;  // perhaps a volume is full
  return WaitIfRefused(view, kRoom.Act(DisarmSpaceAlarm{}, "",
                                       "the store and the volumes have room for writes again"));
}

}  // namespace quorate::op::plan
