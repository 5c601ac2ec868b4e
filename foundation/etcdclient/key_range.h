// PrefixEnd: the range_end of an etcd request for all keys with a prefix.
//
// Thread: any; pure functions.
#pragma once

#include <string>

namespace quorate::etcdclient {

// As range_end, it means all keys from `key` on. As `key`, it means the first key.
inline const std::string kZeroKey(1, '\0');

// "foo" -> "fop"; kZeroKey when the range has no end.
inline std::string PrefixEnd(std::string prefix) {
  while (!prefix.empty() && prefix.back() == '\xff') prefix.pop_back();
  if (prefix.empty()) return kZeroKey;
  prefix.back() = static_cast<char>(static_cast<unsigned char>(prefix.back()) + 1);
  return prefix;
}

}  // namespace quorate::etcdclient
