// AddSecondStore: gives the pod of `quoratectl backup copy` access to the store that it copies to.
//
// The pod already has access to the first store. act/second_store.h says what is added.
//
// Thread: pure function.
#pragma once

#include <string>

#include "operator/api/etcd_backup_store.h"
#include "operator/kube/object.h"

namespace quorate::op::controllers::backup {

// A sentence that says why backups cannot be copied to this store; empty: the pod has access.
std::string AddSecondStore(const api::EtcdBackupStore& store, kube::Json& pod);

}  // namespace quorate::op::controllers::backup
