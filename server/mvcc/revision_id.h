// RevisionId: the place of one change in the history: a main revision and its order within it.
//
// All changes of one transaction have the same main revision, and sub 0, 1, 2, ... in order. The
// name of a change's row is 17 bytes: main (8, big-endian), '_', sub (8, big-endian). A deletion's
// row has a 't' behind them. So the order of the bytes is the order of the history.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>

#include "foundation/base/ids.h"

namespace quorate::server::mvcc {

struct RevisionId {
  Revision main;  // 0: no revision
  std::int64_t sub = 0;

  // An upper bound for reads: it is behind every change of the revision.
  static constexpr RevisionId EndOf(Revision main) { return {main, INT64_MAX}; }
  constexpr bool ends_revision() const { return sub == INT64_MAX; }

  constexpr auto operator<=>(const RevisionId&) const = default;
};

// RowName: the name of a change's row, without a heap allocation.
class RowName {
 public:
  RowName(RevisionId id, bool tombstone);
  std::string_view text() const { return {bytes_, size_}; }

 private:
  char bytes_[18];
  std::size_t size_;
};

struct DecodedRow {
  RevisionId id;
  bool tombstone = false;
};
// nullopt: the text is not a row name.
std::optional<DecodedRow> DecodeRowName(std::string_view text);

}  // namespace quorate::server::mvcc
