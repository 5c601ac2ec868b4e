// DigestJob: reads a bounded part of the history on a reader thread, and computes the digest of
// each row. The loop combines those into a hash without seeing a value.
//
// Ownership: successive jobs share one HistoryScan; only one of them runs at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "server/mvcc/reader_pool.h"
#include "server/mvcc/revision_id.h"
#include "server/mvcc/step_budget.h"
#include "server/storage/backend.h"

namespace quorate::server::mvcc {

// TextDigest: the CRC-32C and the length of a text.
struct TextDigest {
  std::uint32_t crc = 0;
  std::uint64_t bytes = 0;

  static TextDigest OfRow(std::string_view name, std::string_view value);
  void Append(const TextDigest& next);
};

struct HistoryScan {
  std::shared_ptr<const storage::Reader> source;
  // The first job opens the cursor, because that reads the disk too.
  std::function<std::unique_ptr<storage::Cursor>(const storage::Reader&)> open;
  Revision keys_upto = {};  // older rows come with their keys
  std::unique_ptr<storage::Cursor> cursor = nullptr;
};

class DigestJob final : public Job {
 public:
  struct Row {
    DecodedRow name;
    TextDigest digest;
    std::string key;
  };

  DigestJob(std::shared_ptr<HistoryScan> scan, const StepBudget& budget)
      : scan_(std::move(scan)), budget_(budget.WithoutTimeLimit()) {}

  // Both REQUIRE finished().
  const std::vector<Row>& rows() const { return rows_; }
  bool is_last() const { return is_last_; }

 private:
  Status Work() override;

  std::shared_ptr<HistoryScan> scan_;  // until the job runs
  StepBudget budget_;
  std::vector<Row> rows_;
  bool is_last_ = false;
};

}  // namespace quorate::server::mvcc
