// WriteGate: keeps commits out while a manual compaction begins its flush.
//
// A manual compaction first flushes the column families that are not empty. RocksDB 7.8 selects
// them before it stops the writers. If a commit in between wrote to another family, the flush would
// contain only a part of that commit, and a crash would lose the rest for good. So the compaction's
// thread holds the gate until RocksDB seals the first memtable, when the writers are stopped.
//
// Thread: any.
// Source: RocksDB 7.8.3, DBImpl::CompactRangeInternal and DBImpl::AtomicFlushMemTables.
#pragma once

#include "foundation/base/mutex.h"

namespace quorate::server::storage {

class WriteGate {
 public:
  // Hold: waits until the gate is open, and keeps it closed while it lives.
  class Hold {
   public:
    explicit Hold(WriteGate& gate) : gate_(gate) {
      MutexLock lock(gate_.mutex_);
      while (gate_.holder_ != nullptr) gate_.opened_.wait(gate_.mutex_);
      gate_.holder_ = this;
    }
    ~Hold() {
      MutexLock lock(gate_.mutex_);
      if (gate_.holder_ == this) gate_.Open();
    }
    Hold(const Hold&) = delete;
    Hold& operator=(const Hold&) = delete;

    // Lets the next call of Sealed open the gate.
    void EndAtSeal() {
      MutexLock lock(gate_.mutex_);
      gate_.opens_at_seal_ = true;
    }

   private:
    WriteGate& gate_;
  };

  // Called when RocksDB has sealed a memtable.
  void Sealed() {
    MutexLock lock(mutex_);
    if (opens_at_seal_) Open();
  }

 private:
  void Open() QUORATE_REQUIRES(mutex_) {
    holder_ = nullptr;
    opens_at_seal_ = false;
    opened_.notify_all();
  }

  Mutex mutex_;
  Condition opened_;
  const Hold* holder_ QUORATE_GUARDED_BY(mutex_) = nullptr;
  bool opens_at_seal_ QUORATE_GUARDED_BY(mutex_) = false;
};

}  // namespace quorate::server::storage
