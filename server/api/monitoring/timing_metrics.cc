#include "server/api/monitoring/timing_metrics.h"

#include "foundation/base/bytes.h"
#include "server/load/request_text.h"

namespace quorate::server::api {
namespace {

template <typename T>
double ValueOf(const std::atomic<T>& counter) {
  return static_cast<double>(counter.load());
}

void CollectDiskTimings(const Counters& counters, Exposition& out) {
  counters.wal_write.Collect("etcd_disk_wal_write_duration_seconds",
                             "Duration of WAL writes in seconds, without their fsync.", out);
  counters.wal_fsync.Collect("etcd_disk_wal_fsync_duration_seconds",
                             "Duration of WAL fsyncs in seconds, with their write.", out);
  out.Gauge("etcd_disk_wal_write_bytes_total", "Bytes of records written to the WAL.",
            ValueOf(counters.wal_bytes));
  counters.backend_commit.Collect("etcd_disk_backend_commit_duration_seconds",
                                  "Duration of database commits in seconds.", out);
}

void CollectRequestTimings(const Usage& usage, const Counters& counters, Exposition& out) {
  out.Counter("etcd_server_slow_apply_total",
              "Number of reads, entries and commits that took over --warning-apply-duration.",
              ValueOf(counters.slow_applies) + ValueOf(usage.slow_reads));
  out.Counter("quorate_audit_suppressed_lines_total",
              "Number of audit lines that were not written, because their client had too many.",
              static_cast<double>(usage.audit_log.suppressed_lines()));
  out.Counter("etcd_server_slow_read_indexes_total",
              "Number of ReadIndex requests that were repeated for lack of a response.",
              ValueOf(counters.slow_read_indexes));
  out.Counter("etcd_server_heartbeat_send_failures_total",
              "Number of heartbeats that this member as leader sent over an interval late.",
              ValueOf(counters.late_heartbeats));
  for (const bool success : {true, false}) {
    (success ? usage.ranges : usage.failed_ranges)
        .Collect("etcd_server_range_duration_seconds",
                 "Duration of Range requests in seconds, including the wait for ReadIndex.", out,
                 {{"success", success ? "true" : "false"}});
  }
  usage.hashes.Collect("etcd_mvcc_hash_duration_seconds", "Duration of Hash requests in seconds.",
                       out);
  usage.kv_hashes.Collect("etcd_mvcc_hash_rev_duration_seconds",
                          "Duration of HashKV computations in seconds.", out);
  usage.defragmentations.Collect("etcd_disk_backend_defrag_duration_seconds",
                                 "Duration of defragmentations in seconds.", out);
  out.Gauge("etcd_disk_defrag_inflight", "1 while a defragmentation is running, otherwise 0.",
            usage.defragmentations_running > 0 ? 1 : 0);
  usage.snapshots.Collect("etcd_disk_backend_snapshot_duration_seconds",
                          "Duration of snapshots for clients in seconds.", out);
}

void CollectCompactions(const CompactionCounters& compactions, Exposition& out) {
  // One step removes revisions from both the index and the database.
  for (const char* name : {"etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds",
                           "etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds"}) {
    compactions.step.Collect(name, "Duration of the steps of compactions in milliseconds.", out);
  }
  compactions.total.Collect("etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
                            "Duration of compactions in milliseconds.", out);
  out.Counter("etcd_debugging_mvcc_db_compaction_keys_total",
              "Number of revisions removed by compactions.",
              ValueOf(compactions.removed_revisions));
  out.Gauge("etcd_debugging_mvcc_db_compaction_last",
            "Unix time at which the last compaction finished; 0 if none has since the start.",
            ValueOf(compactions.last_unix_seconds));
}

void CollectSnapshotTransfers(const Counters& counters, Exposition& out) {
  using OfMember = SnapshotTransfers::OfMember;
  counters.sent_snapshots.ForEach([&out](MemberId member, const OfMember& sent) {
    const std::string id = ToHex(member.value);
    out.Counter("etcd_network_snapshot_send_success", "Number of snapshots sent.",
                static_cast<double>(sent.successes), {{"To", id}});
    out.Counter("etcd_network_snapshot_send_failures",
                "Number of snapshots that failed to be sent.", static_cast<double>(sent.failures),
                {{"To", id}});
    out.Gauge("etcd_network_snapshot_send_inflights_total", "Number of snapshots being sent.",
              static_cast<double>(sent.running), {{"To", id}});
    sent.duration.Collect("etcd_network_snapshot_send_total_duration_seconds",
                          "Duration of sending a snapshot in seconds.", out, {{"To", id}});
  });
  counters.received_snapshots.ForEach([&out](MemberId member, const OfMember& received) {
    const std::string id = ToHex(member.value);
    out.Counter("etcd_network_snapshot_receive_success", "Number of snapshots received.",
                static_cast<double>(received.successes), {{"From", id}});
    out.Counter("etcd_network_snapshot_receive_failures",
                "Number of snapshots that failed to be received.",
                static_cast<double>(received.failures), {{"From", id}});
    out.Gauge("etcd_network_snapshot_receive_inflights_total",
              "Number of snapshots being received.", static_cast<double>(received.running),
              {{"From", id}});
    received.duration.Collect("etcd_network_snapshot_receive_total_duration_seconds",
                              "Duration of receiving a snapshot in seconds.", out, {{"From", id}});
  });
  counters.snapshot_save.Collect("etcd_snap_db_save_total_duration_seconds",
                                 "Duration of receiving and saving a snapshot in seconds.", out);
  counters.snapshot_fsync.Collect(
      "etcd_snap_db_fsync_duration_seconds",
      "Duration of syncing and verifying a received snapshot in seconds.", out);
}

}  // namespace

void CollectTimings(const Usage& usage, const Counters& counters, Exposition& out) {
  CollectDiskTimings(counters, out);
  CollectRequestTimings(usage, counters, out);
  CollectCompactions(counters.compactions, out);
  CollectSnapshotTransfers(counters, out);
}

void CollectApplyTimings(const Counters& counters, Exposition& out) {
  for (const auto& [kind, histogram] : counters.applies) {
    histogram.Collect("etcd_server_apply_duration_seconds",
                      "Duration of applying an entry in seconds.", out,
                      {{"version", "v3"},
                       {"op", load::OperationName(static_cast<std::uint32_t>(kind.first))},
                       {"success", kind.second ? "true" : "false"}});
  }
}

}  // namespace quorate::server::api
