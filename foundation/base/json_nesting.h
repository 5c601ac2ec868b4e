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

// Errors: InvalidArgument above 32 levels. No valid message to a member is that deep.
Status CheckNesting(std::string_view json);

}  // namespace quorate
