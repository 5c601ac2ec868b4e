// Crc32c: the Castagnoli checksum, as used in etcd's WAL, snapshots and HashKV.
//
// It can be computed in pieces, as with Go's hash/crc32.Update: Crc32c(Crc32c(0, a), b) ==
// Crc32c(0, a + b). Uses the SSE4.2 instruction if the processor has it.
#pragma once

#include <cstdint>

#include "foundation/base/bytes.h"

namespace quorate {

std::uint32_t Crc32c(std::uint32_t crc, Bytes bytes);

}  // namespace quorate
