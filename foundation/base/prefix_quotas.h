// PrefixQuotas: limits for the size of the keys below each first path segment.
//
// They are the value of an ordinary key, so they are replicated and backed up without a new kind of
// Raft entry. Sizes are in bytes, and 0 means no limit:
//
//   {"default":419430400,"prefixes":{"/large/":2147483648,"/system/":0}}
//
// Thread: values and pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate {

inline constexpr const char* kQuotasKey = "quorate.quotas";

// "/a/" for "/a/b/c", and "a/" for "a/b". For a key without a segment in its first 256 bytes, it is
// the leading "/", or empty.
std::string_view FirstSegmentOf(std::string_view key);
// Errors: kInvalidArgument, unless the prefix is exactly one segment.
Status CheckQuotaPrefix(std::string_view prefix);

struct PrefixQuotas {
  std::uint64_t default_bytes = 0;
  std::map<std::string, std::uint64_t, std::less<>> prefixes{};

  // Of a result of FirstSegmentOf.
  std::uint64_t LimitOf(std::string_view segment) const;
  bool empty() const { return default_bytes == 0 && prefixes.empty(); }
  bool operator==(const PrefixQuotas&) const = default;
};

// The empty text stands for no quotas in both. Parsing ignores unknown fields.
Result<PrefixQuotas> ParseQuotas(std::string_view text);
std::string FormatQuotas(const PrefixQuotas& quotas);

}  // namespace quorate
