// KeyPath: a key or a folder of the discovery service.
//
//   /v2/keys/discovery/TOKEN                the folder of one new cluster
//   /v2/keys/discovery/TOKEN/_config/size   how many members it shall have
//   /v2/keys/discovery/TOKEN/ID             one of them: name=url,name=url
//
// This cluster has them as keys of its own, with /_quorate/v2 instead of /v2/keys. Guides for etcd
// also use the folder /v2/keys/_etcd/registry instead of /v2/keys/discovery.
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

// nullopt: the service has no such place.
std::optional<KeyPath> ParseKeyPath(std::string_view path);

// The key in this cluster, and back. REQUIRES for the second: `stored` is a key of a place.
std::string StoredKey(std::string_view key);
std::string_view KeyOf(std::string_view stored);

// Finds the key itself, or all keys below a folder.
etcdserverpb::RangeRequest RangeOf(const KeyPath& key_path);
// Whether a stored key that this range has found is shown there. As in etcd 2, names that begin
// with "_" are hidden.
bool Shows(const KeyPath& key_path, std::string_view stored);

}  // namespace quorate::server::etcd2
