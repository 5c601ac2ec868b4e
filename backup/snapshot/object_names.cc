#include "backup/snapshot/object_names.h"

#include <algorithm>
#include <charconv>

#include "backup/contract/revision_range.h"

namespace quorate::backup::snapshot {
namespace {

constexpr std::size_t kRevisionDigits = 19;
constexpr std::size_t kTimeDigits = 13;

std::string Padded(std::int64_t number, std::size_t digits) {
  const std::string text = std::to_string(number);
  return std::string(digits - std::min(digits, text.size()), '0') + text;
}

}  // namespace

std::string RevisionText(std::int64_t revision) {
  return Padded(revision, kRevisionDigits);
}

std::string TimeText(ArchiveTime time) {
  return Padded(time.time_since_epoch().count(), kTimeDigits);
}

ArchiveTime TimeOfNumber(std::int64_t milliseconds) {
  return std::min(ArchiveTime(std::chrono::milliseconds(milliseconds)), kArchiveTimeMax);
}

std::optional<std::vector<std::int64_t>> ReadNumbers(std::string_view text, std::size_t count) {
  std::vector<std::int64_t> numbers(count);
  const char* at = text.data();
  const char* const end = at + text.size();
  for (std::size_t i = 0; i < count; ++i) {
    if (i > 0) {
      if (at == end || *at != '-') return std::nullopt;
      ++at;
    }
    const auto parsed = std::from_chars(at, end, numbers[i]);
    if (parsed.ec != std::errc() || !backup_contract::IsRevision(numbers[i])) return std::nullopt;
    at = parsed.ptr;
  }
  if (at != end) return std::nullopt;
  return numbers;
}

std::string_view NameIn(std::string_view key) {
  return key.substr(key.rfind('/') + 1);
}

std::string PrefixOf(const std::string& folder) {
  return folder.empty() ? "" : folder + "/";
}

std::optional<std::string> FolderContaining(std::string_view path, std::string_view name) {
  if (NameIn(path) != name) return std::nullopt;
  path.remove_suffix(std::min(path.size(), name.size() + 1));
  return std::string(path);
}

}  // namespace quorate::backup::snapshot
