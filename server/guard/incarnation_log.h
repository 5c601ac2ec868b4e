// IncarnationLog: what a member persists across restarts about itself and the others, in order to
// detect a data directory that was rolled back (a restored volume, an old copy).
//
// Each run of a member's process has an incarnation number and a random nonce; both are on disk
// before another member hears of them. The leader tells every member how much each of them has
// acknowledged, and all of them keep that on disk. A member that starts asks the others what they
// know of it (hello) and compares the answers with its directory. Entries that were acknowledged
// and committed never disappear from a working disk, and an incarnation is used only once. So any
// contradiction proves that the directory is old.
//
//   <data-dir>/member/recollection.json
//   {"incarnation":7,"nonce":"9f..","verdict":{"exit":16,"message":".."},
//    "members":{"8e9e05c52164694d":{"incarnation":3,"nonce":"1c..","index":120,"term":5}}}
//   a1b2c3d4
//
// The file has one line of JSON and its CRC-32C in hexadecimal, because a single changed digit
// could stop healthy members permanently.
//
// A verdict is final: a directory that was found to be old or diverged is never started again,
// whatever the other members say later. The one exception is a rollback of the whole cluster
// (cluster_rollback.h). The label of the last one is stored in the field "rollback". The field
// "pod" has the "owner", "serial" and "uid" of the last pod (pod_identity.h).
//
// Invariants: for each member, the highest values that were ever recorded.
// Ownership: borrows the Disk.
// Thread: any.
// Errors: kDataLoss when the file is damaged.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "foundation/io/disk.h"
#include "server/guard/exit_reason.h"
#include "server/guard/pod_identity.h"

namespace quorate::server::guard {

// What is known of a member; 0: unknown.
struct MemberRecord {
  std::uint64_t incarnation = 0;
  std::uint64_t nonce = 0;  // of that incarnation
  LogIndex index;           // the highest committed index that it has acknowledged
  Term term;                // the last term in which it acknowledged something

  friend bool operator==(const MemberRecord&, const MemberRecord&) = default;
};

// What a member finds in its own directory.
struct Claim {
  MemberId member;
  std::uint64_t incarnation = 0;
  std::uint64_t nonce = 0;
  LogIndex last;  // of its log
  Term term;
};

// Returns why the claim's directory must be older than the record, or "" if they are consistent.
std::string DescribeRollback(const Claim& claim, const MemberRecord& known);

std::string ToJson(const MemberRecord& known);
Result<MemberRecord> ParseMemberRecord(std::string_view json);
std::string ToJson(const Claim& claim);
Result<Claim> ParseClaim(std::string_view json);

// A member's part in a rollback of the whole cluster.
struct RollbackState {
  std::string label;     // empty: there has been none
  bool pending = false;  // the member has not yet seen the cluster commit an entry
  Term last_term;        // while pending: the end of its log when it started
  LogIndex last_index;
  std::map<MemberId, std::vector<std::string>> other_voters = {};  // while pending: peer URLs
  // While pending: set if the pod suggests the rollback, and no label. How many copies to expect.
  std::optional<std::size_t> restored_copies = {};
};

class IncarnationLog {
 public:
  static Result<std::unique_ptr<IncarnationLog>> Open(io::Disk& disk, std::string path);

  // Set: this directory must not be started.
  std::optional<ExitReason> verdict() const;
  // Writes the verdict to disk, so that it is final before anybody acts on it. Only the first one
  // counts.
  Status RecordVerdict(const ExitReason& verdict);

  // Begins a new incarnation, which is durable when this returns.
  Status BeginIncarnation(std::uint64_t nonce);
  std::uint64_t incarnation() const;
  std::uint64_t nonce() const;

  RollbackState rollback() const;
  // Forgets all members. None of these three writes the file by itself.
  void BeginRollback(RollbackState pending);
  void DropVerdict();
  // Records the label of a pending rollback, so that it has no effect again.
  void FinishRollback();

  PodIdentity pod() const;
  // During a rollback, it takes effect with FinishRollback, so that a restart repeats the rollback.
  void SetPod(PodIdentity pod);

  MemberRecord Of(MemberId member) const;
  void Note(MemberId member, const MemberRecord& known);
  void Forget(MemberId member);
  // Writes what changed since the last time. May block: not on a loop.
  Status SaveChanges();

 private:
  IncarnationLog(io::Disk& disk, std::string path) : disk_(disk), path_(std::move(path)) {}
  Status Parse(std::string_view file);
  std::string ToText() const QUORATE_REQUIRES(mutex_);
  Status Save();

  io::Disk& disk_;
  const std::string path_;
  Mutex save_mutex_;  // held during a write of the file, so that mutex_ need not be
  mutable Mutex mutex_;
  std::uint64_t incarnation_ QUORATE_GUARDED_BY(mutex_) = 0;
  std::uint64_t nonce_ QUORATE_GUARDED_BY(mutex_) = 0;
  std::optional<ExitReason> verdict_ QUORATE_GUARDED_BY(mutex_);
  std::map<MemberId, MemberRecord> members_ QUORATE_GUARDED_BY(mutex_);
  RollbackState rollback_ QUORATE_GUARDED_BY(mutex_);
  PodIdentity pod_ QUORATE_GUARDED_BY(mutex_);
  PodIdentity next_pod_ QUORATE_GUARDED_BY(mutex_);
  bool changed_ QUORATE_GUARDED_BY(mutex_) = false;
};

// Marks the directory as unusable. If the verdict cannot be written, the failure is only logged,
// because the process exits either way.
void RecordVerdictOrLog(IncarnationLog& incarnation_log, const ExitReason& verdict);

}  // namespace quorate::server::guard
