// EventLoop::Impl: the parts of a loop that only net's own .cc files use.
//
// Watcher and Descriptor connect a socket to the loop's epoll.
//
// Never included outside net.
//
// One turn is one wait, and then: events of the sockets, due timers, posted tasks, tasks for the
// end of the turn. A turn needs a single system call of its own. Boost.Asio's loop makes more: it
// waits twice in a turn (once to look for events, once to sleep), re-arms a socket after each
// message, and reads its eventfd after another thread has woken it.
//
// Thread: members guarded by the mutex: any thread that holds it. Post, Dispatch and InLoop: any.
//   Everything else: the loop, or any thread while the loop is not running.
// Source: epoll(7), "Edge-triggered and level-triggered".
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <thread>
#include <unordered_map>
#include <utility>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/base/wake_batch.h"
#include "foundation/net/event_loop.h"
#include "foundation/net/resolver.h"
#include "foundation/net/wakeup_timer.h"

namespace quorate::net {

// Readiness: the events of a socket since the last call. They are hints: a read may still find
// nothing.
struct Readiness {
  bool readable = false;  // there are bytes, connections or an error
  bool writable = false;  // reported only after AwaitWritable(true)
  bool ended = false;     // the other side will send nothing more; then `readable` is set too
};

// Watcher: is told the events of a socket. It must keep itself alive during the call.
class Watcher {
 public:
  virtual void OnReady(Readiness ready) = 0;

 protected:
  ~Watcher() = default;
};

struct EventLoop::Impl {
  explicit Impl(std::string thread_name);
  ~Impl();
  Impl(const Impl&) = delete;
  Impl& operator=(const Impl&) = delete;

  // Buffer for one read. All connections of the loop share it, because the bytes are processed
  // before the next read.
  static constexpr std::size_t kReadBytes = std::size_t{64} << 10;
  // The most plaintext that one TLS record holds.
  static constexpr std::size_t kRecordBytes = std::size_t{16} << 10;

  using TimePoint = std::chrono::steady_clock::time_point;
  using TimerKey = std::pair<TimePoint, std::uint64_t>;  // the number distinguishes equal times

  const std::string name;
  Mutex mutex;
  std::vector<Task> posted QUORATE_GUARDED_BY(mutex);
  bool stopped QUORATE_GUARDED_BY(mutex) = false;
  // Set while the loop's thread waits for events, and touches nothing else. Meanwhile another
  // thread may borrow the loop for one turn.
  bool waiting QUORATE_GUARDED_BY(mutex) = false;
  bool borrowed QUORATE_GUARDED_BY(mutex) = false;
  Condition returned;
  std::atomic<bool> running{false};
  // True when the loop waits or is about to wait, and no thread has woken it yet. A thread that
  // posts to a loop that is not asleep need not wake it: the loop sets this flag first, and then
  // looks at `posted` once more before it waits.
  std::atomic<bool> asleep{false};

  WakeBatch* wakes = nullptr;  // of the loop's own thread
  std::vector<Task> draining;
  std::vector<Task> turn_end;
  std::vector<Task> turn_end_running;
  struct Buffers {
    std::array<char, kReadBytes> read;
    std::array<char, kReadBytes> decrypted;
    std::array<char, kRecordBytes> to_encrypt;
  };
  const std::unique_ptr<Buffers> buffers = std::make_unique_for_overwrite<Buffers>();
  // Objects that live until they end by themselves. If the loop is destroyed before that, it calls
  // `end`.
  struct Kept {
    std::shared_ptr<void> object;
    Task end;
  };
  std::unordered_map<const void*, Kept> kept_alive;
  Resolver resolver;

  const int epoll;
  const int wake;  // an eventfd; need not be read, because edge-triggered epoll reports each write
  WakeupTimer wakeup_timer;
  // The keys are numbers that are never used again. So if a socket is closed in this turn, the
  // kernel's remaining events for it find no watcher.
  std::unordered_map<std::uint64_t, Watcher*> watchers;
  std::uint64_t numbers_given = 0;  // to watchers and timers
  std::map<TimerKey, Task> timers;
  bool stopping = false;
  std::thread thread;
  std::atomic<std::thread::id> thread_id{};

  // Like those of EventLoop, for objects that may outlive the loop. After its end the task is
  // dropped.
  void Post(Task task);
  void Dispatch(Task task);
  bool InLoop() const;

  void WakeIfAsleep();
  bool RunBorrowed(const Task& task);  // false: the loop is not free, and nothing was run

  void Run();
  bool PrepareToSleep();  // false: there is work to do
  void Wait(bool sleep);
  void EndWaiting();
  void RunReady();
  void RunTimers();
  void RunPosted();
  void RunTurnEnd();
};

// Descriptor: a socket that the loop watches (edge-triggered). Its destructor closes the socket.
//
// Watching is set up once, so a message needs no system call for it. In return, an event is
// reported only once. A watcher that gets one must read until the socket is empty, or remember that
// there may be more.
//
// Ownership: owns the socket; borrows the watcher, which gets no events after this object is
//   destroyed.
// Thread: the loop.
class Descriptor {
 public:
  Descriptor(std::shared_ptr<EventLoop::Impl> loop, int socket, Watcher* watcher);
  ~Descriptor();
  Descriptor(const Descriptor&) = delete;
  Descriptor& operator=(const Descriptor&) = delete;

  int socket() const { return socket_; }
  // Whether the watcher is told when the socket becomes writable; at first it is not.
  void AwaitWritable(bool await);
  // Stops watching and gives the socket to the caller.
  int Release();

 private:
  void Control(int operation, bool writable) const;

  const std::shared_ptr<EventLoop::Impl> loop_;
  const std::uint64_t number_;
  int socket_;  // -1: released
};

}  // namespace quorate::net
