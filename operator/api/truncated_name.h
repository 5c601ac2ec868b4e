// TruncatedName: names that the operator makes from names that users chose.
//
// The name of an EtcdBackup may have 57 characters and still be part of another name that may have
// only 40, or no dots. So a name that does not fit is cut, and ends with eight letters and digits
// that stand for all of it: the same name always becomes the same one, and two names that differ
// anywhere stay two. A name that fits stays as it is, and is found again by an older operator.
//
// Thread: pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace quorate::op::api {

// The limits of metadata.name in crds/ and in Validate().
inline constexpr std::size_t kBackupNameBytesMax = 57;
inline constexpr std::size_t kRestoreNameBytesMax = 40;
// Kubernetes' own limit for pods and most other objects.
inline constexpr std::size_t kObjectNameBytesMax = 253;

// REQUIRES: `wanted` begins with a valid name, and `bytes_max` is at least 10.
std::string TruncatedName(std::string_view wanted, std::size_t bytes_max);
// As TruncatedName. An EtcdRestore is named like a cluster, without dots.
std::string TruncatedRestoreName(std::string_view wanted);

// The first eight bytes of a SHA-256.
std::uint64_t StableHash(std::string_view text);
// Eight letters and digits that stand for the text.
std::string ShortHash(std::string_view text);

}  // namespace quorate::op::api
