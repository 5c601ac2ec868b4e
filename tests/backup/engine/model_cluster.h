// ModelCluster: a client's view of three members, with a record of every state they ever had.
//
// It shares no code with the server, so it is the reference for restores. Each restore, undo and
// recovery starts an Era, and the earlier ones stay on record.
//
// Thread: one.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "backup/contract/contract.h"
#include "backup/snapshot/archive_time.h"
#include "foundation/etcdclient/client.h"
#include "foundation/io/clock.h"
#include "proto/mvcc.pb.h"

namespace quorate::backup {

// The live keys, each with its record: value, revisions and version.
using KeyState = std::map<std::string, std::string>;

struct ModelRevision {
  std::vector<mvccpb::Event> events;
  snapshot::ArchiveTime made;
  snapshot::ArchiveTime sent{};  // when it was last sent to a watcher
};

// Era: the history of one timeline.
struct Era {
  std::string timeline = backup_contract::kInitialTimeline;
  snapshot::ArchiveTime start{};
  std::uint64_t cluster = 0xc0;
  std::map<std::int64_t, ModelRevision> log{{1, {}}};
  std::int64_t compacted = 0;

  std::int64_t revision() const { return log.rbegin()->first; }
  std::int64_t RevisionAt(snapshot::ArchiveTime time) const;
  KeyState StateAt(std::int64_t revision) const;
  std::string Snapshot() const;  // as the Snapshot RPC sends it
};

class ModelCluster final : public etcdclient::Client {
 public:
  static constexpr std::int64_t kBump = 1000;

  explicit ModelCluster(const io::Clock& clock) : clock_(clock) {}

  // One revision; an empty value deletes its key. Returns the cluster's revision.
  std::int64_t Write(const std::map<std::string, std::string>& changes);
  void Compact(std::int64_t revision);
  void Elect() { ++term_; }
  void Stop() { serving_ = false; }

  // Each of these starts a timeline, and the cluster serves again.
  void Recover(std::int64_t survivor_revision);
  // With the location of a `source` backup, the record has the fork, and the cluster starts above
  // every earlier revision. Without it, both are as in release 0.3.
  void Restore(std::size_t era, std::int64_t revision, const std::string& source = "");
  void Undo(std::size_t era);
  // Takes the history of another cluster, up to the end of `era`. Its timelines are only passed on
  // with its volumes. `number` keeps the IDs of later eras apart from those of other clusters.
  void Inherit(const ModelCluster& other, std::size_t era, bool with_volumes, std::size_t number);

  bool serving() const { return serving_; }
  const Era& current() const { return eras_.back(); }
  const std::vector<Era>& eras() const { return eras_; }
  const Era& EraAt(snapshot::ArchiveTime time) const;
  const std::vector<backup_contract::Timeline>& timelines() const { return timelines_; }
  const std::string& watched() const { return watched_; }  // the endpoint of the last watch

  Status Unary(const etcdclient::Method& method, const google::protobuf::MessageLite& request,
               google::protobuf::MessageLite& response,
               const etcdclient::CallOptions& options) override;
  Result<std::unique_ptr<etcdclient::Stream>> Open(const etcdclient::Method& method,
                                                   const etcdclient::CallOptions& options) override;
  std::vector<std::string> endpoints() const override { return endpoints_; }
  void SetEndpoints(std::vector<std::string> all) override { endpoints_ = std::move(all); }

  std::string cut_off;  // this endpoint keeps its clients, but is partitioned from its peers
  std::uint64_t auth_revision = 1;
  bool records_cluster_ids = false;     // as release 0.6 does
  std::int64_t start_revision_min = 0;  // for a restore
  std::function<Status(const std::string& endpoint)> before_snapshot;
  std::function<void()> idle;  // called when a watch has nothing to send

 private:
  class Watch;

  snapshot::ArchiveTime Now() const;
  void Branch(Era era, const char* cause, std::int64_t branch_revision);
  void Fill(etcdserverpb::ResponseHeader& header) const;

  const io::Clock& clock_;
  std::vector<Era> eras_{1};
  std::vector<backup_contract::Timeline> timelines_;
  std::vector<std::string> endpoints_{"a", "b", "c"};
  std::string watched_;
  std::size_t id_offset_ = 0;
  std::uint64_t term_ = 2;
  bool serving_ = true;
  bool has_own_data_ = true;
};

}  // namespace quorate::backup
