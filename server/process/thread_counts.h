// ThreadCounts: the sizes of the thread pools that follow the member's CPUs.
//
// One thread, the Raft loop, feeds both pools, so each has a ceiling.
//
// Thread: the one that starts the member.
#pragma once

#include <cstddef>

#include "foundation/base/result.h"

namespace quorate::server::process {

// The value of QUORATE_NETWORK_THREADS, or else one for every two CPUs. Errors: that value is
// invalid.
Result<std::size_t> CountNetworkThreads(std::size_t cpus);

// How many jobs of the reader pool compute at a time.
std::size_t CountReaderCpus(std::size_t cpus);

}  // namespace quorate::server::process
