// SecretValue: reads the values of a Secret.
//
// The API server stores the values in base64. To write them, put the plain values into
// `stringData`.
//
// Thread: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "operator/kube/object.h"

namespace quorate::op::kube {

// Takes both alphabets of base64, and line breaks. nullopt: another character is in the text.
std::optional<std::string> DecodeLenientBase64(std::string_view text);

// The plain value of this key; "": there is none, or it is damaged.
std::string SecretValue(const Json& secret, const std::string& key);

}  // namespace quorate::op::kube
