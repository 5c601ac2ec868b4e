#include "tests/backup/engine/in_process_member.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "foundation/base/base64.h"
#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "foundation/base/signature.h"
#include "server/mvcc/revision_id.h"
#include "server/snapshot/export.h"
#include "server/snapshot/import.h"
#include "server/wal/reader.h"
#include "tests/server/apply/read_whole.h"
#include "tests/sim/disk.h"

namespace quorate::backup {
namespace {

using google::protobuf::MessageLite;
using server::apply::RequestField;

constexpr std::uint64_t kClusterOfTest = 0xc;
constexpr std::uint64_t kTermOfTest = 2;
const std::string kAllKeys(1, '\0');

// ChunkedSnapshotStream: a snapshot in messages, as a server sends it.
class ChunkedSnapshotStream final : public etcdclient::Stream {
 public:
  explicit ChunkedSnapshotStream(std::string bytes) : bytes_(std::move(bytes)) {}

  Status Write(const MessageLite&) override { return {}; }
  Status CloseWrites() override { return {}; }
  Result<Read> Next(MessageLite& message, std::optional<std::chrono::milliseconds>) override {
    if (sent_ == bytes_.size()) return Read::kEnd;
    auto& response = dynamic_cast<etcdserverpb::SnapshotResponse&>(message);
    response.set_blob(bytes_.substr(sent_, 32UL * 1024));
    sent_ += response.blob().size();
    response.set_remaining_bytes(bytes_.size() - sent_);
    response.set_version("3.6.0");
    return Read::kMessage;
  }
  void Cancel() override {}

 private:
  const std::string bytes_;
  std::size_t sent_ = 0;
};

// HistoryStream: a watch of all keys, a few revisions in each response.
class HistoryStream final : public etcdclient::Stream {
 public:
  explicit HistoryStream(InProcessMember& member) : member_(member) {}

  Status Write(const MessageLite& message) override {
    next_ =
        dynamic_cast<const etcdserverpb::WatchRequest&>(message).create_request().start_revision();
    return {};
  }
  Status CloseWrites() override { return {}; }
  Result<Read> Next(MessageLite& message, std::optional<std::chrono::milliseconds>) override {
    auto& response = dynamic_cast<etcdserverpb::WatchResponse&>(message);
    response.Clear();
    response.mutable_header()->set_cluster_id(kClusterOfTest);
    response.mutable_header()->set_raft_term(kTermOfTest);
    response.mutable_header()->set_revision(member_.revision());
    if (next_ < member_.compact_revision()) {
      response.set_canceled(true);
      response.set_compact_revision(member_.compact_revision());
      return Read::kMessage;
    }
    if (next_ > member_.revision()) return Read::kTimeout;
    const std::int64_t end = std::min(next_ + 7, member_.revision() + 1);
    const auto rows = member_.store().History(Revision{next_}, Revision{end});
    for (; rows->Valid(); rows->Next()) {
      const auto name = server::mvcc::DecodeRowName(rows->key()).value();
      auto& event = *response.add_events();
      event.mutable_kv()->ParseFromString(std::string(rows->value()));
      if (!name.tombstone) continue;
      event.set_type(mvccpb::Event::DELETE);
      event.mutable_kv()->set_mod_revision(name.id.main.value);
    }
    next_ = end;
    return Read::kMessage;
  }
  void Cancel() override {}

 private:
  InProcessMember& member_;
  std::int64_t next_ = 0;
};

class InProcessClient final : public etcdclient::Client {
 public:
  explicit InProcessClient(InProcessMember& member) : member_(member) {}

  Status Unary(const etcdclient::Method& method, const MessageLite& request, MessageLite& response,
               const etcdclient::CallOptions&) override {
    const std::string_view path = method.path;
    if (path == etcdclient::kStatus.path) {
      auto& status = dynamic_cast<etcdserverpb::StatusResponse&>(response);
      Fill(*status.mutable_header());
      status.set_raftappliedindex(member_.applier().position().index.value);
    } else if (path == etcdclient::kRange.path) {
      const auto& asked = dynamic_cast<const etcdserverpb::RangeRequest&>(request);
      response.ParseFromString(TRY(ReadWhole(member_.applier().reads(), asked, Term{kTermOfTest})));
    } else if (path == etcdclient::kHashKv.path) {
      const auto& asked = dynamic_cast<const etcdserverpb::HashKVRequest&>(request);
      auto& answer = dynamic_cast<etcdserverpb::HashKVResponse&>(response);
      const InProcessMember::Hash hash = member_.HashAt(asked.revision());
      Fill(*answer.mutable_header());
      answer.set_hash(hash.hash);
      answer.set_compact_revision(hash.compact_revision);
      answer.set_hash_revision(asked.revision());
    } else if (path == etcdclient::kLeaseTimeToLive.path) {
      const auto& asked = dynamic_cast<const etcdserverpb::LeaseTimeToLiveRequest&>(request);
      auto& answer = dynamic_cast<etcdserverpb::LeaseTimeToLiveResponse&>(response);
      const auto lease = member_.lessor().Find(LeaseId{asked.id()}, false);
      answer.set_ttl(lease ? lease->remaining_ttl : -1);
      answer.set_grantedttl(lease ? lease->granted_ttl : 0);
    } else if (path == etcdclient::kLeaseLeases.path) {
      auto& answer = dynamic_cast<etcdserverpb::LeaseLeasesResponse&>(response);
      for (const LeaseId lease : member_.lessor().List()) answer.add_leases()->set_id(lease.value);
    } else if (path == etcdclient::kAuthStatus.path) {
      dynamic_cast<etcdserverpb::AuthStatusResponse&>(response) =
          member_.applier().auth_store().AuthStatus();
    } else if (path == etcdclient::kUserList.path) {
      dynamic_cast<etcdserverpb::AuthUserListResponse&>(response) =
          member_.applier().auth_store().UserList();
    } else if (path == etcdclient::kRoleList.path) {
      dynamic_cast<etcdserverpb::AuthRoleListResponse&>(response) =
          member_.applier().auth_store().RoleList();
    } else if (path == etcdclient::kAlarm.path) {
      auto& answer = dynamic_cast<etcdserverpb::AlarmResponse&>(response);
      for (const auto& [id, kind] :
           member_.applier().alarms().List(server::apply::AlarmKind::kNone)) {
        auto& alarm = *answer.add_alarms();
        alarm.set_memberid(id.value);
        alarm.set_alarm(static_cast<etcdserverpb::AlarmType>(kind));
      }
    } else {
      return Error{Code::kUnimplemented, "not implemented by the fake"};
    }
    return {};
  }
  Result<std::unique_ptr<etcdclient::Stream>> Open(const etcdclient::Method& method,
                                                   const etcdclient::CallOptions&) override {
    if (std::string_view(method.path) == etcdclient::kWatch.path) {
      return std::unique_ptr<etcdclient::Stream>(std::make_unique<HistoryStream>(member_));
    }
    return std::unique_ptr<etcdclient::Stream>(
        std::make_unique<ChunkedSnapshotStream>(member_.Snapshot()));
  }
  std::vector<std::string> endpoints() const override { return {"http://a:2379"}; }
  void SetEndpoints(std::vector<std::string>) override {}

 private:
  void Fill(etcdserverpb::ResponseHeader& header) const {
    header.set_cluster_id(kClusterOfTest);
    header.set_member_id(0xa);
    header.set_raft_term(kTermOfTest);
    header.set_revision(member_.revision());
  }

  InProcessMember& member_;
};

}  // namespace

InProcessMember::InProcessMember(std::unique_ptr<server::storage::Backend> backend)
    : backend_(std::move(backend)), index_(backend_->position().index.value) {
  EXPECT_TRUE(lessor_.Load(*backend_).ok());
  EXPECT_TRUE(cluster_.Load(*backend_).ok());
  auto store =
      server::mvcc::Store::Open({.backend = backend_.get(), .batch = &batch_, .leases = &lessor_});
  EXPECT_TRUE(store.ok()) << store.error().message;
  store_ = std::move(store).value();
  auto applier = server::apply::Applier::Open(
      {.backend = backend_.get(),
       .batch = &batch_,
       .store = store_.get(),
       .lessor = &lessor_,
       .cluster = &cluster_,
       .tokens = &tokens_,
       .waiters = this},
      {.cluster = ClusterId{kClusterOfTest}, .member = MemberId{0xa}, .quota_bytes = 0});
  EXPECT_TRUE(applier.ok()) << applier.error().message;
  applier_ = std::move(applier).value();
}

std::string InProcessMember::Apply(RequestField field, const google::protobuf::Message& request,
                                   const server::auth::Caller& caller) {
  server::raft::Entry entry;
  entry.index = LogIndex{++index_};
  entry.term = Term{kTermOfTest};
  entry.data = server::raft::Payload(
      server::apply::MakeRequest(field, request.SerializeAsString(), 7, caller));
  const server::apply::Outcome outcome = applier_->ApplyEntry(entry);
  EXPECT_TRUE(outcome.fatal.ok()) << outcome.fatal.error().message;
  EXPECT_TRUE(applier_->Commit().ok());
  return outcome.response.ok() ? "ok" : outcome.response.error().message;
}

void InProcessMember::Maintain(std::size_t rows_max) {
  if (!applier_->maintenance_due()) return;
  EXPECT_TRUE(applier_->Maintain(rows_max).ok());
}

InProcessMember::Hash InProcessMember::HashAt(std::int64_t revision) {
  auto task = store_->StartHash(Revision{revision});
  EXPECT_TRUE(task.ok()) << task.error().message;
  if (!task.ok()) return {};
  while (!*(*task)->Step(1000)) {
  }
  return {(*task)->result().hash, (*task)->result().compact_revision.value};
}

std::string InProcessMember::Content() {
  etcdserverpb::RangeRequest request;
  request.set_key(kAllKeys);
  request.set_range_end(kAllKeys);
  const auto bytes = ReadWhole(applier_->reads(), request, Term{kTermOfTest});
  EXPECT_TRUE(bytes.ok()) << bytes.error().message;
  etcdserverpb::RangeResponse response;
  EXPECT_TRUE(response.ParseFromString(*bytes));
  std::string text;
  for (const auto& kv : response.kvs()) text += kv.ShortDebugString() + "\n";
  return text;
}

std::string InProcessMember::Rows(server::storage::Family family) const {
  std::string text;
  const auto rows = backend_->Scan(family, "", "");
  for (; rows->Valid(); rows->Next()) {
    text += ToHex(rows->key()) + " " + ToHex(rows->value()) + "\n";
  }
  return text;
}

std::string InProcessMember::Snapshot() const {
  sim::Disk disk(1);
  const auto written = server::snapshot::WriteFile(*backend_->NewView(), disk, "snapshot", true);
  EXPECT_TRUE(written.ok()) << written.error().message;
  return io::ReadFile(disk, "snapshot").value();
}

std::unique_ptr<etcdclient::Client> InProcessMember::client() {
  return std::make_unique<InProcessClient>(*this);
}

Result<std::unique_ptr<InProcessMember>> StartRestored(io::Disk& disk, const std::string& data) {
  auto backend = std::make_unique<server::storage::MemoryBackend>(
      std::make_shared<server::storage::MemoryStorage>());
  const auto marks = TRY(server::wal::ValidSnapshots(disk, data + "/member/wal"));
  const server::wal::SnapshotMark& mark = marks.back();
  const auto imported = TRY(
      server::snapshot::ImportDatabase(disk, data + "/member/snap/db", *backend, mark.conf_state));
  TRY(server::snapshot::RetireEtcdDatabase(disk, data + "/member/snap", imported));
  return std::make_unique<InProcessMember>(std::move(backend));
}

std::string RandomChanges::Key() {
  return "k" + std::to_string(random_.Below(20));
}

void RandomChanges::One() {
  switch (random_.Below(16)) {
    case 0:
      return Delete();
    case 1:
    case 2:
      return Txn();
    case 3:
      return Lease();
    case 4:
      return User();
    case 5:
      return Role();
    case 6:
      return Compact();
    default:
      return Put();
  }
}

void RandomChanges::Put() {
  etcdserverpb::PutRequest request;
  request.set_key(Key());
  request.set_value(std::string(random_.Below(100), static_cast<char>(random_.Next())));
  if (!leases_.empty() && random_.Chance(300)) {
    request.set_lease(leases_[random_.Below(leases_.size())]);
  }
  member_.Apply(RequestField::kPut, request);
}

void RandomChanges::Delete() {
  etcdserverpb::DeleteRangeRequest request;
  request.set_key(Key());
  if (random_.Chance(300)) request.set_range_end("k3");
  member_.Apply(RequestField::kDeleteRange, request);
}

void RandomChanges::Txn() {
  etcdserverpb::TxnRequest request;
  for (std::uint64_t i = 0; i < 1 + random_.Below(4); ++i) {
    auto& put = *request.add_success()->mutable_request_put();
    put.set_key("t" + std::to_string(i) + Key());
    put.set_value(std::to_string(random_.Next()));
  }
  request.add_success()->mutable_request_delete_range()->set_key(Key());
  member_.Apply(RequestField::kTxn, request);
}

void RandomChanges::Lease() {
  if (!leases_.empty() && random_.Chance(400)) {
    etcdserverpb::LeaseRevokeRequest request;
    request.set_id(leases_.back());
    leases_.pop_back();
    member_.Apply(RequestField::kLeaseRevoke, request);
    return;
  }
  etcdserverpb::LeaseGrantRequest request;
  request.set_id(static_cast<std::int64_t>(1 + random_.Next() / 2));
  request.set_ttl(static_cast<std::int64_t>(10 + random_.Below(1000)));
  if (member_.Apply(RequestField::kLeaseGrant, request) == "ok") leases_.push_back(request.id());
}

void RandomChanges::User() {
  const std::string name = "u" + std::to_string(random_.Below(4));
  if (random_.Chance(200)) {
    etcdserverpb::AuthUserDeleteRequest request;
    request.set_name(name);
    member_.Apply(RequestField::kAuthUserDelete, request);
    return;
  }
  etcdserverpb::AuthUserAddRequest user;
  user.set_name(name);
  user.set_hashedpassword(EncodeBase64(std::to_string(random_.Next())));
  member_.Apply(RequestField::kAuthUserAdd, user);
  etcdserverpb::AuthUserGrantRoleRequest grant;
  grant.set_user(name);
  grant.set_role("r" + std::to_string(random_.Below(4)));
  member_.Apply(RequestField::kAuthUserGrantRole, grant);
}

void RandomChanges::Role() {
  const std::string name = "r" + std::to_string(random_.Below(4));
  if (random_.Chance(200)) {
    etcdserverpb::AuthRoleDeleteRequest request;
    request.set_role(name);
    member_.Apply(RequestField::kAuthRoleDelete, request);
    return;
  }
  etcdserverpb::AuthRoleAddRequest role;
  role.set_name(name);
  member_.Apply(RequestField::kAuthRoleAdd, role);
  etcdserverpb::AuthRoleGrantPermissionRequest grant;
  grant.set_name(name);
  grant.mutable_perm()->set_key(Key());
  grant.mutable_perm()->set_permtype(authpb::Permission::READWRITE);
  member_.Apply(RequestField::kAuthRoleGrantPermission, grant);
}

void RandomChanges::Compact() {
  const std::int64_t begin = std::max<std::int64_t>(member_.compact_revision(), 0);
  const std::int64_t room = member_.revision() - begin;
  if (room <= 0) return;
  etcdserverpb::CompactionRequest request;
  request.set_revision(begin + 1 +
                       static_cast<std::int64_t>(random_.Below(static_cast<std::uint64_t>(room))));
  member_.Apply(RequestField::kCompaction, request);
  // Most compactions finish before the next change, but a backup may also run during one.
  for (std::uint64_t steps = random_.Below(30); steps > 0; --steps) {
    member_.Maintain(1 + random_.Below(10));
  }
}

void RandomChanges::Close() {
  if (random_.Chance(300)) {
    etcdserverpb::AlarmRequest alarm;
    alarm.set_action(etcdserverpb::AlarmRequest::ACTIVATE);
    alarm.set_memberid(0xa);
    alarm.set_alarm(random_.Chance(500) ? etcdserverpb::CORRUPT : etcdserverpb::NOSPACE);
    member_.Apply(RequestField::kAlarm, alarm);
  } else if (random_.Chance(300)) {
    etcdserverpb::AuthUserAddRequest root;
    root.set_name("root");
    root.set_hashedpassword(EncodeBase64("x"));
    member_.Apply(RequestField::kAuthUserAdd, root);
    etcdserverpb::AuthUserGrantRoleRequest grant;
    grant.set_user("root");
    grant.set_role("root");
    member_.Apply(RequestField::kAuthUserGrantRole, grant);
    EXPECT_EQ(member_.Apply(RequestField::kAuthEnable, etcdserverpb::AuthEnableRequest()), "ok");
  }
}

}  // namespace quorate::backup
