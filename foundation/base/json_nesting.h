// CheckNesting: refuses JSON from other programs that is nested too deeply.
//
// Copying and printing JSON recurses, so some megabytes of brackets would exhaust the stack. Call
// this before the text is parsed.
//
// Thread: any; a pure function.
#pragma once

#include <string_view>

#include "foundation/base/result.h"

namespace quorate {

// Errors: InvalidArgument for text with more than 32 levels, which no message has that a member
// reads.
Status CheckNesting(std::string_view json);

}  // namespace quorate
