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

// Returns an empty string on success, and otherwise why backups cannot be copied to this store.
std::string AddSecondStore(const api::EtcdBackupStore& store, kube::Json& pod);

}  // namespace quorate::op::controllers::backup
