#include "server/process/run_after.h"

#include <memory>
#include <utility>

namespace quorate::server::process {

void RunAfter(net::EventLoop& loop, std::chrono::nanoseconds delay, std::function<void()> task) {
  loop.Post([&loop, delay, task = std::move(task)] {
    auto timer = std::make_shared<net::Timer>(loop);
    timer->Set(delay, [timer, task] { task(); });
  });
}

}  // namespace quorate::server::process
