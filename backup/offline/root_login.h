// RootLogin: the password with which root can log in to a member that starts from a database.
//
// Thread: any.
#pragma once

#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/io/disk.h"

namespace quorate::backup::offline {

struct RootLogin {
  bool is_required = false;  // authentication is enabled
  std::string hash{};        // bcrypt; "": root has no password

  // Whether a client without a certificate gets root's access. "" stands for not logging in.
  bool Accepts(std::string_view password) const;
  // A hash that accepts `password`. Its salt follows from the old hash and `cluster_token`, so that
  // members which are restored one by one get the same data. Errors: kInvalidArgument.
  Result<std::string> HashFor(std::string_view password, std::string_view cluster_token) const;
};

// `database` is in etcd's format. Errors: kDataLoss when it is malformed; the Disk's own.
Result<RootLogin> ReadRootLogin(io::Disk& disk, std::string_view database);

}  // namespace quorate::backup::offline
