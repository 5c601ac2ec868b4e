// EtcdDirectory: defragments or migrates the data directory of a stopped etcd member.
//
// Both write the database anew beside the old one and then replace it, so an interruption leaves
// the directory as it was. The lock of the old database is held meanwhile, as etcd does.
//
// A Quorate member keeps its data in a store of its own, for which neither makes sense.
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

// Is called after each vain attempt to lock the database. False: give up.
using KeepWaiting = std::function<bool()>;

struct Defragmented {
  std::uint64_t bytes_before = 0;
  std::uint64_t bytes = 0;
};

Result<Defragmented> DefragmentDirectory(io::Disk& disk, const std::string& data_directory,
                                         const KeepWaiting& keep_waiting);

struct Migration {
  std::string data_directory{};
  server::membership::Version target{};  // which etcd is to open the database: 3.5.0 or newer
  bool force = false;                    // sets the version even if the data may not fit it
};

struct Migrated {
  server::membership::Version before;  // the same as the target: nothing was changed
  std::string forced{};                // why the migration had to be forced; empty: it was not
};

Result<Migrated> MigrateDirectory(io::Disk& disk, const Migration& migration,
                                  const KeepWaiting& keep_waiting);

}  // namespace quorate::backup::offline
