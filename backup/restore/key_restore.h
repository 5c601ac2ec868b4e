// RestoreKeys: gives selected keys of a living cluster the values that they had in a backup.
//
// First the keys of the cluster, as they are at one revision, are compared with those of the
// backup. Then transactions create, change and delete what differs, as many keys at once as the
// cluster takes. Each transaction has the condition that none of its keys has changed since that
// revision; a key that has is left as it is, and counted. So a person can look at the plan, and
// approve it later with that revision. A run that was interrupted can be repeated with the same
// revision: it finds its own changes, and its result is that of both.
//
// A key with a lease belongs to a running program. It is put back only while the lease that it had
// then lives, and a key that has got another lease since is left to that program.
//
// Errors: the server's own; kFailedPrecondition if the cluster does not know the planned revision
//   any more; kCancelled if interrupted.
// Thread: one.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "backup/offline/past_keys.h"
#include "backup/snapshot/manifest.h"
#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"

namespace quorate::backup::restore {

struct KeyRestoreOptions {
  std::vector<offline::KeySpan> keys{};
  std::int64_t planned_at = 0;  // revision of the cluster; 0: the present one
  bool dry_run = false;         // only compares
  std::size_t names_max = 50;   // how many keys the result names
  // Waits up to this time. True: the run ends after the transaction that is under way.
  std::function<bool(std::chrono::milliseconds)> interrupted{};
};

enum class KeyAction {
  kCreated,
  kChanged,
  kDeleted,
  kConflict,  // it changed after the plan, and is left as it is
};

struct KeyOutcome {
  KeyAction action = KeyAction::kCreated;
  std::string key;

  bool operator==(const KeyOutcome&) const = default;
};

// With dry_run, what would be done.
struct KeyRestoreResult {
  std::int64_t planned_at = 0;
  std::int64_t created = 0;
  std::int64_t changed = 0;
  std::int64_t deleted = 0;
  std::int64_t leased = 0;     // left to the programs that hold their leases
  std::int64_t conflicts = 0;  // left as they are, because they changed after the plan
  std::int64_t revision = 0;   // of the cluster after the last transaction; 0: nothing was written
  std::vector<KeyOutcome> names{};  // conflicts first
};

Result<KeyRestoreResult> RestoreKeys(etcdclient::Client& client, const offline::PastKeys& past,
                                     const KeyRestoreOptions& options);

// "+ /a", "~ /a", "- /a", "! /a". A key that is no plain text is quoted.
std::string ToText(const KeyOutcome& key);

// The report of a success (report.h), with the result as "keys". It names fewer keys if they are
// too long for a pod's termination message.
std::string ToReport(const std::string& location, const snapshot::Manifest& manifest,
                     const KeyRestoreResult& result);

}  // namespace quorate::backup::restore
