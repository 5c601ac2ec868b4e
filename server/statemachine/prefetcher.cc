#include "server/statemachine/prefetcher.h"

#include <algorithm>
#include <cstddef>

#include "foundation/base/fields.h"
#include "proto/rpc.pb.h"
#include "server/apply/request.h"

namespace quorate::server::statemachine {
namespace {

constexpr std::size_t kEntriesAheadMax = 256;
constexpr std::size_t kReadsAheadMax = 64;
constexpr std::size_t kBytesAheadMax = std::size_t{2} << 20U;
// The last entry that is scanned may go beyond those limits, up to this one.
constexpr std::size_t kPrefetchedBytesMax = std::size_t{16} << 20U;
constexpr int kNestedTxnsMax = 4;

}  // namespace

bool Prefetcher::Step(std::span<const raft::Entry> next) {
  const LogIndex first = next.front().index;
  if (scanned_ < first) ScanEntry(next.front());
  const std::size_t end = std::min(next.size(), kEntriesAheadMax);
  for (std::size_t i = scanned_.value - first.value + 1; i < end && ShouldLookAhead(); ++i) {
    ScanEntry(next[i]);
  }
  mvcc::ReadBudget budget(mvcc::ReadBudget::kSlice, readers_);
  for (; reader_ && !reads_.empty() && reads_.front() <= first; reads_.pop_front()) {
    const Result<bool> is_read = reader_->Await(budget);
    if (!is_read.ok()) {
      Clear();  // the code that needs the record meets the error again
      break;
    }
    if (!*is_read) break;
    reader_->Take();
  }
  waits_ = budget.waits();
  return !waits_;
}

void Prefetcher::Clear() {
  reader_.reset();
  reads_.clear();
  waits_ = false;
}

bool Prefetcher::ShouldLookAhead() const {
  return reader_ && !reads_.empty() && reads_.size() < kReadsAheadMax &&
         reader_->untaken_bytes() < kBytesAheadMax;
}

void Prefetcher::ScanEntry(const raft::Entry& entry) {
  scanned_ = entry.index;
  if (entry.type != raft::EntryType::kNormal) return;
  for (fields::Reader request(entry.data.view()); request.Next();) {
    const auto field = static_cast<apply::RequestField>(request.field());
    if (field == apply::RequestField::kPut) ScanPut(request.text(), /*in_txn=*/false);
    if (field == apply::RequestField::kDeleteRange) ScanDeletion(request.text());
    if (field == apply::RequestField::kTxn) ScanTxn(request.text(), 0);
  }
}

// NOLINTNEXTLINE(misc-no-recursion): kNestedTxnsMax bounds it
void Prefetcher::ScanTxn(std::string_view txn, int depth) {
  using etcdserverpb::TxnRequest;
  for (fields::Reader part(txn); part.Next();) {
    if (part.field() == TxnRequest::kSuccessFieldNumber ||
        part.field() == TxnRequest::kFailureFieldNumber) {
      ScanOperation(part.text(), depth);
    }
  }
}

// NOLINTNEXTLINE(misc-no-recursion)
void Prefetcher::ScanOperation(std::string_view operation, int depth) {
  using etcdserverpb::RequestOp;
  fields::Reader request(operation);
  if (!request.Next()) return;
  if (request.field() == RequestOp::kRequestPutFieldNumber)
    ScanPut(request.text(), /*in_txn=*/true);
  if (request.field() == RequestOp::kRequestDeleteRangeFieldNumber) ScanDeletion(request.text());
  if (request.field() == RequestOp::kRequestTxnFieldNumber && depth < kNestedTxnsMax)
    ScanTxn(request.text(), depth + 1);
}

// The response to a transaction reads its previous values later, on one member.
void Prefetcher::ScanPut(std::string_view put, bool in_txn) {
  const auto request = apply::DecodePut(put);
  if (!request) return;
  const bool is_needed =
      (request->prev_kv && !in_txn) || request->ignore_value || request->ignore_lease;
  if (is_needed || hub_.WantsPrevious(request->key, /*deleted=*/false))
    Read(request->key, is_needed);
}

void Prefetcher::ScanDeletion(std::string_view deletion) {
  using etcdserverpb::DeleteRangeRequest;
  std::string_view key;
  for (fields::Reader part(deletion); part.Next();) {
    if (part.field() == DeleteRangeRequest::kKeyFieldNumber) key = part.text();
    if (part.field() == DeleteRangeRequest::kRangeEndFieldNumber && !part.text().empty()) return;
  }
  if (hub_.WantsPrevious(key, /*deleted=*/true)) Read(key, /*is_needed_to_apply=*/false);
}

// Each record is a job of its own, so that several reads are in flight. A record that is too large
// for the cache at least gets into the kernel's.
void Prefetcher::Read(std::string_view key, bool is_needed_to_apply) {
  const std::optional<mvcc::KeyState> state = store_.FindUncached(key);
  if (!state || (reader_ && reader_->untaken_bytes() >= kPrefetchedBytesMax)) return;
  if (!is_needed_to_apply && !store_.CanCache(key.size() + state->stamp.value_bytes())) return;
  if (!reader_) reader_.emplace(store_, mvcc::RecordReader::Options{.fills_cache = true});
  mvcc::ReadBudget budget(mvcc::ReadBudget::kSlice, readers_);
  reader_->Add(*state, budget);
  reader_->Flush(budget);
  reads_.push_back(scanned_);
}

}  // namespace quorate::server::statemachine
