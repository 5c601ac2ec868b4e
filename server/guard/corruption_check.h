// CorruptionCheck: etcd's three HashKV comparisons between members, all enabled by default.
//
//   initial    by every member, while serving: soon after the start, and after each snapshot
//   periodic   by the leader, every --corrupt-check-time
//   compacted  by the leader, every --compact-hash-check-time: the hashes that members took at
//              their last compaction, which cover history that has since been removed
//
// A member takes its own hash in slices, asks the others for theirs at the same revision with
// etcd's GET /members/hashkv, and compares those that are comparable (hash_comparison.h). Any other
// response (already compacted, revision not reached yet, unreachable) is counted as unknown, and
// the check is repeated a few times before it counts as failed. DivergenceResponse acts on a
// difference once a second measurement has found it too.
//
// A member that has installed a snapshot has no vote until its hash has matched every member's. It
// runs the initial and the periodic check until then, whatever its options and role.
//
// Ownership: borrows the context and the response.
// Thread: the peer loop, which is the raft+apply loop.
// Source: etcd server/etcdserver/corrupt.go.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "server/guard/context.h"
#include "server/guard/divergence_response.h"
#include "server/guard/hash_comparison.h"

namespace quorate::server::guard {

struct CorruptionCheckOptions {
  bool initial = true;                  // feature gate InitialCorruptCheck
  std::chrono::nanoseconds periodic{};  // --corrupt-check-time; 0: never
  bool compacted = true;                // feature gate CompactHashCheck
  std::chrono::nanoseconds compacted_interval = std::chrono::minutes(1);  // > 0
};

class CorruptionCheck {
 public:
  CorruptionCheck(const Context& context, DivergenceResponse& response,
                  const CorruptionCheckOptions& options)
      : context_(context), response_(response), options_(options) {}

  void Start();
  void Stop();

  // POST /quorate/compared: fails while this member is a copy whose comparison is pending or has
  // found a difference. A comparison that cannot run does not hold up a promotion for long.
  void AnswerCompared(Environment::Answered done);

 private:
  // Ok: equal on every member. kDataLoss: they differ. Otherwise why it is unknown.
  using Done = std::function<void(const Status&)>;
  // One comparison, and the answers so far.
  struct Round {
    HashKv own;
    HashSource source = HashSource::kStoredRows;
    std::map<MemberId, std::uint64_t> answers;
    std::set<MemberId> copies;
    std::size_t waiting = 0;
    Status complete;  // why some member gave no comparable hash
    Done done;
  };
  // A check of the stored rows that has not ended yet.
  struct Pending {
    bool initial = false;
    int attempts = 0;  // that have failed
  };

  // Runs a check after a delay, unless Stop() comes first.
  void Later(std::chrono::nanoseconds delay, void (CorruptionCheck::*check)());
  void Poll();
  void Periodic();
  void Compacted();
  void CompareCompactions();
  bool Leads() const;
  // Begins the next attempt of the pending check, if one can begin now.
  void Attempt();
  void EndAttempt(const Status& outcome);
  // Compares at the current revision.
  void Run(Done done);
  void AskOthers(const HashKv& own, HashSource source, Done done);
  void Take(Round& round, MemberId member, const Result<std::string>& answer);
  void Finish(Round& round);
  void HandleDifference(const Round& round, const MajorityVote& vote);

  const Context& context_;
  DivergenceResponse& response_;
  const CorruptionCheckOptions options_;
  std::optional<Pending> pending_;
  std::map<HashSource, std::optional<MajorityVote>> last_difference_;
  bool running_ = false;
  bool differs_ = false;                  // in the last comparison that had a result
  std::optional<std::uint64_t> reloads_;  // of the store, when its content was last found to be new
  Revision compacted_checked_;            // the newest compaction that was equal on every member
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace quorate::server::guard
