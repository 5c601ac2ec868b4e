// SecondStore: gives a container access to a second backup store in addition to its first one.
//
// The second store needs the same settings as the first (store_access.h), under different names:
// arguments start with --to, variables with QUORATE_TO_, and files are mounted under /to.
//
// Thread: pure functions, but for FindObstacle.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "operator/api/etcd_backup_store.h"
#include "operator/kube/object.h"
#include "operator/kube/reader.h"

namespace quorate::op::act {

// Adds the access, and returns the arguments that name the store, including --upload-limit if the
// store has one. Returns nullopt and adds nothing if the two stores need different service
// accounts.
std::optional<std::vector<std::string>> AddSecondAccess(const api::BackupStoreSpec& store,
                                                        kube::Json& pod_spec,
                                                        kube::Json& container);

// The same for a container that can work without the second store, so it also starts when a Secret
// is missing. The store is passed in variables, which an older quoratectl ignores. `after` is the
// time from which a backup may be read there although the first store has not responded; nullopt if
// the container only writes. Returns false if nothing was added.
bool OfferSecondStore(const api::BackupStoreSpec& store, std::optional<api::Time> after,
                      kube::Json& pod_spec, kube::Json& container);

// Returns why a container that uses the first store must not be offered the second one, or "". A
// pod whose volume is missing, or is on another node, would never start.
Result<std::string> FindObstacle(const api::EtcdBackupStore& first,
                                 const api::EtcdBackupStore& second, kube::Reader& reader);

// Returns when an unreachable first store may be skipped in favour of an identical copy: `patience`
// after `since`, or after the store became not Ready if that was earlier.
api::Time FailoverTime(const api::EtcdBackupStore& first, api::Time since,
                       std::chrono::seconds patience);

}  // namespace quorate::op::act
