#include "operator/api/truncated_name.h"

#include <algorithm>

#include "foundation/base/check.h"
#include "foundation/base/digest.h"

namespace quorate::op::api {
namespace {

// The 32 letters and digits that are hard to confuse with each other.
constexpr std::string_view kHashAlphabet = "abcdefghijkmnpqrstuvwxyz23456789";
constexpr std::size_t kHashBytes = 8;

// Truncates `head` far enough to leave space for the hash of `wanted`, and appends that hash.
std::string TruncateAndAppendHash(std::string_view head, std::string_view wanted,
                                  std::size_t bytes_max) {
  head = head.substr(0, bytes_max - kHashBytes - 1);
  while (head.ends_with('-') || head.ends_with('.')) head.remove_suffix(1);
  return std::string(head) + "-" + ShortHash(wanted);
}

}  // namespace

std::string TruncatedName(std::string_view wanted, std::size_t bytes_max) {
  CHECK(bytes_max > kHashBytes + 1);
  if (wanted.size() <= bytes_max) return std::string(wanted);
  return TruncateAndAppendHash(wanted, wanted, bytes_max);
}

std::string TruncatedRestoreName(std::string_view wanted) {
  if (wanted.find('.') == std::string_view::npos)
    return TruncatedName(wanted, kRestoreNameBytesMax);
  std::string plain(wanted);
  std::ranges::replace(plain, '.', '-');
  return TruncateAndAppendHash(plain, wanted, kRestoreNameBytesMax);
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
  std::string hash;
  for (std::size_t i = 0; i < kHashBytes; ++i, number /= kHashAlphabet.size()) {
    hash += kHashAlphabet[number % kHashAlphabet.size()];
  }
  return hash;
}

}  // namespace quorate::op::api
