// Archiver: follows a cluster's changes and stores them as segments, so that a restore reaches any
// revision or second between two full backups.
//
// It watches the whole key space from the revision after the last archived one, and stores a
// segment after each interval in which something changed, or earlier when the segment is full. What
// is in the store is what counts: a new Archiver goes on from there, and two at once store the same
// changes twice and harm nothing.
//
// It never holds more than one segment and one revision. While the store fails, it closes the
// watch, so the members keep nothing for it, and tries again. If the cluster compacts its
// history meanwhile, there is a gap: the archive goes on behind it, and needs a new full backup
// from there.
//
// A new timeline gets a new line (archive_catalog.h). A recovery that nobody has announced is found
// whenever the watch is opened: the cluster is behind the archive or its newest backup, or the last
// archived revision has other changes now. Then a new line begins too.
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
  // The cluster, as in SaveOptions: the archive stands beside its backups.
  std::string name_space{};
  std::string cluster_name{};
  std::string cluster_uid{};
  std::chrono::milliseconds interval{10000};  // the longest that a change waits
  std::size_t segment_bytes = 16UL << 20U;    // before compression
  // How long every moment stays reachable, as for ExpiredSegments. 0: as long as an old backup is
  // kept.
  std::chrono::milliseconds keep_for{0};
  std::optional<codec::SealKey> key{};  // nullopt: segments are not encrypted
  FindKey find_key{};                   // for the segments that are there already
  int compression_level = codec::kCompressionLevel;
  codec::RateLimiter* limiter = nullptr;  // borrowed; null: segments are sent as fast as possible
  std::vector<backup_contract::Timeline> timelines{};  // as in SaveOptions
  // Reads `key` again, which may have been replaced under its name. Empty: it never changes.
  std::function<Result<codec::SealKey>()> reload_key{};
  StorePool* pool = nullptr;  // borrowed; as in SurveyOptions
};

struct ArchiveProgress {
  std::string cluster_id{};           // hexadecimal; empty until a member has answered
  std::int64_t revision = 0;          // archived up to here
  std::int64_t cluster_revision = 0;  // as last heard
  std::int64_t first_revision = 0;    // from here on there is no gap; 0: not known, or nothing
  // Every change up to this time is in the store, and the store shows that it is. While nothing
  // changes, this moves on every half a minute.
  std::optional<snapshot::ArchiveTime> complete_until{};
  std::string gap{};           // the last gap, and what to do about it; empty: there is none
  std::string problem{};       // why the archive does not go on now; empty: it does
  std::uint64_t segments = 0;  // stored by this Archiver, as the next ones
  std::uint64_t stored_bytes = 0;
  std::uint64_t failures = 0;  // of the cluster or the store
  std::string timeline{};      // empty until a member has answered
  // These are absent until the store has been listed.
  std::optional<bool> needs_base_backup{};  // no backup leads to the end of the archive
  std::optional<std::vector<RecoveryRange>> ranges{};
};

struct ArchiverHooks {
  // Waits up to this time. True: the archiver stores what it has and ends.
  std::function<bool(std::chrono::milliseconds)> interrupted;
  std::function<void(const ArchiveProgress&)> on_progress;  // after every change of it
  std::function<void(const std::string&)> log;              // a sentence for the log
  // The store has this object now, and with it every change up to `until`. Empty: nobody asks.
  std::function<void(const std::string& key, snapshot::ArchiveTime until)> stored{};
  std::function<void()> on_marker{};  // the store has a new timeline or marker
};

class Archiver {
 public:
  Archiver(etcdclient::Client& client, objectstore::ObjectStore& store, const io::Clock& clock,
           ArchiveOptions options, ArchiverHooks hooks);

  // Returns when interrupted. Errors: the last segment could not be stored; the store has refused
  // the credentials for five minutes, so that only a restart with new ones can help.
  Status Run();

 private:
  // Stall: whether the watch is silent although the cluster has newer revisions.
  struct Stall {
    std::int64_t at = 0;  // the last revision at the previous Confirm
    int times = 0;        // how often it was the same, although more came
  };

  // Schedule: when the next of these is due.
  struct Schedule {
    io::Clock::Instant store;
    io::Clock::Instant confirm;
    io::Clock::Instant heartbeat;
  };

  // Refusal: the store has refused every write since this time.
  struct AccessDenial {
    io::Clock::Instant since;
    Status fatal{};  // the refusal that came too long after the first
  };

  snapshot::ArchiveTime Now() const;
  bool IsLockedOut() const;
  // Waits up to this time. True: the archiver ends.
  bool Stopping(std::chrono::milliseconds wait) const;
  std::string LinePath() const;
  // Finds the line and the position in it. Returns the newest backup of the current timeline.
  Result<std::optional<snapshot::Entry>> Locate(const ClusterState& state);
  Status FindPosition(const ClusterState& state, const snapshot::Timelines& timelines,
                      const std::optional<snapshot::Entry>& newest);
  void MoveTo(ArchivePosition position);
  void BeginLine();

  // Reads changes until the watch must be opened anew, or until interrupted.
  Status Follow();
  Status ReadWatch();
  // False: the cluster has another history than the archive.
  Result<bool> Take(const etcdserverpb::WatchResponse& response);
  Status BeginRevision(std::int64_t revision);
  // Forgets a revision of which not all changes have come before the watch ended.
  void DropUnfinished();
  Status TakeEnd(const etcdserverpb::WatchResponse& response);
  void LearnLease(std::int64_t id);
  bool FetchLeaseTtl(std::int64_t id);
  // Asks how far the cluster is. False: the watch must be opened anew.
  Result<bool> Confirm();
  void LearnAuthRevision();
  void ReloadKey();

  // The line without any objects.
  ArchiveLine EmptyLine() const;
  Status PutLabel();
  void StoreHeartbeat();
  Status Store();
  // Tries until `put` succeeds, or until the archiver ends.
  Status Retry(const std::function<Status()>& put);
  void NoteStoreAnswer(const Status& answer);
  void Fail(const Error& error);
  void Report();

  FollowedMember member_;
  objectstore::ObjectStore& store_;
  const io::Clock& clock_;
  ArchiveOptions options_;
  const ArchiverHooks hooks_;
  std::string folder_;  // the cluster's; empty: it depends on the cluster's id, which is not known
  std::optional<ArchivePosition> position_;
  bool known_is_stored_ = true;          // whether the store shows position_->known_until
  std::unique_ptr<ChangeStream> watch_;  // null: closed
  // The revision whose changes are coming, and the position before it; 0: none is incomplete.
  std::int64_t unfinished_ = 0;
  std::int64_t before_unfinished_ = 0;
  SegmentWriter writer_;            // changes that are not stored yet
  ClusterState opened_;             // when the watch was opened
  snapshot::ArchiveTime heard_at_;  // when the last response came
  Stall stall_;
  std::set<std::int64_t> leases_;             // whose TTL is archived
  std::set<std::int64_t> unanswered_leases_;  // some of them, whose TTL is to be asked for again
  std::int64_t auth_revision_ = 0;
  ArchiveSurvey survey_;
  Schedule due_;
  std::optional<AccessDenial> denial_;
  ArchiveProgress progress_;
};

// The folder of the cluster's archive, as FolderOf() in manifest.h.
std::string ClusterFolder(const ArchiveOptions& options, const std::string& cluster_id);

}  // namespace quorate::backup::archive
