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
  static constexpr std::size_t kPlaces = 16384;
  static constexpr std::size_t kRecordBytesMax = 2048;

  void Add(RevisionId id, std::string_view record);
  const std::string* Find(RevisionId id) const;

 private:
  struct Place {
    RevisionId id;
    std::string record;
  };
  static std::size_t PlaceOf(RevisionId id);

  std::vector<Place> places_ = std::vector<Place>(kPlaces);
};

}  // namespace quorate::server::mvcc
