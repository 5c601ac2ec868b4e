// RestoreFiles: the names that a restore uses in a data directory before it creates "member".
#pragma once

namespace quorate::server::snapshot {

inline constexpr const char* kFetchedSnapshotName = "backup.fetched";    // a downloaded backup
inline constexpr const char* kRestoringMemberName = "member.restoring";  // renamed when complete

}  // namespace quorate::server::snapshot
