// SecondStore: gives a container access to a second backup store beside its first one.
//
// What the second store needs is the same as for the first one (store_access.h), under names of its
// own: arguments begin with --to, variables with QUORATE_TO_, and files are below /to. quoratectl's
// side is ctl/backup_commands/second_store.h.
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

// Adds the access, and returns the arguments that name the store; --upload-limit is among them if
// the store has one. nullopt: nothing was added, because the pod has the service account of the
// first store and the second one needs another.
std::optional<std::vector<std::string>> AddSecondAccess(const api::BackupStoreSpec& store,
                                                        kube::Json& pod_spec,
                                                        kube::Json& container);

// The same for a container that can do its work without the second store: it also starts when a
// Secret is missing. The store is named by variables, which an older quoratectl ignores. `after`:
// from when on a backup may be read there although the first store has not answered; nullopt: the
// container only writes. False: nothing was added.
bool OfferSecondStore(const api::BackupStoreSpec& store, std::optional<api::Time> after,
                      kube::Json& pod_spec, kube::Json& container);

// Why a container that uses the first store must not be offered the second one, as a sentence; "":
// it may. A pod whose volume is missing, or is on another node, would never start.
Result<std::string> FindObstacle(const api::EtcdBackupStore& first,
                                 const api::EtcdBackupStore& second, kube::Reader& reader);

// When a first store that does not answer may be passed over for a copy with the same bytes: after
// `patience`, which begins at `since`, or earlier if the store was found out of order before that.
api::Time FailoverTime(const api::EtcdBackupStore& first, api::Time since,
                       std::chrono::seconds patience);

}  // namespace quorate::op::act
