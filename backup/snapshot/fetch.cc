#include "backup/snapshot/fetch.h"

#include <algorithm>
#include <future>
#include <optional>

#include "backup/codec/inflater.h"
#include "backup/codec/seal.h"
#include "backup/contract/failure.h"
#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"

namespace quorate::backup::snapshot {
namespace {

constexpr std::size_t kDigestBytes = 32;
constexpr std::size_t kSectorBytes = 512;  // a database is a whole number of them
constexpr std::size_t kHashedBlockBytes = std::size_t{2} << 20U;

// SnapshotFile: writes the file, and hashes all of it except the SHA-256 at its end. Hashing is
// half of the work, so another thread hashes one block while the next is written.
class SnapshotFile {
 public:
  explicit SnapshotFile(io::File& file) : file_(file) {}

  Status Write(std::string_view bytes) {
    TRY(failure::Attribute(file_.Append(AsBytes(bytes)), failure::DiskReason));
    size_ += bytes.size();
    unhashed_ += bytes;
    if (unhashed_.size() >= kHashedBlockBytes)
      HashAllButTail(std::launch::async | std::launch::deferred);
    return {};
  }
  // Adds the SHA-256 that a database copied from a data directory does not have.
  Status AddDigest() {
    if (hashing_.valid()) hashing_.wait();
    hash_.Update(unhashed_);
    return failure::Attribute(file_.Append(AsBytes(hash_.Finish())), failure::DiskReason);
  }
  std::uint64_t size() const { return size_; }
  std::string tail() const {
    return unhashed_.substr(unhashed_.size() - std::min(unhashed_.size(), kDigestBytes));
  }
  std::string Digest() {
    HashAllButTail(std::launch::deferred);
    hashing_.wait();
    return hash_.Finish();
  }

 private:
  void HashAllButTail(std::launch launch) {
    if (hashing_.valid()) hashing_.wait();
    block_.clear();
    block_ += tail();
    block_.swap(unhashed_);
    block_.resize(block_.size() - unhashed_.size());
    hashing_ = std::async(launch, [this] { hash_.Update(block_); });
  }

  io::File& file_;
  std::uint64_t size_ = 0;
  std::string unhashed_;
  std::string block_;
  Sha256 hash_;
  std::future<void> hashing_;  // last, because its end waits for the thread
};

// Unpacker: decrypts and decompresses what comes from the store.
class Unpacker {
 public:
  Unpacker(const Entry& entry, SnapshotFile& file)
      : inflater_([&file](std::string_view bytes) { return file.Write(bytes); }) {
    if (!entry.key.has_value()) return;
    opener_.emplace(*entry.key, kSnapshotName,
                    [this](std::string_view bytes) { return inflater_.Write(bytes); });
  }

  Status Write(std::string_view bytes) {
    return opener_.has_value() ? opener_->Write(bytes) : inflater_.Write(bytes);
  }
  Status Finish() {
    if (opener_.has_value()) TRY(opener_->Finish());
    return inflater_.Finish();
  }

 private:
  codec::Inflater inflater_;
  std::optional<codec::Opener> opener_;
};

using failure::Damaged;

// The key has opened the manifest, so a snapshot that names another one is damaged too.
Status AsDamage(Status unpacked) {
  if (unpacked.ok()) return unpacked;
  const Error& error = unpacked.error();
  const bool damaged = error.reason.empty() || error.reason == backup_contract::kReasonKeyMissing;
  return damaged ? Damaged(error.message) : error;
}

std::string Differs(const std::string& what, const std::string& found,
                    const std::string& expected) {
  return what + " is " + found + " where its manifest says " + expected;
}

// Reads the object to its end, and compares it with the manifest if there is one.
Status ReadObject(objectstore::ObjectStore& store, const Entry& entry, SnapshotFile& snapshot,
                  const Watcher& watcher) {
  const Manifest& manifest = entry.manifest;
  const std::string key =
      entry.plain ? entry.location : entry.location + "/" + std::string(kSnapshotName);
  Unpacker unpacker(entry, snapshot);
  Sha256 stored;
  std::uint64_t done = 0;
  Status unpacked;
  Status read = store.Read(key, 0, [&](std::string_view bytes) -> Status {
    stored.Update(bytes);
    done += bytes.size();
    watcher(done, manifest.stored_bytes);
    unpacked = AsDamage(unpacker.Write(bytes));
    return unpacked;
  });
  if (unpacked.ok() && !read.ok() && read.error().code != Code::kNotFound) return read;
  if (!unpacked.ok()) return unpacked;
  if (!read.ok()) return Damaged(std::string(kSnapshotName) + " is missing");
  // A store may unpack a file that was uploaded with "Content-Encoding: gzip". A snapshot file has
  // its own checks.
  if (!entry.plain && done != manifest.stored_bytes) {
    return Damaged(
        Differs("its stored size", std::to_string(done), std::to_string(manifest.stored_bytes)));
  }
  const std::string digest = ToHex(stored.Finish());
  if (!entry.plain && digest != manifest.sha256) {
    return Damaged(Differs("its SHA-256", digest, manifest.sha256));
  }
  return AsDamage(unpacker.Finish());
}

Status CheckDatabase(const Manifest& manifest, SnapshotFile& snapshot) {
  const std::string inner = snapshot.Digest();
  if (snapshot.size() == manifest.size_bytes && inner == snapshot.tail() &&
      ToHex(inner) == manifest.database_sha256) {
    return {};
  }
  return Damaged(Differs("the SHA-256 of its database", ToHex(inner), manifest.database_sha256));
}

// Source: etcd etcdutl/snapshot/v3_snapshot.go (how a file shows that it ends with its SHA-256).
Status CheckPlain(SnapshotFile& snapshot) {
  const std::uint64_t rest = snapshot.size() % kSectorBytes;
  if (snapshot.size() < kSectorBytes || (rest != 0 && rest != kDigestBytes)) {
    return Damaged("it is not an etcd snapshot, or it is truncated: it has " +
                   std::to_string(snapshot.size()) + " bytes");
  }
  if (rest == 0) {
    return snapshot.AddDigest();
  }
  if (snapshot.Digest() == snapshot.tail()) return {};
  return Damaged("its database does not match the SHA-256 at its end");
}

Status FetchInto(objectstore::ObjectStore& store, const Entry& entry, io::File& file,
                 const Watcher& watcher) {
  if (entry.manifest.encrypted() && !entry.key.has_value()) {
    return failure::KeyMissing("encrypted backup " + store.AddressOf(entry.location) +
                               " needs key \"" + entry.manifest.key + "\"");
  }
  SnapshotFile snapshot(file);
  Status good;
  if (IsMisplaced(entry.location, entry.manifest)) {
    good = Damaged("its manifest belongs to another backup, taken " + entry.manifest.created +
                   " at revision " + std::to_string(entry.manifest.revision));
  }
  if (good.ok()) good = ReadObject(store, entry, snapshot, watcher);
  if (good.ok()) {
    good = entry.plain ? CheckPlain(snapshot) : CheckDatabase(entry.manifest, snapshot);
  }
  if (!good.ok() && failure::IsDamage(good.error())) {
    return DamagedBackup(store, entry, good.error().message);
  }
  TRY(Status(good));
  return failure::Attribute(file.Sync(), failure::DiskReason);
}

}  // namespace

Status Fetch(objectstore::ObjectStore& store, const Entry& entry, io::Disk& disk,
             const std::string& path, const Watcher& watcher) {
  auto file =
      TRY(failure::Attribute(disk.Open(path, io::OpenMode::kTruncate), failure::DiskReason));
  Status done = FetchInto(store, entry, *file, watcher);
  if (!done.ok()) {
    file.reset();
    const Status removed = disk.Remove(path);
    static_cast<void>(removed.ok());  // if this fails, the next attempt overwrites the file
  }
  return done;
}

}  // namespace quorate::backup::snapshot
