// FindDeletedAccounts: the users and roles that the operator has deleted, which a restore drops.
//
// Their names are in the stored manifests, so they outlive the EtcdCluster. Manifests that cannot
// be read never block a restore. The user and the role root are never dropped.
//
// Thread: one.
#pragma once

#include <string>
#include <vector>

#include "backup/offline/account_names.h"
#include "backup/restore/source.h"

namespace quorate::backup::restore {

struct DeletedAccounts {
  offline::AccountNames names{};
  std::vector<Error> obstacles{};  // why names may be missing
};

// `record`: the operator's own account record. `related`: the backups of all clusters that have had
// the name of the source or of the target. Errors: an invalid `record`, and the store's transient
// ones.
Result<DeletedAccounts> FindDeletedAccounts(objectstore::ObjectStore& store, const Source& source,
                                            const std::vector<snapshot::Entry>& related,
                                            const codec::Keys& keys, const std::string& record);

}  // namespace quorate::backup::restore
