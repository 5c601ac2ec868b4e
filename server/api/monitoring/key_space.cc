#include "server/api/monitoring/key_space.h"

#include <memory>
#include <string>
#include <utility>

#include "foundation/base/strings.h"
#include "server/api/audit.h"
#include "server/load/prefix_breakdown.h"
#include "server/reads/read_queue.h"

namespace quorate::server::api {
namespace {

constexpr auto kPrefixScanInterval = std::chrono::minutes(1);
// In units of ReadBudget: grouping a key costs several times as much as looking at it.
constexpr std::size_t kGroupingCost = 4;
constexpr std::size_t kRevisionsPerUnit = 16;

struct KeySpaceScan {
  explicit KeySpaceScan(const quoratepb::KeySpaceRequest& request)
      : breakdown(request), next(request.prefix()) {}

  // Returns true when it has passed the last key.
  bool Step(const mvcc::Store& store, mvcc::ReadBudget& budget) {
    bool finished = true;
    store.VisitIndex(std::string(next), [&](const mvcc::IndexRow& row) {
      if (!row.key.starts_with(breakdown.parent())) return false;
      if (row.key.empty()) return true;  // a restore's marker of a bumped revision
      if (budget.spent()) {
        next = row.key;
        finished = false;
        return false;
      }
      load::KeyUsage usage;
      const auto add = [&](mvcc::Stamp stamp) {
        usage.AddRevision(mvcc::KeyIndex::kRowOverhead + row.key.size() + stamp.value_bytes(),
                          stamp.tombstone());
      };
      for (const mvcc::Stamp stamp : row.history) add(stamp);
      add(row.latest);
      breakdown.Add(row.key, usage);
      budget.Spend(kGroupingCost + row.history.size() / kRevisionsPerUnit);
      return true;
    });
    return finished;
  }

  load::PrefixBreakdown breakdown;
  std::string next;
};

void CollectPrefix(const quoratepb::PrefixUsage& usage, const std::string& name, Exposition& out) {
  const auto gauge = [&](const char* metric, const char* help, std::uint64_t value) {
    out.Gauge(metric, help, static_cast<double>(value),
              {{"prefix", name}, {"resource", strings::Printable(usage.resource())}});
  };
  gauge("quorate_prefix_bytes", "Size of all revisions of the keys with this prefix in bytes.",
        usage.bytes());
  gauge("quorate_prefix_keys", "Number of keys with this prefix.", usage.keys());
  gauge("quorate_prefix_old_revisions",
        "Number of revisions with this prefix that a compaction can remove.",
        usage.old_revisions());
  gauge("quorate_prefix_old_bytes",
        "Size of the revisions with this prefix that a compaction can remove, in bytes.",
        usage.old_bytes());
}

}  // namespace

void ScanKeySpace(const State& state, const quoratepb::KeySpaceRequest& request,
                  std::function<bool()> cancelled,
                  std::function<void(quoratepb::KeySpaceResponse)> done) {
  state.read_queue->Run(
      budget::kServerFlow,
      [&state, scan = std::make_shared<KeySpaceScan>(request), cancelled = std::move(cancelled),
       done = std::move(done)](mvcc::ReadBudget& budget) {
        if (cancelled()) return true;
        if (!scan->Step(*state.store, budget)) return false;
        quoratepb::KeySpaceResponse response = std::move(scan->breakdown).Finish();
        response.set_revision(state.store->revision().value);
        done(std::move(response));
        return true;
      });
}

void PrefixMetrics::Collect(const State& state, Exposition& out) {
  if (!ShowsKeyNames(state)) return;
  Refresh(state);
  if (!last_.has_other()) return;
  for (const quoratepb::PrefixUsage& usage : last_.prefixes()) {
    CollectPrefix(usage, usage.prefix().empty() ? "(none)" : strings::Printable(usage.prefix()),
                  out);
  }
  CollectPrefix(last_.other(), "(other)", out);
}

void PrefixMetrics::Refresh(const State& state) {
  const std::pair current(state.store->revision(), state.store->history_bytes());
  if (scanning_ || current == scanned_ || state.clock->Now() < next_scan_) return;
  scanning_ = true;
  scanned_ = current;
  next_scan_ = state.clock->Now() + kPrefixScanInterval;
  ScanKeySpace(
      state, {}, [] { return false; },
      [this](quoratepb::KeySpaceResponse response) {
        last_ = std::move(response);
        scanning_ = false;
      });
}

}  // namespace quorate::server::api
