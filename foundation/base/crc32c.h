// Crc32c: the Castagnoli checksum, as used in etcd's WAL, snapshots and HashKV.
//
// It can be computed in pieces, as with Go's hash/crc32.Update: Crc32c(Crc32c(0, a), b) ==
// Crc32c(0, a + b). Uses the SSE4.2 instruction if the processor has it.
#pragma once

#include <cstdint>

#include "foundation/base/bytes.h"

namespace quorate {

std::uint32_t Crc32c(std::uint32_t crc, Bytes bytes);

// The checksum of two texts one after the other, from the checksum of each.
std::uint32_t Crc32cConcat(std::uint32_t first, std::uint32_t second, std::uint64_t second_bytes);

}  // namespace quorate
