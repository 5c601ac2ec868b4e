// PastKeys: selected keys as they were at a restore point, read from a snapshot and the archive.
//
//   const auto past = TRY(PastKeys::Read(disk, file, {{"/app/", "/app0"}}, later));
//   TRY(past.ForEach([](const PastValue& value) { ... }));
//
// Each selected key is in memory once, but not its value. ForEach reads the values from the file
// again.
//
// Errors: kDataLoss if the file is not an etcd database, or does not match the later history;
//   kOutOfRange for a revision that was compacted before the snapshot was complete; those of the
//   later history.
// Ownership: borrows the disk and the later history.
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "backup/offline/later_history.h"
#include "foundation/io/disk.h"

namespace quorate::backup::offline {

// KeySpan: the keys in [begin, end). An end of "\0" means no upper bound.
struct KeySpan {
  std::string begin;
  std::string end;

  bool operator==(const KeySpan&) const = default;
};

// The same keys, in order and without overlap.
std::vector<KeySpan> Disjoint(std::vector<KeySpan> spans);

struct PastKey {
  std::int64_t revision = 0;  // of its last change
  std::int64_t sub = 0;       // the position within that revision
  std::string digest;         // SHA-256 of its value
  std::int64_t lease = 0;     // 0: none
};

struct PastValue {
  std::string_view key;
  std::string_view value;
  std::int64_t lease = 0;
};

class PastKeys {
 public:
  // `later` defines the restore point; null: the snapshot's own revision.
  static Result<PastKeys> Read(io::Disk& disk, std::string path, std::vector<KeySpan> spans,
                               LaterHistory* later);

  // The selected keys that existed at the restore point.
  const std::map<std::string, PastKey, std::less<>>& keys() const { return keys_; }
  std::int64_t revision() const { return revision_; }  // the last one that was read

  // Visits every key with its value, in their original write order.
  Status ForEach(const std::function<Status(const PastValue&)>& visit) const;

 private:
  PastKeys(io::Disk& disk, std::string path, LaterHistory* later)
      : disk_(&disk), path_(std::move(path)), later_(later) {}

  io::Disk* disk_;
  std::string path_;
  LaterHistory* later_;
  std::map<std::string, PastKey, std::less<>> keys_;
  std::int64_t revision_ = 0;
};

}  // namespace quorate::backup::offline
