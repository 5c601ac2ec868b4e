// RunAfter: runs a task on a loop after a delay, without keeping anything of the caller alive.
//
// Thread: any.
#pragma once

#include <chrono>
#include <functional>

#include "foundation/net/event_loop.h"

namespace quorate::server::process {

void RunAfter(net::EventLoop& loop, std::chrono::nanoseconds delay, std::function<void()> task);

}  // namespace quorate::server::process
