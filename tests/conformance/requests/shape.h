// Shape: the configuration of the two clusters in a comparison.
#pragma once

namespace quorate::test {

struct Shape {
  int members = 1;
  bool mixed = false;   // the first member of our cluster is a real etcd
  bool secure = false;  // mutual TLS for clients and peers
  bool users = false;   // most requests come from users with few permissions, or change those
  bool jwt = false;     // signed tokens, which contain the auth revision, instead of simple ones
};

}  // namespace quorate::test
