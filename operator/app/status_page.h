// ReadStatusPage: reads the state of a Quorate member from its page /quorate/status.
//
// Thread: pure function.
#pragma once

#include <string_view>

#include "operator/app/member_status.h"

namespace quorate::op::app {

// The version is empty if this is not such a page.
MemberReport ReadStatusPage(std::string_view text);

}  // namespace quorate::op::app
