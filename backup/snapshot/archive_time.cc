#include "backup/snapshot/archive_time.h"

#include <array>
#include <cstdio>

#include "backup/objectstore/instant.h"

namespace quorate::backup::snapshot {

std::string ToText(ArchiveTime time) {
  std::string text = objectstore::FormatInstant(time);
  const auto left = (time - std::chrono::floor<std::chrono::seconds>(time)).count();
  if (left == 0) return text;
  std::array<char, 8> decimals{};
  const int size = std::snprintf(decimals.data(), decimals.size(), ".%03d", static_cast<int>(left));
  text.insert(text.size() - 1, decimals.data(), static_cast<std::size_t>(size));
  return text;
}

Result<ArchiveTime> ParseArchiveTime(std::string_view text) {
  if (const auto time = objectstore::ParseInstant(text)) {
    return std::chrono::floor<std::chrono::milliseconds>(*time);
  }
  return Error{
      Code::kInvalidArgument,
      "\"" + std::string(text) + "\" is not an RFC 3339 time such as 2026-12-24T02:30:00Z"};
}

}  // namespace quorate::backup::snapshot
