// kFinalBackupStoreFields: where an EtcdCluster names the store of its final backup.
#pragma once

#include <array>

namespace quorate::op::controllers {

// JSON pointers: in its own spec, and in the defaults that it has from a fleet.
inline constexpr std::array kFinalBackupStoreFields = {
    "/spec/deletion/backupStoreRef/name", "/status/fleet/defaults/deletion/backupStoreRef/name"};

}  // namespace quorate::op::controllers
