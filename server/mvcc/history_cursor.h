// HistoryCursor: a scan of the history that does not take the backend's word for being complete.
//
// It checks the rows against evidence that does not come from the backend's cursor:
//
//   - Revisions above the compact revision have no gaps. At a gap, and at the end, it looks up the
//     row that would come next.
//   - A scan from the first row must find as many rows as the key index counted.
//
// A database that was restored from an incomplete backup has real gaps, on every member. They are
// not damage of this member, and the count does not include their rows, so the scan passes them.
//
// Errors: status() is kDataLoss if rows are missing, which is also reported to the reader.
// Ownership: borrows the reader.
// Thread: as the reader's cursors.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "server/mvcc/history_count.h"
#include "server/mvcc/revision_id.h"
#include "server/storage/backend.h"

namespace quorate::server::mvcc {

class HistoryCursor final : public storage::Cursor {
 public:
  struct Options {
    Revision begin = {};  // 0: from the first row
    std::optional<Revision> end = {};
    Revision compact_revision;
    std::optional<HistoryCount> count;
  };

  HistoryCursor(const storage::Reader& reader, const Options& options);

  bool Valid() const override { return valid_; }
  void Next() override;
  std::string_view key() const override { return rows_->key(); }
  std::string_view value() const override { return rows_->value(); }
  Status status() const override { return status_; }
  const DecodedRow& row() const { return row_; }  // REQUIRES: Valid()

 private:
  void Settle();
  // Returns whether the backend's cursor stands on a row of the range.
  Result<bool> CheckRow();
  Status CheckEnd() const;
  Status CheckNoRowFollows() const;
  Error RowsMissing() const;

  const storage::Reader& reader_;
  const Options options_;
  const std::unique_ptr<storage::Cursor> rows_;
  DecodedRow row_;
  RevisionId last_;            // the place after which no row may be missing
  std::uint64_t counted_ = 0;  // rows up to the count's revision
  bool valid_ = false;
  Status status_;
};

// Like Reader::Scan, but checks the history against the count that the database holds.
// REQUIRES: a scan of the history has no bounds.
Result<std::unique_ptr<storage::Cursor>> ScanChecked(const storage::Reader& reader,
                                                     storage::Family family,
                                                     std::string_view begin = {},
                                                     std::string_view end = {});

}  // namespace quorate::server::mvcc
