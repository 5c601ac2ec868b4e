// InProcessMember: a member without a process or a Raft log, which applies requests immediately.
//
// It stores the same data as a real server, because the same code applies, compacts, hashes and
// exports. client() answers backups and archivers like the server, so thousands of databases can be
// saved and restored in seconds.
//
// Thread: one.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>

#include "foundation/etcdclient/client.h"
#include "server/apply/applier.h"
#include "server/apply/request.h"
#include "server/storage/memory_backend.h"
#include "tests/sim/clock.h"
#include "tests/sim/prng.h"

namespace quorate::backup {

class InProcessMember : public server::apply::Waiters {
 public:
  InProcessMember()
      : InProcessMember(std::make_unique<server::storage::MemoryBackend>(
            std::make_shared<server::storage::MemoryStorage>())) {}
  // Starts with the content of the backend.
  explicit InProcessMember(std::unique_ptr<server::storage::Backend> backend);

  bool Waits(std::uint64_t) const override { return true; }

  // Returns "ok" or the error message.
  std::string Apply(server::apply::RequestField field, const google::protobuf::Message& request,
                    const server::auth::Caller& caller = {});
  // One step of a compaction.
  void Maintain(std::size_t rows_max);

  struct Hash {
    std::uint32_t hash = 0;
    std::int64_t compact_revision = -1;
    bool operator==(const Hash&) const = default;
  };
  Hash HashAt(std::int64_t revision);  // HashKV
  // The current keys with their values, revisions and leases, as one text.
  std::string Content();
  // Every row of the family, as one text.
  std::string Rows(server::storage::Family family) const;
  std::int64_t revision() const { return store_->revision().value; }
  std::int64_t compact_revision() const { return store_->compact_revision().value; }

  // The database with its SHA-256, as a client gets it.
  std::string Snapshot() const;
  // Borrows this member.
  std::unique_ptr<etcdclient::Client> client();

  server::apply::Applier& applier() { return *applier_; }
  server::lease::Lessor& lessor() { return lessor_; }
  server::mvcc::Store& store() { return *store_; }

 private:
  std::unique_ptr<server::storage::Backend> backend_;
  server::storage::Batch batch_;
  sim::Clock clock_;
  sim::Prng random_{1};
  server::auth::Tokens tokens_{clock_, random_};
  server::lease::Lessor lessor_{server::lease::Options{}, clock_};
  server::membership::Cluster cluster_{ClusterId{0xc}, 1};
  std::unique_ptr<server::mvcc::Store> store_;
  std::unique_ptr<server::apply::Applier> applier_;
  std::uint64_t index_ = 0;
};

// Starts a member from a restored data directory.
Result<std::unique_ptr<InProcessMember>> StartRestored(io::Disk& disk, const std::string& data);

// RandomChanges: makes seeded random changes to keys, leases, users and roles, including
// transactions and compactions.
class RandomChanges {
 public:
  RandomChanges(InProcessMember& member, sim::Prng& random) : member_(member), random_(random) {}

  void Make(int count) {
    for (int i = 0; i < count; ++i) One();
  }
  // May raise an alarm or enable authentication. Afterwards the member may refuse changes.
  void Close();
  void Compact();

 private:
  void One();
  void Put();
  void Delete();
  void Txn();
  void Lease();
  void User();
  void Role();
  std::string Key();

  InProcessMember& member_;
  sim::Prng& random_;
  std::vector<std::int64_t> leases_;
};

}  // namespace quorate::backup
