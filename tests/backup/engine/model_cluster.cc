#include "tests/backup/engine/model_cluster.h"

#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "foundation/base/etcd_errors.h"
#include "server/bolt/writer.h"
#include "server/mvcc/revision_id.h"
#include "tests/backup/engine/fake_member.h"
#include "tests/sim/disk.h"

namespace quorate::backup {
namespace {

using google::protobuf::MessageLite;

std::string StoredRecord(const mvccpb::Event& event) {
  if (event.type() == mvccpb::Event::PUT) return event.kv().SerializeAsString();
  mvccpb::KeyValue deletion;
  deletion.set_key(event.kv().key());
  return deletion.SerializeAsString();
}

// Up to the compact revision, only the puts that were live then are left.
bool IsCompactedAway(const mvccpb::Event& event, std::int64_t compacted, const KeyState& live) {
  if (event.kv().mod_revision() > compacted) return false;
  const auto found = live.find(event.kv().key());
  return found == live.end() || found->second != StoredRecord(event);
}

}  // namespace

std::int64_t Era::RevisionAt(snapshot::ArchiveTime time) const {
  std::int64_t at = 1;
  for (const auto& [number, revision] : log) {
    if (revision.made <= time) at = number;
  }
  return at;
}

KeyState Era::StateAt(std::int64_t revision) const {
  KeyState state;
  for (auto at = log.begin(); at != log.end() && at->first <= revision; ++at) {
    for (const mvccpb::Event& event : at->second.events) {
      state.erase(event.kv().key());
      if (event.type() == mvccpb::Event::PUT) state[event.kv().key()] = StoredRecord(event);
    }
  }
  return state;
}

std::string Era::Snapshot() const {
  const KeyState live = StateAt(compacted);
  const auto fill = [&](server::bolt::Writer& writer) -> Status {
    TRY(writer.BeginBucket("auth"));
    TRY(writer.Put("authRevision", std::string("\0\0\0\0\0\0\0\1", 8)));
    TRY(writer.BeginBucket("key"));
    for (const auto& [number, revision] : log) {
      std::int64_t sub = 0;
      for (const mvccpb::Event& event : revision.events) {
        const server::mvcc::RowName name({Revision{number}, sub++},
                                         event.type() == mvccpb::Event::DELETE);
        if (IsCompactedAway(event, compacted, live)) continue;
        TRY(writer.Put(name.text(), StoredRecord(event)));
      }
    }
    TRY(writer.BeginBucket("meta"));
    if (compacted == 0) return {};
    const server::mvcc::RowName name({Revision{compacted}, 0}, false);
    TRY(writer.Put("finishedCompactRev", name.text()));
    return writer.Put("scheduledCompactRev", name.text());
  };
  sim::Disk disk(1);
  server::bolt::WriteFile(disk, "db", fill).value();
  const std::string database = io::ReadFile(disk, "db").value();
  return database + Sha256::Of(database);
}

class ModelCluster::Watch final : public etcdclient::Stream {
 public:
  Watch(ModelCluster& cluster, std::string endpoint)
      : cluster_(cluster), endpoint_(std::move(endpoint)), era_(cluster.eras_.size()) {}

  Status Write(const MessageLite& message) override {
    const auto& request = dynamic_cast<const etcdserverpb::WatchRequest&>(message);
    next_ = request.create_request().start_revision();
    return {};
  }
  Status CloseWrites() override { return {}; }
  void Cancel() override {}

  Result<Read> Next(MessageLite& message, std::optional<std::chrono::milliseconds>) override {
    if (!cluster_.serving_ || era_ != cluster_.eras_.size()) {
      return Error{Code::kUnavailable, "connection reset"};
    }
    Era& era = cluster_.eras_.back();
    if (endpoint_ == cluster_.cut_off || next_ > era.revision()) {
      cluster_.idle();
      return Read::kTimeout;
    }
    auto& response = dynamic_cast<etcdserverpb::WatchResponse&>(message);
    cluster_.Fill(*response.mutable_header());
    if (next_ < era.compacted) {
      response.set_canceled(true);
      response.set_compact_revision(era.compacted);
      return Read::kMessage;
    }
    auto at = era.log.lower_bound(next_);
    for (int left = 3; left > 0 && at != era.log.end(); --left, ++at) {
      at->second.sent = cluster_.Now();
      next_ = at->first + 1;
      for (const mvccpb::Event& event : at->second.events) {
        const bool gone = at->first == era.compacted && event.type() == mvccpb::Event::DELETE;
        if (!gone) *response.add_events() = event;
      }
    }
    return Read::kMessage;
  }

 private:
  ModelCluster& cluster_;
  const std::string endpoint_;
  const std::size_t era_;
  std::int64_t next_ = 0;
};

std::int64_t ModelCluster::Write(const std::map<std::string, std::string>& changes) {
  Era& era = eras_.back();
  const std::int64_t number = era.revision() + 1;
  const KeyState state = era.StateAt(number);
  ModelRevision revision{{}, Now()};
  for (const auto& [key, value] : changes) {
    const auto before = state.find(key);
    if (value.empty() && before == state.end()) continue;
    mvccpb::Event& event = revision.events.emplace_back();
    mvccpb::KeyValue& kv = *event.mutable_kv();
    if (value.empty()) {
      event.set_type(mvccpb::Event::DELETE);
    } else {
      kv.set_create_revision(number);
      if (before != state.end()) kv.ParseFromString(before->second);
      kv.set_version(kv.version() + 1);
      kv.set_value(value);
    }
    kv.set_key(key);
    kv.set_mod_revision(number);
  }
  if (!revision.events.empty()) era.log[number] = std::move(revision);
  return era.revision();
}

void ModelCluster::Compact(std::int64_t revision) {
  eras_.back().compacted = std::max(eras_.back().compacted, revision);
}

void ModelCluster::Recover(std::int64_t survivor_revision) {
  Era era = current();
  era.log.erase(era.log.upper_bound(std::max(survivor_revision, era.compacted)), era.log.end());
  Branch(std::move(era), backup_contract::kCauseQuorumRecovery, 0);
}

void ModelCluster::Restore(std::size_t era, std::int64_t revision, const std::string& source) {
  Era restored = eras_.at(era);
  restored.log.erase(restored.log.upper_bound(revision), restored.log.end());
  const std::int64_t branch = restored.revision();
  restored.compacted = std::max(branch + kBump, start_revision_min);
  for (const Era& earlier : eras_) {
    if (!source.empty())
      restored.compacted = std::max(restored.compacted, earlier.revision() + 100 * kBump);
  }
  restored.log[restored.compacted] = {{}, Now() - std::chrono::seconds(1)};  // the start of the era
  restored.cluster = 0xc0 + id_offset_ + eras_.size();
  Branch(std::move(restored), backup_contract::kCauseRestore, branch);
  if (source.empty()) return;
  timelines_.back().source = source;
  timelines_.back().source_timeline = eras_.at(era).timeline;
  if (records_cluster_ids) timelines_.back().source_cluster = ToHex(eras_.at(era).cluster);
  timelines_.back().start_revision = current().revision();
}

void ModelCluster::Undo(std::size_t era) {
  Branch(eras_.at(era), "Undo", 0);
}

void ModelCluster::Inherit(const ModelCluster& other, std::size_t era, bool with_volumes,
                           std::size_t number) {
  eras_ = other.eras_;
  eras_.resize(era + 1);
  id_offset_ = 100 * number;
  has_own_data_ = with_volumes;
  if (!with_volumes) return;
  timelines_ = other.timelines_;
  timelines_.resize(timelines_.size() - (other.eras_.size() - eras_.size()));
}

// The start is a second early, because the members take some time until they serve.
void ModelCluster::Branch(Era era, const char* cause, std::int64_t branch_revision) {
  era.timeline = "t" + std::to_string(id_offset_ + eras_.size());
  era.start = Now() - std::chrono::seconds(1);
  timelines_.push_back(
      {era.timeline, current().timeline, cause, snapshot::ToText(era.start), branch_revision});
  if (!std::exchange(has_own_data_, true)) {
    timelines_.back().parent = backup_contract::kInitialTimeline;
  } else if (records_cluster_ids) {
    timelines_.back().parent_cluster = ToHex(current().cluster);
  }
  eras_.push_back(std::move(era));
  cut_off.clear();
  serving_ = true;
  ++term_;
}

const Era& ModelCluster::EraAt(snapshot::ArchiveTime time) const {
  return *std::find_if(eras_.rbegin(), eras_.rend(),
                       [&](const Era& era) { return era.start <= time; });
}

// Like the real client, a call without an endpoint stays with the first one.
Status ModelCluster::Unary(const etcdclient::Method& method, const MessageLite& request,
                           MessageLite& response, const etcdclient::CallOptions& options) {
  if (!serving_) return Error{Code::kUnavailable, "connection refused"};
  if ((options.endpoint.empty() ? endpoints_.front() : options.endpoint) == cut_off) {
    return Error{Code::kDeadlineExceeded, "context deadline exceeded"};
  }
  const std::string_view path = method.path;
  if (path == etcdclient::kRange.path) {
    const auto& asked = dynamic_cast<const etcdserverpb::RangeRequest&>(request);
    auto& range = dynamic_cast<etcdserverpb::RangeResponse&>(response);
    if (asked.revision() > 0 && asked.revision() < current().compacted)
      return Error{Code::kOutOfRange, std::string(errors::kCompacted)};
    Fill(*range.mutable_header());
    if (asked.count_only()) range.set_count(std::ssize(current().StateAt(asked.revision())));
  } else if (path == etcdclient::kStatus.path) {
    Fill(*dynamic_cast<etcdserverpb::StatusResponse&>(response).mutable_header());
  } else if (path == etcdclient::kAuthStatus.path) {
    dynamic_cast<etcdserverpb::AuthStatusResponse&>(response).set_authrevision(auth_revision);
  } else if (path != etcdclient::kUserList.path && path != etcdclient::kRoleList.path) {
    return Error{Code::kUnimplemented, "not modelled"};
  }
  return {};
}

Result<std::unique_ptr<etcdclient::Stream>> ModelCluster::Open(
    const etcdclient::Method& method, const etcdclient::CallOptions& options) {
  if (std::string_view(method.path) != etcdclient::kWatch.path) {
    if (before_snapshot) TRY(before_snapshot(options.endpoint));
    return std::unique_ptr<etcdclient::Stream>(
        std::make_unique<SnapshotStream>(current().Snapshot()));
  }
  watched_ = options.endpoint.empty() ? endpoints_.front() : options.endpoint;
  return std::unique_ptr<etcdclient::Stream>(std::make_unique<Watch>(*this, watched_));
}

snapshot::ArchiveTime ModelCluster::Now() const {
  return std::chrono::floor<std::chrono::milliseconds>(clock_.WallNow());
}

void ModelCluster::Fill(etcdserverpb::ResponseHeader& header) const {
  header.set_cluster_id(current().cluster);
  header.set_raft_term(term_);
  header.set_revision(current().revision());
}

}  // namespace quorate::backup
