// LogWriter: the wal thread's work, as an object that also runs without a thread.
//
// The loop submits writes and goes on. RunOnce takes all writes that wait, appends them and, if one
// of them needs it, syncs once for all. Then they are durable, and it reports the number of the
// last one and the highest commit index. While one sync runs, the next writes gather.
//
// Writes of entries, votes and marks have numbers, because decisions wait for them. A commit index
// alone has none, since losing it costs nothing: it stays in the buffer until the next sync.
//
// Waking the wal thread and being woken by it costs as much as the sync itself. So while the disk
// is quick, the loop itself does each write during which it would only wait (a lone write). After a
// sync of more than kQuick (a tenth of the usual heartbeat interval) the next 32 writes go to the
// thread, and after each further slow sync twice as many as the time before. Each quick sync on a
// trusted disk lowers that number by one.
// During such a sync this member neither hears nor answers. Only followers with at most one waiting
// client do lone writes, so heartbeats are sent however slow the disk is. If the sync hangs,
// another thread sends the clients away (fitness/judge.h).
//
// Errors: after the first error nothing is written any more, since the file's tail is unknown. The
// error is reported once, and later writes are discarded.
// Ownership: owns the wal::Writer; borrows the Disk.
// Thread: Submit and WriteOnLoop from the loop; RunOnce from one other thread, or the same; reports
// come on the thread that writes.
#pragma once

#include <semaphore.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/bounded_queue.h"
#include "foundation/base/result.h"
#include "foundation/io/clock.h"
#include "foundation/io/disk.h"
#include "server/node/observer.h"
#include "server/raft/types.h"
#include "server/wal/writer.h"

namespace quorate::server::node {

// Written in this order: mark, entries, hard state.
struct LogWrite {
  std::optional<wal::SnapshotMark> mark;
  std::vector<raft::Entry> entries;
  std::optional<raft::HardState> hard_state;
  std::uint64_t number = 0;  // 0: no report is needed
  bool sync = false;         // sync without a number: a configuration change waits for the commit
  bool lone = false;         // the loop would only wait for this write
  LogIndex release;          // once durable, the log before it may be deleted; 0: nothing
};

class LogWriter {
 public:
  struct Parts {
    std::shared_ptr<wal::Writer> writer;
    io::Disk* disk = nullptr;
    std::string directory;
    std::size_t segments_keep = 5;  // --max-wals
    // Deletes old segments beside the wal thread. When null, the writing thread does that.
    std::function<void(std::function<void()>)> background;
    const io::Clock* clock = nullptr;  // null: the loop never writes by itself
    Observer* observer = nullptr;      // is told how long each sync took; needs a clock
  };

  // number: the last one of the batch, 0 when none had one. commit: the highest of all batches so
  // far.
  using Written = std::function<void(std::uint64_t number, LogIndex commit)>;
  LogWriter(Parts parts, Written written, std::function<void(Error)> failed);
  ~LogWriter();
  LogWriter(const LogWriter&) = delete;
  LogWriter& operator=(const LogWriter&) = delete;

  void Submit(LogWrite write);
  // Writes one batch; waits for one at most for `patience`. False: closed, and everything is
  // written.
  bool RunOnce(std::chrono::nanoseconds patience);
  void Close();

  // Lets the loop do lone writes. From then on it must look after each turn whether a write waits
  // for it (awaits_loop) and, once it has sent its messages, call WriteOnLoop.
  void AllowLoopWrites() { loop_writes_allowed_ = true; }
  bool awaits_loop() const { return awaits_loop_; }
  void WriteOnLoop();

  // Whether RunOnce would find a write.
  bool waiting() const { return queue_.size() > 0; }
  bool idle() const { return !waiting() && !writing_; }  // any thread

  std::uint64_t syncs() const { return syncs_; }  // batches made durable, so far

 private:
  static constexpr std::uint32_t kDistrustMin = 32;
  static constexpr std::uint32_t kDistrustMax = 32'768;

  void Await(std::chrono::nanoseconds patience);
  bool Write();
  void Append(const LogWrite& write);
  Status Sync();
  void NoteSync(std::chrono::nanoseconds took);
  void Chores(LogIndex release);
  void Background(std::function<void()> chore);
  void Fail(Error error);

  Parts parts_;
  Written written_;
  std::function<void(Error)> failed_;
  BoundedQueue<LogWrite> queue_;
  // The wal thread sleeps on a semaphore: one system call wakes it, one puts it to sleep. A
  // condition variable's lock would cost both threads another one.
  sem_t ready_;
  std::atomic<bool> closed_{false};   // the wal thread no longer sleeps
  bool loop_writes_allowed_ = false;  // of the loop
  bool awaits_loop_ = false;          // of the loop
  // How many quick syncs must pass before the loop may write again; and how many after the next
  // slow one.
  std::atomic<std::uint32_t> distrust_{kDistrustMin};
  std::uint32_t distrust_next_ = kDistrustMin;

  // Set while a thread writes; the members below belong to that thread.
  std::atomic<bool> writing_{false};
  std::vector<LogWrite> batch_;
  std::size_t batch_entries_ = 0;
  LogIndex commit_;  // the highest that was appended
  bool broken_ = false;
  std::uint64_t syncs_ = 0;
};

}  // namespace quorate::server::node
