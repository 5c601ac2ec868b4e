// Object names: the numbers in the names of archive segments, marks and timeline records.
//
// Numbers have a fixed width, so that a listing is in chronological order.
//
// Thread: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/snapshot/archive_time.h"

namespace quorate::backup::snapshot {

std::string RevisionText(std::int64_t revision);      // 19 digits
std::string TimeText(ArchiveTime time);               // milliseconds since 1970, 13 digits
ArchiveTime TimeOfNumber(std::int64_t milliseconds);  // at most kArchiveTimeMax

// "12-0034" -> {12, 34}; nullopt: the text is not exactly `count` numbers between dashes, or
// one of them is beyond the range of revisions.
std::optional<std::vector<std::int64_t>> ReadNumbers(std::string_view text, std::size_t count);

// "a/b/c" -> "c"
std::string_view NameIn(std::string_view key);
// The prefix of the objects in a folder: "a/b/", or "" for the root.
std::string PrefixOf(const std::string& folder);
// "a/b/archive" -> "a/b" for the name "archive"; nullopt: the path ends with another name.
std::optional<std::string> FolderContaining(std::string_view path, std::string_view name);

}  // namespace quorate::backup::snapshot
