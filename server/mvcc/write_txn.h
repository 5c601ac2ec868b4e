// WriteTxn: the changes of one transaction. At most one is alive.
//
// A large one may stay open over many turns. Reads, hashes and views see the revision before it
// until it ends, also if its batch is committed first. Only Latest() sees its changes.
//
// Ownership: borrows the store.
// Thread: the raft+apply loop.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "server/mvcc/step_budget.h"
#include "server/mvcc/store.h"

namespace quorate::server::mvcc {

class WriteTxn {
 public:
  enum class Size : std::uint8_t { kSmall, kLarge };
  // REQUIRES: before a large one, everything is committed.
  explicit WriteTxn(Store& store, Size size = Size::kSmall);
  ~WriteTxn();  // REQUIRES: End() was called, or it is large and the store ends too
  WriteTxn(const WriteTxn&) = delete;
  WriteTxn& operator=(const WriteTxn&) = delete;

  // The key is attached to the lease if that exists; the record names it in any case.
  void Put(std::string_view key, std::string_view value, LeaseId lease);
  // Deletes every live key of the range; returns how many.
  std::int64_t DeleteRange(std::string_view key, std::string_view range_end);
  // Deletes from `key` on until the budget is spent. Returns the key at which to continue.
  std::optional<std::string> DeleteSome(std::string_view key, std::string_view range_end,
                                        StepBudget& budget);
  // These see the changes made so far, and no later ones. The task may outlive the transaction.
  Result<std::unique_ptr<RangeTask>> StartRange(const RangeQuery& query);
  Result<std::optional<std::string>> Get(std::string_view key);

  // The revision for a response made now: the transaction's own once it has changed something.
  Revision revision() const;
  std::int64_t changes() const { return changes_; }
  bool changed() const { return changes_ > 0; }
  // Makes the changes visible and calls the listener. Returns revision().
  Revision End();

 private:
  RevisionId NextId();
  void Delete(std::string_view key);
  void Note(const Store::Written& change, std::string_view key, std::string_view record);
  void Tell();

  Store& store_;
  const Revision main_;
  std::int64_t changes_ = 0;
  bool deleting_ = false;  // DeleteSome has returned a key
  bool ended_ = false;
};

}  // namespace quorate::server::mvcc
