// DatabaseFormat: how `quoratectl backup restore` is told which database to write.
//
// The default is etcd's bbolt file, which etcd and every release of Quorate can start from. The
// operator uses the variable, because an older quoratectl would refuse the flag.
#pragma once

namespace quorate::backup_contract {

inline constexpr const char* kDatabaseFormatFlag = "database-format";
inline constexpr const char* kDatabaseFormatVariable = "QUORATE_DATABASE_FORMAT";
inline constexpr const char* kEtcdDatabaseFormat = "etcd";
inline constexpr const char* kQuorateDatabaseFormat = "quorate";

}  // namespace quorate::backup_contract
