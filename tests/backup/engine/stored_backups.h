// StoredBackups: a fixture with a FakeMember and a directory store for its backups.
#pragma once

#include <gtest/gtest.h>

#include <string>

#include "backup/objectstore/directory_store.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/fetch.h"
#include "backup/snapshot/save.h"
#include "foundation/io/real_disk.h"
#include "tests/backup/engine/fake_member.h"
#include "tests/backup/engine/no_progress.h"
#include "tests/peers/process.h"

namespace quorate::backup {

class StoredBackups : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(disk_.MakeDirectories(scratch_.path() + "/keys").ok());
    ASSERT_TRUE(io::WriteFile(disk_, scratch_.path() + "/keys/k", AsBytes(key_.bytes)).ok());
  }

  // Saves a backup that is `seconds` newer than the first one, and returns its location.
  std::string SaveOne(bool encrypted, std::int64_t revision = 7, int seconds = 0) {
    member_.revision = revision;
    snapshot::SaveOptions options{.cluster_name = "db"};
    if (encrypted) options.key = key_;
    const auto saved =
        snapshot::Save(member_, store_, options, begin_ + std::chrono::seconds(seconds), Ignore);
    EXPECT_TRUE(saved.ok()) << saved.error().message;
    return saved.ok() ? saved->location : "";
  }

  // Downloads the snapshot into the file Fetched().
  Status FetchFrom(objectstore::ObjectStore& store, const std::string& location) {
    snapshot::Entry entry = TRY(snapshot::Find(store, location));
    TRY(snapshot::Unlock(store, codec::Keys(disk_, scratch_.path() + "/keys", allow_unencrypted_),
                         entry));
    return snapshot::Fetch(store, entry, disk_, Fetched(), Ignore);
  }
  std::string Fetched() const { return scratch_.path() + "/fetched"; }

  std::string Read(const std::string& key) {
    return objectstore::Get(store_, key, 1U << 30U).value();
  }
  void Write(const std::string& key, const std::string& bytes) {
    ASSERT_TRUE(store_.Put(key, bytes).ok());
  }

  const codec::SealKey key_{"k", std::string(codec::kSealKeyBytes, 'k')};
  const std::chrono::system_clock::time_point begin_{std::chrono::seconds(1795219200)};
  test::ScratchDirectory scratch_;
  io::RealDisk disk_;
  objectstore::DirectoryStore store_{disk_, scratch_.path() + "/store"};
  objectstore::DirectoryStore other_{disk_, scratch_.path() + "/other"};
  FakeMember member_;
  bool allow_unencrypted_ = true;
};

}  // namespace quorate::backup
