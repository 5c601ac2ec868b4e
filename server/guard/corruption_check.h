// CorruptionCheck: etcd's three HashKV comparisons between members, all enabled by default.
//
//   initial    once, soon after the start, by every member, while serving
//   periodic   by the leader, every --corrupt-check-time
//   compacted  by the leader, every --compact-hash-check-time: the hashes that members took at
//              their last compaction, which cover history that has since been removed
//
// A member takes its own hash in slices, asks the others for theirs at the same revision with
// etcd's GET /members/hashkv, and compares the hashes that were taken with the same compacted
// revision. Any other response (already compacted, revision not reached yet, unreachable) is
// counted as unknown. DivergenceResponse acts on a difference.
//
// Ownership: borrows the context and the response.
// Thread: the peer loop, which is the raft+apply loop.
// Source: etcd server/etcdserver/corrupt.go.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>

#include "server/guard/context.h"
#include "server/guard/divergence_response.h"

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

 private:
  // One comparison, and the answers so far.
  struct Round {
    HashKv own;
    std::map<MemberId, std::uint64_t> answers;
    std::size_t waiting = 0;
    std::size_t unknown = 0;
    std::function<void(bool complete)> done;
  };
  using Done = std::function<void(bool complete)>;

  // Runs a check after a delay, unless Stop() comes first.
  void Later(std::chrono::nanoseconds delay, void (CorruptionCheck::*check)());
  void Initial();
  void Periodic();
  void Compacted();
  bool Leads() const;
  // Compares at the current revision.
  void Run(Done done);
  void AskOthers(const HashKv& own, Done done);
  void Take(Round& round, MemberId member, const Result<std::string>& answer);
  void Finish(Round& round);

  const Context& context_;
  DivergenceResponse& response_;
  const CorruptionCheckOptions options_;
  int initial_attempts_ = 0;
  Revision compacted_checked_;  // the newest compaction that was equal on every member
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace quorate::server::guard
