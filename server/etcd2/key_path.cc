#include "server/etcd2/key_path.h"

#include <algorithm>
#include <cstddef>
#include <vector>

#include "foundation/base/check.h"

namespace quorate::server::etcd2 {
namespace {

constexpr std::string_view kStore = "/_quorate/v2";
constexpr std::string_view kConfig = "_config";
constexpr std::string_view kSize = "size";

bool IsName(std::string_view text) {
  const auto allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
           c == '_' || c == '.';
  };
  return text != "." && text != ".." && std::all_of(text.begin(), text.end(), allowed);
}

// The names between slashes. Several slashes count as one.
std::vector<std::string_view> NamesIn(std::string_view path) {
  std::vector<std::string_view> names;
  while (!path.empty()) {
    const std::string_view name = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(path.size(), name.size() + 1));
    if (!name.empty()) names.push_back(name);
  }
  return names;
}

// Whether the path below a registry is a directory; nullopt: there is no such path.
std::optional<bool> KindOf(const std::vector<std::string_view>& names) {
  if (names.empty() || names[0].starts_with('_')) return std::nullopt;
  if (names.size() == 1) return true;
  if (names[1] != kConfig) {
    return names.size() == 2 && !names[1].starts_with('_') ? std::optional(false) : std::nullopt;
  }
  if (names.size() == 2) return true;
  return names.size() == 3 && names[2] == kSize ? std::optional(false) : std::nullopt;
}

}  // namespace

std::optional<KeyPath> ParseKeyPath(std::string_view path) {
  if (!path.starts_with(kKeys)) return std::nullopt;
  path.remove_prefix(kKeys.size());
  const auto* const registry = std::find_if(kRegistries.begin(), kRegistries.end(),
                                            [path](auto each) { return path.starts_with(each); });
  if (registry == kRegistries.end()) return std::nullopt;
  const std::vector<std::string_view> names = NamesIn(path.substr(registry->size()));
  if (!std::all_of(names.begin(), names.end(), IsName)) return std::nullopt;
  const std::optional<bool> folder = KindOf(names);
  if (!folder) return std::nullopt;
  KeyPath key_path;
  key_path.key = registry->substr(0, registry->size() - 1);
  for (const std::string_view name : names) key_path.key.append("/").append(name);
  key_path.folder = *folder;
  return key_path;
}

std::string StoredKey(std::string_view key) {
  return std::string(kStore).append(key);
}

std::string_view KeyOf(std::string_view stored) {
  CHECK(stored.starts_with(kStore));
  return stored.substr(kStore.size());
}

etcdserverpb::RangeRequest RangeOf(const KeyPath& key_path) {
  etcdserverpb::RangeRequest request;
  request.set_key(StoredKey(key_path.key));
  if (!key_path.folder) return request;
  request.set_range_end(request.key() + "0");  // '0' follows '/'
  request.mutable_key()->push_back('/');
  return request;
}

bool Shows(const KeyPath& key_path, std::string_view stored) {
  if (!key_path.folder) return true;
  const std::string_view below = KeyOf(stored).substr(key_path.key.size() + 1);
  return !below.starts_with('_') && below.find('/') == std::string_view::npos;
}

}  // namespace quorate::server::etcd2
