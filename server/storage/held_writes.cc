#include "server/storage/held_writes.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "foundation/base/bytes.h"

namespace quorate::server::storage {
namespace {

// Writing this much takes about a tenth of a millisecond.
constexpr int kHeldCommitsMax = 64;
constexpr std::uint32_t kHeldRowsMax = 128;
constexpr std::size_t kHeldBytesMax = std::size_t{128} << 10U;

}  // namespace

Status HeldWrites::Add(const Batch& batch, LogPosition position) {
  const MutexLock lock(mutex_);
  for (const Batch::Op& op : batch.ops()) {
    auto* handle = engine_.handle(op.family);
    if (op.kind == Batch::Kind::kPut) {
      rows_.Put(handle, batch.key(op), batch.value(op));
    } else if (op.kind == Batch::Kind::kDelete) {
      rows_.Delete(handle, batch.key(op));
    } else {
      rows_.DeleteRange(handle, batch.key(op), batch.value(op));
    }
  }
  position_ = position;
  const bool full = ++commits_ == kHeldCommitsMax || rows_.Count() >= kHeldRowsMax ||
                    rows_.GetDataSize() >= kHeldBytesMax;
  return full ? Write() : Status();
}

Status HeldWrites::Release() {
  const MutexLock lock(mutex_);
  return commits_ > 0 ? Write() : Status();
}

// The log position is the batch's last row, which the engine's flush listener relies on.
Status HeldWrites::Write() {
  const auto put_number = [this](rocksdb::WriteBatch& rows, std::string_view row,
                                 std::uint64_t number) {
    std::string bytes;
    AppendBigEndian64(bytes, number);
    rows.Put(engine_.handle(Family::kMeta), row, bytes);
  };
  if (written_term_ != position_.term) put_number(rows_, kTerm, position_.term.value);
  written_term_ = position_.term;
  put_number(rows_, kConsistentIndex, position_.index.value);

  rocksdb::WriteOptions options;
  options.disableWAL = true;
  const WriteGate::Hold hold(engine_.write_gate());
  const rocksdb::Status written = engine_.db().Write(options, &rows_);
  if (!written.ok()) {
    // The rows stay, so that no later Release can succeed without them.
    const Error error = ToError(written, "write storage");
    progress_.Failed(error);
    return error;
  }
  rows_.Clear();
  commits_ = 0;
  progress_.Committed(engine_.db().GetLatestSequenceNumber(), position_.index, false);
  return {};
}

}  // namespace quorate::server::storage
