// PastKeys: selected keys as they were at one moment, from a snapshot file and what came after it.
//
//   const auto past = TRY(PastKeys::Read(disk, file, {{"/app/", "/app0"}}, later));
//   TRY(past.ForEach([](const PastValue& value) { ... }));
//
// Each selected key is in memory once, but not its value. ForEach reads the values from the file
// again.
//
// Errors: kDataLoss for a file that is not a database of etcd, or does not fit to the later
//   history; kOutOfRange for a moment that was compacted before the snapshot was complete; those of
//   the later history.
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

// KeySpan: the keys from begin on, up to but not including end; "\0" as end: all from begin on.
struct KeySpan {
  std::string begin;
  std::string end;

  bool operator==(const KeySpan&) const = default;
};

// The same keys, in order and without overlap.
std::vector<KeySpan> Disjoint(std::vector<KeySpan> spans);

struct PastKey {
  std::int64_t revision = 0;  // of its last change
  std::int64_t sub = 0;       // the place among the changes of that revision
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
  // later: the moment, if it is not that of the snapshot; null: it is.
  static Result<PastKeys> Read(io::Disk& disk, std::string path, std::vector<KeySpan> spans,
                               LaterHistory* later);

  // Those that existed, by name.
  const std::map<std::string, PastKey, std::less<>>& keys() const { return keys_; }
  std::int64_t revision() const { return revision_; }  // the last one that was read

  // Passes on every key with its value, in the order in which they had been written.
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
