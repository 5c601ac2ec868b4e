// RunCalls: sends any unary requests, given in protobuf's text format.
//
//   quorate-bench call --total 100 --request 'KV/Put key: "/k/$key" value: "$value"'
//
// The requests form a sequence, which runs flags.total times, flags.depth sequences at a time. In
// sequence i, the number n is flags.first + i * flags.step. These words are replaced:
//
//   $n      n in decimal           $key    n in decimal, padded to 8 digits
//   $hex    n in hexadecimal       $value  flags.value_bytes of text that compresses to about half
//
// If flags.user contains one of the number words, each sequence logs in as its own user, one after
// the other.
//
// flags.watch is a WatchCreateRequest. Watchers with n from 1 to flags.watchers are created before
// the requests, and cancelled after the requests and flags.events events.
//
// With flags.probe, two other clients read and write the key "/probe" meanwhile, and the results
// include their longest waits.
#pragma once

#include <nlohmann/json.hpp>

#include "foundation/base/result.h"
#include "tests/bench/flags.h"

namespace quorate::bench {

// Errors: kInvalidArgument for a request that cannot be parsed. Requests that fail are counted in
// the results.
Result<nlohmann::json> RunCalls(const Flags& flags);

}  // namespace quorate::bench
