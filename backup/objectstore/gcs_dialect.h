// GcsDialect: how requests to Google Cloud Storage are addressed and authorized, and what its
// errors mean.
//
// A request's path is that of the API ("/storage/v1/b/bucket/o/key"), or the whole URL of an upload
// that was begun.
//
// Thread: one at a time.
#pragma once

#include <memory>

#include "backup/objectstore/gcs_store.h"
#include "backup/objectstore/store_http.h"

namespace quorate::backup::objectstore {

// Borrows the clock.
std::unique_ptr<Dialect> MakeGcsDialect(const GcsOptions& options, const io::Clock& clock);

}  // namespace quorate::backup::objectstore
