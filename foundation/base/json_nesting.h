// CheckNesting: rejects untrusted JSON that is nested too deeply.
//
// Copying and printing JSON recurses, so a few megabytes of brackets would overflow the stack. Call
// this before the text is parsed.
//
// Thread: any; a pure function.
#pragma once

#include <string_view>

#include "foundation/base/result.h"

namespace quorate {

// Errors: InvalidArgument above `depth_max` levels. No valid message to a member has more than 32.
Status CheckNesting(std::string_view json, int depth_max = 32);

}  // namespace quorate
