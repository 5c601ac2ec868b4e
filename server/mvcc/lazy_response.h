// LazyResponse: a response that refers to records of the record cache instead of containing them.
//
// A record is decompressed only when its part of the response is about to be sent. So a large list
// needs no buffer of its own size, and the thread that sends it does that work, not the Raft loop.
//
// Ownership: shares each record until it has been read. Does not refer to the store.
// Thread: see ByteSource.
#pragma once

#include <cstddef>
#include <deque>
#include <span>
#include <string>
#include <string_view>

#include "foundation/base/byte_source.h"
#include "server/mvcc/cached_record.h"

namespace quorate::server::mvcc {

// LazyRecord: a record that was left out of a response, and the offset at which it is missing.
struct LazyRecord {
  std::size_t offset;
  CachedRecord record;
};
using LazyRecords = std::deque<LazyRecord>;  // by ascending offset

class LazyResponse final : public ByteSource {
 public:
  // `rest`: the response without the records.
  LazyResponse(std::string rest, LazyRecords records);

  std::size_t size() const override { return size_; }
  void Read(std::span<char> out) override;

 private:
  // Writes at least one byte, and returns their number.
  std::size_t ReadSome(std::span<char> out);

  const std::string rest_;
  LazyRecords records_;  // those that have not been begun
  std::size_t size_;
  std::size_t offset_ = 0;  // of the next byte of rest_
  // What is left of a record that did not fit the last read. It points into scratch_.
  std::string_view unread_;
  std::string scratch_;
};

}  // namespace quorate::server::mvcc
