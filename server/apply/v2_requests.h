// V2Requests: reads the entries that etcd 3.5 members write for the v2 store.
//
// Such a member still publishes its name, its client URLs and the cluster version that way. It is
// in the cluster during an upgrade from 3.5, or after a downgrade to it.
//
// Thread: values.
// Source: etcd server/etcdserver/apply_v2.go, and server.go (applyEntryNormal).
#pragma once

#include <string_view>

#include "foundation/base/result.h"
#include "proto/raft_internal.pb.h"

namespace quorate::server::apply {

// Translates the entry into the request that newer members write for the same change. The result is
// empty for a read (QGET), and for an expiry (SYNC) or deletion of keys, of which this member has
// none. Errors: it is any other request of that store, or none at all.
// REQUIRES: FieldOf(entry) is kV2.
Result<etcdserverpb::InternalRaftRequest> TranslateV2(std::string_view entry);

}  // namespace quorate::server::apply
