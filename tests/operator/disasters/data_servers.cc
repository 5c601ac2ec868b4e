#include "tests/operator/disasters/data_servers.h"

#include <algorithm>
#include <utility>

#include "backup/offline/hash_kv.h"
#include "backup/offline/history_rows.h"
#include "foundation/base/closed_alarm.h"
#include "server/bolt/reader.h"
#include "tests/backup/engine/fake_member.h"

namespace quorate::op::disasters {

using google::protobuf::MessageLite;

Result<Database> Database::Load(io::Disk& disk, const std::string& path) {
  Database database;
  const auto add = [&](const backup::offline::LaterRow& row) -> Result<bool> {
    std::vector<mvccpb::Event>& events = database.history.log[row.revision].events;
    if (backup::offline::KeyOfRecord(row.record).empty()) return true;  // a revision bump
    mvccpb::Event& event = events.emplace_back();
    event.mutable_kv()->ParseFromString(std::string(row.record));
    if (row.deleted) event.set_type(mvccpb::Event::DELETE);
    return true;
  };
  const auto reader = TRY(server::bolt::Reader::Open(disk, path));
  TRY(backup::offline::ForEachChange(*reader, add));
  const auto hash = TRY(backup::offline::HashKvOfFile(disk, path, Revision{0}));
  database.history.compacted = hash.compact_revision;
  database.restored_hash = hash.hash;
  return database;
}

std::shared_ptr<Database> Database::Copy() const {
  auto copy = std::make_shared<Database>();
  copy->history = history;
  copy->accounts = accounts.Copy();
  copy->is_closed = is_closed;
  return copy;
}

void Database::Write(const KeyValues& changes) {
  const std::int64_t revision = history.revision() + 1;
  const backup::KeyState records = history.StateAt(revision);
  for (const auto& [key, value] : changes) {
    mvccpb::Event& event = history.log[revision].events.emplace_back();
    mvccpb::KeyValue& record = *event.mutable_kv();
    if (value.empty()) {
      event.set_type(mvccpb::Event::DELETE);
    } else {
      record.set_create_revision(revision);
      if (records.contains(key)) record.ParseFromString(records.at(key));
      record.set_version(record.version() + 1);
      record.set_value(value);
    }
    record.set_key(key);
    record.set_mod_revision(revision);
  }
}

KeyValues Database::State() const {
  KeyValues state = history.StateAt(history.revision());
  for (auto& [key, record] : state) record = std::string(backup::offline::ValueOfRecord(record));
  return state;
}

std::string VolumeIdOf(const kube::Json& claim) {
  return kube::Text(claim, "/spec/volumeName").substr(std::string_view("pv-").size());
}

class DataServers::Watch final : public etcdclient::Stream {
 public:
  using ReadHeader = std::function<Result<etcdserverpb::ResponseHeader>()>;
  Watch(DataServers& servers, ReadHeader read_header)
      : servers_(servers), read_header_(std::move(read_header)), database_(servers.running()) {}

  Status Write(const MessageLite& message) override {
    next_ =
        dynamic_cast<const etcdserverpb::WatchRequest&>(message).create_request().start_revision();
    return {};
  }
  Status CloseWrites() override { return {}; }
  void Cancel() override {}

  Result<Read> Next(MessageLite& message,
                    std::optional<std::chrono::milliseconds> /*timeout*/) override {
    const backup::Era& history = database_->history;
    if (next_ > history.revision()) servers_.wait_for_changes();
    if (servers_.running() != database_) return Error{Code::kUnavailable, "connection reset"};
    auto& response = dynamic_cast<etcdserverpb::WatchResponse&>(message);
    *response.mutable_header() = TRY(read_header_());
    if (next_ < history.compacted) {
      response.set_canceled(true);
      response.set_compact_revision(history.compacted);
      return Read::kMessage;
    }
    for (auto at = history.log.lower_bound(next_); at != history.log.end(); ++at) {
      for (const mvccpb::Event& event : at->second.events) *response.add_events() = event;
      next_ = at->first + 1;
    }
    return response.events().empty() ? Read::kTimeout : Read::kMessage;
  }

 private:
  DataServers& servers_;
  const ReadHeader read_header_;
  const std::shared_ptr<Database> database_;
  std::int64_t next_ = 0;
};

class DataServers::Client final : public etcdclient::Client {
 public:
  Client(DataServers& servers, std::unique_ptr<etcdclient::Client> world, std::string user)
      : servers_(servers), world_(std::move(world)), user_(std::move(user)) {}

  Status Unary(const etcdclient::Method& method, const MessageLite& request, MessageLite& response,
               const etcdclient::CallOptions& options) override {
    const std::shared_ptr<Database> database = servers_.running();
    if (std::string_view(method.path).starts_with("/etcdserverpb.Auth/")) {
      TRY(ReadHeader(options));
      if (user_ != kBackupPod) return database->accounts.Serve(user_, method, request, response);
      // A verification compares the answers with the snapshot, which has no accounts.
      if (auto* status = dynamic_cast<etcdserverpb::AuthStatusResponse*>(&response))
        status->set_authrevision(1);
      return {};
    }
    if (database && user_ != kBackupPod) TRY(database->accounts.CheckRoot(user_));
    if (auto* range = dynamic_cast<etcdserverpb::RangeResponse*>(&response)) {
      *range->mutable_header() = TRY(ReadHeader(options));
      const auto revision = dynamic_cast<const etcdserverpb::RangeRequest&>(request).revision();
      range->set_count(std::ssize(database->history.StateAt(revision)));
      return {};
    }
    const auto* alarm = dynamic_cast<const etcdserverpb::AlarmRequest*>(&request);
    if (alarm != nullptr && alarm->memberid() == kClosedAlarmMember) {
      *dynamic_cast<etcdserverpb::AlarmResponse&>(response).mutable_header() =
          TRY(ReadHeader(options));
      database->is_closed = alarm->action() == etcdserverpb::AlarmRequest::ACTIVATE;
      return {};
    }
    if (database && database->is_closed && std::string_view(method.path) == etcdclient::kTxn.path)
      return Error{Code::kUnavailable, "the cluster is closed to writes"};
    TRY(world_->Unary(method, request, response, options));
    if (auto* status = dynamic_cast<etcdserverpb::StatusResponse*>(&response)) {
      status->mutable_header()->set_revision(database->history.revision());
      if (database->seconds_to_await_peers > 0) status->set_leader(0);
      if (database->is_closed)
        status->add_errors("memberID:" + std::to_string(kClosedAlarmMember) + " alarm:CLOSED ");
    } else if (auto* hash = dynamic_cast<etcdserverpb::HashKVResponse*>(&response)) {
      if (dynamic_cast<const etcdserverpb::HashKVRequest&>(request).revision() != 0)
        return Error{Code::kUnimplemented, "only the hash of a restored member is modelled"};
      hash->set_hash(database->restored_hash.value_or(0));
      hash->set_hash_revision(database->history.compacted);
      hash->set_compact_revision(database->history.compacted);
    }
    return {};
  }

  Result<std::unique_ptr<etcdclient::Stream>> Open(
      const etcdclient::Method& method, const etcdclient::CallOptions& options) override {
    TRY(world_->StatusOf(options.endpoint));
    if (std::string_view(method.path) == etcdclient::kWatch.path) {
      return std::unique_ptr<etcdclient::Stream>(std::make_unique<DataServers::Watch>(
          servers_, [this, options] { return ReadHeader(options); }));
    }
    return std::unique_ptr<etcdclient::Stream>(
        std::make_unique<backup::SnapshotStream>(servers_.running()->history.Snapshot()));
  }

  std::vector<std::string> endpoints() const override { return world_->endpoints(); }
  void SetEndpoints(std::vector<std::string> all) override { world_->SetEndpoints(std::move(all)); }

 private:
  // Like a linearizable read, it fails without a leader.
  Result<etcdserverpb::ResponseHeader> ReadHeader(const etcdclient::CallOptions& options) {
    etcdserverpb::StatusResponse status;
    TRY(world_->Unary(etcdclient::kStatus, etcdserverpb::StatusRequest(), status, options));
    if (status.leader() == 0 || servers_.running()->seconds_to_await_peers > 0)
      return Error{Code::kUnavailable, "etcdserver: no leader"};
    status.mutable_header()->set_raft_term(status.raftterm());
    status.mutable_header()->set_revision(servers_.running()->history.revision());
    return status.header();
  }

  DataServers& servers_;
  const std::unique_ptr<etcdclient::Client> world_;
  const std::string user_;
};

std::optional<DataServers::Exit> DataServers::Start(const kube::Json& pod,
                                                    const std::string& claim_uid) {
  const std::shared_ptr<Database> joined = running();
  if (auto exit = world_.Start(pod, claim_uid)) return exit;
  std::erase_if(claims_, [&](const auto& claim) { return !Running(claim.first); });
  claims_[kube::Uid(pod)] = claim_uid;
  member_names_[claim_uid] = kube::Name(pod);
  volumes.emplace(claim_uid, joined ? joined : std::make_shared<Database>());
  CatchUpWithNewestCopy();
  return std::nullopt;
}

void DataServers::CatchUpWithNewestCopy() {
  for (auto& [id, database] : volumes) {
    if (database->seconds_to_await_peers == 0) continue;
    const std::shared_ptr<Database> newest = database->lags_behind;
    for (const auto& [pod, claim] : claims_) {
      if (volumes.contains(claim) && volumes.at(claim) == newest) database = newest;
    }
  }
}

bool DataServers::Ready(const std::string& pod_uid) const {
  return world_.Ready(pod_uid) && running()->seconds_to_await_peers == 0;
}

std::map<std::string, DataServers::Exit> DataServers::Tick() {
  auto exits = world_.Tick();
  // The volume of a removed member gets no more writes.
  const std::shared_ptr<Database> current = running();
  const std::vector<MemberInfo> all = members();
  for (auto& [id, database] : volumes) {
    if (database == current && std::ranges::count(all, member_names_[id], &MemberInfo::name) == 0)
      database = current->Copy();
  }
  if (current && current->seconds_to_await_peers > 0) --current->seconds_to_await_peers;
  return exits;
}

void DataServers::EraseVolume(const std::string& claim_uid) {
  world_.EraseVolume(claim_uid);
  volumes.erase(claim_uid);
}

std::unique_ptr<etcdclient::Client> DataServers::Connect(std::vector<std::string> endpoints,
                                                         std::string user) {
  return std::make_unique<Client>(*this, world_.Connect(std::move(endpoints), ""), std::move(user));
}

std::shared_ptr<Database> DataServers::running() const {
  for (const auto& [pod, claim] : claims_) {
    if (Running(pod) && volumes.contains(claim)) return volumes.at(claim);
  }
  return nullptr;
}

}  // namespace quorate::op::disasters
