#include "backup/archive/archive_segment.h"

#include <gmock/gmock.h>

#include "backup/archive/archive_catalog.h"
#include "backup/archive/archive_object.h"
#include "backup/objectstore/directory_store.h"
#include "foundation/io/real_disk.h"
#include "proto/mvcc.pb.h"
#include "tests/peers/process.h"

namespace quorate::backup {
namespace {

using std::chrono::milliseconds;

snapshot::ArchiveTime AtCount(std::int64_t count) {
  return snapshot::ArchiveTime(milliseconds(1795219200000 + count));
}

std::string Put(const std::string& key, std::int64_t revision) {
  mvccpb::KeyValue kv;
  kv.set_key(key);
  kv.set_value(std::string("\0value", 6));
  kv.set_create_revision(revision);
  kv.set_mod_revision(revision);
  kv.set_version(1);
  return kv.SerializeAsString();
}

std::string Deletion(const std::string& key) {
  mvccpb::KeyValue kv;
  kv.set_key(key);
  return kv.SerializeAsString();
}

// Revisions 7 and 8.
archive::SegmentWriter ExampleSegment() {
  archive::SegmentWriter writer;
  writer.Begin(7, AtCount(100));
  writer.Add({false, Put("b", 7)});
  writer.Add({true, Deletion("a")});
  writer.AddLease(-5, 60);
  writer.Begin(8, AtCount(90));  // the clock was set back
  writer.Add({false, Put("", 8)});
  return writer;
}

archive::SegmentHead ExampleHead() {
  return {.cluster = 0xcafe, .line = 2, .from = AtCount(50), .until = {}, .auth_revision = 3};
}

TEST(SegmentTest, KeepsEveryChangeInItsOrder) {
  archive::SegmentHead head = ExampleHead();
  const auto segment = archive::Segment::Parse(ExampleSegment().Finish(head));
  ASSERT_TRUE(segment.ok()) << segment.error().message;
  EXPECT_EQ(segment->head(), head);
  EXPECT_EQ(head.first, 7);
  EXPECT_EQ(head.last, 8);
  EXPECT_EQ(head.until, AtCount(100));
  EXPECT_EQ(segment->leases(), (archive::LeaseTtls{{-5, 60}}));
  std::vector<std::string> visited;
  const Status read = segment->ForEach([&](const archive::RevisionChanges& changes) -> Status {
    EXPECT_EQ(changes.at, AtCount(100));
    for (const archive::Change& change : changes.changes) {
      visited.push_back(std::to_string(changes.revision) +
                        (change.deleted ? " deleted " : " put ") + std::string(change.record));
    }
    return {};
  });
  ASSERT_TRUE(read.ok());
  EXPECT_THAT(visited, testing::ElementsAre("7 put " + Put("b", 7), "7 deleted " + Deletion("a"),
                                            "8 put " + Put("", 8)));
}

TEST(SegmentTest, CanDropAPartlyReceivedRevision) {
  archive::SegmentWriter writer = ExampleSegment();
  writer.DropLast();
  archive::SegmentHead head = ExampleHead();
  ASSERT_TRUE(archive::Segment::Parse(writer.Finish(head)).ok());
  EXPECT_EQ(head.last, 7);
  writer.Begin(8, AtCount(200));
  writer.Add({false, Put("again", 8)});
  const auto segment = archive::Segment::Parse(writer.Finish(head));
  ASSERT_TRUE(segment.ok()) << segment.error().message;
  EXPECT_EQ(segment->head().last, 8);
}

TEST(SegmentTest, RefusesEveryFlippedByteAndEveryShorterOrLongerObject) {
  archive::SegmentHead head = ExampleHead();
  const std::string object = ExampleSegment().Finish(head);
  for (std::size_t i = 0; i < object.size(); ++i) {
    std::string damaged = object;
    damaged[i] = static_cast<char>(damaged[i] ^ 0x10);
    EXPECT_FALSE(archive::Segment::Parse(damaged).ok()) << "byte " << i;
    EXPECT_FALSE(archive::Segment::Parse(object.substr(0, i)).ok()) << "cut at " << i;
  }
  EXPECT_FALSE(archive::Segment::Parse(object + "x").ok());
}

TEST(SegmentTest, ANewerFormatIsReportedAsUnsupported) {
  const auto segment = archive::Segment::Parse("quorate archive 2\nsomething");
  ASSERT_FALSE(segment.ok());
  EXPECT_EQ(segment.error().code, Code::kUnimplemented);
}

class SegmentObjectTest : public testing::Test {
 protected:
  std::string PutObject(const std::optional<codec::SealKey>& key) {
    archive::SegmentHead head = ExampleHead();
    const std::string object = ExampleSegment().Finish(head);
    const std::string name = archive::KeyOf("ns/db/u", head);
    EXPECT_TRUE(store_.Put(name, archive::SealSegment(object, name, key)).ok());
    return name;
  }

  test::ScratchDirectory scratch_;
  io::RealDisk disk_;
  objectstore::DirectoryStore store_{disk_, scratch_.path()};
};

TEST_F(SegmentObjectTest, AnObjectUnderTheNameOfAnotherOneIsRefused) {
  const std::string name = PutObject(std::nullopt);
  EXPECT_TRUE(archive::ReadSegment(store_, name, {}).ok());
  archive::SegmentHead other = ExampleHead();
  other.first = 9;
  other.last = 10;
  const std::string wrong = archive::KeyOf("ns/db/u", other);
  ASSERT_TRUE(store_.Put(wrong, *objectstore::Get(store_, name, 1 << 20)).ok());
  const auto segment = archive::ReadSegment(store_, wrong, {});
  ASSERT_FALSE(segment.ok());
  EXPECT_THAT(segment.error().message,
              testing::HasSubstr("a different segment, with revisions 7 to 8"));
}

TEST_F(SegmentObjectTest, AnEncryptedSegmentNeedsItsKey) {
  const codec::SealKey key{"first", std::string(codec::kSealKeyBytes, 'k')};
  const std::string name = PutObject(key);
  const auto without = archive::ReadSegment(store_, name, {});
  ASSERT_FALSE(without.ok());
  EXPECT_THAT(without.error().message, testing::HasSubstr("encrypted with key first"));
  const auto with =
      archive::ReadSegment(store_, name, [&](const std::string& wanted, std::string_view id) {
        EXPECT_EQ(wanted, "first");
        EXPECT_EQ(id, key.Id());
        return Result<codec::SealKey>(key);
      });
  ASSERT_TRUE(with.ok()) << with.error().message;
  EXPECT_EQ(with->head().last, 8);
  EXPECT_EQ(objectstore::Get(store_, name, 1 << 20)->find("value"), std::string::npos);
}

TEST(SegmentTest, ADamagedKeyIdIsNotAMissingKey) {
  const codec::SealKey key{"first", std::string(codec::kSealKeyBytes, 'k')};
  const auto find = [&](const std::string&, std::string_view id) -> Result<codec::SealKey> {
    if (id != key.Id()) return Error{Code::kFailedPrecondition, "no such key"};
    return key;
  };
  const std::string sound = archive::SealSegment("changes", "name", key);
  ASSERT_TRUE(archive::OpenSegment(sound, "name", find).ok());
  for (const std::size_t at : {sound.find(key.Id()), sound.find("QSEALED1") + 8}) {
    std::string damaged = sound;
    damaged[at] ^= 1;
    const auto opened = archive::OpenSegment(damaged, "name", find);
    ASSERT_FALSE(opened.ok());
    EXPECT_EQ(opened.error().code, Code::kDataLoss) << opened.error().message;
  }
}

TEST(ArchiveTimeTest, ReadsRfc3339) {
  const snapshot::ArchiveTime noon = *snapshot::ParseArchiveTime("2026-12-24T12:00:00Z");
  EXPECT_EQ(*snapshot::ParseArchiveTime("2026-12-24T14:00:00+02:00"), noon);
  EXPECT_EQ(*snapshot::ParseArchiveTime("2026-12-24T12:00:00.05Z"), noon + milliseconds(50));
  EXPECT_EQ(snapshot::ToText(noon + milliseconds(50)), "2026-12-24T12:00:00.050Z");
  EXPECT_EQ(snapshot::ToText(noon), "2026-12-24T12:00:00Z");
  for (const char* wrong :
       {"", "now", "2026-12-24", "2026-12-24T12:00:00", "2026-13-24T12:00:00Z",
        "2026-12-24T12:00:00.Z", "2026-12-24T12:00:00+2:00", "-026-12-24T12:00"}) {
    EXPECT_FALSE(snapshot::ParseArchiveTime(wrong).ok()) << wrong;
  }
}

}  // namespace
}  // namespace quorate::backup
