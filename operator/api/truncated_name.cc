#include "operator/api/truncated_name.h"

#include <algorithm>

#include "foundation/base/check.h"
#include "foundation/base/digest.h"

namespace quorate::op::api {
namespace {

// The letters and digits that look like no others, 32 of them.
constexpr std::string_view kLetters = "abcdefghijkmnpqrstuvwxyz23456789";
constexpr std::size_t kMarkBytes = 8;

// Cuts even a short name, so that there is room for the mark.
std::string CutAndMark(std::string_view head, std::string_view wanted, std::size_t bytes_max) {
  head = head.substr(0, bytes_max - kMarkBytes - 1);
  while (head.ends_with('-') || head.ends_with('.')) head.remove_suffix(1);
  return std::string(head) + "-" + ShortHash(wanted);
}

}  // namespace

std::string TruncatedName(std::string_view wanted, std::size_t bytes_max) {
  CHECK(bytes_max > kMarkBytes + 1);
  if (wanted.size() <= bytes_max) return std::string(wanted);
  return CutAndMark(wanted, wanted, bytes_max);
}

std::string TruncatedRestoreName(std::string_view wanted) {
  if (wanted.find('.') == std::string_view::npos)
    return TruncatedName(wanted, kRestoreNameBytesMax);
  std::string plain(wanted);
  std::ranges::replace(plain, '.', '-');
  return CutAndMark(plain, wanted, kRestoreNameBytesMax);
}

std::uint64_t StableHash(std::string_view text) {
  std::uint64_t number = 0;
  for (const char byte : Sha256::Of(text).substr(0, 8)) {
    number = number << 8 | static_cast<unsigned char>(byte);
  }
  return number;
}

std::string ShortHash(std::string_view text) {
  std::uint64_t number = StableHash(text);
  std::string mark;
  for (std::size_t i = 0; i < kMarkBytes; ++i, number /= kLetters.size()) {
    mark += kLetters[number % kLetters.size()];
  }
  return mark;
}

}  // namespace quorate::op::api
