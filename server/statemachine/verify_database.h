// VerifyDatabase: reads every row of a database, which tests the checksums of all its files.
//
// Errors: kDataLoss for damage; the reader's own.
// Thread: any that may use the reader.
#pragma once

#include "foundation/base/result.h"
#include "server/storage/backend.h"

namespace quorate::server::statemachine {

Status VerifyDatabase(const storage::Reader& database);

}  // namespace quorate::server::statemachine
