#include "server/auth/permission.h"

#include <iterator>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::server::auth {
namespace {

constexpr std::string_view kFirstKey("\0", 1);  // no key is empty

// Whether a range with this end reaches `other`, which is an end too. "" is beyond all keys.
bool Reaches(std::string_view end, std::string_view other) {
  if (end.empty()) return true;
  return !other.empty() && end >= other;
}

}  // namespace

void KeySet::Add(std::string begin, std::string end) {
  if (!end.empty() && end <= begin) return;
  auto next = ranges_.upper_bound(begin);
  if (next != ranges_.begin()) {
    const auto before = std::prev(next);
    if (before->second.empty() || before->second >= begin) {
      begin = before->first;
      next = before;
    }
  }
  // Merges every range that begins within or directly after the new one.
  while (next != ranges_.end() && (end.empty() || next->first <= end)) {
    if (Reaches(next->second, end)) end = next->second;
    next = ranges_.erase(next);
  }
  ranges_.emplace(std::move(begin), std::move(end));
}

bool KeySet::Covers(std::string_view begin, std::string_view end) const {
  const auto next = ranges_.upper_bound(begin);
  if (next == ranges_.begin()) return false;
  const std::string& covered_end = std::prev(next)->second;
  return (covered_end.empty() || begin < covered_end) && Reaches(covered_end, end);
}

std::string_view KeySet::EndOfRange(std::string_view key) const {
  const auto next = ranges_.upper_bound(key);
  CHECK(next != ranges_.begin());
  return std::prev(next)->second;
}

void Permissions::Add(const authpb::Permission& permission) {
  // etcd did not always refuse a permission without a key, and such a one allows nothing there.
  if (permission.key().empty()) return;
  const KeyRange keys = KeyRange::FromEtcd(permission.key(), permission.range_end());
  std::string end = permission.range_end();
  if (keys.single) end = permission.key() + '\0';
  if (keys.unbounded) end.clear();
  const auto type = permission.permtype();
  if (type == authpb::Permission::READ || type == authpb::Permission::READWRITE) {
    readable_.Add(permission.key(), end);
  }
  if (type == authpb::Permission::WRITE || type == authpb::Permission::READWRITE) {
    writable_.Add(permission.key(), end);
  }
}

bool Permissions::Allow(Access access, const KeyRange& keys) const {
  const KeySet& allowed = access == Access::kRead ? readable_ : writable_;
  if (keys.single) {
    return !keys.begin.empty() && allowed.Covers(keys.begin, std::string(keys.begin) + '\0');
  }
  const std::string_view begin = keys.begin.empty() ? kFirstKey : keys.begin;
  return allowed.Covers(begin, keys.unbounded ? std::string_view() : keys.end);
}

std::string_view Permissions::EndOfRange(Access access, std::string_view key) const {
  return (access == Access::kRead ? readable_ : writable_).EndOfRange(key);
}

bool IsGrantable(std::string_view key, std::string_view range_end) {
  if (key.empty()) return false;
  const KeyRange keys = KeyRange::FromEtcd(key, range_end);
  return keys.single || keys.unbounded || key < range_end;
}

}  // namespace quorate::server::auth
