// Guard: detects a rolled-back data directory and diverged state.
//
//   BeginIncarnation  at startup: is this directory as new as the others remember? (hello.h)
//   StateCheck        every 1,000 entries: same effects on all members? (state_check.h)
//   CorruptionCheck   HashKV: same history on all members? (corruption_check.h)
//
// Its paths on the peer port are Quorate's own. A member that runs etcd answers them with 404,
// which counts as unknown, and never sends these requests:
//
//   POST /quorate/hello     {"member","incarnation","nonce","last","term"} -> what is known of it
//   POST /quorate/rollback  {} -> {"label","pending","last","term"} (cluster_rollback.h)
//   POST /quorate/state     {"from","acknowledged":{id:{"index","term"}}}
//                           -> {"applied","windows":{index:hash},"copy"}
//   POST /quorate/verdict   {"kind","at","hash","majority"} -> 200: that is true, and it stops
//   POST /quorate/compared  -> 200: this learner may be promoted; 412: not before a comparison
//
// Numbers are JSON numbers, and IDs and hashes are hexadecimal strings.
//
// Ownership: as the context says.
// Thread: Begin blocks, and is called before Start; the rest on the peer loop, which is the
// raft+apply loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "server/guard/context.h"
#include "server/guard/corruption_check.h"
#include "server/guard/divergence_response.h"
#include "server/guard/hello.h"
#include "server/guard/state_check.h"

namespace quorate::server::guard {

class Guard {
 public:
  Guard(const Context& context, const CorruptionCheckOptions& options);
  Guard(const Guard&) = delete;
  Guard& operator=(const Guard&) = delete;

  // Begins an incarnation and queries the other members, for at most `timeout`. Returns an
  // ExitReason if this member must not start, or an error if the incarnation cannot be persisted.
  Result<std::optional<ExitReason>> Begin(
      std::uint64_t nonce, const std::map<MemberId, std::vector<std::string>>& others,
      std::chrono::nanoseconds timeout);

  void Start();
  void Stop();

  // Answers a POST of another member of this cluster to a path under /quorate/. Errors: NotFound
  // for an unknown path, InvalidArgument for a body that cannot be read, or why a verdict is not
  // true.
  void Answer(const std::string& path, const std::string& body,
              std::function<void(Result<std::string>)> done);

 private:
  const Context context_;
  DivergenceResponse response_;
  StateCheck state_check_;
  CorruptionCheck corruption_check_;
};

}  // namespace quorate::server::guard
