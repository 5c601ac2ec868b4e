// DamageMarker: keeps a member whose database is damaged from serving again after a restart.
//
// A start reads little of the database, so it would miss the damage. While the file member/damaged
// exists, a start reads all of it. If that succeeds, the error was transient, and the file is
// removed.
//
// Ownership: borrows the Disk.
// Thread: any; both functions block.
#pragma once

#include <optional>
#include <string>

#include "foundation/io/disk.h"
#include "server/guard/exit_reason.h"
#include "server/storage/backend.h"

namespace quorate::server::boot {

// Adds what to do to an error of the database, if it means damage.
Error DescribeDamage(Error error);

class DamageMarker {
 public:
  DamageMarker(io::Disk& disk, const std::string& data_directory)
      : disk_(disk), path_(data_directory + "/member/damaged") {}

  // If the database has found damage, creates the file and returns the reason to exit with.
  std::optional<guard::ExitReason> RecordDamage(const storage::Backend& database) const;
  // Errors: kDataLoss, with advice, if the database is still damaged; those of the disk.
  Status VerifyIfMarked(const storage::Reader& database) const;

 private:
  io::Disk& disk_;
  const std::string path_;
};

}  // namespace quorate::server::boot
