// KeySpace: breaks a snapshot file of etcd or Quorate down by key prefix, as a running member does.
//
// The file is ordered by revision, and the breakdown needs keys in order. So each pass over the
// file collects the next keys that fit into the memory limit.
//
// Errors: kDataLoss for a file that is not a database of etcd; the Disk's own.
// Thread: any.
#pragma once

#include <cstddef>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/io/disk.h"
#include "proto/diagnostics.pb.h"

namespace quorate::backup::offline {

// Enough for about 1.3 million keys of Kubernetes in one pass.
inline constexpr std::size_t kKeySpaceMemoryBytes = std::size_t{256} << 20U;

Result<quoratepb::KeySpaceResponse> ReadKeySpace(io::Disk& disk, std::string_view path,
                                                 const quoratepb::KeySpaceRequest& request,
                                                 std::size_t memory_bytes = kKeySpaceMemoryBytes);

}  // namespace quorate::backup::offline
