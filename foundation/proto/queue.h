// Queue: the keys and requests of clients that queue for a lock or for leadership.
//
// A client in the queue "jobs" has the key "jobs/<its lease in hex>", which is bound to this lease.
// The key is the client's place in the queue. The place that was created first is the front: its
// client has the lock, or is the leader. A client that ends loses its place with its lease.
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

// "jobs/": all places in the queue "jobs" begin with it.
std::string QueuePrefix(std::string_view name);
// The end of the range of these places, for RangeRequest and WatchCreateRequest.
std::string QueueEnd(std::string_view name);

std::string WaiterKey(std::string_view name, std::int64_t lease);

// A transaction that succeeds if the key was created at this revision; 0: if there is no such key.
// The caller adds the operations.
etcdserverpb::TxnRequest IfCreatedAt(std::string key, std::int64_t created);
// Creates the place, or reads it if the lease has it already.
etcdserverpb::TxnRequest MakeEnqueueTxn(std::string_view name, std::int64_t lease,
                                        std::string value);
// Deletes the place if it still is the one that was created at this revision.
etcdserverpb::TxnRequest MakeDequeueTxn(std::string key, std::int64_t created);

// Finds the place at the front.
etcdserverpb::RangeRequest MakeFrontRange(std::string_view name);
// Finds the key of the place directly before the one that was created at this revision.
etcdserverpb::RangeRequest MakePredecessorRange(std::string_view name, std::int64_t created);

}  // namespace quorate::proto
