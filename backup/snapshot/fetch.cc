#include "backup/snapshot/fetch.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "backup/codec/inflater.h"
#include "backup/codec/pipeline_stage.h"
#include "backup/codec/seal.h"
#include "backup/contract/failure.h"
#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"

namespace quorate::backup::snapshot {
namespace {

constexpr std::size_t kDigestBytes = 32;
constexpr std::size_t kSectorBytes = 512;  // a database is a whole number of them
constexpr std::size_t kStoredBufferBytes = std::size_t{2} << 20U;
constexpr std::size_t kSnapshotBufferBytes = std::size_t{8} << 20U;

// SnapshotDigest: hashes a snapshot, except for the SHA-256 at its end.
class SnapshotDigest {
 public:
  void Add(std::string_view bytes) {
    size_ += bytes.size();
    if (bytes.size() > kDigestBytes) {
      hash_.Update(std::exchange(tail_, {}));
      hash_.Update(bytes.substr(0, bytes.size() - kDigestBytes));
      bytes.remove_prefix(bytes.size() - kDigestBytes);
    }
    tail_ += bytes;
    const std::size_t surplus = tail_.size() - std::min(tail_.size(), kDigestBytes);
    hash_.Update(std::string_view(tail_).substr(0, surplus));
    tail_.erase(0, surplus);
  }
  std::uint64_t size() const { return size_; }
  const std::string& tail() const { return tail_; }
  std::string Finish() { return hash_.Finish(); }
  std::string FinishWithTail() {
    hash_.Update(tail_);
    return hash_.Finish();
  }

 private:
  std::uint64_t size_ = 0;
  std::string tail_;
  Sha256 hash_;
};

// Unpacker: decrypts and decompresses what comes from the store.
class Unpacker {
 public:
  Unpacker(const Entry& entry, codec::PipelineStage& snapshot)
      : inflater_([&snapshot](std::string_view bytes) { return snapshot.Write(bytes); }) {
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
Status ReadObject(objectstore::ObjectStore& store, const Entry& entry,
                  codec::PipelineStage& snapshot, const Watcher& watcher) {
  const Manifest& manifest = entry.manifest;
  const std::string key =
      entry.plain ? entry.location : entry.location + "/" + std::string(kSnapshotName);
  Unpacker unpacker(entry, snapshot);
  codec::PipelineStage unpacking({[&](std::string_view bytes) { return unpacker.Write(bytes); }},
                                 kStoredBufferBytes);
  Sha256 stored;
  std::uint64_t done = 0;
  Status read = store.Read(key, 0, [&](std::string_view bytes) -> Status {
    stored.Update(bytes);
    done += bytes.size();
    watcher(done, manifest.stored_bytes);
    return AsDamage(unpacking.Write(bytes));
  });
  // All that was read is unpacked, so that the same damage gives the same error with any timing.
  Status unpacked = AsDamage(unpacking.Finish());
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

Status CheckDatabase(const Manifest& manifest, SnapshotDigest& snapshot) {
  const std::string inner = snapshot.Finish();
  if (snapshot.size() == manifest.size_bytes && inner == snapshot.tail() &&
      ToHex(inner) == manifest.database_sha256) {
    return {};
  }
  return Damaged(Differs("the SHA-256 of its database", ToHex(inner), manifest.database_sha256));
}

// Source: etcd etcdutl/snapshot/v3_snapshot.go (how a file shows that it ends with its SHA-256).
Status CheckPlain(SnapshotDigest& snapshot, const codec::Sink& write) {
  const std::uint64_t rest = snapshot.size() % kSectorBytes;
  if (snapshot.size() < kSectorBytes || (rest != 0 && rest != kDigestBytes)) {
    return Damaged("it is not an etcd snapshot, or it is truncated: it has " +
                   std::to_string(snapshot.size()) + " bytes");
  }
  // A database that was copied from a data directory gets the SHA-256 that it lacks.
  if (rest == 0) return write(snapshot.FinishWithTail());
  if (snapshot.Finish() == snapshot.tail()) return {};
  return Damaged("its database does not match the SHA-256 at its end");
}

}  // namespace

Status Download(objectstore::ObjectStore& store, const Entry& entry, const codec::Sink& sink,
                const Watcher& watcher) {
  if (entry.manifest.encrypted() && !entry.key.has_value()) {
    return failure::KeyMissing("encrypted backup " + store.AddressOf(entry.location) +
                               " needs key \"" + entry.manifest.key + "\"");
  }
  SnapshotDigest digest;
  const codec::Sink hash = [&digest](std::string_view bytes) {
    digest.Add(bytes);
    return Status();
  };
  const codec::Sink write = [&sink](std::string_view bytes) {
    return failure::Attribute(sink(bytes), failure::DiskReason);
  };
  codec::PipelineStage snapshot({hash, write}, kSnapshotBufferBytes);
  Status good;
  if (IsMisplaced(entry.location, entry.manifest)) {
    good = Damaged("its manifest belongs to another backup, taken " + entry.manifest.created +
                   " at revision " + std::to_string(entry.manifest.revision));
  }
  if (good.ok()) good = ReadObject(store, entry, snapshot, watcher);
  if (good.ok()) good = snapshot.Finish();
  if (good.ok()) {
    good = entry.plain ? CheckPlain(digest, write) : CheckDatabase(entry.manifest, digest);
  }
  if (!good.ok() && failure::IsDamage(good.error())) {
    return DamagedBackup(store, entry, good.error().message);
  }
  return good;
}

Status Fetch(objectstore::ObjectStore& store, const Entry& entry, io::Disk& disk,
             const std::string& path, const Watcher& watcher) {
  auto file =
      TRY(failure::Attribute(disk.Open(path, io::OpenMode::kTruncate), failure::DiskReason));
  const auto append = [&file](std::string_view bytes) { return file->Append(AsBytes(bytes)); };
  Status done = Download(store, entry, append, watcher);
  if (done.ok()) done = failure::Attribute(file->Sync(), failure::DiskReason);
  if (!done.ok()) {
    file.reset();
    const Status removed = disk.Remove(path);
    static_cast<void>(removed.ok());  // if this fails, the next attempt overwrites the file
  }
  return done;
}

}  // namespace quorate::backup::snapshot
