// EtcdDirectory: defragments or migrates the data directory of a stopped etcd member.
//
// Both write a new database next to the old one and then rename it, so an interruption leaves the
// directory unchanged. Meanwhile they hold the lock of the old database, as etcd does.
//
// Neither applies to a Quorate member, which uses a different storage engine.
//
// Errors: kUnimplemented for the directory of a Quorate member, with what to do instead;
//   kFailedPrecondition when a member runs on the directory; the others with etcdutl's texts.
// Thread: any.
// Source: etcd etcdutl/migrate_command.go, server/storage/schema (behaviour).
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "foundation/io/disk.h"
#include "server/membership/version.h"

namespace quorate::backup::offline {

// Called after each failed attempt to lock the database. Returning false gives up.
using KeepWaiting = std::function<bool()>;

struct Defragmented {
  std::uint64_t bytes_before = 0;
  std::uint64_t bytes = 0;
};

Result<Defragmented> DefragmentDirectory(io::Disk& disk, const std::string& data_directory,
                                         const KeepWaiting& keep_waiting);

struct Migration {
  std::string data_directory{};
  // the etcd version that will open the database: 3.5.0 or newer
  server::membership::Version target{};
  bool force = false;  // sets the version even if the data may be incompatible
};

struct Migrated {
  server::membership::Version before;  // the same as the target: nothing was changed
  std::string forced{};                // why the migration had to be forced; empty: it was not
};

Result<Migrated> MigrateDirectory(io::Disk& disk, const Migration& migration,
                                  const KeepWaiting& keep_waiting);

}  // namespace quorate::backup::offline
