// DivergenceResponse: acts when members' data differs.
//
// A member that has diverged from a majority must not vote, acknowledge or answer any more. The
// leader tells it so (POST /quorate/verdict). The member verifies that it really has the wrong
// hash, persists the verdict next to its data, and stops with exit code 11. The data stays for an
// investigation; the directory cannot be started again, and the operator replaces the member. The
// cluster keeps serving. A diverged member that runs etcd does not know that request: for it the
// leader raises etcd's CORRUPT alarm, which stops all writes. The leader also raises the alarm, for
// member 0, when no majority agrees, because then it is unknown which members are correct.
// A verdict or an alarm that is lost is repeated, because the next comparison may be an hour away.
//
// Ownership: borrows the context.
// Thread: the peer loop, which is the raft+apply loop.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "foundation/base/ids.h"
#include "server/guard/context.h"
#include "server/guard/majority_vote.h"

namespace quorate::server::guard {

// Which hash the members were asked for.
struct HashQuery {
  enum class Kind : std::uint8_t { kStateHash, kHashKv };
  Kind kind = Kind::kStateHash;
  std::int64_t at = 0;  // the window's last index; the revision
};

class DivergenceResponse {
 public:
  explicit DivergenceResponse(const Context& context) : context_(context) {}

  // Acts on the vote. answers: the hash that each member gave.
  void Execute(const HashQuery& query, const std::map<MemberId, std::uint64_t>& answers,
               const MajorityVote& vote);

  // POST /quorate/verdict: the leader says that this member has diverged. `done` gets ok when that
  // is true, and then this process exits; otherwise it gets an error that says why it is not true.
  void Answer(std::string_view body, std::function<void(Status)> done);

 private:
  void ReportDivergence(MemberId member, const HashQuery& query, std::uint64_t value,
                        std::uint64_t right, int attempts);
  void RaiseCorrupt(MemberId member, int attempts);
  void RetryLater(std::function<void()> attempt);
  void ExitDiverged(const HashQuery& query, std::uint64_t value, std::uint64_t right);
  Status Examine(const HashQuery& query, std::uint64_t own, std::uint64_t value,
                 std::uint64_t right);

  const Context& context_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace quorate::server::guard
