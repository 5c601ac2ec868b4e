// Archiver: continuously stores a cluster's changes as segments, for point-in-time recovery to any
// revision or second between two backups.
//
// It watches the whole key space from the revision after the last archived one. It stores a segment
// after each interval with changes, or earlier if the segment is full. The store is its only state:
// a new Archiver resumes from there, and two concurrent ones harmlessly store the same changes
// twice.
//
// It buffers at most one segment and one revision. While the store fails, it closes the watch, so
// that the members buffer nothing for it, and retries. If the cluster compacts its history
// meanwhile, the archive has a gap. It continues after the gap, and needs a new base backup.
//
// Each timeline gets a new line (archive_catalog.h). An unannounced recovery is detected whenever
// the watch is opened: the cluster is behind the archive or its newest backup, or the last archived
// revision now has different changes. That also starts a new line.
//
// Ownership: borrows client, store and clock.
// Thread: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "backup/archive/archive_position.h"
#include "backup/archive/archive_survey.h"
#include "backup/archive/change_stream.h"
#include "backup/archive/followed_member.h"
#include "backup/codec/rate_limiter.h"
#include "backup/objectstore/object_store.h"
#include "foundation/etcdclient/client.h"
#include "foundation/io/clock.h"

namespace quorate::backup::archive {

struct ArchiveOptions {
  // The cluster, as in SaveOptions. The archive is stored next to its backups.
  std::string name_space{};
  std::string cluster_name{};
  std::string cluster_uid{};
  std::chrono::milliseconds interval{10000};  // maximum delay before an upload
  std::size_t segment_bytes = 16UL << 20U;    // before compression
  // The recovery window, as for ExpiredSegments. 0: back to the oldest backup.
  std::chrono::milliseconds keep_for{0};
  std::optional<codec::SealKey> key{};  // nullopt: segments are not encrypted
  FindKey find_key{};                   // looks up the keys of existing segments and backups
  int compression_level = codec::kCompressionLevel;
  codec::RateLimiter* limiter = nullptr;  // borrowed; null: segments are sent as fast as possible
  std::vector<backup_contract::Timeline> timelines{};  // as in SaveOptions
  // Reloads `key`, which may have been replaced under the same name. Empty: it never changes.
  std::function<Result<codec::SealKey>()> reload_key{};
  StorePool* pool = nullptr;  // borrowed; as in SurveyOptions
  bool sealed_only = false;   // restores refuse unencrypted data, so it is not advertised
  std::string manifests{};    // see cluster_manifests.h
  // After an interruption, the archiver follows the cluster for this long, or until that fails.
  std::chrono::milliseconds stop_delay{0};
  backup_contract::FolderOrigin origin{};  // as in SaveOptions
};

struct ArchiveProgress {
  std::string cluster_id{};           // hexadecimal; empty until a member has answered
  std::int64_t revision = 0;          // archived up to here
  std::int64_t cluster_revision = 0;  // as last reported by the cluster
  std::int64_t first_revision = 0;    // start of the gap-free end; 0: unknown or empty
  // The store has every change up to this time, and records that fact. While the cluster is idle,
  // this advances every 30 seconds.
  std::optional<snapshot::ArchiveTime> complete_until{};
  std::string gap{};           // the last gap, and what to do about it; empty: there is none
  std::string problem{};       // why archiving is currently failing; empty: it is not
  std::uint64_t segments = 0;  // this and the next two count since the Archiver started
  std::uint64_t stored_bytes = 0;
  std::uint64_t failures = 0;  // of the cluster or the store
  std::string timeline{};      // empty until a member has answered
  // These are absent until the store has been listed.
  std::optional<bool> needs_base_backup{};  // none fits the archive's end and the users
  std::optional<std::vector<RecoveryRange>> ranges{};
};

struct ArchiverHooks {
  // Waits up to this time. If it returns true, the archiver stores its buffer and stops.
  std::function<bool(std::chrono::milliseconds)> interrupted;
  std::function<void(const ArchiveProgress&)> on_progress;  // called after every change
  std::function<void(const std::string&)> log;              // takes one log message
  // Called when the store has this object, and so every change up to `until`. May be empty.
  std::function<void(const std::string& key, snapshot::ArchiveTime until)> stored{};
  std::function<void()> on_marker{};  // called for a new timeline record or marker
};

class Archiver {
 public:
  Archiver(etcdclient::Client& client, objectstore::ObjectStore& store, const io::Clock& clock,
           ArchiveOptions options, ArchiverHooks hooks);

  // Runs until interrupted. Errors: the last segment could not be stored; the store has rejected
  // the credentials for five minutes, so only a restart with new ones can help.
  Status Run();

 private:
  // Stall: detects a watch that is silent although the cluster has newer revisions.
  struct Stall {
    std::int64_t at = 0;  // the last revision at the previous Confirm
    int times = 0;        // consecutive checks without progress
  };

  // Schedule: when each periodic task is due.
  struct Schedule {
    io::Clock::Instant store;
    io::Clock::Instant check;
    std::optional<io::Clock::Instant> stop;  // set by the first interruption
    io::Clock::Instant heartbeat;
  };

  // AccessDenial: the store has denied every write since this time.
  struct AccessDenial {
    io::Clock::Instant since;
    Status fatal{};  // set once the denial has lasted too long
  };

  snapshot::ArchiveTime Now() const;
  bool IsLockedOut() const;
  // Waits up to this time. Returns true if the archiver must stop.
  bool Stopping(std::chrono::milliseconds wait);
  std::string LinePath() const;
  // Finds the line and the position in it. Returns the newest backup of the current timeline.
  Result<std::optional<snapshot::Entry>> Locate(const ClusterState& state);
  Status FindPosition(const ClusterState& state, const snapshot::Timelines& timelines,
                      const std::optional<snapshot::Entry>& newest);
  // Stores a fork marker in this line, and returns its revision; nullopt: no fork was found.
  Result<std::optional<std::int64_t>> MarkFork(const ClusterState& state,
                                               const snapshot::Timelines& timelines,
                                               const backup_contract::Timeline& record,
                                               bool is_inherited, std::uint32_t line);
  void MoveTo(ArchivePosition position);
  void BeginLine();

  // Reads changes until the watch must be reopened, or until interrupted.
  Status Follow();
  Status ReadWatch();
  // Returns false if the cluster's history differs from the archive.
  Result<bool> HandleResponse(const etcdserverpb::WatchResponse& response);
  Status BeginRevision(std::int64_t revision);
  // Drops a revision whose changes had only partly arrived when the watch ended.
  void DropUnfinished();
  Status HandleCancel(const etcdserverpb::WatchResponse& response);
  void LearnLease(std::int64_t id);
  bool FetchLeaseTtl(std::int64_t id);
  // Checks the cluster's revision. Returns false if the watch must be reopened.
  Result<bool> CheckCluster();
  void LearnAuthRevision();
  void ReloadKey();

  // The line without any objects.
  ArchiveLine EmptyLine() const;
  Status PutLabel();
  bool NeedsKeyMarker(const KeyRef& key) const;
  // Stores the markers that must exist before the next segment does.
  Status PutMarkers(const ArchiveLine& markers);
  void StoreHeartbeat();
  Status Store();
  // Retries until `put` succeeds or the archiver stops.
  Status Retry(const std::function<Status()>& put);
  void TrackAccessDenial(const Status& answer);
  void Fail(const Error& error);
  void Report();

  FollowedMember member_;
  objectstore::ObjectStore& store_;
  const io::Clock& clock_;
  ArchiveOptions options_;
  const ArchiverHooks hooks_;
  std::string folder_;  // the cluster's folder; empty while it depends on an unknown cluster ID
  std::optional<ArchivePosition> position_;
  bool known_is_stored_ = true;          // whether the store records position_->known_until
  std::unique_ptr<ChangeStream> watch_;  // null: closed
  // The partly received revision, and the position before it; 0: there is none.
  std::int64_t unfinished_ = 0;
  std::int64_t before_unfinished_ = 0;
  SegmentWriter writer_;               // changes that are not stored yet
  RevisionDigest before_writer_;       // of the revision before the first one in writer_
  RevisionDigest reread_;              // of the position's last revision, as the watch repeats it
  ClusterState opened_;                // when the watch was opened
  snapshot::ArchiveTime received_at_;  // when the last response came
  Stall stall_;
  std::set<std::int64_t> leases_;             // leases whose TTL is archived
  std::set<std::int64_t> unanswered_leases_;  // those whose TTL must be queried again
  std::int64_t auth_revision_ = 0;
  ArchiveSurvey survey_;
  Schedule due_;
  std::optional<AccessDenial> denial_;
  ArchiveProgress progress_;
};

// The folder of the cluster's archive, as FolderOf() in manifest.h.
std::string ClusterFolder(const ArchiveOptions& options, const std::string& cluster_id);

}  // namespace quorate::backup::archive
