// MonitorReserve: maintains the disk reserve (disk_reserve.h) as long as the loop runs.
//
// Thread: call it from any. The reserve is checked on a background thread, at an interval that
//   depends on the free space.
#pragma once

#include <functional>
#include <memory>

#include "foundation/net/event_loop.h"
#include "server/apply/quota.h"
#include "server/boot/disk_reserve.h"
#include "server/process/background.h"

namespace quorate::server::duties {

// on_low_space: called on the background thread after each check, as long as writes must be
// refused.
void MonitorReserve(net::EventLoop& loop, process::Background& background, apply::Quota& quota,
                    std::shared_ptr<boot::DiskReserve> reserve, std::function<void()> on_low_space);

}  // namespace quorate::server::duties
