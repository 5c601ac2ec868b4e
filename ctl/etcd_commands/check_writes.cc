#include "ctl/etcd_commands/check_writes.h"

#include <algorithm>
#include <cmath>
#include <ostream>
#include <random>
#include <utility>

namespace quorate::ctl::etcd_commands {
namespace {

using Seconds = std::chrono::duration<double>;

class Writer {
 public:
  Writer(cli::Session& session, etcdclient::Pipeline& pipeline, const WriteLoad& work)
      : session_(session),
        pipeline_(pipeline),
        work_(work),
        random_(static_cast<std::uint64_t>(session.clock().WallNow().time_since_epoch().count())),
        begin_(Now()) {}

  WriteStats Run() {
    while (!Over() && !session_.Interrupted()) {
      while (Due()) Start();
      Take(std::chrono::milliseconds(1));
      ShowProgress();
    }
    while (!begun_.empty() && Take(std::chrono::seconds(10))) {
    }
    measured_.total = Elapsed();
    if (session_.doors().terminal) session_.err() << "\n";
    return std::move(measured_);
  }

 private:
  io::Clock::Instant Now() const { return session_.clock().Now(); }
  double Elapsed() const { return Seconds(Now() - begin_).count(); }

  bool Over() const {
    const bool late = work_.time.count() > 0 && Now() - begin_ >= work_.time;
    return late || (work_.writes > 0 && started_ == work_.writes);
  }
  // Whether another write may start now.
  bool Due() const {
    if (begun_.size() >= work_.max_in_flight) return false;
    if (work_.writes > 0 && started_ == work_.writes) return false;
    return work_.writes_per_second == 0 ||
           static_cast<double>(started_) < Elapsed() * work_.writes_per_second;
  }

  void Start() {
    std::string key = work_.prefix;
    while (key.size() < work_.prefix.size() + work_.key_bytes) key += static_cast<char>(random_());
    etcdserverpb::PutRequest put;
    put.set_key(std::move(key));
    put.set_value(std::string(work_.value_bytes, '\0'));
    begun_[started_] = Now();
    pipeline_.Start(etcdclient::kPut, put, started_++, std::chrono::seconds(10));
  }

  bool Take(std::chrono::microseconds wait) {
    const auto done = pipeline_.Next(wait);
    if (!done.has_value()) return false;
    const auto begun = begun_.extract(done->tag);
    if (done->status.ok()) {
      measured_.seconds.push_back(Seconds(Now() - begun.mapped()).count());
    } else {
      ++measured_.errors[done->status.error().message];
    }
    return true;
  }

  void ShowProgress() {
    if (!session_.doors().terminal || Now() < next_) return;
    next_ = Now() + std::chrono::seconds(1);
    session_.err() << "\r " << static_cast<int>(Elapsed());
    if (work_.time.count() > 0) session_.err() << " of " << work_.time.count();
    session_.err() << " s, " << measured_.seconds.size();
    if (work_.writes > 0) session_.err() << " of " << work_.writes;
    session_.err() << " writes" << std::flush;
  }

  cli::Session& session_;
  etcdclient::Pipeline& pipeline_;
  const WriteLoad& work_;
  std::mt19937_64 random_;  // gives each run other keys; nothing depends on their content
  const io::Clock::Instant begin_;
  std::uint64_t started_ = 0;
  std::map<std::uint64_t, io::Clock::Instant> begun_;  // writes that have no answer yet
  io::Clock::Instant next_{};                          // when to show the progress again
  WriteStats measured_;
};

}  // namespace

double WriteStats::Slowest() const {
  return seconds.empty() ? 0 : *std::max_element(seconds.begin(), seconds.end());
}

double WriteStats::WritesPerSecond() const {
  return total > 0 ? static_cast<double>(seconds.size()) / total : 0;
}

double WriteStats::Deviation() const {
  if (seconds.empty()) return 0;
  double sum = 0;
  double squares = 0;
  for (const double s : seconds) {
    sum += s;
    squares += s * s;
  }
  const auto count = static_cast<double>(seconds.size());
  return std::sqrt(std::max(0.0, squares / count - sum / count * (sum / count)));
}

WriteStats RunWriteLoad(cli::Session& session, etcdclient::Pipeline& pipeline,
                        const WriteLoad& work) {
  return Writer(session, pipeline, work).Run();
}

}  // namespace quorate::ctl::etcd_commands
