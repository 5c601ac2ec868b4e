// Authentication: creates the token provider that --auth-token configures.
//
// Errors: the flag cannot be parsed, or a file that it names is not a key of the right type.
// Thread: main.
#pragma once

#include <memory>

#include "foundation/base/result.h"
#include "foundation/io/clock.h"
#include "foundation/io/disk.h"
#include "foundation/io/random.h"
#include "server/auth/tokens.h"
#include "server/config/options.h"

namespace quorate::server::app {

Result<std::unique_ptr<auth::Tokens>> MakeTokens(const config::Options& options, io::Disk& disk,
                                                 const io::Clock& clock, io::Random& random);

}  // namespace quorate::server::app
