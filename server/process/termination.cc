#include "server/process/termination.h"

#include <sys/eventfd.h>
#include <sys/poll.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdint>
#include <cstring>
#include <utility>

#include "foundation/base/log.h"

namespace quorate::server::process {
namespace {

int OpenSignals() {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGTERM);
  sigaddset(&set, SIGINT);
  return signalfd(-1, &set, SFD_CLOEXEC);
}

}  // namespace

Termination::Termination() : ended_(eventfd(0, EFD_CLOEXEC)), signals_(OpenSignals()) {}

Termination::~Termination() {
  close(ended_);
  close(signals_);
}

void Termination::End(guard::ExitReason reason) {
  {
    MutexLock hold(mutex_);
    if (!reason_) reason_ = std::move(reason);
  }
  const std::uint64_t one = 1;
  [[maybe_unused]] const auto written = write(ended_, &one, sizeof one);
}

guard::ExitReason Termination::Wait() {
  while (true) {
    std::array<pollfd, 2> waited = {{{ended_, POLLIN, 0}, {signals_, POLLIN, 0}}};
    if (poll(waited.data(), waited.size(), -1) < 0) continue;
    if (waited[1].revents != 0) {
      signalfd_siginfo info{};
      if (read(signals_, &info, sizeof info) == sizeof info) {
        signal_ = static_cast<int>(info.ssi_signo);
        log::Info("received signal; shutting down", {{"signal", strsignal(signal_)}});
        return {};
      }
    }
    MutexLock hold(mutex_);
    if (reason_) return *reason_;
  }
}

bool Termination::HasEnded() const {
  pollfd waited{ended_, POLLIN, 0};
  return poll(&waited, 1, 0) > 0;
}

bool Termination::Pause(std::chrono::milliseconds time) const {
  pollfd waited{signals_, POLLIN, 0};
  return poll(&waited, 1, static_cast<int>(time.count())) == 0;
}

}  // namespace quorate::server::process
