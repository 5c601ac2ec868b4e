// The text of one step in the transcript of a violation.
#pragma once

#include <cstddef>
#include <string>

#include "tests/model/member.h"

namespace quorate::model {

// `after` is the member that has taken the step. `message` is set for a delivery.
std::string Describe(std::size_t number, const Member& after, const Event& event,
                     const server::raft::Message* message, const std::string& payload,
                     const Outcome& outcome);

}  // namespace quorate::model
