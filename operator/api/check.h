// Check: collects violations for the validators, with the kinds of limits that the schema knows.
//
// Thread: one thread at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <regex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "operator/api/validate.h"

namespace quorate::op::api {

class Check {
 public:
  // Adds a violation unless the claim holds.
  void That(bool holds, std::string_view path, std::string_view message) {
    if (!holds) violations_.push_back({std::string(path), std::string(message), false});
  }

  // As That(), for a rule that Kubernetes itself enforces on pods and Services.
  void KubernetesWants(bool holds, std::string_view path, std::string_view message) {
    if (!holds) violations_.push_back({std::string(path), std::string(message), true});
  }

  // A limit of the schema: min <= number <= max.
  void Range(std::int64_t number, std::int64_t min, std::int64_t max, std::string_view path) {
    That(number >= min && number <= max, path,
         "must be between " + std::to_string(min) + " and " + std::to_string(max));
  }

  void AtLeast(std::int64_t number, std::int64_t min, std::string_view path) {
    That(number >= min, path, "must be at least " + std::to_string(min));
  }
  void AtMost(std::int64_t number, std::int64_t max, std::string_view path) {
    That(number <= max, path, "must be at most " + std::to_string(max));
  }

  // The size of a string, and of a list or map.
  void Length(std::size_t size, std::size_t min, std::size_t max, std::string_view path) {
    That(
        size >= min && size <= max, path,
        "must have between " + std::to_string(min) + " and " + std::to_string(max) + " characters");
  }
  void Count(std::size_t size, std::size_t min, std::size_t max, std::string_view path) {
    That(size >= min && size <= max, path,
         "must have between " + std::to_string(min) + " and " + std::to_string(max) + " entries");
  }

  // The path of an item of a list: "spec.keys[2]".
  static std::string Item(const std::string& list, std::size_t index) {
    return list + "[" + std::to_string(index) + "]";
  }

  void Required(const std::string& text, std::string_view path) {
    That(!text.empty(), path, "is required");
  }

  // A pattern. It is compiled once, because that is slow. Empty texts pass; see Required().
  struct Shape {
    explicit Shape(const char* text) : pattern(text), regex(text) {}
    // A very long text never matches, because std::regex would overflow the stack.
    bool Matches(const std::string& text) const {
      return text.size() <= 4096 && std::regex_match(text, regex);
    }
    const char* pattern;
    std::regex regex;
  };
  void Pattern(const std::string& text, const Shape& shape, std::string_view path) {
    if (text.empty()) return;
    That(shape.Matches(text), path, "must match " + std::string(shape.pattern));
  }

  void QuantityText(const Quantity& quantity, std::string_view path) {
    if (!quantity.empty())
      That(quantity.Units().has_value(), path, "must be a quantity such as 8Gi");
  }

  void Add(std::vector<Violation> more) {
    for (Violation& one : more) violations_.push_back(std::move(one));
  }

  std::vector<Violation> Take() { return std::move(violations_); }

 private:
  std::vector<Violation> violations_;
};

}  // namespace quorate::op::api
