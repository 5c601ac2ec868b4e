// Queue: the keys and requests of clients that queue for a lock or for leadership.
//
// A client waiting in the queue "jobs" owns the key "jobs/<its lease in hex>", which is attached to
// that lease. The key with the lowest create revision is the front: its client holds the lock, or
// is the leader. If a client dies, its key expires with its lease.
//
// etcd's clients and servers use the same keys, so all of them can wait in one queue.
//
// Thread: pure.
// Source: etcd client/v3/concurrency (Mutex, Election).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "proto/rpc.pb.h"

namespace quorate::proto {

// The prefix of all keys in a queue, such as "jobs/".
std::string QueuePrefix(std::string_view name);
// The range_end of those keys, for RangeRequest and WatchCreateRequest.
std::string QueueEnd(std::string_view name);

std::string WaiterKey(std::string_view name, std::int64_t lease);

// A transaction that succeeds if the key was created at this revision; 0: if there is no such key.
// The caller adds the operations.
etcdserverpb::TxnRequest IfCreatedAt(std::string key, std::int64_t created);
// Creates the client's key, or reads it if this lease already has one.
etcdserverpb::TxnRequest MakeEnqueueTxn(std::string_view name, std::int64_t lease,
                                        std::string value);
// Deletes the key if it still has this create revision.
etcdserverpb::TxnRequest MakeDequeueTxn(std::string key, std::int64_t created);

// Finds the key at the front.
etcdserverpb::RangeRequest MakeFrontRange(std::string_view name);
// Finds the key directly ahead of the one with this create revision.
etcdserverpb::RangeRequest MakePredecessorRange(std::string_view name, std::int64_t created);

}  // namespace quorate::proto
