// Join: registers a new member, and waits until the registry has all members of its cluster.
//
// The first members that register form the cluster, as many as the registry's size says; others are
// refused. The wait has no timeout.
//
// Errors: etcd's texts with what to do, as in `failed to join discovery cluster (discovery: cluster
//   is full); ...`; kCancelled when the process must exit.
// Source: etcd server/etcdserver/api/v3discovery and v2discovery (behaviour, texts).
#pragma once

#include <string>

#include "foundation/base/result.h"
#include "server/discovery/registry.h"
#include "server/discovery/waiting.h"

namespace quorate::server::discovery {

// Returns the members in the form of --initial-cluster.
//
// again: this data directory has registered `self` before, so an already registered ID is not an
// error.
Result<std::string> Join(Registry& registry, const Registry::Member& self, bool again,
                         const Pause& pause);

}  // namespace quorate::server::discovery
