// A test restore has the cluster's keys, leases, users, roles and alarms. Activity during the
// backup is never mistaken for damage.
#include <gmock/gmock.h>

#include <functional>
#include <set>
#include <utility>

#include "backup/contract/failure.h"
#include "backup/objectstore/directory_store.h"
#include "backup/offline/live_keys.h"
#include "backup/restore/restore.h"
#include "backup/snapshot/inventory_collector.h"
#include "backup/snapshot/report.h"
#include "backup/snapshot/save.h"
#include "foundation/base/base64.h"
#include "foundation/base/bytes.h"
#include "foundation/base/signature.h"
#include "server/bolt/reader.h"
#include "server/bolt/writer.h"
#include "server/mvcc/revision_id.h"
#include "tests/backup/engine/fake_member.h"
#include "tests/backup/engine/in_process_member.h"
#include "tests/backup/engine/no_progress.h"
#include "tests/sim/disk.h"
#include "tests/support/env_number.h"
#include "tests/support/seed.h"

namespace quorate::backup {
namespace {

using server::apply::RequestField;
using testing::HasSubstr;

constexpr std::int64_t kWithKey = 0x7a;
constexpr std::int64_t kWithoutKey = 0x7b;

// InterceptingClient: forwards the member's responses, and runs actions between requests.
class InterceptingClient final : public etcdclient::Client {
 public:
  explicit InterceptingClient(std::unique_ptr<etcdclient::Client> member)
      : member_(std::move(member)) {}

  Status Unary(const etcdclient::Method& method, const google::protobuf::MessageLite& request,
               google::protobuf::MessageLite& response,
               const etcdclient::CallOptions& options) override {
    if (before_request) before_request();
    if (std::string_view(method.path) == etcdclient::kHashKv.path) ++hashes;
    if (method.path == refused) return Error{refusal, "etcdserver: permission denied"};
    if (many_leases > 0 && std::string_view(method.path) == etcdclient::kLeaseLeases.path) {
      auto& answer = dynamic_cast<etcdserverpb::LeaseLeasesResponse&>(response);
      for (int i = 1; i <= many_leases; ++i) answer.add_leases()->set_id(i);
      return {};
    }
    TRY(member_->Unary(method, request, response, options));
    if (behind_proxy && std::string_view(method.path) == etcdclient::kLeaseLeases.path) {
      auto& answer = dynamic_cast<etcdserverpb::LeaseLeasesResponse&>(response);
      answer.mutable_header()->set_member_id(0xb);
    }
    return {};
  }
  Result<std::unique_ptr<etcdclient::Stream>> Open(
      const etcdclient::Method& method, const etcdclient::CallOptions& options) override {
    if (before_request) before_request();
    if (!snapshot) return member_->Open(method, options);
    return std::unique_ptr<etcdclient::Stream>(std::make_unique<SnapshotStream>(snapshot()));
  }
  std::vector<std::string> endpoints() const override { return member_->endpoints(); }
  void SetEndpoints(std::vector<std::string>) override {}

  std::function<void()> before_request;
  std::string_view refused;  // the path of a request
  Code refusal = Code::kPermissionDenied;
  std::function<std::string()> snapshot;  // empty: the member's own
  int many_leases = 0;                    // the number that it reports; 0: the real leases
  bool behind_proxy = false;              // the endpoint is that of a proxy
  int hashes = 0;                         // HashKV requests so far

 private:
  std::unique_ptr<etcdclient::Client> member_;
};

// The snapshot of a member that has lost one row.
std::string Without(const std::string& snapshot, const std::string& bucket,
                    const std::string& row) {
  sim::Disk disk(1);
  EXPECT_TRUE(io::WriteFile(disk, "whole", AsBytes(snapshot)).ok());
  const auto reader = server::bolt::Reader::Open(disk, "whole").value();
  int dropped = 0;
  const auto fill = [&](server::bolt::Writer& out) -> Status {
    for (const server::bolt::Bucket& each : reader->buckets()) {
      TRY(out.BeginBucket(each.name));
      server::bolt::Cursor cursor(*reader, each);
      while (TRY(cursor.Next())) {
        const bool drop = each.name == bucket && cursor.key() == row;
        dropped += drop ? 1 : 0;
        if (!drop) TRY(out.Put(cursor.key(), cursor.value()));
      }
    }
    return {};
  };
  EXPECT_TRUE(server::bolt::WriteFile(disk, "rest", fill).ok());
  EXPECT_EQ(dropped, 1);
  const std::string database = io::ReadFile(disk, "rest").value();
  return database + Sha256::Of(database);
}

std::string LeaseRowOf(std::int64_t lease) {
  std::string row;
  AppendBigEndian64(row, static_cast<std::uint64_t>(lease));
  return row;
}

class InventoryTest : public testing::Test {
 protected:
  InventoryTest() {
    Grant(kWithKey);
    Grant(kWithoutKey);
    Put("k", kWithKey);
    AddUser("alice");
    AddUser("bob");
    AddRole("reader");
  }

  void Grant(std::int64_t id) {
    etcdserverpb::LeaseGrantRequest request;
    request.set_id(id);
    request.set_ttl(600);
    member_.Apply(RequestField::kLeaseGrant, request);
  }
  void Revoke(std::int64_t id) {
    etcdserverpb::LeaseRevokeRequest request;
    request.set_id(id);
    member_.Apply(RequestField::kLeaseRevoke, request);
  }
  void Put(const std::string& key, std::int64_t lease = 0) {
    etcdserverpb::PutRequest request;
    request.set_key(key);
    request.set_lease(lease);
    member_.Apply(RequestField::kPut, request);
  }
  void AddUser(const std::string& name) {
    etcdserverpb::AuthUserAddRequest request;
    request.set_name(name);
    request.set_hashedpassword(EncodeBase64("x"));
    member_.Apply(RequestField::kAuthUserAdd, request);
  }
  void DeleteUser(const std::string& name) {
    etcdserverpb::AuthUserDeleteRequest request;
    request.set_name(name);
    member_.Apply(RequestField::kAuthUserDelete, request);
  }
  void AddRole(const std::string& name) {
    etcdserverpb::AuthRoleAddRequest request;
    request.set_name(name);
    member_.Apply(RequestField::kAuthRoleAdd, request);
  }
  void RaiseCorrupt(std::uint64_t member) {
    etcdserverpb::AlarmRequest request;
    request.set_action(etcdserverpb::AlarmRequest::ACTIVATE);
    request.set_memberid(member);
    request.set_alarm(etcdserverpb::CORRUPT);
    member_.Apply(RequestField::kAlarm, request);
  }

  void ChangeOne(sim::Prng& random) {
    const auto lease = static_cast<std::int64_t>(kWithKey + random.Below(3));
    const std::string name = "u" + std::to_string(random.Below(2));
    switch (random.Below(9)) {
      case 0:
        return Put("k" + std::to_string(random.Below(3)), lease);
      case 1:
        return AddUser(name);
      case 2:
        return DeleteUser(name);
      case 3:
        return AddRole(name);
      default:
        return random.Chance(500) ? Grant(lease) : Revoke(lease);
    }
  }

  snapshot::Entry SaveOne() {
    const auto saved = snapshot::Save(client_, store_, options_, now_, Ignore);
    EXPECT_TRUE(saved.ok()) << saved.error().message;
    now_ += std::chrono::seconds(1);
    snapshot::Entry entry = snapshot::Find(store_, saved->location).value();
    if (!options_.key) return entry;
    const std::string text =
        objectstore::Get(store_, entry.location + "/manifest.json", 1U << 20U).value();
    entry.manifest = snapshot::OpenManifest(text, *options_.key).value();
    entry.key = options_.key;
    return entry;
  }
  Result<restore::VerifyResult> SaveAndVerify() {
    return restore::Verify(store_, SaveOne(), disk_, "scratch", false, Ignore);
  }
  // The test restore's error for a snapshot that lacks this row; "" if it finds nothing.
  std::string VerifyErrorWithout(const std::string& bucket, const std::string& row) {
    client_.snapshot = [&] { return Without(member_.Snapshot(), bucket, row); };
    const auto verified = SaveAndVerify();
    if (verified.ok()) return "";
    return failure::ReasonOf(verified.error()) + ": " + verified.error().message;
  }

  sim::Disk disk_{1};
  objectstore::DirectoryStore store_{disk_, "store"};
  InProcessMember member_;
  InterceptingClient client_{member_.client()};
  snapshot::SaveOptions options_;
  std::chrono::system_clock::time_point now_{std::chrono::hours(490'000)};
};

TEST_F(InventoryTest, ATestRestoreReportsWhatItCompared) {
  for (const bool sealed : {false, true}) {
    if (sealed) options_.key = codec::SealKey{"k", std::string(codec::kSealKeyBytes, 'k')};
    const auto verified = SaveAndVerify();
    ASSERT_TRUE(verified.ok()) << verified.error().message;
    EXPECT_TRUE(verified->hash.has_value());
    EXPECT_EQ(snapshot::ListOf(verified->same), "leases (2), users (2), roles (1) and alarms (0)");
  }
}

TEST_F(InventoryTest, TheErrorNamesWhatIsMissing) {
  RaiseCorrupt(0xa);
  etcdserverpb::AlarmMember alarm;
  alarm.set_memberid(0xa);
  alarm.set_alarm(etcdserverpb::CORRUPT);
  const std::string prefix = " is damaged: the restored data differs from the cluster's: ";
  const std::string suffix = " is missing; use another backup";
  const auto expect = [&](const std::string& bucket, const std::string& row,
                          const std::string& what) {
    const std::string why = VerifyErrorWithout(bucket, row);
    EXPECT_THAT(why, testing::StartsWith("BackupDamaged: backup "));
    EXPECT_THAT(why, testing::EndsWith(prefix + what + suffix));
  };
  expect("lease", LeaseRowOf(kWithKey), "lease 7a");
  expect("lease", LeaseRowOf(kWithoutKey), "lease 7b");
  expect("authUsers", "alice", "user alice");
  expect("authRoles", "reader", "role reader");
  expect("alarm", alarm.SerializeAsString(), "the alarm CORRUPT of member a");
  EXPECT_THAT(VerifyErrorWithout("auth", "authRevision"),
              HasSubstr("users and roles are of auth revision 0 where the cluster was at 4"));
}

// On a busy cluster, a lease without keys may briefly be absent. A lease with keys may not.
TEST_F(InventoryTest, DetectsAMissingLeaseWithKeysOnABusyCluster) {
  client_.before_request = [&] { Put("busy"); };
  EXPECT_THAT(VerifyErrorWithout("lease", LeaseRowOf(kWithKey)),
              HasSubstr(": lease 7a is missing;"));
  EXPECT_EQ(VerifyErrorWithout("lease", LeaseRowOf(kWithoutKey)), "");
}

// A restarting application revokes its lease and grants it again with the same ID.
TEST_F(InventoryTest, ConcurrentChangesAreNotDamage) {
  const std::uint64_t first = test::FirstSeed();
  const std::uint64_t runs = test::EnvNumber("QUORATE_RUNS", 50);
  std::size_t absent = 0;  // leases in both responses, but not in the snapshot
  // Such leases are rare, so some ranges of seeds need more runs to cover them.
  const auto end = [&] { return first + runs + (absent > runs / 50 ? 0U : 500U); };
  for (std::uint64_t seed = first; seed < end(); ++seed) {
    sim::Prng random(seed);
    client_.before_request = [&] {
      for (std::uint64_t changes = random.Below(9); changes > 0; --changes) ChangeOne(random);
    };
    const snapshot::Entry entry = SaveOne();
    const auto verified = restore::Verify(store_, entry, disk_, "scratch", false, Ignore);
    ASSERT_TRUE(verified.ok()) << verified.error().message << "; again: QUORATE_SEED=" << first
                               << " QUORATE_RUNS=" << runs;
    const auto& leases = entry.manifest.inventory.leases;
    if (leases && !leases->count) absent += leases->named.size() - verified->same.front().second;
    ASSERT_TRUE(snapshot::Delete(store_, entry.location).ok());
  }
  EXPECT_GT(absent, runs / 50);
}

TEST_F(InventoryTest, ARefusedQueryOmitsOnlyItsPart) {
  const auto same_without = [&](const etcdclient::Method& method) {
    client_.refused = method.path;
    const auto verified = SaveAndVerify();
    EXPECT_TRUE(verified.ok()) << verified.error().message;
    return snapshot::ListOf(verified->same);
  };
  EXPECT_EQ(same_without(etcdclient::kLeaseLeases), "users (2), roles (1) and alarms (0)");
  EXPECT_EQ(same_without(etcdclient::kAuthStatus), "leases (2) and alarms (0)");
  EXPECT_EQ(same_without(etcdclient::kUserList), "leases (2) and alarms (0)");
  EXPECT_EQ(same_without(etcdclient::kAlarm), "leases (2), users (2) and roles (1)");
}

// The snapshot may come from another member, and be older than the responses.
TEST_F(InventoryTest, NoInventoryIsRecordedBehindAProxy) {
  client_.behind_proxy = true;
  EXPECT_TRUE(SaveOne().manifest.inventory.empty());
}

// Otherwise each query would wait for its timeout.
TEST_F(InventoryTest, AnUnresponsiveMemberIsQueriedOnce) {
  int asked = 0;
  client_.refused = etcdclient::kAlarm.path;
  client_.refusal = Code::kDeadlineExceeded;
  client_.before_request = [&] { ++asked; };
  snapshot::InventoryCollector collector(client_, "http://a:2379");
  collector.CollectBefore();
  collector.CollectAfter();
  EXPECT_EQ(asked, 1);
  EXPECT_TRUE(collector.known().empty());
}

TEST_F(InventoryTest, AMillionLeasesAreCountedAndAHundredNamed) {
  client_.many_leases = 1'000'000;
  const snapshot::Entry entry = SaveOne();
  const offline::Inventory& known = entry.manifest.inventory;
  ASSERT_TRUE(known.leases.has_value());
  EXPECT_EQ(known.leases->count, 1'000'000U);
  EXPECT_EQ(known.leases->named.size(), offline::kNamedMax);
  EXPECT_LT(snapshot::ToJson(entry.manifest).size(), 5000U);
  const auto verified = restore::Verify(store_, entry, disk_, "scratch", false, Ignore);
  ASSERT_FALSE(verified.ok());
  EXPECT_THAT(verified.error().message, HasSubstr(" and 90 more are missing"));
}

// The manifest of a backup that was made before there was an inventory.
TEST_F(InventoryTest, AnOlderManifestIsVerifiedAsBefore) {
  const snapshot::Entry entry = SaveOne();
  snapshot::Manifest older = entry.manifest;
  older.inventory = {};
  const std::string text = snapshot::ToJson(older);
  EXPECT_THAT(text, testing::Not(HasSubstr("inventory")));
  ASSERT_TRUE(store_.Put(entry.location + "/manifest.json", text).ok());
  const auto verified = restore::Verify(store_, snapshot::Find(store_, entry.location).value(),
                                        disk_, "scratch", false, Ignore);
  ASSERT_TRUE(verified.ok()) << verified.error().message;
  EXPECT_TRUE(verified->hash.has_value());
  EXPECT_TRUE(verified->same.empty());
}

// Regression: a member's scan skipped rows. HashKV skipped the same ones, so the backup was stored,
// passed its verification, and restored half of the keys.
class IncompleteSnapshotTest : public InventoryTest {
 protected:
  // Revision 2 puts k, 3 to 6 put a, b, c and a, 7 deletes b and c, and 8 puts d.
  IncompleteSnapshotTest() {
    for (const char* key : {"a", "b", "c", "a"}) Put(key);
    etcdserverpb::DeleteRangeRequest deletion;
    deletion.set_key("b");
    deletion.set_range_end("d");
    member_.Apply(RequestField::kDeleteRange, deletion);
    Put("d");
  }

  void Compact(std::int64_t revision) {
    etcdserverpb::CompactionRequest request;
    request.set_revision(revision);
    EXPECT_EQ(member_.Apply(RequestField::kCompaction, request), "ok");
    member_.Maintain(1000);
  }
  std::string Lacking(std::int64_t revision, std::int64_t sub = 0) {
    const server::mvcc::RowName row({Revision{revision}, sub}, /*tombstone=*/revision == 7);
    return Without(member_.Snapshot(), "key", std::string(row.text()));
  }
  std::string SaveError(const std::string& file) {
    client_.snapshot = [file] { return file; };
    const auto saved = snapshot::Save(client_, store_, options_, now_, Ignore);
    if (saved.ok()) return "";
    EXPECT_EQ(failure::ReasonOf(saved.error()), "ClusterFailed");
    EXPECT_FALSE(snapshot::Find(store_, "latest").ok());
    return saved.error().message;
  }
  snapshot::Entry StoreFile(const std::string& file) {
    EXPECT_TRUE(store_.Put("old.db", file).ok());
    return snapshot::Find(store_, "old.db").value();
  }
  std::string VerifyError(const snapshot::Entry& entry) {
    const auto verified = restore::Verify(store_, entry, disk_, "scratch", false, Ignore);
    if (verified.ok()) return "";
    EXPECT_EQ(failure::ReasonOf(verified.error()), "BackupDamaged");
    return verified.error().message;
  }
};

TEST_F(IncompleteSnapshotTest, SaveStoresNothingWhicheverRowIsMissing) {
  for (const int revision : {2, 3, 4, 5, 6, 8}) {
    EXPECT_THAT(SaveError(Lacking(revision)),
                HasSubstr("revision " + std::to_string(revision) + " is missing"));
  }
  EXPECT_THAT(SaveError(Lacking(7, 0)), HasSubstr("changes of revision 7 are missing"));
  EXPECT_THAT(SaveError(Lacking(7, 1)), HasSubstr("it has 4 keys"));
  Compact(8);
  EXPECT_THAT(SaveError(Lacking(2)),
              HasSubstr("it has 2 keys at revision 8 where the member's key index had 3"));
}

TEST_F(IncompleteSnapshotTest, VerifyComparesTheRecordedKeyCount) {
  for (const bool sealed : {false, true}) {
    if (sealed) options_.key = codec::SealKey{"k", std::string(codec::kSealKeyBytes, 'k')};
    snapshot::Entry entry = SaveOne();
    EXPECT_EQ(entry.manifest.key_count, 3);
    EXPECT_EQ(snapshot::Find(store_, entry.location)->manifest.key_count.has_value(), !sealed);
    EXPECT_EQ(VerifyError(entry), "");
    entry.manifest.key_count = 4;
    EXPECT_THAT(VerifyError(entry), HasSubstr("it has 3 keys"));
  }
}

TEST_F(IncompleteSnapshotTest, VerifyFindsMissingRowsWithoutAKeyCount) {
  Compact(4);
  EXPECT_EQ(VerifyError(StoreFile(member_.Snapshot())), "");
  EXPECT_THAT(VerifyError(StoreFile(Lacking(5))), HasSubstr("revision 5 is missing"));
  EXPECT_THAT(VerifyError(StoreFile(Lacking(3))), HasSubstr("revision 6 changes a key whose"));
  EXPECT_THAT(VerifyError(StoreFile(Lacking(4))), HasSubstr("revision 7 changes a key whose"));
}

TEST_F(IncompleteSnapshotTest, ARestoreRecoversWhatIsLeftOnlyOnRequest) {
  const snapshot::Entry entry = StoreFile(Lacking(2));
  offline::RestoreOptions options;
  options.data_directory = "data";
  const auto run = [&] { return restore::Restore(store_, entry, disk_, options, false, Ignore); };
  EXPECT_THAT(run().error().message, HasSubstr("revision 2 is missing"));
  EXPECT_THAT(disk_.List("data").value(), testing::IsEmpty());
  options.allow_incomplete = true;
  EXPECT_THAT(run().error().message, HasSubstr("needs --bump-revision"));
  options.bump_revision = 100;
  options.mark_compacted = true;
  EXPECT_EQ(run().value().restored.completeness.defect, "revision 2 is missing");
  const auto restored = StartRestored(disk_, "data").value();
  const auto saved = snapshot::Save(*restored->client(), store_, {}, now_, Ignore);
  EXPECT_EQ(saved.value().manifest.key_count, 2);
}

TEST_F(IncompleteSnapshotTest, ChangesAndACompactionAfterTheCountAreNotDamage) {
  for (const bool compacts : {false, true}) {
    client_.refused = etcdclient::kHashKv.path;
    client_.snapshot = [&] {
      Put("a");
      Put("new");
      if (compacts) Compact(member_.revision());
      return member_.Snapshot();
    };
    const auto verified = SaveAndVerify();
    ASSERT_TRUE(verified.ok()) << verified.error().message;
    EXPECT_EQ(verified->key_count.has_value(), !compacts);
  }
}

TEST_F(IncompleteSnapshotTest, NamesThatLookLikeRowsOfTheHistoryAreNotDamage) {
  for (const std::string& name :
       {"kube-api_" + std::string(8, '\0'), std::string("finishedCompactRev")}) {
    AddUser(name);
    AddRole(name);
  }
  EXPECT_THAT(SaveError(Lacking(3)), HasSubstr(": revision 3 is missing"));
  EXPECT_EQ(SaveError(member_.Snapshot()), "");
}

TEST(LiveKeysTest, AgreesWithASetUntilItsLimitAndThenKnowsNothing) {
  offline::LiveKeys keys("salt", 1000);
  std::set<std::string> model;
  sim::Prng random(1);
  for (int i = 0; i < 5000; ++i) {
    const std::string key = std::to_string(i % 1000);
    const bool exists = random.Chance(700);
    ASSERT_EQ(keys.Set(key, exists), model.erase(key) == 1);
    if (exists) model.insert(key);
    ASSERT_EQ(keys.count(), std::ssize(model));
  }
  keys.Set("one more", true);
  EXPECT_EQ(keys.count(), std::nullopt);
  EXPECT_EQ(keys.Set("0", true), std::nullopt);
}

TEST(BackupHashTest, TheMemberHashesItsDataAgainOnlyAfterACompaction) {
  for (const bool compacts : {false, true}) {
    sim::Prng random(1);
    InProcessMember member;
    etcdserverpb::PutRequest put;
    put.set_key("k");
    for (int i = 0; i < 3; ++i) ASSERT_EQ(member.Apply(RequestField::kPut, put), "ok");
    InterceptingClient client(member.client());
    client.snapshot = [&] {
      if (compacts) RandomChanges(member, random).Compact();
      return member.Snapshot();
    };
    sim::Disk disk(1);
    objectstore::DirectoryStore store(disk, "store");
    const auto saved = snapshot::Save(client, store, {}, {}, Ignore).value();
    EXPECT_EQ(client.hashes, compacts ? 2 : 1);
    const snapshot::Entry entry = snapshot::Find(store, saved.location).value();
    EXPECT_TRUE(restore::Verify(store, entry, disk, "scratch", false, Ignore)->hash.has_value());
  }
}

}  // namespace
}  // namespace quorate::backup
