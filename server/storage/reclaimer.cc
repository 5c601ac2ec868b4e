#include "server/storage/reclaimer.h"

#include <utility>

namespace quorate::server::storage {

Reclaimer::Reclaimer(RocksEngine& engine) : engine_(engine) {}

Reclaimer::~Reclaimer() {
  canceled_ = true;
  engine_.compaction_space().Close();
  {
    MutexLock lock(mutex_);
    changed_.notify_all();
  }
  if (thread_.joinable()) thread_.join();
}

void Reclaimer::Begin() {
  MutexLock lock(mutex_);
  running_ = true;
  changed_.notify_all();
  if (!thread_.joinable()) thread_ = std::thread([this] { Run(); });
}

std::optional<Status> Reclaimer::ended() const {
  MutexLock lock(mutex_);
  if (running_) return std::nullopt;
  return last_;
}

void Reclaimer::Run() {
  while (!canceled_) {
    engine_.compaction_space().SetUrgent(true);
    Status done = Work();
    engine_.compaction_space().SetUrgent(false);
    MutexLock lock(mutex_);
    last_ = std::move(done);
    running_ = false;
    while (!running_ && !canceled_) changed_.wait(mutex_);
  }
}

Status Reclaimer::Work() {
  rocksdb::CompactRangeOptions options;
  options.exclusive_manual_compaction = false;
  options.canceled = &canceled_;
  options.allow_write_stall = true;
  for (auto* family : engine_.handles()) {
    const rocksdb::Status done = engine_.RunFlushing(
        [&] { return engine_.db().CompactRange(options, family, nullptr, nullptr); });
    if (!done.ok()) return ToError(done, "compact storage");
  }
  return {};
}

}  // namespace quorate::server::storage
