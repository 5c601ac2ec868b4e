// Revision range: the revisions that a record or an object name in a store may have.
//
// Every parser of stored data refuses the others, so that the code behind it can add to a revision
// and subtract two of them without an overflow.
//
// Thread: constants and pure functions.
#pragma once

#include <cstdint>

namespace quorate::backup_contract {

inline constexpr std::int64_t kStoredRevisionMax = 9'000'000'000'000'000'000;

constexpr bool IsRevision(std::int64_t number) {
  return number >= 0 && number <= kStoredRevisionMax;
}

template <typename Json>
bool HoldsRevision(const Json& value) {
  return value.is_number_integer() && IsRevision(value.template get<std::int64_t>());
}

}  // namespace quorate::backup_contract
