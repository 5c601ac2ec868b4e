#include "backup/archive/archiver.h"

#include <algorithm>
#include <utility>

#include "backup/archive/cluster_manifests.h"
#include "backup/archive/recorded_fork.h"
#include "backup/archive/reread_revision.h"
#include "backup/legacy/fork_search.h"
#include "backup/snapshot/write_once.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::archive {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds kPauseMin{500};  // backoff after a failure; doubles up to kPauseMax
constexpr milliseconds kPauseMax{30000};
constexpr milliseconds kSliceMax{200};                  // how quickly an interruption is noticed
constexpr std::chrono::seconds kQueryTimeout{2};        // for a lease or the auth revision
constexpr std::chrono::seconds kHeartbeatInterval{30};  // while the cluster is idle
constexpr std::chrono::minutes kAccessDeniedMax{5};
constexpr std::size_t kLeasesMax = 100000;
constexpr int kStallsMax = 3;

std::string Span(std::int64_t first, std::int64_t last) {
  return "revisions " + std::to_string(first) + " to " + std::to_string(last);
}

}  // namespace

Archiver::Archiver(etcdclient::Client& client, objectstore::ObjectStore& store,
                   const io::Clock& clock, ArchiveOptions options, ArchiverHooks hooks)
    : member_(client, clock),
      store_(store),
      clock_(clock),
      options_(std::move(options)),
      hooks_(std::move(hooks)),
      folder_(options_.cluster_uid.empty() ? "" : ClusterFolder(options_, "")),
      survey_(
          store, clock, KeyRefOf(options_.key),
          {options_.keep_for, options_.pool,
           options_.find_key ? MakeKeyCheck(options_.find_key, options_.sealed_only) : KeyCheck(),
           hooks_.log, options_.find_key}) {}

Status Archiver::Run() {
  milliseconds pause = kPauseMin;
  while (!Stopping(milliseconds(0))) {
    const snapshot::ArchiveTime before =
        position_ ? position_->known_until : snapshot::ArchiveTime{};
    const Status followed = Follow();
    watch_.reset();
    DropUnfinished();
    TRY(Store());
    // The cluster may be lost, and this may be the last information about it.
    if (!known_is_stored_) StoreHeartbeat();
    if (followed.ok() || (position_ && position_->known_until != before)) pause = kPauseMin;
    if (followed.ok()) continue;
    Fail(followed.error());
    if (Stopping(pause)) break;
    pause = std::min(pause * 2, kPauseMax);
  }
  return IsLockedOut() ? denial_->fatal : Status();
}

snapshot::ArchiveTime Archiver::Now() const {
  return std::chrono::floor<milliseconds>(clock_.WallNow());
}

bool Archiver::IsLockedOut() const {
  return denial_ && !denial_->fatal.ok();
}

bool Archiver::Stopping(milliseconds wait) {
  if (IsLockedOut()) return true;
  if (!hooks_.interrupted(wait)) return false;
  if (!due_.stop) {
    due_.stop = clock_.Now() + options_.stop_delay;
    due_.store = {};  // the process may be killed before the delay is over
  }
  const bool has_failed = wait.count() > 0;
  return has_failed || clock_.Now() >= *due_.stop;
}

std::string Archiver::LinePath() const {
  return FolderOfLine(folder_, position_->cluster, position_->line);
}

Result<std::optional<snapshot::Entry>> Archiver::Locate(const ClusterState& state) {
  if (position_ && position_->cluster != state.cluster) {
    position_.reset();
    known_is_stored_ = true;
  }
  folder_ = ClusterFolder(options_, ToHex(state.cluster));
  if (!position_) TRY(snapshot::StoreOrigin(store_, options_.origin));
  const snapshot::Timelines timelines =
      TRY(snapshot::RecordTimelines(store_, folder_, options_.timelines));
  const std::string timeline = snapshot::LiveTimeline(timelines, folder_).id;
  std::optional<snapshot::Entry> newest =
      TRY(snapshot::Newest(store_, folder_, ToHex(state.cluster), Now()));
  if (newest && snapshot::TimelineOf(timelines, folder_, newest->manifest.timeline,
                                     snapshot::CreatedAt(*newest)) != timeline) {
    newest.reset();
  }
  if (!position_ || position_->timeline != timeline) TRY(FindPosition(state, timelines, newest));
  return newest;
}

// A new line starts where an earlier folder ends, at the fork of its timeline, or at the newest
// backup. Otherwise it starts now, because a backup may be in progress.
Status Archiver::FindPosition(const ClusterState& state, const snapshot::Timelines& timelines,
                              const std::optional<snapshot::Entry>& newest) {
  const Status described = StoreManifests(store_, folder_, options_.manifests, options_.key, Now());
  if (!described.ok())
    hooks_.log("cannot store the cluster's manifests: " + described.error().message);
  Resumed resumed = TRY(ResumeLine(store_, folder_, timelines, state, options_.find_key));
  snapshot::StoredTimeline timeline = snapshot::LiveTimeline(timelines, folder_);
  const auto given =
      std::ranges::find(options_.timelines, timeline.id, &backup_contract::Timeline::id);
  if (given != options_.timelines.end()) timeline.record = *given;
  std::int64_t start =
      std::max(timeline.record.start_revision, newest ? 0 : timeline.record.branch_revision);
  const EarlierArchive earlier =
      TRY(FindEarlierArchive(store_, folder_, options_.origin, timeline.id, state));
  if (timeline.id != backup_contract::kInitialTimeline && timeline.record.start_revision == 0 &&
      (!newest || !resumed.position)) {
    const std::uint32_t line = resumed.position ? resumed.position->line : resumed.next_line;
    start = TRY(MarkFork(state, timelines, timeline.record, !earlier.folders.empty(), line))
                .value_or(start);
  }
  if (hooks_.on_marker) hooks_.on_marker();
  const auto line_at = [&](std::int64_t revision, snapshot::ArchiveTime at) {
    return NewLine(state.cluster, resumed.next_line, timeline.id, revision, std::min(at, state.at));
  };
  const bool has_base = newest && newest->manifest.revision <= state.revision;
  ArchivePosition position = line_at(state.revision, state.at);
  if (newest && has_base)
    position = line_at(newest->manifest.revision, snapshot::CreatedAt(*newest));
  survey_.SetEarlierFolders(earlier.folders);
  if (resumed.next_line == 1 && earlier.last > 0 && earlier.last <= position.optional_until)
    std::tie(start, timeline.start) = std::pair(earlier.last, earlier.end);
  if (const std::int64_t needed = position.optional_until; start > 0 && start <= needed) {
    position = line_at(start, timeline.start);
    position.optional_until = needed;
  }
  if (resumed.position) position = *resumed.position;
  position.fork_point = snapshot::ForkPointOf(timeline.record);
  MoveTo(position);
  if (resumed.position || has_base) progress_.complete_until = position.known_until;
  if (resumed.last_segment.ok()) return {};
  // The archiver cannot compare the line with the cluster now. A restore does that instead, with
  // the digest in the next segment.
  hooks_.log(resumed.last_segment.error().message +
             "; restoring to a later point needs a new base backup");
  if (resumed.last_segment.error().code != Code::kFailedPrecondition)
    survey_.DiscardUpTo(LinePath(), position.last);
  return {};
}

Result<std::optional<std::int64_t>> Archiver::MarkFork(const ClusterState& state,
                                                       const snapshot::Timelines& timelines,
                                                       const backup_contract::Timeline& record,
                                                       bool is_inherited, std::uint32_t line) {
  // A timeline that began in an earlier folder has its marker there.
  const auto origin = is_inherited ? backup_contract::FolderOrigin() : options_.origin;
  const auto fork =
      TRY(record.fork_revision != 0 && !IsNamedIn(origin.ancestors, "")
              ? LocateFork(store_, folder_, timelines, record, origin, state)
              : SearchFork(store_, folder_, timelines, is_inherited ? "" : record.parent, member_,
                           state, options_.find_key, options_.sealed_only));
  if (!fork) return std::optional<std::int64_t>();
  ArchiveLine stored;
  stored.folder = folder_;
  stored.cluster = state.cluster;
  stored.line = line;
  stored.forks = {*fork};
  TRY(PutMarker(store_, KeyOfFork(stored.path(), *fork)));
  survey_.Add(std::move(stored));
  return std::optional(fork->revision);
}

void Archiver::MoveTo(ArchivePosition position) {
  position_ = std::move(position);
  known_is_stored_ = true;
  // The line must be in the store before anything changes, so that a later start finds it.
  due_.check = {};
  due_.heartbeat = {};
  survey_.Expire();
  survey_.NoteAuthRevision(0);
  progress_.timeline = position_->timeline;
  progress_.revision = position_->last;
  progress_.complete_until.reset();
}

void Archiver::BeginLine() {
  progress_.gap = "the cluster's history differs from the archive, which ends at revision " +
                  std::to_string(position_->last) +
                  ": the cluster was recovered without its last changes; take a new base backup";
  hooks_.log(progress_.gap);
  MoveTo(NewLine(opened_.cluster, position_->next_line, position_->timeline, opened_.revision,
                 opened_.at));
}

Status Archiver::Follow() {
  const ClusterState first = TRY(member_.Choose());
  progress_.cluster_id = ToHex(first.cluster);
  const auto newest = Locate(first);
  if (!newest.ok()) {
    TrackAccessDenial(newest.error());
    return newest.error();
  }
  // Query again: the store may have been slow, and the backup must be older than this state.
  opened_ = TRY(member_.ReadState());
  if (opened_.cluster != position_->cluster) return {};
  progress_.cluster_revision = opened_.revision;
  const std::optional<snapshot::Entry>& backup = *newest;
  const bool backup_is_lost = backup && backup->manifest.revision > opened_.revision &&
                              snapshot::CreatedAt(*backup) > position_->since &&
                              snapshot::CreatedAt(*backup) <= opened_.at;
  if (opened_.revision < position_->last || backup_is_lost) BeginLine();
  // The last revision is read again for comparison. That also ensures that the next one is not the
  // compact revision, whose deletions may be gone.
  reread_ = {};
  watch_ = TRY(ChangeStream::Open(member_.client(), member_.endpoint(), position_->last));
  progress_.problem.clear();
  Report();
  return ReadWatch();
}

Status Archiver::ReadWatch() {
  const milliseconds slice = std::min(kSliceMax, options_.interval);
  while (watch_ != nullptr && !Stopping(milliseconds(0))) {
    const auto response = TRY(watch_->Next(slice));
    const auto received = clock_.Now();
    if (response) {
      received_at_ = Now();
      if (response->canceled()) return HandleCancel(*response);
      const auto& header = response->header();
      if (header.cluster_id() != position_->cluster || header.raft_term() > opened_.term) return {};
      if (!TRY(HandleResponse(*response))) return {};
    }
    const auto now = clock_.Now();
    const bool due = now >= due_.store || writer_.bytes() >= options_.segment_bytes;
    const bool can_store = !writer_.empty() && unfinished_ == 0;
    if (can_store && (due || (!response && member_.PollClosed()))) TRY(Store());
    if (watch_ == nullptr) return {};
    if (now >= due_.check && !TRY(CheckCluster())) return {};
    // The arrival times of the changes that are now queued in the watch are unknown. Reopening the
    // watch marks them as late.
    if (unfinished_ == 0 && clock_.Now() - received > kTimeTolerance) return {};
  }
  return {};
}

Result<bool> Archiver::HandleResponse(const etcdserverpb::WatchResponse& response) {
  std::vector<PastChange>& tail = position_->tail;
  std::size_t compared = 0;  // position in the tail
  const auto finish_reread = [&]() -> Result<bool> {
    if (tail.empty() || reread_.empty()) return true;
    const bool differs = TRY(LacksArchivedChanges(member_, *position_, std::exchange(reread_, {})));
    if (differs) BeginLine();
    return !differs;
  };
  for (const mvccpb::Event& event : response.events()) {
    const std::int64_t revision = event.kv().mod_revision();
    PastChange change{event.type() == mvccpb::Event::DELETE, RecordOf(event)};
    if (revision <= position_->last && revision != unfinished_) {
      if (revision == position_->last) reread_.Add(change.deleted, change.record);
      if (tail.empty()) continue;
      // Some changes may be missing from the response, because compaction removes superseded ones.
      while (compared < tail.size() && tail[compared] != change) ++compared;
      if (compared < tail.size()) continue;
      BeginLine();
      return false;
    }
    if (!TRY(finish_reread())) return false;
    if (revision != unfinished_) TRY(BeginRevision(revision));
    writer_.Add({change.deleted, change.record});
    if (event.kv().lease() != 0) LearnLease(event.kv().lease());
    tail.push_back(std::move(change));
  }
  if (response.fragment()) return true;
  unfinished_ = 0;
  return finish_reread();
}

Status Archiver::BeginRevision(std::int64_t revision) {
  ArchivePosition& position = *position_;
  unfinished_ = 0;  // the revision before this one is complete
  if (revision != position.last + 1 || writer_.bytes() >= options_.segment_bytes) TRY(Store());
  if (writer_.empty()) {
    due_.store = clock_.Now() + options_.interval;
    before_writer_ = reread_;
    if (!reread_.empty()) {
      // Without an answer the cluster may be lost, and the received changes must still be stored.
      const Result<bool> complete = IsAboveCompactRevision(member_, position.last);
      if (!complete.ok() || !*complete) before_writer_.MarkIncomplete();
    }
    for (const PastChange& change : position.tail) {
      before_writer_.Add(change.deleted, change.record);
    }
    if (revision != position.last + 1) before_writer_ = {};
  }
  // A slow store may have delayed the rest of a response, so the current time would be too late.
  writer_.Begin(revision,
                revision <= opened_.revision ? opened_.at : std::max(received_at_, opened_.at));
  unfinished_ = revision;
  before_unfinished_ = position.last;
  position.last = revision;
  position.tail.clear();
  reread_ = {};
  return {};
}

void Archiver::DropUnfinished() {
  if (unfinished_ == 0) return;
  writer_.DropLast();
  position_->last = before_unfinished_;
  position_->tail.clear();
  unfinished_ = 0;
}

// The history up to the compact revision was removed before it was read.
Status Archiver::HandleCancel(const etcdserverpb::WatchResponse& response) {
  const std::int64_t compacted = response.compact_revision();
  if (compacted == 0) {
    return Error{Code::kFailedPrecondition, "the watch was refused: " + response.cancel_reason()};
  }
  position_->tail.clear();
  if (compacted <= position_->last) return {};
  TRY(Store());
  if (compacted > position_->optional_until) {
    progress_.gap = Span(position_->last + 1, compacted) +
                    " were compacted before they were archived; take a new base backup";
    hooks_.log(progress_.gap);
  }
  position_->last = compacted;
  return {};
}

void Archiver::LearnLease(std::int64_t id) {
  if (leases_.size() >= kLeasesMax) {
    leases_.clear();
    unanswered_leases_.clear();
  }
  if (leases_.insert(id).second && !FetchLeaseTtl(id)) unanswered_leases_.insert(id);
}

// Returns false if no member answered. Until one does, the lease is recorded as expired.
bool Archiver::FetchLeaseTtl(std::int64_t id) {
  const auto lease = member_.client().LeaseTimeToLive(LeaseId{id}, false,
                                                      member_.OptionsWithTimeout(kQueryTimeout));
  const bool alive = lease.ok() && lease->ttl() >= 0;
  writer_.AddLease(id, alive ? lease->grantedttl() : 0);
  return lease.ok() || lease.error().code == Code::kPermissionDenied;
}

Result<bool> Archiver::CheckCluster() {
  const ClusterState now = TRY(member_.ReadState());
  progress_.cluster_revision = now.revision;
  due_.check = clock_.Now() + options_.interval;
  if (now.cluster != position_->cluster || now.term > opened_.term ||
      now.revision < position_->last) {
    return false;
  }
  if (writer_.empty() && now.revision == position_->last) {
    position_->known_until = std::max(position_->known_until, now.at);
    known_is_stored_ = false;
    if (clock_.Now() >= due_.heartbeat) {
      ReloadKey();
      LearnAuthRevision();
      StoreHeartbeat();
    }
  }
  // A member may answer reads and yet send no changes.
  const bool stalls = now.revision > position_->last && stall_.at == position_->last;
  stall_.at = position_->last;
  stall_.times = stalls ? stall_.times + 1 : 0;
  if (stall_.times >= kStallsMax) {
    stall_.times = 0;
    member_.NextEndpoint();
    return false;
  }
  Report();
  // A backup may have recorded a timeline that the archiver does not know yet.
  return !survey_.HasTimelineAfter(position_->timeline);
}

void Archiver::LearnAuthRevision() {
  const auto status = member_.client().Call<etcdserverpb::AuthStatusResponse>(
      etcdclient::kAuthStatus, etcdserverpb::AuthStatusRequest(),
      member_.OptionsWithTimeout(kQueryTimeout));
  if (!status.ok()) return;  // without permission, changes of users go unnoticed
  const auto revision = static_cast<std::int64_t>(status->authrevision());
  if (auth_revision_ != 0 && revision != auth_revision_) {
    hooks_.log(
        "users or roles have changed, and the archive does not record them; take a new base "
        "backup");
  }
  auth_revision_ = revision;
  survey_.NoteAuthRevision(status->authrevision());
}

// If the key cannot be read, continuing with the one in memory is better than not archiving.
void Archiver::ReloadKey() {
  if (!options_.key || !options_.reload_key) return;
  auto key = options_.reload_key();
  if (!key.ok() || key->Id() == options_.key->Id()) return;
  const codec::SealKey old = *std::exchange(options_.key, std::move(key).value());
  const bool kept = options_.find_key(old.name, old.Id()).ok();
  hooks_.log("key " + old.name + " was replaced, and its id is now " + options_.key->Id() +
             (kept ? "" : "; earlier backups and segments need the key with the id " + old.Id()));
  survey_.ChangeKey(KeyRefOf(options_.key));
}

ArchiveLine Archiver::EmptyLine() const {
  ArchiveLine line;
  line.folder = folder_;
  line.cluster = position_->cluster;
  line.line = position_->line;
  return line;
}

Status Archiver::PutLabel() {
  if (!position_->is_new) return {};
  TRY(PutMarker(store_, KeyOfLabel(LinePath(), position_->timeline)));
  position_->is_new = false;
  ArchiveLine stored = EmptyLine();
  stored.label = position_->timeline;
  survey_.Add(std::move(stored));
  if (hooks_.on_marker) hooks_.on_marker();
  return {};
}

// The marker also tells readers that a restore can do without the previous segment's key. That is
// not so if this segment follows it directly and has no digest.
bool Archiver::NeedsKeyMarker(const KeyRef& key) const {
  if (!position_->last_key || *position_->last_key == key) return false;
  return !before_writer_.empty() || writer_.first() != position_->last_stored + 1;
}

Status Archiver::PutMarkers(const ArchiveLine& markers) {
  TRY(PutLabel());
  for (const UntimedSpan& span : markers.untimed) {
    TRY(PutMarker(store_, KeyOfUntimed(LinePath(), span)));
  }
  for (const std::int64_t revision : markers.key_changes) {
    TRY(PutMarker(store_, KeyOfKeyChange(LinePath(), revision)));
  }
  return {};
}

// If this fails, the archive merely appears to end at its last segment.
void Archiver::StoreHeartbeat() {
  due_.heartbeat = clock_.Now() + kHeartbeatInterval;
  const Heartbeat heartbeat{position_->last, position_->known_until, position_->since,
                            auth_revision_};
  const Status labelled = PutLabel();
  const auto key = labelled.ok() ? PutHeartbeat(store_, LinePath(), heartbeat)
                                 : Result<std::string>(labelled.error());
  TrackAccessDenial(key.ok() ? Status() : key.error());
  if (!key.ok()) return Fail(key.error());
  known_is_stored_ = true;
  progress_.revision = heartbeat.revision;
  progress_.complete_until = heartbeat.at;
  progress_.problem.clear();
  ArchiveLine stored = EmptyLine();
  stored.heartbeat = heartbeat;
  survey_.Add(std::move(stored));
  if (hooks_.stored) hooks_.stored(*key, heartbeat.at);
}

Status Archiver::Store() {
  if (writer_.empty()) return {};
  while (!unanswered_leases_.empty() && FetchLeaseTtl(*unanswered_leases_.begin())) {
    unanswered_leases_.erase(unanswered_leases_.begin());
  }
  // Without a watch the cluster may be lost, and the segment must not wait for it.
  if (watch_ != nullptr) LearnAuthRevision();
  ReloadKey();
  SegmentHead head{.cluster = position_->cluster,
                   .line = position_->line,
                   .from = position_->known_until,
                   .until = {},
                   .auth_revision = auth_revision_,
                   .timeline = position_->timeline,
                   .previous = before_writer_,
                   .fork_point = position_->fork_point};
  ArchiveLine stored = EmptyLine();
  if (writer_.first() <= opened_.revision) {
    head.late = std::min(opened_.revision, writer_.last());
    // The backlog continues in the next segment, so mark this one as partial.
    if (writer_.last() < opened_.revision) head.until = head.from + milliseconds(1);
    if (writer_.last() < opened_.revision || opened_.at - head.from > kTimeTolerance) {
      stored.untimed.push_back({opened_.revision, head.from, opened_.at});
    }
  }
  const auto encryption_key = std::make_shared<const KeyRef>(KeyRefOf(options_.key));
  if (NeedsKeyMarker(*encryption_key)) stored.key_changes.push_back(writer_.first());
  std::string object = writer_.Finish(head, options_.compression_level);
  const std::string key = KeyOf(folder_, head);
  object = SealSegment(std::move(object), key, options_.key);
  // An interruption ends the wait, but the segment is still stored.
  if (options_.limiter != nullptr) static_cast<void>(options_.limiter->Acquire(object.size()).ok());
  const auto put = [&]() -> Status {
    TRY(PutMarkers(stored));
    return snapshot::PutOnce(store_, key, object);
  };
  TRY(Retry(put));
  writer_.Clear();
  position_->last_key = *encryption_key;
  position_->last_stored = head.last;
  position_->known_until = std::max(position_->known_until, head.until);
  known_is_stored_ = true;
  ++progress_.segments;
  progress_.stored_bytes += object.size();
  progress_.revision = head.last;
  progress_.complete_until = position_->known_until;
  const bool marked = !stored.untimed.empty() || !stored.key_changes.empty();
  if (marked && hooks_.on_marker) hooks_.on_marker();
  if (hooks_.stored) hooks_.stored(key, position_->known_until);
  stored.segments.push_back({std::make_shared<std::string>(LinePath()), head.first, head.last,
                             head.from, head.until, object.size(), encryption_key});
  survey_.Add(std::move(stored));
  Report();
  return {};
}

Status Archiver::Retry(const std::function<Status()>& put) {
  for (milliseconds pause = kPauseMin;; pause = std::min(pause * 2, kPauseMax)) {
    Status stored = put();
    TrackAccessDenial(stored);
    if (stored.ok()) break;
    watch_.reset();  // so that the members buffer nothing for the archiver
    Fail(stored.error());
    if (Stopping(pause)) return stored;
  }
  progress_.problem.clear();
  return {};
}

void Archiver::TrackAccessDenial(const Status& answer) {
  if (answer.ok() || answer.error().code != Code::kPermissionDenied) {
    denial_.reset();
  } else if (!denial_) {
    denial_ = AccessDenial{clock_.Now()};
  } else if (clock_.Now() - denial_->since >= kAccessDeniedMax) {
    denial_->fatal = answer;
  }
}

void Archiver::Fail(const Error& error) {
  ++progress_.failures;
  if (progress_.problem != error.message) hooks_.log(error.message);
  progress_.problem = error.message;
  Report();
}

void Archiver::Report() {
  survey_.Tick(folder_, progress_.needs_base_backup.value_or(false));
  progress_.ranges.reset();
  progress_.needs_base_backup.reset();
  progress_.first_revision = 0;
  if (const std::optional<StoreContents> view = survey_.View()) {
    progress_.ranges = survey_.RangesOf(*view);
    if (position_ && !position_->is_new) {
      const std::int64_t last = writer_.empty() ? position_->last : writer_.first() - 1;
      const LineCoverage reach = survey_.CoverageOf(*view, LinePath(), position_->timeline, last);
      progress_.first_revision = reach.first_revision;
      progress_.needs_base_backup = reach.base == nullptr || !survey_.HasCurrentUsers(*reach.base);
    }
  }
  hooks_.on_progress(progress_);
}

std::string ClusterFolder(const ArchiveOptions& options, const std::string& cluster_id) {
  snapshot::Manifest manifest;
  manifest.name_space = options.name_space;
  manifest.cluster_name = options.cluster_name;
  manifest.cluster_uid = options.cluster_uid;
  manifest.cluster_id = cluster_id;
  return snapshot::FolderOf(manifest);
}

}  // namespace quorate::backup::archive
