#include "foundation/base/prefix_quotas.h"

#include <nlohmann/json.hpp>

#include "foundation/base/json_text.h"
#include "foundation/base/strings.h"

namespace quorate {
namespace {

constexpr std::size_t kSegmentBytesMax = 256;

Result<std::uint64_t> QuotaBytesIn(const nlohmann::json& value, const std::string& name) {
  if (value.is_number_unsigned() && value.get<std::uint64_t>() <= INT64_MAX)
    return value.get<std::uint64_t>();
  return Error{Code::kInvalidArgument,
               "the limit of " + strings::Printable(name) + " is not a number of bytes"};
}

}  // namespace

std::string_view FirstSegmentOf(std::string_view key) {
  const std::size_t begin = key.starts_with('/') ? 1 : 0;
  const std::size_t slash = key.substr(0, kSegmentBytesMax).find('/', begin);
  return key.substr(0, slash == std::string_view::npos ? begin : slash + 1);
}

Status CheckQuotaPrefix(std::string_view prefix) {
  if (prefix.size() > 1 && FirstSegmentOf(prefix) == prefix && strings::IsUtf8(prefix)) return {};
  return Error{Code::kInvalidArgument,
               "prefix \"" + strings::Printable(prefix) +
                   "\" must be one path segment that ends with a slash, such as /tenant-a/"};
}

std::uint64_t PrefixQuotas::LimitOf(std::string_view segment) const {
  if (segment.size() <= 1) return 0;
  const auto found = prefixes.find(segment);
  return found == prefixes.end() ? default_bytes : found->second;
}

Result<PrefixQuotas> ParseQuotas(std::string_view text) {
  PrefixQuotas quotas;
  if (text.empty()) return quotas;
  nlohmann::json json = ParseJson(text);
  if (!json.is_object() || !(json["prefixes"].is_object() || json["prefixes"].is_null())) {
    return Error{Code::kInvalidArgument,
                 R"(expected JSON such as {"default":1000,"prefixes":{"/a/":2000}})"};
  }
  if (json.contains("default"))
    quotas.default_bytes = TRY(QuotaBytesIn(json["default"], "default"));
  for (const auto& item : json["prefixes"].items()) {
    TRY(CheckQuotaPrefix(item.key()));
    quotas.prefixes[item.key()] = TRY(QuotaBytesIn(item.value(), item.key()));
  }
  return quotas;
}

std::string FormatQuotas(const PrefixQuotas& quotas) {
  if (quotas.empty()) return "";
  return DumpJson(nlohmann::json{{"default", quotas.default_bytes}, {"prefixes", quotas.prefixes}});
}

}  // namespace quorate
