// Store: every key at every revision that has not been compacted.
//
// A read names a revision and sees exactly the state after it. Changes happen in write
// transactions, one at a time. All changes of a transaction share one main revision; a transaction
// that changes nothing uses up none. Changes go into the turn's batch, where the store also reads
// them until the applier has committed it.
//
//   mvcc::WriteTxn txn(store);
//   txn.Put("a", "1", LeaseId{});
//   txn.DeleteRange("b", "c");
//   const Revision revision = txn.End();
//
// A long range and a hash run in steps (RangeTask, HashTask), and the reader pool reads their
// rows. Until they end, the store delays a compaction that would remove what they read.
//
// Ownership: borrows the parts, which must outlive it.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/mvcc/change_listener.h"
#include "server/mvcc/compaction.h"
#include "server/mvcc/compaction_hashes.h"
#include "server/mvcc/counts.h"
#include "server/mvcc/hash_task.h"
#include "server/mvcc/history_cursor.h"
#include "server/mvcc/index_checkpoint.h"
#include "server/mvcc/key_index.h"
#include "server/mvcc/lease_book.h"
#include "server/mvcc/open_views.h"
#include "server/mvcc/range.h"
#include "server/mvcc/range_count.h"
#include "server/mvcc/read_budget.h"
#include "server/mvcc/read_view.h"
#include "server/mvcc/record.h"
#include "server/mvcc/record_cache.h"
#include "server/mvcc/restore.h"
#include "server/storage/backend.h"

namespace quorate::server::mvcc {

class RangeTask;
class WriteTxn;

class Store {
 public:
  struct Parts {
    storage::Backend* backend;
    storage::Batch* batch;  // the turn's; the applier commits it and then calls Committed()
    LeaseBook* leases;      // already knows every lease; Open attaches the keys
    std::size_t cache_bytes = RecordCache::kBytesDefault;
    ReaderPool* reader_pool = nullptr;  // null: the loop reads the disk itself
  };

  // Reads the index. Errors: kDataLoss for a row of the history that is not one.
  static Result<std::unique_ptr<Store>> Open(const Parts& parts);
  // The same with an index that has been read already.
  static std::unique_ptr<Store> Open(const Parts& parts, Restored restored);
  // Takes over new content, after the backend has adopted it and the lease book was reloaded.
  // Returns the former index, because freeing a large one takes a while; another thread can do it.
  // REQUIRES: idle(), nothing uncommitted; `restored` was read from what the backend holds now.
  std::unique_ptr<KeyIndex> Reload(Restored restored);
  // Whether no ReadPin and no view is alive.
  bool idle() const { return readers_.empty() && open_views() == 0; }
  int open_views() const { return views_->count(); }  // any thread
  ReaderPool* reader_pool() const { return parts_.reader_pool; }
  std::size_t reader_count() const { return readers_.size(); }
  ~Store();
  Store(const Store&) = delete;
  Store& operator=(const Store&) = delete;

  // Sets the listener for all later changes; nullptr: none.
  void SetListener(ChangeListener* listener) { listener_ = listener; }

  Revision revision() const { return revision_; }                  // an empty store is at 1
  Revision compact_revision() const { return compact_revision_; }  // -1: never compacted
  const StoreCounts& counts() const { return counts_; }
  std::int64_t key_count() const { return static_cast<std::int64_t>(index_->key_count()); }
  // The keys that a client can read. Unlike key_count(), it has no deleted or empty key.
  std::int64_t live_key_count() const {
    const std::string_view zero("\0", 1);
    return index_->Count(KeyRange::FromEtcd(zero, zero), revision(), SIZE_MAX).count;
  }
  // See KeyIndex: revisions that a compaction has yet to remove count too.
  std::uint64_t history_bytes() const { return index_->history_bytes(); }
  // See KeyIndex. Reload stops the meter.
  bool MeterStep(std::size_t rows_max) { return index_->MeterStep(rows_max); }
  void StopMeter() { index_->StopMeter(); }
  const SegmentMeter* meter() const { return index_->meter(); }

  ReadView view() const { return {RevisionId::EndOf(revision_), compact_revision_}; }
  ReadPin Pin(Revision at) { return {readers_, at}; }
  std::shared_ptr<ReadPin> SharedPin(Revision at) {
    return std::make_shared<ReadPin>(readers_, at);
  }
  // The backend as of the last Committed(), for any thread.
  std::shared_ptr<storage::Reader> NewView() const;
  // What a job reads that is started at once with this budget. It keeps what is pinned now,
  // because a running job may outlive its task, and would take a compacted row for damage.
  std::shared_ptr<const storage::Reader> SourceFor(const ReadBudget& budget) const;

  // Answers a plain read of one key if that needs no disk; otherwise nullopt.
  std::optional<RangeAnswer> TryGet(const RangeQuery& query);
  // Reads the whole answer at once: for ranges known to be small.
  Result<RangeAnswer> Range(const RangeQuery& query);
  // The same in steps (range_task.h); a query that cannot be answered fails here.
  Result<std::unique_ptr<RangeTask>> StartRange(const RangeQuery& query);
  // REQUIRES: a ReadPin has protected the view since it was taken.
  Result<std::unique_ptr<RangeTask>> StartRange(const RangeQuery& query, const ReadView& view);

  // KeyValue bytes of the key's record at `at` (0: the present); nullopt when it does not exist.
  Result<std::optional<std::string>> Get(std::string_view key, Revision at);
  // KeyValue bytes of a change, if that needs no disk. They are valid until the next change or
  // read.
  std::optional<std::string_view> FindInMemory(RevisionId id);
  // The key's current state, if it exists and its record is neither cached nor uncommitted.
  std::optional<KeyState> FindUncached(std::string_view key) const;
  bool CanCache(std::size_t record_bytes) const { return cache_.Fits(record_bytes); }
  // Errors: kDataLoss, which the backend records, when the bytes are not a KeyValue.
  Result<Record> DecodeStored(std::string_view bytes) const;
  // The index's facts on the key's latest record; nullopt when the key does not exist.
  std::optional<LatestRecord> Latest(std::string_view key) const { return index_->Latest(key); }
  std::optional<KeyState> StateOf(std::string_view key, Revision at) const;
  // Calls visit(key, stamp) for each key of the range at `at`, in order, until it returns false.
  template <typename Visit>
  void ForEachKey(std::string_view key, std::string_view end, Revision at, Visit visit) const {
    index_->ScanStamps(key, end, at, visit);
  }

  // Calls visit(IndexRow) for each key from `from` on, deleted ones too, until it returns false.
  template <typename Visit>
  void VisitIndex(std::string_view from, Visit visit) const {
    index_->VisitRows(from, visit);
  }

  // Rows [from, to) of the history in order, but none after committed_revision().
  std::unique_ptr<HistoryCursor> History(Revision from, Revision to) const;
  // The same for a cursor over a view that is taken now.
  HistoryCursor::Options HistoryOptions(Revision from, Revision to) const;
  // The newest revision that the backend holds.
  Revision committed_revision() const { return committed_revision_; }

  // Makes revisions below `at` unreadable at once. CompactStep then removes their rows.
  Status Compact(Revision at);
  // The compaction up to here is complete; less than compact_revision() while steps are due.
  Revision finished_compact_revision() const { return finished_compact_revision_; }
  bool compaction_due() const;
  // Does nothing while a task reads rows that it would remove. Commit the batch after each step.
  Status CompactStep(StepBudget budget, const Readers& readers = {});
  const CompactionHashes& compaction_hashes() const { return compaction_hashes_; }

  // With a checkpoint of the index, a restart reads only the history after it. Due: a restart would
  // by now read too much. Worthwhile: take one if the loop has nothing else to do.
  bool checkpoint_due() const;
  bool checkpoint_worthwhile() const;
  bool checkpointing() const { return walk_.has_value(); }
  // Puts the next keys, at most keys_max, into the batch; begins a checkpoint if none is under way.
  // Returns true when the checkpoint is complete with this batch.
  bool CheckpointStep(std::size_t keys_max);

  // Puts the count of the history into the batch, unless the stored one is valid and at most
  // lag_max revisions old. Returns whether the batch has changed.
  bool RenewCount(std::int64_t lag_max);

  // HashKV at `at` (0: the present) of the rows as they are now; see compaction_hashes.h.
  Result<std::unique_ptr<HashTask>> StartHash(Revision at);

  // Whether the content came as another member's snapshot, and has not matched all members since.
  bool is_unconfirmed_copy() const { return origin_.is_unconfirmed_copy; }
  void ConfirmCopy();  // the next RenewCount puts that into the batch
  std::uint64_t reloads() const { return origin_.reloads; }

  // Must be called when the backend has committed the batch.
  void Committed();
  bool settled() const { return pending_.empty() && !in_txn_; }  // no change is uncommitted

 private:
  friend class WriteTxn;
  friend class CompareTask;
  friend class RangeScan;
  friend class RangeTask;
  friend class RecordReader;
  friend class HashTask;

  struct Pending {
    RevisionId id;
    std::size_t op;  // place in the batch
  };
  struct Written {  // a change of the present transaction
    RevisionId id;
    bool deleted;
    std::size_t op;  // place in the batch
    RevisionId previous;
  };
  struct Count {
    HistoryTotals totals;  // of the index
    std::optional<HistoryCount> stored;
    Revision finished_compaction;  // when it was stored
  };
  struct Growth {
    std::size_t rows = 0;
    std::uint64_t bytes = 0;
  };
  struct Origin {
    bool is_unconfirmed_copy = false;
    bool is_confirmation_owed = false;
    std::uint64_t reloads = 0;
  };
  struct Frozen {  // the state before a transaction that takes several turns
    std::shared_ptr<storage::Reader> view;
    HistoryCount count;
  };

  explicit Store(const Parts& parts) : parts_(parts), cache_(parts.cache_bytes) {}
  void Take(Restored restored);
  // These return the KeyValue bytes of a change, valid until the next change or read. Only the
  // first may wait for the disk.
  Result<std::string_view> View(RevisionId id);
  std::optional<std::string_view> FindInBackendMemory(RevisionId id);
  std::optional<std::string_view> FindPending(RevisionId id) const;
  void MoveLease(std::string_view key, LeaseId from, LeaseId to);
  bool HeldBack() const;  // whether a task reads rows that compaction would remove
  void NoteWritten(const Written& change, std::string_view record);
  HistoryCount CountNow() const;

  const Parts parts_;
  ChangeListener* listener_ = nullptr;
  std::unique_ptr<KeyIndex> index_;
  RecordCache cache_;
  CountCache count_cache_;
  std::vector<Pending> pending_;  // puts in the batch, in revision order
  Revision revision_{1};
  Revision committed_revision_{1};
  Revision compact_revision_{-1};
  Revision finished_compact_revision_{-1};
  RowDigests digests_;
  Count count_;
  Origin origin_;
  std::optional<Compaction> compaction_;  // under way; a later one may be waiting for it
  CompactionHashes compaction_hashes_;
  std::optional<CheckpointHead> checkpoint_;  // the newest complete one
  std::optional<CheckpointWalk> walk_;        // the next one, under way
  Growth since_checkpoint_;                   // since it began
  std::multiset<Revision> readers_;           // the revisions that living tasks read
  std::vector<Written> writing_;              // by the present WriteTxn
  bool in_txn_ = false;
  std::optional<Frozen> frozen_;
  const std::shared_ptr<OpenViews> views_ = std::make_shared<OpenViews>();
  std::string scratch_;
  StoreCounts counts_;
};

}  // namespace quorate::server::mvcc
