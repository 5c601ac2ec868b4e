#include "server/duties/reserve_monitor.h"

#include <chrono>
#include <utility>

#include "foundation/base/log.h"
#include "server/process/run_after.h"

namespace quorate::server::duties {
namespace {

// The reserve file is created only now, because many processes exit soon after starting.
constexpr auto kReserveFirst = std::chrono::seconds(10);

class ReserveKeeper : public std::enable_shared_from_this<ReserveKeeper> {
 public:
  ReserveKeeper(net::EventLoop& loop, process::Background& background, apply::Quota& quota,
                std::shared_ptr<boot::DiskReserve> reserve, std::function<void()> on_low_space)
      : loop_(loop),
        background_(background),
        quota_(quota),
        reserve_(std::move(reserve)),
        on_low_space_(std::move(on_low_space)) {}

  void ScheduleCheck() {
    const std::chrono::milliseconds delay = reserve_->next_look();
    age_ += delay;
    process::RunAfter(loop_, delay, [self = shared_from_this()] {
      if (!self->background_.Run([self] { self->Look(); })) self->ScheduleCheck();
    });
  }

 private:
  void Look() {
    const Status looked = reserve_->Look(age_ >= kReserveFirst);
    if (!looked.ok()) {
      log::Warn("failed to maintain the disk reserve", {{"error", looked.error().message}});
    }
    quota_.SetDiskScarce(reserve_->scarce());
    if (reserve_->scarce()) on_low_space_();
    ScheduleCheck();
  }

  net::EventLoop& loop_;
  process::Background& background_;
  apply::Quota& quota_;
  const std::shared_ptr<boot::DiskReserve> reserve_;
  const std::function<void()> on_low_space_;
  std::chrono::milliseconds age_{0};
};

}  // namespace

void MonitorReserve(net::EventLoop& loop, process::Background& background, apply::Quota& quota,
                    std::shared_ptr<boot::DiskReserve> reserve,
                    std::function<void()> on_low_space) {
  quota.SetDiskScarce(reserve->scarce());
  std::make_shared<ReserveKeeper>(loop, background, quota, std::move(reserve),
                                  std::move(on_low_space))
      ->ScheduleCheck();
}

}  // namespace quorate::server::duties
