// Guard: notices a data directory that is too old, and a state that has diverged.
//
//   BeginIncarnation         at the start: is this directory as new as the others remember?
//   (hello.h) StateCheck        each thousand entries: did they do the same everywhere?
//   (state_check.h) CorruptionCheck   HashKV: is the history the same everywhere?
//   (corruption_check.h)
//
// Its paths on the peer port are Quorate's own. A member that runs etcd answers them with 404,
// which counts as unknown, and never asks them:
//
//   POST /quorate/hello     {"member","incarnation","nonce","last","term"} -> what is known of it
//   POST /quorate/state     {"from","acknowledged":{id:{"index","term"}}}
//                           -> {"applied","windows":{index:hash}}
//   POST /quorate/verdict   {"kind","at","hash","majority"} -> 200: that is true, and it stops
//
// Numbers are JSON numbers, ids and hashes hexadecimal texts.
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

  // Begins a life and asks the other members, for at most `patience`. Returns an ending when this
  // member must not start. An error: the disk does not take the number of the life.
  Result<std::optional<ExitReason>> Begin(
      std::uint64_t nonce, const std::map<MemberId, std::vector<std::string>>& others,
      std::chrono::nanoseconds patience);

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
