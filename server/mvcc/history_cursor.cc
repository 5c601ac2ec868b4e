#include "server/mvcc/history_cursor.h"

#include <algorithm>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "server/mvcc/restore.h"

namespace quorate::server::mvcc {

// An empty store is at revision 1, which has no row.
HistoryCursor::HistoryCursor(const storage::Reader& reader, const Options& options)
    : reader_(reader),
      options_(options),
      rows_(reader.Scan(storage::Family::kRev,
                        options.begin > Revision{} ? RowName({options.begin, 0}, false).text() : "",
                        "")),
      last_(
          RevisionId::EndOf(std::max({options.begin - 1, options.compact_revision, Revision{1}}))) {
  Settle();
}

void HistoryCursor::Next() {
  rows_->Next();
  Settle();
}

void HistoryCursor::Settle() {
  const Result<bool> valid = CheckRow();
  valid_ = valid.ok() && *valid;
  if (!valid.ok()) status_ = reader_.Report(valid.error());
}

Result<bool> HistoryCursor::CheckRow() {
  if (!rows_->Valid()) {
    TRY(rows_->status());
    TRY(CheckEnd());
    return false;
  }
  const auto row = DecodeRowName(rows_->key());
  if (!row) return DamagedStore("row " + ToHex(rows_->key()));
  row_ = *row;
  const RevisionId id = row_.id;
  const bool is_counted = options_.count && id.main <= options_.count->revision;
  if (is_counted) ++counted_;
  if (id > last_) {
    const bool follows =
        id.main == last_.main ? id.sub - 1 == last_.sub : id.main - 1 == last_.main && id.sub == 0;
    if (!follows) TRY(CheckNoRowFollows());
    if (!follows && options_.count && !is_counted) return RowsMissing();
    last_ = id;
  }
  return !options_.end || id.main < *options_.end;
}

Status HistoryCursor::CheckEnd() const {
  TRY(CheckNoRowFollows());
  const auto& count = options_.count;
  if (!count) return {};
  if (last_.main < count->revision) return RowsMissing();
  if (options_.begin > Revision{} || counted_ >= count->totals.rows) return {};
  return DamagedStore("a scan found " + std::to_string(counted_) + " rows up to revision " +
                      std::to_string(count->revision.value) + ", but the key index counted " +
                      std::to_string(count->totals.rows));
}

Status HistoryCursor::CheckNoRowFollows() const {
  const auto check_absent = [this](RevisionId id) -> Status {
    std::string value;
    for (const bool tombstone : {false, true}) {
      if (TRY(reader_.Get(storage::Family::kRev, RowName(id, tombstone).text(), &value)))
        return RowsMissing();
    }
    return {};
  };
  if (!last_.ends_revision()) TRY(check_absent({last_.main, last_.sub + 1}));
  const bool revision_goes_on = rows_->Valid() && row_.id.main == last_.main;
  if (revision_goes_on || last_.main == Revision{INT64_MAX}) return {};
  // A live view may get that revision at any time.
  if (options_.end && last_.main + 1 >= *options_.end) return {};
  return check_absent({last_.main + 1, 0});
}

Error HistoryCursor::RowsMissing() const {
  return DamagedStore("a scan lacks rows after revision " + std::to_string(last_.main.value));
}

Result<std::unique_ptr<storage::Cursor>> ScanChecked(const storage::Reader& reader,
                                                     storage::Family family, std::string_view begin,
                                                     std::string_view end) {
  if (family != storage::Family::kRev) return reader.Scan(family, begin, end);
  CHECK(begin.empty() && end.empty());
  HistoryCursor::Options options;
  options.compact_revision = TRY(ReadCompactionMark(reader, storage::kScheduledCompact));
  options.count = TRY(ReadHistoryCount(reader, options.compact_revision));
  return std::unique_ptr<storage::Cursor>(std::make_unique<HistoryCursor>(reader, options));
}

}  // namespace quorate::server::mvcc
