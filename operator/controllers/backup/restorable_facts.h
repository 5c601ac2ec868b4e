// ReadRestorableFacts: what other objects say about a completed EtcdBackup.
//
// Thread: any.
#pragma once

#include "operator/backup_plan/restorable.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers::backup {

Result<backup_plan::RestorableFacts> ReadRestorableFacts(kube::Reader& cached,
                                                         const api::EtcdBackup& backup);

// Whether the EtcdRestore has failed because it found damage.
bool HasFailedForDamage(const kube::Json& restore);

}  // namespace quorate::op::controllers::backup
