// Utf8: finds where the characters of a text end.
//
// Thread: pure.
#pragma once

#include <cstddef>
#include <string_view>

namespace quorate {

// The length of the first character in bytes; 0 if the text does not begin with valid UTF-8.
std::size_t CharacterLength(std::string_view text);

}  // namespace quorate
