// CountVotes: decides which members are correct when their hashes differ.
//
// A value that a majority of all voters hold is correct: the cluster continues with it, and a
// member that holds another value has diverged. A member that did not answer supports no value.
// Without such a majority it cannot be known which value is right. Nor does an unconfirmed
// copy of another member's data support a value: it would repeat that member's fault.
//
// Thread: any; pure.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "foundation/base/ids.h"

namespace quorate::server::guard {

struct MajorityVote {
  enum class Kind : std::uint8_t { kEqual, kMinority, kUndecided };

  Kind kind = Kind::kEqual;     // kEqual: all that answered agree
  std::uint64_t right = 0;      // of kMinority: the majority's value
  std::vector<MemberId> wrong;  // of kMinority: members with another value, learners too
};

MajorityVote CountVotes(const std::map<MemberId, std::uint64_t>& answers,
                        const std::set<MemberId>& voters, const std::set<MemberId>& copies = {});

}  // namespace quorate::server::guard
