// Gunzip: unpacks a gzip-compressed request message.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::server::rpc {

// Returns the unpacked bytes. Errors, in grpc-go's words: kInternal when `packed` is not gzip or
// ends too early; kResourceExhausted as soon as there are more than bytes_max unpacked bytes, so
// that a small message cannot fill the memory.
Result<std::string> Gunzip(std::string_view packed, std::size_t bytes_max);

}  // namespace quorate::server::rpc
