// A restore and a verification of a long archive need room for the keys, not for their history.
//
// QUORATE_ARCHIVE_SECONDS is the length of the archive, which has 50 writes a second.
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <iostream>

#include "backup/restore/restore.h"
#include "foundation/io/real_disk.h"
#include "server/mvcc/record.h"
#include "tests/backup/engine/backup_world.h"
#include "tests/backup/engine/no_progress.h"
#include "tests/peers/process.h"

namespace quorate::backup {
namespace {

constexpr std::int64_t kUpdatedKeys = 1000;
constexpr std::size_t kValueBytes = 256;

// One write in three updates a key. The others create and delete keys that are never used again.
void AddWrite(archive::SegmentWriter& writer, std::int64_t revision) {
  const std::int64_t round = (revision - 2) / 3;
  const std::int64_t step = (revision - 2) % 3;
  const std::string key = step == 0 ? "/config/" + std::to_string(round % kUpdatedKeys)
                                    : "/events/" + std::to_string(round);
  const std::string value(kValueBytes, 'v');
  server::mvcc::Record record{key, Revision{revision}, Revision{revision}, 1, value, {}};
  if (step == 0) {
    record.create_revision = Revision{2 + round % kUpdatedKeys * 3};
    record.version += round / kUpdatedKeys;
  }
  if (step == 2) record = {key, {}, {}, 0, {}, {}};
  writer.Add({step == 2, server::mvcc::Encode(record)});
}

// Returns the last revision.
std::int64_t GenerateArchive(BackupWorld& world, std::int64_t length_seconds) {
  snapshot::ArchiveTime time = world.Now();
  std::int64_t revision = 1;
  for (std::int64_t second = 0; second < length_seconds; second += 10) {
    archive::SegmentHead head{
        .cluster = world.cluster.current().cluster, .from = time, .until = {}};
    archive::SegmentWriter writer;
    for (int i = 0; i < 500; ++i) {
      writer.Begin(++revision, time += std::chrono::milliseconds(20));
      AddWrite(writer, revision);
    }
    const std::string object = writer.Finish(head, 1);
    world.bucket.objects[archive::KeyOf(BackupWorld::kFolder, head)] = object;
  }
  return revision;
}

TEST(LongArchiveTest, FitsTheQuotaAndTheVolumeOfItsSource) {
  const char* const length =
      std::getenv("QUORATE_ARCHIVE_SECONDS");  // NOLINT(concurrency-mt-unsafe): one thread
  BackupWorld world;
  const std::string backup = world.Backup();
  const std::int64_t last = GenerateArchive(world, length == nullptr ? 1200 : std::stoll(length));
  const test::ScratchDirectory scratch;
  io::RealDisk disk;
  const auto begin = std::chrono::steady_clock::now();
  const restore::Source source =
      *restore::OpenSource(world.store, backup, {.newest = true}, {codec::Keys(disk, "")});
  offline::RestoreOptions options;
  options.data_directory = scratch.path() + "/data";
  options.bump_revision = 1'000'000'000;
  options.mark_compacted = true;
  options.later = source.later.get();
  EXPECT_EQ(
      restore::Restore(world.store, source.entry, disk, options, false, Ignore)->restored.revision,
      last);
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
  const std::string database = options.data_directory + "/member/snap/db";
  EXPECT_LT(std::filesystem::file_size(database), 2 * kUpdatedKeys * kValueBytes);
  EXPECT_FALSE(
      offline::CheckCompleteness(disk, database, {last + 1'000'000'000, kUpdatedKeys})->defect);

  // Files only grow. A verification asks the store for damage markers just before it removes them.
  std::uintmax_t peak = 0;
  std::uintmax_t log = 0;
  world.bucket.fault = [&](Request request, const std::string&) {
    if (request != Request::kList) return Status();
    for (const auto& file :
         std::filesystem::recursive_directory_iterator(scratch.path() + "/verify")) {
      if (file.is_regular_file())
        (file.path().parent_path().filename() == "wal" ? log : peak) += file.file_size();
    }
    return Status();
  };
  EXPECT_EQ(restore::Verify(world.store, source.entry, disk, scratch.path() + "/verify", false,
                            Ignore, {source.later.get()})
                ->revision,
            last);
  EXPECT_GT(peak, kUpdatedKeys * kValueBytes);
  EXPECT_LT(peak, 2 * kUpdatedKeys * kValueBytes);
  std::cout << last - 1 << " revisions restored in " << took.count() << " s; database "
            << std::filesystem::file_size(database) << " bytes; peak disk " << peak
            << " bytes and a WAL of " << log << "\n";
}

}  // namespace
}  // namespace quorate::backup
