// Enums: every fixed set of words in quorate.dev/v1alpha1, with their spelling.
//
// The enums of the CRDs are generated from crds/. The enumerators of E stand in the same order as
// the words in EnumWords<E>, counted from 0 without gaps. The words are part of the API: they never
// change, and new ones are added at the end.
//
// In Automation, kManual means the same as kOff; the word "Manual" exists because YAML reads "Off"
// as false. plan::Desired has kOff for both.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

#include "operator/api/generated/enums.h"

namespace quorate::op::api {

template <typename E>
constexpr std::string_view Word(E value) {
  return EnumWords<E>::kWords[static_cast<std::size_t>(value)];
}

template <typename E>
constexpr std::optional<E> FromWord(std::string_view word) {
  for (std::size_t i = 0; i < EnumWords<E>::kWords.size(); ++i) {
    if (EnumWords<E>::kWords[i] == word) return static_cast<E>(i);
  }
  return std::nullopt;
}

enum class ConditionStatus { kTrue, kFalse, kUnknown };
template <>
struct EnumWords<ConditionStatus> {
  static constexpr auto kWords = std::to_array<std::string_view>({"True", "False", "Unknown"});
};

}  // namespace quorate::op::api
