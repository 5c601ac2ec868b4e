// Permissions: the keys that one user may read and write, merged from all their roles.
//
//   Permissions permissions;
//   permissions.Add(read_a_to_c);  // [a, c)
//   permissions.Add(read_c_to_f);  // [c, f)
//   permissions.Allow(Access::kRead, KeyRange::FromEtcd("b", "e"));  // true: one range covers it
//
// Ranges of keys that touch or overlap count as one range, also if they come from different roles.
// A request is allowed only if every key that could ever be in its range is covered.
//
// Thread: values.
// Source: etcd server/auth/range_perm_cache.go, pkg/adt (behaviour).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "foundation/base/bytes.h"
#include "proto/auth.pb.h"

namespace quorate::server::auth {

enum class Access : std::uint8_t { kRead, kWrite };

// KeySet: a set of keys, as ranges that neither touch nor overlap.
class KeySet {
 public:
  // Adds the keys of [begin, end); an empty end means to the last key. A range without any key
  // changes nothing.
  void Add(std::string begin, std::string end);
  // Whether all keys of [begin, end) are in the set. For a range without any key: whether `begin`
  // is.
  bool Covers(std::string_view begin, std::string_view end) const;
  // The end of the range that has this key; empty: it has no end. REQUIRES: the key is in the set.
  std::string_view EndOfRange(std::string_view key) const;

 private:
  std::map<std::string, std::string, std::less<>> ranges_;  // begin -> end; "": no upper end
};

class Permissions {
 public:
  // Adds one permission of a role that the user has.
  void Add(const authpb::Permission& permission);
  bool Allow(Access access, const KeyRange& keys) const;
  // See KeySet::EndOfRange. REQUIRES: the key is allowed.
  std::string_view EndOfRange(Access access, std::string_view key) const;

 private:
  KeySet readable_;
  KeySet writable_;
};

// Whether a role can be granted this range: there is a key, and `range_end` is empty, "\0" or
// greater than the key.
bool IsGrantable(std::string_view key, std::string_view range_end);

}  // namespace quorate::server::auth
