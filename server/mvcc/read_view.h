// ReadView, ReadPin: the point of the history that a read sees, and its protection from compaction.
//
// A view may lie inside a write transaction, between two of its changes. The index keeps every
// change until it is compacted, so such a view can still be read after the transaction has ended.
//
// Thread: the raft+apply loop.
#pragma once

#include <set>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/mvcc/revision_id.h"

namespace quorate::server::mvcc {

struct ReadView {
  RevisionId last;            // the newest change that is visible
  Revision compact_revision;  // of the store when the view was taken

  Revision revision() const { return last.main; }  // for the header of a response
  // The newest change that a request for revision `wanted` sees (0 or less: the view's own).
  Result<RevisionId> At(Revision wanted) const {
    if (wanted > revision()) return errors::FutureRevision();
    if (wanted <= Revision{0} || wanted == revision()) return last;
    if (wanted < compact_revision) return errors::Compacted();
    return RevisionId::EndOf(wanted);
  }
};

// ReadPin: while it lives, compaction removes nothing that is visible at its revision or later, and
// no snapshot replaces the store. Store::Pin makes one. The store must outlive it.
class ReadPin {
 public:
  ReadPin(std::multiset<Revision>& pins, Revision at) : pins_(pins), pin_(pins.insert(at)) {}
  ~ReadPin() { pins_.erase(pin_); }
  ReadPin(const ReadPin&) = delete;
  ReadPin& operator=(const ReadPin&) = delete;

 private:
  std::multiset<Revision>& pins_;
  const std::multiset<Revision>::iterator pin_;
};

}  // namespace quorate::server::mvcc
