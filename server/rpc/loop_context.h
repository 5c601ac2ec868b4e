// LoopContext: what the HTTP/2 connections of one loop share: queued answers, and deadlines.
//
// Answers from other threads are queued in an inbox. Only the first answer in an empty inbox wakes
// the loop; when the loop has handled them all, each connection concerned writes once. A few
// small answers for an idle loop may be sent by the thread that produced them (wake_batch.h).
//
// Ownership: shared by the server and by every call of the loop.
// Thread: Push from any; the rest on the loop.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "foundation/base/wake_batch.h"
#include "foundation/net/event_loop.h"

namespace quorate::server::rpc {

class H2Stream;
class H2Connection;

// Action: one thing that a handler did to a stream.
struct Action {
  enum class Kind : std::uint8_t {
    kMessage,  // bytes or shared: one message (gRPC) or piece of body (HTTP)
    kReply,    // kMessage, then kFinish with code 0
    kFinish,   // code, and bytes as the error text; code 0: ok
    kPause,
    kResume,
    kRun,  // run
  };
  std::shared_ptr<H2Stream> stream;
  Kind kind = Kind::kRun;
  int code = 0;
  std::string bytes;
  std::shared_ptr<const std::string> shared;
  net::Task run;
};

class LoopContext final : public Wakeable, public std::enable_shared_from_this<LoopContext> {
 public:
  explicit LoopContext(net::EventLoop& event_loop)
      : loop(event_loop), timer_(std::make_unique<net::Timer>(event_loop)) {}

  void Push(Action action);
  void Wake() override;
  bool HasLittleWork() override;
  void WorkHere() override;
  bool TryToWakeAll(const std::vector<std::shared_ptr<Wakeable>>& sleepers) override;
  // Handles the inbox now, so that the next actions of the loop's own thread come after the queued
  // ones.
  void DrainInbox();

  void MarkDirty(const std::shared_ptr<H2Connection>& connection);

  using DeadlineKey = std::pair<std::chrono::steady_clock::time_point, std::uint64_t>;
  DeadlineKey AddDeadline(std::chrono::steady_clock::time_point when, H2Stream* stream);
  void RemoveDeadline(const DeadlineKey& key) { deadlines_.erase(key); }
  // Must be called before the loop is destroyed.
  void Shut() { timer_.reset(); }

  net::EventLoop& loop;
  std::atomic<bool> shedding{false};  // see Server::SetShedding; any thread

 private:
  void OnWake();
  void PumpDirty();
  void ArmDeadlines();
  void ExpireDeadlines();

  Mutex mutex_;
  std::vector<Action> inbox_ QUORATE_GUARDED_BY(mutex_);
  std::vector<Action> draining_;
  bool is_draining_ = false;
  bool waking_ = false;  // OnWake writes for the connections when the inbox is empty
  std::vector<std::shared_ptr<H2Connection>> dirty_;
  std::vector<std::shared_ptr<H2Connection>> pumping_;
  bool pump_scheduled_ = false;
  std::map<DeadlineKey, H2Stream*> deadlines_;
  std::uint64_t deadline_number_ = 0;
  std::chrono::steady_clock::time_point armed_for_;
  std::unique_ptr<net::Timer> timer_;  // null after Shut
};

}  // namespace quorate::server::rpc
