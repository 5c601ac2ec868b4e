#include "backup/snapshot/archive_time.h"

#include "backup/contract/failure.h"
#include "backup/objectstore/instant.h"
#include "foundation/base/rfc3339.h"

namespace quorate::backup::snapshot {

std::string ToText(ArchiveTime time) {
  return FormatRfc3339(time, time == std::chrono::floor<std::chrono::seconds>(time) ? 0 : 3);
}

Result<ArchiveTime> ParseArchiveTime(std::string_view text) {
  if (const auto time = objectstore::ParseInstant(text)) {
    return std::chrono::floor<std::chrono::milliseconds>(*time);
  }
  return failure::BadArguments("\"" + std::string(text) +
                               "\" is not an RFC 3339 time such as 2026-12-24T02:30:00Z");
}

}  // namespace quorate::backup::snapshot
