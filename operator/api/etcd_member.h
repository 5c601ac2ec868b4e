// EtcdMember: a slot, the record of one member of a cluster. Only the operator writes it.
//
// The operator records what it is going to do before it does it: the slot exists before its volume,
// pod and membership, and `spec.leave` is set before its member is removed. A slot is used once. A
// replacement gets a new slot, name and volume, so that an old volume is never mounted by another
// member.
//
// The structs are generated from crds/etcdmembers.yaml.
//
// Invariants: spec never changes, except that `leave` is set once and never taken back. The status
// can be worked out again: losing it costs no information that safety needs.
#pragma once

#include "operator/api/generated/etcdmembers.h"
