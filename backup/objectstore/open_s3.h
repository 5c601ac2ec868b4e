// OpenS3: opens an S3 bucket with the settings and credentials that AWS's own tools would use.
#pragma once

#include <memory>
#include <string_view>

#include "backup/objectstore/open_store.h"

namespace quorate::backup::objectstore {

inline constexpr std::string_view kS3Scheme = "s3://";

// REQUIRES: flags.store begins with kS3Scheme. Errors: as OpenStore.
Result<std::unique_ptr<ObjectStore>> OpenS3(const StoreFlags& flags, io::Disk& disk,
                                            const Environment& environment);

}  // namespace quorate::backup::objectstore
