// ParseQuantity: reads a Kubernetes quantity, such as "250m", "8Gi" or "129e6".
//
// Thread: any; a pure function.
#pragma once

#include <optional>
#include <string_view>

namespace quorate {

// Returns nullopt for any other text, for a sign, and for 2^62 or more.
std::optional<long double> ParseQuantity(std::string_view text);

}  // namespace quorate
