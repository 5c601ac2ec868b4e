// SendHello: before a member votes or acknowledges anything, it asks the others what they know.
//
// The member sends POST /quorate/hello with the claim of its directory; another member answers with
// what it knows. Any contradiction proves that the directory went back in time: the start ends with
// exit code 16, and the directory is never started again. A member that does not answer in time, or
// that runs etcd (404), is counted as unknown, and the start goes on.
//
// Thread: SendHello and BeginIncarnation block and are for the start only; AnswerHello from any.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "server/guard/incarnation_log.h"
#include "server/membership/cluster.h"
#include "server/node/node.h"

namespace quorate::server::guard {

// Asks one member; `done` once, on any thread.
using AskHello = std::function<void(const std::vector<std::string>& peer_urls, std::string claim,
                                    std::function<void(Result<std::string>)> done)>;

struct HelloResult {
  std::optional<ExitReason> ending;  // the directory went back in time
  std::size_t unknown = 0;           // members that gave no answer
};

HelloResult SendHello(const Claim& claim,
                      const std::map<MemberId, std::vector<std::string>>& others,
                      std::chrono::nanoseconds patience, const AskHello& ask);

// Begins a life of this member. Its number and `nonce` are on disk before another member is asked,
// and a verdict is on disk before it is returned. An error: the number could not be written, and no
// member was asked.
Result<HelloResult> BeginIncarnation(IncarnationLog& incarnation_log, std::uint64_t nonce,
                                     const node::RaftStatus& status,
                                     const std::map<MemberId, std::vector<std::string>>& others,
                                     std::chrono::nanoseconds patience, const AskHello& ask);

// The answer to another member's hello: what this member remembers and, while it leads, what its
// log's progress says. A claim without a contradiction is remembered.
Result<std::string> AnswerHello(IncarnationLog& incarnation_log, const node::RaftStatus& status,
                                const membership::Roster& roster, std::string_view claim);

// Remembers what a leader knows of every member's acknowledgements, and what a follower has heard
// of the leader's own disk.
void NoteProgress(IncarnationLog& incarnation_log, const node::RaftStatus& status);

}  // namespace quorate::server::guard
