#include "foundation/base/quantity.h"

#include <charconv>
#include <cmath>
#include <map>

namespace quorate {
namespace {

std::optional<long double> FactorOfSuffix(std::string_view suffix) {
  static const std::map<std::string_view, long double> kFactors = {
      {"", 1},         {"n", 1e-9L},    {"u", 1e-6L},    {"m", 1e-3L},
      {"k", 1e3L},     {"M", 1e6L},     {"G", 1e9L},     {"T", 1e12L},
      {"P", 1e15L},    {"E", 1e18L},    {"Ki", 0x1p10L}, {"Mi", 0x1p20L},
      {"Gi", 0x1p30L}, {"Ti", 0x1p40L}, {"Pi", 0x1p50L}, {"Ei", 0x1p60L}};
  if (const auto known = kFactors.find(suffix); known != kFactors.end()) return known->second;
  if (suffix.front() != 'e' && suffix.front() != 'E') return std::nullopt;
  suffix.remove_prefix(1);
  if (suffix.starts_with('+') && !suffix.starts_with("+-")) suffix.remove_prefix(1);
  int exponent = 0;
  const char* const end = suffix.end();
  const auto parsed = std::from_chars(suffix.begin(), end, exponent);
  if (parsed.ec != std::errc() || parsed.ptr != end || exponent < -30 || exponent > 30)
    return std::nullopt;
  return std::pow(10.0L, static_cast<long double>(exponent));
}

}  // namespace

std::optional<long double> ParseQuantity(std::string_view text) {
  const std::string_view digits = text.substr(0, text.find_first_not_of("0123456789."));
  const char* const end = digits.end();
  long double number = 0;
  const auto parsed = std::from_chars(digits.begin(), end, number);
  const auto factor = FactorOfSuffix(text.substr(digits.size()));
  if (parsed.ec != std::errc() || parsed.ptr != end || !factor || number * *factor >= 0x1p62L) {
    return std::nullopt;
  }
  return number * *factor;
}

}  // namespace quorate
