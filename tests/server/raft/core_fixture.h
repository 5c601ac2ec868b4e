// CoreFixture: helpers shared by the tests of a single Core: its start state, messages and a
// driver.
//
// The Core under test is member 1. A test steps the messages of members 2, 3, ... into it by hand
// and looks at the Effects, or lets Drive() act on them. The log of MakeStart() ends at index 1.
#pragma once

#include <cstdint>
#include <vector>

#include "server/raft/core.h"

namespace quorate::server::raft {

Options MakeOptions();

// A member of a cluster of voters 1 to `voters`, in term 1, with an empty log.
Start MakeStart(std::uint64_t voters);

Message From(std::uint64_t from, MessageType type, std::uint64_t term);

// From member 2: one entry for each of `terms` behind the entry `previous`.
Message Append(std::uint64_t term, std::uint64_t previous, std::uint64_t previous_term,
               const std::vector<std::uint64_t>& terms, std::uint64_t commit = 0);

Message Acknowledgement(std::uint64_t from, std::uint64_t term, LogIndex index);

// From member 2.
Message SnapshotAt(std::uint64_t index, std::uint64_t term,
                   const std::vector<std::uint64_t>& voters);

// Acts as a driver whose disk is instantly durable; returns the messages that the Core sent.
std::vector<Message> Drive(Core& core);

// Starts a Core and makes it the leader of term 2 with the votes of member 2.
Core MakeLeader(const Options& options, Start start);

}  // namespace quorate::server::raft
