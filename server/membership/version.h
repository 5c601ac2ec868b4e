// Version: major.minor.patch, as in /version, in headers and in the cluster's own record.
#pragma once

#include <compare>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::server::membership {

struct Version {
  int major = 0;
  int minor = 0;
  int patch = 0;

  auto operator<=>(const Version&) const = default;
  std::string ToString() const;
  // "3.6.0" for 3.6.14: the part on which the members of a cluster agree.
  constexpr Version Minor() const { return {major, minor, 0}; }
  // The only version to which a cluster at this one can be downgraded: "3.5.0" for 3.6.14.
  constexpr Version OneMinorLower() const { return {major, minor - 1, 0}; }
};

// "3.6.14" or "3.6.14-quorate.1" (the suffix is dropped); nullopt for anything else.
std::optional<Version> ParseVersion(std::string_view text);

// The etcd release whose behaviour this server has; /version and --version report it.
inline constexpr Version kEtcdVersion{3, 6, 14};
inline constexpr Version kMinClusterVersion{3, 0, 0};
// The storage schema of the snapshot files that this server writes.
inline constexpr std::string_view kStorageVersion = "3.6.0";

// The storage version that a member reports and exports. etcd refuses data whose cluster version is
// above its own, so this is kStorageVersion or the cluster version, whichever is higher.
std::string StorageVersionAt(std::optional<Version> cluster_version);

}  // namespace quorate::server::membership
