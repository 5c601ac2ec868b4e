#include "server/mvcc/record_cache.h"

#include <algorithm>
#include <bit>

namespace quorate::server::mvcc {

RecordCache::RecordCache(std::size_t bytes_max)
    : places_(std::bit_floor(std::max<std::size_t>(bytes_max / kRecordBytesMax, 1))) {}

void RecordCache::Add(RevisionId id, std::string_view record) {
  if (record.size() > kRecordBytesMax) return;
  Place& place = places_[PlaceOf(id)];
  place.id = id;
  place.record.assign(record);
}

const std::string* RecordCache::Find(RevisionId id) const {
  const Place& place = places_[PlaceOf(id)];
  return place.id == id ? &place.record : nullptr;
}

std::size_t RecordCache::PlaceOf(RevisionId id) const {
  return static_cast<std::size_t>(id.main.value + id.sub) & (places_.size() - 1);
}

}  // namespace quorate::server::mvcc
