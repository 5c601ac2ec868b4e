// EtcdBarrier: keeps etcd from starting on the data directory of a Quorate member.
//
// etcd would find the log but no database, create an empty one, and serve only what the log holds.
// But first it tests member/snap by writing the file .touch there, and exits if it cannot. So the
// barrier is a directory of that name, with a README. Every release of Quorate ignores it, whereas
// they take anything at member/snap/db for a database to import.
//
// Thread: one, which has the data directory to itself.
// Source: etcd client/pkg/fileutil, IsDirWriteable (behaviour).
#pragma once

#include <string_view>

#include "foundation/io/disk.h"

namespace quorate::server::snapshot {

// directory: member/snap. Both are durable, and can be repeated.
Status CreateEtcdBarrier(io::Disk& disk, std::string_view directory);
Status RemoveEtcdBarrier(io::Disk& disk, std::string_view directory);

}  // namespace quorate::server::snapshot
