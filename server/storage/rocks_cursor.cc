#include "server/storage/rocks_cursor.h"

#include <set>
#include <string>

namespace quorate::server::storage {
namespace {

constexpr std::size_t kReadAheadBytes = std::size_t{256} << 10;
constexpr std::size_t kBytesPerIterator = std::size_t{4} << 20;

// An iterator keeps all files that the store had when it was made, including those that the engine
// has rewritten since. So a cursor with a snapshot, which may be read for hours, renews its own.
class RocksCursor final : public Cursor {
 public:
  RocksCursor(const RocksEngine& engine, Family family, std::string_view begin,
              std::string_view end, const rocksdb::Snapshot* snapshot)
      : engine_(engine),
        family_(family),
        end_(end),
        upper_(end_),
        options_(MakeIteratorOptions(snapshot)) {
    // A scan of the whole family reads ahead, which saves a system call for each block.
    if (begin.empty() && end.empty()) options_.readahead_size = kReadAheadBytes;
    if (!end_.empty()) options_.iterate_upper_bound = &upper_;
    if (family != Family::kRev) status_ = ExpectFileBounds(begin);
    Open(begin);
    SettleOnRow();
  }
  bool Valid() const override { return status_.ok() && iterator_->Valid(); }
  void Next() override {
    if (!expected_.empty() && key() == *expected_.begin()) expected_.erase(expected_.begin());
    bytes_read_ += key().size() + value().size();
    iterator_->Next();
    if (options_.snapshot != nullptr && bytes_read_ >= kBytesPerIterator && Valid()) {
      Open(std::string(key()));
    }
    SettleOnRow();
  }
  std::string_view key() const override { return iterator_->key().ToStringView(); }
  std::string_view value() const override { return iterator_->value().ToStringView(); }
  Status status() const override { return status_; }

 private:
  Status ExpectFileBounds(std::string_view begin) {
    rocksdb::ColumnFamilyMetaData family;
    engine_.db().GetColumnFamilyMetaData(engine_.handle(family_), &family);
    for (const auto& level : family.levels) {
      for (const auto& file : level.files) {
        for (const std::string& bound : {file.smallestkey, file.largestkey}) {
          if (bound < begin || (!end_.empty() && bound >= end_)) continue;
          if (TRY(engine_.Get(family_, bound, options_.snapshot, nullptr))) expected_.insert(bound);
        }
      }
    }
    return {};
  }

  void Open(std::string_view begin) {
    iterator_.reset(engine_.db().NewIterator(options_, engine_.handle(family_)));
    iterator_->Seek({begin.data(), begin.size()});
    bytes_read_ = 0;
  }

  // Skips the rows that a range deletion covers, and takes the status at the end.
  void SettleOnRow() {
    for (; iterator_->Valid(); iterator_->Next()) {
      if (!HasRangeDeletions(family_)) return;
      const Result<bool> exists = engine_.Get(family_, key(), options_.snapshot, nullptr);
      if (!exists.ok()) status_ = exists.error();
      if (!exists.ok() || *exists) return;
    }
    if (!iterator_->status().ok()) {
      status_ = engine_.Report(ToError(iterator_->status(), "read storage"));
    } else if (!expected_.empty()) {
      status_ = engine_.Report(MissingRow(*expected_.begin()));
    }
  }

  const RocksEngine& engine_;
  const Family family_;
  const std::string end_;
  const rocksdb::Slice upper_;
  rocksdb::ReadOptions options_;
  std::unique_ptr<rocksdb::Iterator> iterator_;
  std::size_t bytes_read_ = 0;      // through iterator_
  std::set<std::string> expected_;  // rows that the scan has yet to pass
  Status status_;
};

}  // namespace

rocksdb::ReadOptions MakeIteratorOptions(const rocksdb::Snapshot* snapshot) {
  rocksdb::ReadOptions options;
  options.snapshot = snapshot;
  options.fill_cache = false;
  options.ignore_range_deletions = true;
  return options;
}

std::unique_ptr<Cursor> MakeRocksCursor(const RocksEngine& engine, Family family,
                                        std::string_view begin, std::string_view end,
                                        const rocksdb::Snapshot* snapshot) {
  return std::make_unique<RocksCursor>(engine, family, begin, end, snapshot);
}

}  // namespace quorate::server::storage
