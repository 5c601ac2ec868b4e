// Fields: reads the protobuf of walpb as strictly as it is written.
//
// The log's checksum covers only a record's data. So the fields around the data are accepted only
// in the one form that a writer produces.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "foundation/base/fields.h"

namespace quorate::server::wal {

// Takes a field with this tag byte, and the number after it, off the front of bytes.
inline std::optional<std::uint64_t> TakeField(std::string_view& bytes, char tag) {
  if (bytes.empty() || bytes[0] != tag) return std::nullopt;
  bytes.remove_prefix(1);
  const std::size_t before = bytes.size();
  const auto number = fields::TakeVarint(bytes);
  if (!number || before - bytes.size() != fields::VarintSize(*number)) return std::nullopt;
  return number;
}

}  // namespace quorate::server::wal
