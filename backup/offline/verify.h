// VerifyDataDirectory: checks a stopped member's data directory without changing a byte.
//
// It checks the log (checksums, missing segments or entries, the commit index), the snapshot files,
// the store's position in the log, and every row of the history against the one before. It compares
// the key index that a start would build from the checkpoint in the store with that history, the
// keys with the leases, and the members with raft's configuration. A defect that a crash can cause,
// and that the next start repairs, is reported as a note and not as a problem.
//
// Errors: kNotFound when the path is not a data directory, kFailedPrecondition when a member is
//   running on it, kInternal or kPermissionDenied when it cannot be read. Damaged data is not an
//   Error but a problem in the result.
// Thread: any. The directory's lock is held, so no member can start meanwhile.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "backup/offline/verify_store.h"
#include "foundation/base/ids.h"
#include "foundation/io/disk.h"

namespace quorate::backup::offline {

struct VerifyOptions {
  std::string data_directory;
  std::string wal_directory;  // "": DATA/member/wal
};

struct LogFacts {
  std::size_t segments = 0;
  std::uint64_t bytes = 0;
  LogIndex first, last;  // the entries that were read; first > last: none
  LogIndex commit;
  Term term;
};

struct Verified {
  ClusterId cluster;  // 0: the log could not be read
  MemberId self;
  LogFacts log;
  StoreFacts store;
  std::vector<std::string> notes;
  std::vector<Problem> problems;

  bool sound() const { return problems.empty(); }
};

Result<Verified> VerifyDataDirectory(io::Disk& disk, const VerifyOptions& options,
                                     const VerifyProgress& progress);

}  // namespace quorate::backup::offline
