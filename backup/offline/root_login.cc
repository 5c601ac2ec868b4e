#include "backup/offline/root_login.h"

#include <cstring>

#include "foundation/base/digest.h"
#include "proto/auth.pb.h"
#include "server/auth/password.h"
#include "server/bolt/reader.h"

namespace quorate::backup::offline {
namespace {

// Returns "" if there is no such row.
Result<std::string> ReadAuthRow(server::bolt::Reader& reader, std::string_view bucket_name,
                                std::string_view key) {
  const server::bolt::Bucket* const bucket = reader.Find(bucket_name);
  if (bucket == nullptr) return std::string();
  server::bolt::Cursor cursor(reader, *bucket);
  while (TRY(cursor.Next())) {
    if (cursor.key() == key) return std::string(cursor.value());
  }
  return std::string();
}

}  // namespace

bool RootLogin::Accepts(std::string_view password) const {
  return !is_required || (!password.empty() && server::auth::PasswordMatches(password, hash));
}

Result<std::string> RootLogin::HashFor(std::string_view password,
                                       std::string_view cluster_token) const {
  if (server::auth::PasswordMatches(password, hash)) return hash;
  server::auth::Salt salt;
  std::memcpy(salt.data(), Sha256::Of(hash + std::string(cluster_token)).data(), salt.size());
  return server::auth::HashPassword(password, server::auth::kBcryptCostDefault, salt);
}

Result<RootLogin> ReadRootLogin(io::Disk& disk, std::string_view database) {
  const auto reader = TRY(server::bolt::Reader::Open(disk, database));
  const std::string enabled = TRY(ReadAuthRow(*reader, "auth", "authEnabled"));
  if (enabled != "\1") return RootLogin{};
  const std::string record = TRY(ReadAuthRow(*reader, "authUsers", "root"));
  authpb::User root;
  if (!root.ParseFromString(record))
    return Error{Code::kDataLoss, "malformed user root in snapshot"};
  return RootLogin{.is_required = true, .hash = root.password()};
}

}  // namespace quorate::backup::offline
