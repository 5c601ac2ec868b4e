// Snapshot files from etcdctl can be restored, whether or not they are compressed.
#include <gmock/gmock.h>
#include <zlib.h>

#include "backup/codec/zstd_stream.h"
#include "tests/backup/engine/stored_backups.h"

namespace quorate::backup {
namespace {

std::string Zstd(const std::string& bytes) {
  std::string out;
  codec::Compressor compressor([&](std::string_view piece) -> Status {
    out += piece;
    return {};
  });
  EXPECT_TRUE(compressor.Write(bytes).ok() && compressor.Finish().ok());
  return out;
}

std::string Gzip(const std::string& bytes) {
  std::string out(bytes.size() + 1000, '\0');
  z_stream stream{};
  EXPECT_EQ(deflateInit2(&stream, 6, Z_DEFLATED, 15 + 16, 8, Z_DEFAULT_STRATEGY), Z_OK);
  std::string in = bytes;
  stream.next_in = reinterpret_cast<Bytef*>(in.data());
  stream.avail_in = static_cast<uInt>(in.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  EXPECT_EQ(deflate(&stream, Z_FINISH), Z_STREAM_END);
  out.resize(stream.total_out);
  deflateEnd(&stream);
  return out;
}

class SnapshotFileTest : public StoredBackups {
 protected:
  std::string ErrorOf(const std::string& bytes) {
    Write("old/etcd.db", bytes);
    const Status fetched = FetchFrom(store_, "old/etcd.db");
    EXPECT_EQ(fetched.ok(), io::Exists(disk_, Fetched()).value());
    return fetched.ok() ? "" : fetched.error().message;
  }

  const std::string database_ = std::string(300'000, 'd') + std::string(27'680, 'e');
  const std::string snapshot_ = database_ + Sha256::Of(database_);
};

TEST_F(SnapshotFileTest, EveryEncodingYieldsTheSameFile) {
  for (const auto& bytes : {snapshot_, database_, Zstd(snapshot_), Gzip(snapshot_), Zstd(database_),
                            Gzip(snapshot_.substr(0, 1000)) + Gzip(snapshot_.substr(1000))}) {
    EXPECT_EQ(ErrorOf(bytes), "");
    EXPECT_TRUE(io::ReadFile(disk_, Fetched()).value() == snapshot_);
  }
  EXPECT_TRUE(snapshot::List(store_, "").value().empty());
  EXPECT_EQ(snapshot::Delete(store_, "old/etcd.db").error().code, Code::kFailedPrecondition);
  EXPECT_TRUE(store_.Head("old/etcd.db").ok());
}

// For an object with "Content-Encoding: gzip", GCS reports the compressed size and sends the
// decompressed bytes.
TEST_F(SnapshotFileTest, AFileThatTheStoreDecompressesIsNotDamaged) {
  Write("old/etcd.db", Gzip(snapshot_));
  const snapshot::Entry entry = snapshot::Find(store_, "old/etcd.db").value();
  ASSERT_LT(entry.manifest.stored_bytes, snapshot_.size());
  Write("old/etcd.db", snapshot_);
  const Status fetched = snapshot::Fetch(store_, entry, disk_, Fetched(), Ignore);
  ASSERT_TRUE(fetched.ok()) << fetched.error().message;
  EXPECT_TRUE(io::ReadFile(disk_, Fetched()).value() == snapshot_);
}

TEST_F(SnapshotFileTest, ADamagedFileIsRefused) {
  std::string changed = snapshot_;
  changed[5] = 'x';
  EXPECT_THAT(ErrorOf(changed), testing::HasSubstr("does not match the SHA-256 at its end"));
  EXPECT_THAT(ErrorOf(snapshot_.substr(0, 1000)), testing::HasSubstr("it is truncated"));
  EXPECT_THAT(ErrorOf("db-1.example\n"), testing::HasSubstr("is not an etcd snapshot"));
  EXPECT_THAT(ErrorOf(""), testing::HasSubstr("no complete backup at"));
  const std::string gzip = Gzip(snapshot_);
  EXPECT_THAT(ErrorOf(gzip.substr(0, gzip.size() - 1)),
              testing::HasSubstr("the gzip stream ends too early"));
  EXPECT_THAT(ErrorOf(gzip + "more"), testing::HasSubstr("gzip stream: "));
}

}  // namespace
}  // namespace quorate::backup
