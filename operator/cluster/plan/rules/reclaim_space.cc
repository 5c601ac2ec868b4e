// ReclaimSpace: frees space in a database that has reached its quota. The operator compacts the
// history, waits for the database to shrink, and disarms the alarm so that writes are accepted
// again.
//
// It compacts up to the revision at which it first saw the alarm. Watchers and the archiver get
// some time to read that history first (CompactionDelay); only deletions are written in the
// meantime. Progress is recorded in status.fullStore (full_store.h). If the live keys alone fill
// the quota, the user is asked at once. As soon as enough are deleted, the procedure starts.
//
// A full volume is handled differently: nothing is compacted, but the alarm is disarmed once the
// volume has free space again.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>

#include "operator/cluster/plan/full_store.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/rules/defragment.h"
#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/cluster/plan/space.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kReclaimRule = "reclaim space";
constexpr PlanMaker kReclaim{kReclaimRule, api::Operation::kMakeRoom};
constexpr PlanMaker kReclaimStalled{kReclaimRule, api::Operation::kNone};
constexpr auto kShrinksWithin = std::chrono::minutes(2);
constexpr const char* kStoreIsFull = "the database has reached its quota and rejects writes";

// Whether the next large write could exceed the quota, which is why the alarm was raised.
bool IsNearQuota(const View& view) {
  const std::int64_t large = 2 * view.spec().config.max_request_bytes.Units().value_or(0);
  return std::ranges::any_of(view.members(), [&](const MemberView& member) {
    const ServerFacts* server = member.server();
    return server && server->quota_bytes > 0 && server->store_bytes + large > server->quota_bytes;
  });
}

Verdict DefragmentAfterCompaction(const View& view, const api::FullStoreStatus& record) {
  return DefragmentNextMember(
      view, kReclaim, std::string(kStoreIsFull) + "; its history was compacted", *record.compacted);
}

// No member can see a watcher that is just reconnecting, so there is always some delay.
std::chrono::seconds CompactionDelay(const View& view) {
  const auto& database = view.observed().database;
  const bool is_read = database && database->watchers_are_current &&
                       (!view.spec().archive || MemoryOf(view.desired()).backup.archive_current);
  return std::chrono::seconds(is_read ? 10 : 60);
}

Plan AskForSpace(const View& view, const std::string& cause) {
  Plan wait = kReclaimStalled.Wait<WaitingForUser>(
      "", std::string(kStoreIsFull) + cause + DescribeLargestPrefixes(view),
      "keys to be deleted, or " + QuotaFieldsOf(view.spec()) + " to be raised");
  if (IsFullOfLiveKeys(view)) wait.look_again = view.now() + std::chrono::seconds(3);
  return wait;
}

Plan AwaitCompaction(const View& view, Time since, std::int64_t revision) {
  const Time due = since + CompactionDelay(view);
  Plan wait = kReclaim.Wait(
      "",
      std::string(kStoreIsFull) + "; its history up to revision " + std::to_string(revision) +
          " will be compacted" +
          (RevisionOf(view) > revision ? ", and then later deletions if necessary" : ""),
      "the compaction at " + api::FormatTime(due) +
          "; the delay lets any watchers and the archiver catch up");
  wait.look_again = due;
  return wait;
}

Verdict Shrink(const View& view, const api::FullStoreStatus& record) {
  if (IsFullOfLiveKeys(view)) return AskForSpace(view, ", and a compaction cannot help");
  if (!record.since || NeedsAnotherCompaction(view)) {
    return AwaitCompaction(view, view.now(), RevisionOf(view));
  }
  if (!record.compacted && *record.since + CompactionDelay(view) > view.now()) {
    return AwaitCompaction(view, *record.since, record.revision);
  }
  if (!record.compacted) {
    return WaitIfRefused(view,
                         kReclaim.Act(CompactHistory{record.revision}, "",
                                      std::string(kStoreIsFull) + "; its history up to revision " +
                                          std::to_string(record.revision) + " is being compacted",
                                      {"DisarmSpaceAlarm once the database has shrunk"}));
  }
  if (Verdict smaller = DefragmentAfterCompaction(view, record)) return smaller;
  if (view.now() - *record.compacted < kShrinksWithin) {
    return kReclaim.WaitBriefly(view, "", std::string(kStoreIsFull) + "; its history was compacted",
                                "the database to shrink");
  }
  return AskForSpace(view, ", and it is still too large after compaction");
}

}  // namespace

Verdict ReclaimSpace(const View& view) {
  if (view.spec().maintenance.no_space != api::Automation::kAuto) return std::nullopt;
  if (!view.HasQuorum() || !HasSpaceAlarm(view) || !FullVolumes(view).empty()) return std::nullopt;
  const api::FullStoreStatus& record = MemoryOf(view.desired()).full_store;
  const bool compacted = record.since && record.compacted;
  if (IsStoreFull(view) || (IsNearQuota(view) && !compacted)) return Shrink(view, record);
  if (Verdict smaller = compacted ? DefragmentAfterCompaction(view, record) : std::nullopt)
    return smaller;
  if (!compacted && !KnowsFreeSpace(view)) return std::nullopt;  // a volume may be full
  return WaitIfRefused(view,
                       kReclaim.Act(DisarmSpaceAlarm{}, "",
                                    "the database and the volumes have space for writes again"));
}

}  // namespace quorate::op::plan
