// SendHello: before a member votes or acknowledges anything, it checks its data directory against
// what the other members remember.
//
// The member sends POST /quorate/hello with its directory's Claim, and each other member responds
// with its MemberRecord. Any contradiction proves that the directory was rolled back: the process
// exits with code 16, and the directory can never be started again. A member that does not respond
// in time, or that runs etcd (404), counts as unknown, and startup continues.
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

// Sends `body` to all the others at once, and returns the answers that arrive in time.
std::map<MemberId, Result<std::string>> AskAll(
    const std::string& body, const std::map<MemberId, std::vector<std::string>>& others,
    std::chrono::nanoseconds timeout, const AskHello& ask);

struct HelloResult {
  std::optional<ExitReason> ending;  // set if the directory was rolled back
  std::size_t unknown = 0;           // members that gave no answer
};

HelloResult SendHello(const Claim& claim,
                      const std::map<MemberId, std::vector<std::string>>& others,
                      std::chrono::nanoseconds timeout, const AskHello& ask);

// Begins an incarnation of this member. Its number and `nonce` are durable before any other member
// is contacted, and a verdict is durable before it is returned. An error means that the number
// could not be written, and no member was contacted.
Result<HelloResult> BeginIncarnation(IncarnationLog& incarnation_log, std::uint64_t nonce,
                                     const node::RaftStatus& status,
                                     const std::map<MemberId, std::vector<std::string>>& others,
                                     std::chrono::nanoseconds timeout, const AskHello& ask);

// The answer to another member's hello: what this member remembers and, as leader, the sender's
// replication progress. A claim without a contradiction is remembered.
Result<std::string> AnswerHello(IncarnationLog& incarnation_log, const node::RaftStatus& status,
                                const membership::Roster& roster, std::string_view claim);

// Remembers what a leader knows of every member's acknowledgements, and what a follower has heard
// of the leader's own disk.
void NoteProgress(IncarnationLog& incarnation_log, const node::RaftStatus& status);

}  // namespace quorate::server::guard
