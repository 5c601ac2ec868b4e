// KeyPath: a key or directory of the discovery service.
//
//   /v2/keys/discovery/TOKEN                the directory of one new cluster
//   /v2/keys/discovery/TOKEN/_config/size   its expected number of members
//   /v2/keys/discovery/TOKEN/ID             one of them: name=url,name=url
//
// They are stored as ordinary keys, with /_quorate/v2 instead of /v2/keys. etcd's guides also use
// the directory /v2/keys/_etcd/registry instead of /v2/keys/discovery.
//
// Thread: pure.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "proto/rpc.pb.h"

namespace quorate::server::etcd2 {

inline constexpr std::string_view kKeys = "/v2/keys";
inline constexpr std::array<std::string_view, 2> kRegistries = {"/discovery/", "/_etcd/registry/"};

struct KeyPath {
  std::string key;      // as etcd 2's clients see it: "/discovery/TOKEN/ID"
  bool folder = false;  // has no value, but keys below it
};

// Returns nullopt if the service has no such path.
std::optional<KeyPath> ParseKeyPath(std::string_view path);

// Convert between a v2 key and the stored key. KeyOf REQUIRES a result of StoredKey.
std::string StoredKey(std::string_view key);
std::string_view KeyOf(std::string_view stored);

// Finds the key itself, or all keys below a directory.
etcdserverpb::RangeRequest RangeOf(const KeyPath& key_path);
// Whether a stored key that this range has found is shown there. As in etcd 2, names that begin
// with "_" are hidden.
bool Shows(const KeyPath& key_path, std::string_view stored);

}  // namespace quorate::server::etcd2
