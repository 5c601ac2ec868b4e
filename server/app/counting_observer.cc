#include "server/app/counting_observer.h"

#include "foundation/base/duration.h"
#include "server/load/request_text.h"

namespace quorate::server::app {
namespace {

using std::chrono::nanoseconds;
using std::chrono::steady_clock;

constexpr auto kSlowSync = std::chrono::seconds(1);  // as in etcd

}  // namespace

void CountingObserver::LogWritten(std::size_t bytes, nanoseconds took) {
  counters_.wal_bytes.fetch_add(bytes, std::memory_order_relaxed);
  counters_.wal_write.Observe(took);
}

void CountingObserver::LogSynced(nanoseconds took) {
  counters_.wal_fsync.Observe(took);
  if (took <= kSlowSync) return;
  slow_syncs_.Write(
      steady_clock::now(), log::Level::kWarn, "slow fdatasync",
      {{"took", FormatDuration(took)}, {"expected-duration", FormatDuration(kSlowSync)}});
}

void CountingObserver::Committed(nanoseconds took) {
  counters_.backend_commit.Observe(took);
  if (took > warning_apply_duration_) WarnOfSlowApply("commit ", "", took);
}

void CountingObserver::HeartbeatLate(nanoseconds by) {
  ++counters_.late_heartbeats;
  late_heartbeats_.Write(steady_clock::now(), log::Level::kWarn,
                         "leader failed to send out heartbeat on time; check its CPU and disk",
                         {{"exceeded-duration", FormatDuration(by)}});
}

void CountingObserver::ReadIndexRepeated() {
  ++counters_.slow_read_indexes;
  slow_read_indexes_.Write(steady_clock::now(), log::Level::kWarn,
                           "waiting for ReadIndex response took too long, retrying", {});
}

void CountingObserver::Applied(std::string_view entry, bool succeeded, nanoseconds took) {
  constexpr std::size_t kBuckets = 20;
  counters_.applies
      .try_emplace({apply::FieldOf(entry), succeeded}, std::chrono::microseconds(100), kBuckets)
      .first->second.Observe(took);
  if (took > warning_apply_duration_) WarnOfSlowApply("", load::DescribeEntry(entry), took);
}

void CountingObserver::CompactionStepped(std::uint64_t removed_revisions, nanoseconds took) {
  counters_.compactions.removed_revisions += removed_revisions;
  counters_.compactions.step.Observe(took);
}

void CountingObserver::CompactionFinished(Revision revision, nanoseconds took) {
  log::Info("finished scheduled compaction",
            {{"compact-revision", revision.value}, {"took", FormatDuration(took)}});
  counters_.compactions.total.Observe(took);
  counters_.compactions.last_unix_seconds =
      std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
}

void CountingObserver::WarnOfSlowApply(std::string_view prefix, std::string_view request,
                                       nanoseconds took) {
  ++counters_.slow_applies;
  slow_applies_.Write(steady_clock::now(), log::Level::kWarn, "apply request took too long",
                      {{"took", FormatDuration(took)},
                       {"expected-duration", FormatDuration(warning_apply_duration_)},
                       {"prefix", prefix},
                       {"request", request}});
}

}  // namespace quorate::server::app
