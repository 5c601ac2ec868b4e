// RowList: a compact queue of rows, with all that a RecordReader needs to read them without the
// index.
//
// Thread: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "foundation/base/fields.h"
#include "server/mvcc/key_index.h"
#include "server/mvcc/revision_id.h"

namespace quorate::server::mvcc {

struct ListedRow {
  RevisionId id;
  std::size_t key_bytes;
  std::size_t value_bytes;

  static ListedRow Of(const KeyState& key) {
    return {key.stamp.id(), key.key().size(), key.stamp.value_bytes()};
  }
};

class RowList {
 public:
  static constexpr std::size_t kRowBytes = 10;  // few rows need more

  explicit RowList(std::size_t rows) { varints_.reserve(rows * kRowBytes); }

  bool empty() const { return next_ == varints_.size(); }

  void Push(const ListedRow& row) {
    fields::AppendVarint(varints_, static_cast<std::uint64_t>(row.id.main.value));
    fields::AppendVarint(varints_, static_cast<std::uint64_t>(row.id.sub));
    fields::AppendVarint(varints_, row.key_bytes);
    fields::AppendVarint(varints_, row.value_bytes);
  }

  // REQUIRES: not empty.
  ListedRow Pop() {
    const RevisionId id{Revision{static_cast<std::int64_t>(PopNumber())},
                        static_cast<std::int64_t>(PopNumber())};
    return {id, PopNumber(), PopNumber()};
  }

 private:
  std::uint64_t PopNumber() {
    std::string_view rest = std::string_view(varints_).substr(next_);
    const std::uint64_t number = fields::TakeVarint(rest).value_or(0);
    next_ = varints_.size() - rest.size();
    return number;
  }

  std::string varints_;
  std::size_t next_ = 0;
};

}  // namespace quorate::server::mvcc
