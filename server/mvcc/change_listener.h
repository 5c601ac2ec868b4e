// ChangeListener: is called once for each transaction that changed something, in revision order.
//
// Thread: the raft+apply loop, from inside WriteTxn.
#pragma once

#include <span>
#include <string_view>

#include "foundation/base/ids.h"
#include "server/mvcc/revision_id.h"

namespace quorate::server::mvcc {

// Change: one put or deletion of a transaction.
struct Change {
  RevisionId id;
  bool deleted = false;
  std::string_view key;
  std::string_view record;  // KeyValue bytes; a deletion's have only key and mod_revision
  RevisionId previous;      // the live record it replaced; main 0: there was none
};

class ChangeListener {
 public:
  virtual ~ChangeListener() = default;
  // The changes of one main revision, in sub order. The texts live until the call returns.
  virtual void OnChanges(Revision revision, std::span<const Change> changes) = 0;
  // A large transaction names its keys while it is still open. Its OnChanges then has no changes.
  virtual void OnLargeChange(Revision revision, std::string_view key, bool deleted) = 0;
};

}  // namespace quorate::server::mvcc
