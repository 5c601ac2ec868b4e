// WakeBatch: wakes each sleeping consumer once, after the producer has produced a whole batch.
//
// Waking a thread takes microseconds; and if there are few cores, the woken thread may interrupt
// the producer. While a WakeBatch exists on a thread, WakeLater() only notes which consumers to
// wake. Flush() and the end of the batch then wake each of them once. Without a batch, WakeLater()
// wakes at once.
//
// Invariants: at most one batch is active on a thread; if another is made inside it, the outer one
//   does all the waking.
// Ownership: the batch shares ownership of the consumers that it has to wake.
// Thread: a batch belongs to the thread that opened it; WakeLater from any.
#pragma once

#include <functional>
#include <memory>
#include <vector>

namespace quorate {

// Wakeable: a consumer that can be woken. It must accept being woken without a reason.
class Wakeable {
 public:
  virtual ~Wakeable() = default;
  virtual void Wake() = 0;
  // At the end of a batch the producer holds no lock and is in no callback. So it may do the work
  // of one consumer itself, instead of waking it, if that work is little.
  virtual bool HasLittleWork() { return false; }
  virtual void WorkHere() { Wake(); }
  // Has its own thread wake all these, itself included, if that thread is idle. So the producer
  // pays for one wake-up, however many consumers there are.
  virtual bool TryToWakeAll(const std::vector<std::shared_ptr<Wakeable>>& /*sleepers*/) {
    return false;
  }
};

class WakeBatch {
 public:
  // on_first: runs when the batch gets its first consumer, so that the owner can plan a Flush().
  explicit WakeBatch(std::function<void()> on_first = nullptr);
  ~WakeBatch();
  WakeBatch(const WakeBatch&) = delete;
  WakeBatch& operator=(const WakeBatch&) = delete;

  void Flush();

  static void WakeLater(const std::shared_ptr<Wakeable>& sleeper);
  // Whether this thread has more work of its own. If so, Flush only wakes.
  static void SetBusy(bool busy);

 private:
  void WakeEach() const;

  const bool outermost_;
  const std::function<void()> on_first_;
  bool busy_ = false;
  std::vector<std::shared_ptr<Wakeable>> sleepers_;
  std::vector<std::shared_ptr<Wakeable>> waking_;
};

}  // namespace quorate
