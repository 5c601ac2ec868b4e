// BackupOwner: the EtcdBackup that a stored backup was taken for, as its manifest records it.
//
// With it, the operator creates an EtcdBackup again that was lost with its namespace, or whose pod
// was lost before its result had been read. `quoratectl backup untracked` finds such backups.
//
// Thread: values and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::backup_contract {

// All of these are new in release 0.7.
inline constexpr const char* kUntrackedCommand = "untracked";
inline constexpr const char* kKeepCommand = "keep";
// For `backup save`, as FormatOwner writes it.
inline constexpr const char* kOwnerVariable = "QUORATE_BACKUP_OWNER";
// For `backup untracked`: the TrackingIdOf each backup that has an EtcdBackup, joined by commas.
inline constexpr const char* kTrackedVariable = "QUORATE_TRACKED_BACKUPS";
// For `backup untracked`: "true" to report the folder's backups with the policy Retain too.
inline constexpr const char* kWithRetainedVariable = "QUORATE_WITH_RETAINED";
// For `backup delete`: "true" to leave a backup that `backup keep` has marked.
inline constexpr const char* kSpareKeptVariable = "QUORATE_SPARE_KEPT";

struct BackupOwner {
  std::string name{};
  std::string schedule{};    // empty: it was not scheduled
  std::string copy_store{};  // empty: none
  bool is_base = false;
  bool deletes = false;          // its deletionPolicy is Delete
  bool is_for_accounts = false;  // a base backup that only records a change of users or roles

  bool operator==(const BackupOwner&) const = default;
};

// A JSON object. Text without a name is no owner.
std::string FormatOwner(const BackupOwner& owner);
std::optional<BackupOwner> ParseOwner(std::string_view json);

std::string TrackingIdOf(std::string_view location);

struct UntrackedBackup {
  std::string location{};
  BackupOwner owner{};
  std::string created{};  // RFC 3339
  std::string cluster_id{};
  std::string timeline{};
  std::string key{};  // the name of its encryption key
  std::int64_t revision = 0;
  std::int64_t size_bytes = 0;
  std::int64_t stored_bytes = 0;

  bool operator==(const UntrackedBackup&) const = default;
};

struct UntrackedBackups {
  std::vector<UntrackedBackup> backups{};  // newest first
  // The UIDs of the cluster's earlier folders that have stored nothing since it took their data.
  std::set<std::string> earlier_uids{};
  // How many more have no EtcdBackup and get none, unless their owner has asked to retain them.
  std::int64_t unmanaged = 0;
  bool has_more = false;  // `backups` was cut short

  bool operator==(const UntrackedBackups&) const = default;
};

// The report of `backup untracked`. It leaves out the backups that a termination message has no
// room for.
std::string FormatUntrackedReport(const UntrackedBackups& found);
std::optional<UntrackedBackups> ParseUntrackedReport(std::string_view json);

}  // namespace quorate::backup_contract
