// S3Dialect: how requests to S3 are addressed and signed, and what its errors mean.
//
// A request's path is that of the key in the bucket ("/prefix/key"), or empty for the bucket.
//
// Thread: one at a time.
#pragma once

#include <memory>

#include "backup/objectstore/s3_store.h"
#include "backup/objectstore/store_http.h"

namespace quorate::backup::objectstore {

// Errors: kInvalidArgument when the bucket has no such address. Borrows the clock.
Result<std::unique_ptr<Dialect>> MakeS3Dialect(const S3Options& options, const io::Clock& clock);

}  // namespace quorate::backup::objectstore
