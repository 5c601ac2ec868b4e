// LogRotation: reads --log-rotation-config-json, whose keys are those of etcd.
#pragma once

#include <string>

#include "foundation/base/log.h"
#include "foundation/base/result.h"
#include "server/config/options.h"

namespace quorate::server::config {

// Also checks that --log-outputs names exactly one file, and adds a warning for each unknown key.
// Errors: kInvalidArgument.
Result<log::Rotation> ParseLogRotation(Options& options);

// The first file in --log-outputs; "" if there is none.
std::string RotatedFile(const Options& options);

}  // namespace quorate::server::config
