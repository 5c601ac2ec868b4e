// RecordCache: the records written or read last, so that most reads need not ask the backend.
//
// The cache is a table of fixed places, and a record's revision decides its place. So the most
// recent writes are always there, and replacing a record needs no bookkeeping. Large records are
// not kept.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "server/mvcc/revision_id.h"

namespace quorate::server::mvcc {

class RecordCache {
 public:
  static constexpr std::size_t kBytesDefault = std::size_t{32} << 20U;
  static constexpr std::size_t kRecordBytesMax = 2048;

  // The records take at most `bytes_max` bytes.
  explicit RecordCache(std::size_t bytes_max = kBytesDefault);

  void Add(RevisionId id, std::string_view record);
  const std::string* Find(RevisionId id) const;

 private:
  struct Place {
    RevisionId id;
    std::string record;
  };
  std::size_t PlaceOf(RevisionId id) const;

  std::vector<Place> places_;  // their number is a power of two
};

}  // namespace quorate::server::mvcc
