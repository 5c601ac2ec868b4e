// ClientOptions: the endpoints and certificates given to quorate-bench.
#pragma once

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"
#include "tests/bench/flags.h"

namespace quorate::bench {

// Reads the files of the certificates. Errors: a file cannot be read.
Result<etcdclient::Options> ClientOptions(const Flags& flags);
// Replaces the user and the password, which a pipeline cannot use, by a token.
Result<etcdclient::Options> LoggedInOptions(const Flags& flags);

}  // namespace quorate::bench
