// Check: validates requests before they are read or proposed. The errors are etcd's, word for word.
//
// The functions of the same names in auth/request_check.h check the permissions of the user.
//
// Thread: any; pure.
#pragma once

#include <cstddef>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/apply/request.h"

namespace quorate::server::apply {

Status CheckRange(const etcdserverpb::RangeRequest& request);
Status CheckPut(const PutView& request);
Status CheckDeleteRange(const etcdserverpb::DeleteRangeRequest& request);

// Checks the number of operations, each operation, and that no branch changes a key twice.
Status CheckTxn(const etcdserverpb::TxnRequest& request, std::size_t operations_max);

// Whether any message in the request has fields that this version does not know.
bool HasUnknownFields(const etcdserverpb::TxnRequest& request);

// Whether one of the branches contains a range; those of nested transactions do not count.
bool HasRange(const etcdserverpb::TxnRequest& request);

// Whether the transaction, or one nested in it, compares, reads or writes any key.
bool NamesKey(const etcdserverpb::TxnRequest& request);

// Whether both branches contain only ranges. Then the transaction can be answered without the log.
bool IsReadOnly(const etcdserverpb::TxnRequest& request);
// Whether every range of a read-only transaction may be answered from this member's state alone.
bool IsSerializable(const etcdserverpb::TxnRequest& request);

}  // namespace quorate::server::apply
