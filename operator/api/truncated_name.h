// TruncatedName: shortens the names that the operator derives from user-chosen names.
//
// The name of an EtcdBackup can have 57 characters, yet become part of a name that may have only
// 40, or no dots. A name that is too long is truncated and gets an eight-character hash of the full
// name as its suffix. The result is deterministic, and different names stay different. A name that
// fits is unchanged, so an older operator still finds the object.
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
// Like TruncatedName, but also replaces dots: an EtcdRestore must be named like a cluster.
std::string TruncatedRestoreName(std::string_view wanted);

// The first eight bytes of a SHA-256.
std::uint64_t StableHash(std::string_view text);
// A hash of the text, as eight letters and digits.
std::string ShortHash(std::string_view text);

}  // namespace quorate::op::api
