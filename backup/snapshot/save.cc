#include "backup/snapshot/save.h"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "backup/codec/pipeline_stage.h"
#include "backup/codec/read_ahead.h"
#include "backup/contract/failure.h"
#include "backup/objectstore/instant.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/closings.h"
#include "backup/snapshot/incomplete_backups.h"
#include "backup/snapshot/inventory_collector.h"
#include "backup/snapshot/origin_records.h"
#include "backup/snapshot/timeline.h"
#include "foundation/base/bytes.h"
#include "foundation/base/closed_alarm.h"
#include "foundation/base/digest.h"
#include "foundation/etcdclient/snapshot.h"
#include "foundation/io/real_clock.h"
#include "foundation/io/real_random.h"

namespace quorate::backup::snapshot {
namespace {

using std::chrono::system_clock;

constexpr std::uint64_t kMemoryBytesWithoutLimit = std::uint64_t{1} << 30U;
// One part of a multipart upload is compressed while the previous one is sent.
constexpr std::uint64_t kUploadBufferBytesMax = std::uint64_t{16} << 20U;

// The higher the rank, the better it is to read from this member.
std::pair<int, std::uint64_t> Rank(const etcdserverpb::StatusResponse& status, bool from_leader) {
  const bool leads = status.leader() == status.header().member_id();
  int rank = 0;
  if (std::all_of(status.errors().begin(), status.errors().end(), IsClosedNotice)) rank += 4;
  if (status.leader() != 0) rank += 2;
  if (leads == from_leader && !status.islearner()) rank += 1;
  return {rank, status.raftappliedindex()};
}

// Two backups may begin in the same second at the same revision, for example those of two schedules
// at midnight. The random end of the name gives each its own folder, so that neither can overwrite
// or delete the other's snapshot.
std::string NameOf(const Manifest& manifest, system_clock::time_point now) {
  std::array<std::byte, 4> own{};
  io::RealRandom().Fill(own);
  return objectstore::FormatCompactInstant(now) + "-" + std::to_string(manifest.revision) + "-" +
         ToHex(AsText(own));
}

void NoteHash(etcdclient::Client& client, const std::string& endpoint, Manifest& manifest) {
  const auto hash = client.HashKv(endpoint, Revision{manifest.revision}, {.one_round = true});
  // The revision may have been compacted meanwhile, or the request may be forbidden, and etcd
  // before 3.6 does not say which revision it hashed. The file's own checksums still protect the
  // backup.
  if (!hash.ok() || hash->hash_revision() != manifest.revision) return;
  const MemberHash noted{hash->hash(), hash->compact_revision()};
  if (std::find(manifest.hashes.begin(), manifest.hashes.end(), noted) == manifest.hashes.end()) {
    manifest.hashes.push_back(noted);
  }
}

// Quorate and etcd answer a count from the key index, without reading a row. nullopt: the member
// refused, for example because the revision has just been compacted.
std::optional<std::int64_t> CountKeys(etcdclient::Client& client, const std::string& endpoint,
                                      std::int64_t revision) {
  etcdserverpb::RangeRequest request;
  request.set_key(std::string(1, '\0'));
  request.set_range_end(std::string(1, '\0'));
  request.set_revision(revision);
  request.set_count_only(true);
  request.set_serializable(true);
  const auto response = client.Range(request, {.endpoint = endpoint, .one_round = true});
  if (!response.ok()) return std::nullopt;
  return response->count();
}

Error IncompleteSnapshot(const Manifest& manifest, const std::string& defect) {
  return {Code::kFailedPrecondition,
          "member " + (manifest.member.empty() ? manifest.member_id : manifest.member) +
              " sent an incomplete snapshot, so nothing was stored: " + defect +
              "; take the backup from another member. If only this one fails, replace it; if all "
              "do, the cluster was restored from an incomplete snapshot: compact its history",
          backup_contract::kReasonClusterFailed};
}

// Reads through the member, which first catches up with the leader, and returns its revision then;
// nullopt: it did not catch up. The member does so before it looks at the rights of the user, so a
// refusal is as good as an answer.
// Source: etcd server/etcdserver/v3_server.go, EtcdServer.Range.
std::optional<std::int64_t> RevisionAfterRead(etcdclient::Client& client,
                                              const std::string& endpoint) {
  const auto read = client.Get("quorate", {.endpoint = endpoint, .one_round = true});
  const bool refused = !read.ok() && (read.error().code == Code::kPermissionDenied ||
                                      read.error().code == Code::kUnauthenticated ||
                                      read.error().code == Code::kInvalidArgument);
  const auto status = client.StatusOf(endpoint, {.one_round = true});
  if (!status.ok() || (!read.ok() && !refused)) return std::nullopt;
  return status->header().revision();
}

Manifest DescribeSource(const Source& source, const SaveOptions& options) {
  Manifest manifest;
  manifest.cluster_id = ToHex(source.status.header().cluster_id());
  manifest.name_space = options.name_space;
  manifest.cluster_name = options.cluster_name;
  manifest.cluster_uid = options.cluster_uid;
  manifest.member = source.name;
  manifest.member_id = ToHex(source.status.header().member_id());
  manifest.server_version = source.status.version();
  manifest.tool = options.tool;
  manifest.without_leader = source.status.leader() == 0;
  manifest.returns_to = options.returns_to;
  manifest.owner = options.owner;
  if (options.key.has_value()) {
    manifest.key = options.key->name;
    manifest.key_id = options.key->Id();
  }
  // The member's present revision. The snapshot is taken later, so it contains at least this
  // revision.
  manifest.revision = source.status.header().revision();
  return manifest;
}

// Records the timelines that the options name, and returns the newest one that is known.
Result<StoredTimeline> CurrentTimeline(objectstore::ObjectStore& store, const std::string& folder,
                                       const SaveOptions& options) {
  std::vector<backup_contract::Timeline> given = options.timelines;
  if (given.empty() && options.recovered_at) {
    given.push_back(
        MakeRecoveryTimeline(std::chrono::floor<std::chrono::seconds>(*options.recovered_at)));
  }
  TRY(StoreOrigin(store, options.origin));
  return LiveTimeline(TRY(RecordTimelines(store, folder, given)), folder);
}

// The newest backup of the cluster's current history; nullopt: there is none, or none can be seen.
Result<std::optional<Entry>> Predecessor(objectstore::ObjectStore& store, const Manifest& manifest,
                                         const StoredTimeline& timeline) {
  auto found = Newest(store, FolderOf(manifest), manifest.cluster_id);
  if (!found.ok() && found.error().code != Code::kPermissionDenied) return found;
  if (!found.ok() || !found->has_value()) return std::optional<Entry>();
  const Entry& newest = **found;
  const bool outdated =
      newest.manifest.timeline != timeline.id && CreatedAt(newest) < timeline.start;
  return outdated ? std::optional<Entry>() : std::move(*found);
}

Result<StoredRevision> FindRevisionToReach(objectstore::ObjectStore& store,
                                           const Manifest& manifest, const StoredTimeline& timeline,
                                           const SaveOptions& options) {
  if (const std::optional<Entry> newest = TRY(Predecessor(store, manifest, timeline)))
    return StoredRevision{newest->location, newest->manifest.revision};
  const backup_contract::FolderOrigin& origin = options.origin;
  if (origin.known() && !IsNamedIn(origin.ancestors, "")) {
    // A member that lags behind the volumes on which the cluster resumed would hide their writes.
    if (origin.kind != backup_contract::kOriginVolumes || origin.ancestors.empty())
      return StoredRevision();
    const backup_contract::FolderPosition& resumed = origin.ancestors.front();
    const auto own = backup_contract::MakePosition({}, timeline.id, manifest.cluster_id, 0);
    if (!resumed.position.known() || resumed.position.spans[0].timeline != own.spans[0].timeline)
      return StoredRevision();
    return StoredRevision{resumed.folder, resumed.position.revision(), /*is_folder=*/true};
  }
  if (!options.find_earlier_revision) return StoredRevision();
  return options.find_earlier_revision(store, manifest);
}

// A member that lags behind, or that began anew, would become the newest backup, and retention
// would delete the good ones. Raises the manifest's revision when the member only had to catch up.
Status CheckRevision(etcdclient::Client& client, const std::string& endpoint,
                     const StoredRevision& newest, Manifest& manifest) {
  if (newest.revision <= manifest.revision) return {};
  if (const auto caught_up = RevisionAfterRead(client, endpoint)) {
    // If the revision is still lower, the cluster went on without its last changes.
    manifest.revision = std::max(manifest.revision, *caught_up);
    return {};
  }
  const std::string& member = manifest.member.empty() ? manifest.member_id : manifest.member;
  return Error{
      Code::kFailedPrecondition,
      "member " + member + " is at revision " + std::to_string(manifest.revision) +
          ", and the newest " + (newest.is_folder ? "state" : "backup") + " of its cluster, " +
          newest.location + ", has revision " + std::to_string(newest.revision) +
          ": the member lags behind, or the cluster has lost data. Try again with all members as "
          "--endpoints; if the cluster was rolled back on purpose, add --allow-lower-revision",
      backup_contract::kReasonClusterFailed};
}

// Passes the snapshot from the member through zstd, encryption and SHA-256 to the store.
Result<offline::Completeness> SendSnapshot(etcdclient::Client& client, const std::string& endpoint,
                                           objectstore::Upload& upload, Manifest& manifest,
                                           const SaveOptions& options, const Watcher& watcher) {
  const std::uint64_t memory = options.memory_limit_bytes.value_or(kMemoryBytesWithoutLimit);
  const auto store = [&](std::string_view bytes) -> Status {
    if (options.limiter != nullptr) TRY(options.limiter->Acquire(bytes.size()));
    return upload.Write(bytes);
  };
  codec::PipelineStage uploading({store}, std::min(memory / 32, kUploadBufferBytesMax));
  Sha256 stored;
  const codec::Sink send = [&](std::string_view bytes) -> Status {
    stored.Update(bytes);
    manifest.stored_bytes += bytes.size();
    return uploading.Write(bytes);
  };
  std::optional<codec::Sealer> sealer;
  if (options.key.has_value()) sealer.emplace(*options.key, kSnapshotName, send);
  codec::Compressor compressor(
      [&](std::string_view bytes) { return sealer ? sealer->Write(bytes) : send(bytes); },
      options.compression_level,
      codec::CompressionWorkersFor(options.compression_level, options.cpus, memory / 4));
  codec::ReadAhead ahead([&](std::string_view bytes) { return compressor.Write(bytes); });
  std::uint64_t done = 0;
  InventoryCollector questions(client, endpoint);
  questions.CollectBefore();
  offline::StreamCompleteness completeness(manifest.content());
  const auto receive = [&](std::string_view chunk, std::uint64_t remaining) -> Status {
    if (options.interrupted && options.interrupted()) {
      return Error{Code::kCancelled, "interrupted: nothing was stored"};
    }
    questions.CollectAfter();
    if (Status read = completeness.Write(chunk); !read.ok()) return read;
    done += chunk.size();
    watcher(done, done + remaining);
    return failure::Attribute(ahead.Write(chunk), failure::StoreReason);
  };
  const auto summary = TRY(failure::Attribute(etcdclient::FetchSnapshot(client, endpoint, receive),
                                              failure::ClusterReason));
  offline::Completeness checked = completeness.Finish();
  if (checked.defect) return IncompleteSnapshot(manifest, *checked.defect);
  if (checked.last_revision > manifest.revision) manifest.last_revision = checked.last_revision;
  if (options.is_final && manifest.last() != manifest.revision) {
    return Error{Code::kCancelled, "the cluster was reopened before its final backup was taken"};
  }
  TRY(ahead.Finish());
  TRY(compressor.Finish());
  if (sealer.has_value()) TRY(sealer->Finish());
  TRY(uploading.Finish());
  manifest.inventory = questions.known();
  manifest.size_bytes = summary.bytes;
  manifest.storage_version = summary.version;
  manifest.database_sha256 = ToHex(summary.sha256);
  manifest.sha256 = ToHex(stored.Finish());
  return checked;
}

// The object in the store must be as long as what was sent.
Status CheckSize(objectstore::ObjectStore& store, const std::string& object, std::uint64_t sent) {
  const auto stored = store.Head(object);
  if (!stored.ok() && stored.error().code == Code::kPermissionDenied) return {};
  if (!stored.ok()) return Annotate(stored.error(), "read back what was stored");
  if (stored->size == sent) return {};
  return Error{Code::kDataLoss, store.AddressOf(object) + " has " + std::to_string(stored->size) +
                                    " bytes after " + std::to_string(sent) + " were stored"};
}

Status CheckBeforeClosing(objectstore::ObjectStore& store, const std::string& folder,
                          const SaveOptions& options) {
  if (!options.handover.empty()) {
    const auto records = TRY(HandoverRecords::Open(store, FolderAbove(folder), options.handover));
    TRY(records.CheckUnused());
    TRY(records.CheckAccess());
  }
  TRY(ProbeWrite(store, folder));
  if (!options.interrupted || !options.interrupted()) return {};
  return Error{Code::kCancelled, "interrupted: nothing was stored",
               backup_contract::kReasonClusterFailed};
}

// Returns the closed revision. The member answers once it has applied the alarm, and so every
// write.
Result<std::int64_t> CloseThrough(etcdclient::Client& client, const std::string& endpoint) {
  etcdserverpb::AlarmRequest request;
  request.set_action(etcdserverpb::AlarmRequest::ACTIVATE);
  request.set_memberid(kClosedAlarmMember);
  request.set_alarm(etcdserverpb::CORRUPT);
  const auto response =
      client.Call<etcdserverpb::AlarmResponse>(etcdclient::kAlarm, request, {.endpoint = endpoint});
  if (response.ok()) return response->header().revision();
  return failure::Attribute(Annotate(response.error(), "close the cluster to writes"),
                            failure::ClusterReason);
}

Result<Saved> SaveFrom(etcdclient::Client& client, const Source& source,
                       objectstore::ObjectStore& store, const SaveOptions& options,
                       const std::function<system_clock::time_point()>& read_clock,
                       const Watcher& watcher) {
  Saved saved;
  Manifest& manifest = saved.manifest;
  manifest = DescribeSource(source, options);
  const StoredTimeline timeline = TRY(CurrentTimeline(store, FolderOf(manifest), options));
  manifest.timeline = timeline.id;
  if (!options.allow_lower_revision) {
    const StoredRevision newest = TRY(FindRevisionToReach(store, manifest, timeline, options));
    TRY(CheckRevision(client, source.endpoint, newest, manifest));
  }
  if (options.is_final) {
    TRY(CheckBeforeClosing(store, FolderOf(manifest), options));
    manifest.revision = TRY(CloseThrough(client, source.endpoint));
  }
  // A return to a time takes a backup that was made before. So this must not be before the
  // revision, although the members or the store may have taken long to answer.
  const system_clock::time_point now = read_clock();
  manifest.created = objectstore::FormatInstant(now);
  manifest.key_count = CountKeys(client, source.endpoint, manifest.revision);
  NoteHash(client, source.endpoint, manifest);
  saved.location = FolderOf(manifest) + "/" + NameOf(manifest, now);
  const std::string object = saved.location + "/" + std::string(kSnapshotName);
  const std::string description = saved.location + "/" + std::string(kManifestName);

  auto upload = TRY(store.BeginUpload(object));
  auto sent = SendSnapshot(client, source.endpoint, *upload, manifest, options, watcher);
  if (!sent.ok()) {
    Error error = std::move(sent).error();
    // The store did not fail.
    if (error.code == Code::kCancelled) error.reason = backup_contract::kReasonClusterFailed;
    return error;
  }
  // A hash makes the member read all its data. A verification uses only the one for the snapshot's
  // compact revision, so a second one is needed only if a compaction may have come in between.
  if (manifest.hashes.empty() || manifest.hashes.front().compact_revision != sent->compact_revision)
    NoteHash(client, source.endpoint, manifest);
  Status written = upload->Finish();
  if (written.ok()) written = CheckSize(store, object, manifest.stored_bytes);
  const bool manifest_sent = written.ok();
  if (manifest_sent) {
    written = PutManifest(store, description,
                          options.key ? SealManifest(manifest, *options.key) : ToJson(manifest));
  }
  if (!written.ok()) {
    upload.reset();  // discards an unfinished upload
    // The store may have finished a request in spite of the error. If the manifest may remain, so
    // must the snapshot, or the store would hold a damaged backup.
    if (!manifest_sent || store.Delete(description).ok())
      static_cast<void>(store.Delete(object).ok());
    return written.error();
  }
  // An earlier run may have been killed. This one has succeeded, whatever comes of the tidying.
  static_cast<void>(DeleteIncompleteBackups(store, FolderOf(manifest), now).ok());
  return saved;
}

bool IsFaultOfMember(const Error& error) {
  return error.code != Code::kCancelled &&
         (error.reason == backup_contract::kReasonClusterUnreachable ||
          error.reason == backup_contract::kReasonClusterFailed ||
          error.reason == backup_contract::kReasonSnapshotInterrupted);
}

}  // namespace

Result<Saved> Save(etcdclient::Client& client, objectstore::ObjectStore& store,
                   const SaveOptions& options, system_clock::time_point now,
                   const Watcher& watcher) {
  const io::RealClock clock;
  const auto read_clock = [&, begin = clock.Now()] {
    return now + std::chrono::duration_cast<system_clock::duration>(clock.Now() - begin);
  };
  Source source = TRY(ChooseSource(client, options.from_leader));
  std::map<std::string, Error> failed;
  while (true) {
    auto saved = SaveFrom(client, source, store, options, read_clock, watcher);
    if (saved.ok()) saved->failed = failed;
    if (saved.ok() || !IsFaultOfMember(saved.error())) return saved;
    failed.emplace(source.endpoint, saved.error());
    auto next = ChooseSource(client, options.from_leader, failed);
    // A member that is cut off from the others would give old data a new date.
    if (!next.ok() || (next->status.leader() == 0 && source.status.leader() != 0)) return saved;
    source = *std::move(next);
  }
}

bool IsClosedNotice(const std::string& error) {
  return error.find("alarm:" + std::string(kClosedAlarmName)) != std::string::npos;
}

Result<Source> ChooseSource(etcdclient::Client& client, bool from_leader,
                            const std::map<std::string, Error>& failed) {
  std::optional<Source> best;
  std::optional<Error> last;
  for (const auto& endpoint : client.endpoints()) {
    if (failed.contains(endpoint)) continue;
    auto status = client.StatusOf(endpoint, {.one_round = true});
    if (!status.ok()) {
      last = status.error();
      continue;
    }
    if (!best || Rank(*status, from_leader) > Rank(best->status, from_leader)) {
      best = Source{endpoint, "", std::move(status).value()};
    }
  }
  if (!best)
    return failure::Attribute(last.value_or(Error{Code::kInvalidArgument, "no endpoint was given"}),
                              failure::ClusterReason);
  const auto members = client.MemberList(false, {.endpoint = best->endpoint});
  if (members.ok()) {
    for (const auto& member : members->members()) {
      if (member.id() == best->status.header().member_id()) best->name = member.name();
    }
  }
  return std::move(*best);
}

}  // namespace quorate::backup::snapshot
