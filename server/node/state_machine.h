// StateMachine: the state that the log drives: the driver's view of apply, storage, leases and
// membership.
//
// The driver applies committed entries in order and ends each portion with Commit(); no client is
// answered before that. From time to time the driver asks for a flush. When everything up to an
// index would survive a crash, the driver marks that index in the wal and releases the log before
// it. app implements this interface over apply::Applier; the tests have a small implementation of
// their own.
//
// Errors: after Outcome::fatal or any error Status this member's state cannot be trusted, and the
// process stops. kResourceExhausted means that the disk is full.
// Thread: the raft+apply loop; Install's `done` may be called from any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/apply/outcome.h"
#include "server/raft/types.h"

namespace quorate::server::node {

// SnapshotSource: a consistent state, read from begin to end by the thread that sends it.
class SnapshotSource {
 public:
  virtual ~SnapshotSource() = default;
  // The bytes that go into the raft message itself (Snapshot::data).
  virtual std::string data() const = 0;
  // Makes the content ready as etcd's bbolt file, which may take long, and returns how many bytes
  // Read will give. Call this or PrepareFiles once, before Read. After an error there is nothing to
  // send.
  virtual Result<std::uint64_t> Prepare() = 0;
  // Whether the content can also be given as the database's own files.
  virtual bool has_files() const { return false; }
  // Does what Prepare does, for those files. They may hold a later state than the one as of which
  // this source was opened. REQUIRES: has_files().
  virtual Result<std::uint64_t> PrepareFiles() {
    return Error{Code::kUnimplemented, "this snapshot has no database files"};
  }
  // The SHA-256 of these bytes (32 raw bytes), known after Prepare; empty: unknown.
  virtual std::string sha256() const { return {}; }
  // Reads the next bytes; returns 0 at the end.
  virtual Result<std::size_t> Read(std::span<std::byte> out) = 0;
};

using apply::ChangeOutcome;
using apply::Outcome;

using PeerUrls = std::map<MemberId, std::vector<std::string>>;  // every other member

class StateMachine {
 public:
  virtual ~StateMachine() = default;

  // Has other threads read what these committed entries will need from the disk. Returns true when
  // Prepare may follow for the first one.
  virtual bool Prefetch(std::span<const raft::Entry> /*next*/) { return true; }
  // Does a bounded part of the work that the next kNormal entry needs, such as the compares of a
  // transaction. Returns true when Apply may follow; otherwise the driver asks again in its next
  // turn. Applying an entry that is not prepared has the same result, but may take long.
  virtual bool Prepare(const raft::Entry& /*entry*/) { return true; }
  // True if the last Prefetch or Prepare waits for another thread, which will cause a turn.
  virtual bool PrepareWaits() const { return false; }
  // True while Prepare has done a part of an entry. Linearizable reads wait, because leases already
  // show that part.
  virtual bool InEntry() const { return false; }
  // Each entry comes once and in order. Apply gets the kNormal entries.
  virtual Outcome Apply(const raft::Entry& entry) = 0;
  virtual ChangeOutcome ApplyConfChange(const raft::Entry& entry, raft::ConfChange change) = 0;
  // Stores the configuration after a change, with the same Commit.
  virtual void SetConfState(const raft::ConfState& state) = 0;
  virtual Status Commit() = 0;

  // Starts writing every commit so far to disk; FlushedIndex says how far the flush has come.
  virtual Status StartFlush() = 0;
  virtual LogIndex FlushedIndex() const = 0;

  // True while the disk is nearly full: the driver then releases the log more often.
  virtual bool ShortOfSpace() const { return false; }
  // True while any lease exists. The loop forwards renewals, so it must then not risk a sync that
  // hangs (log_writer.h).
  virtual bool HasLeases() const { return false; }
  // About the size of a snapshot. The larger it is, the more log is kept to avoid sending one.
  virtual std::uint64_t DatabaseBytes() const { return 0; }
  // True if a new member must not replay the log from its beginning. After a downgrade, an older
  // etcd would panic at the entry that set the higher cluster version.
  virtual bool NewMembersNeedSnapshot() const { return false; }

  // The state as of the last Commit, to be sent to a member that lags too far behind.
  virtual Result<std::shared_ptr<SnapshotSource>> OpenSnapshot() = 0;
  // Replaces the whole state by a snapshot that the network has received and stored. Nothing is
  // applied or read before `done` is called.
  virtual void Install(const raft::Snapshot& snapshot, std::function<void(Status)> done) = 0;

  // The other members, as of the last applied entry.
  virtual PeerUrls Peers() const = 0;

  // True: this member leads and has applied everything that earlier leaders left. False: it no
  // longer leads.
  virtual void Lead(bool leading) = 0;
  // Called at each heartbeat interval.
  virtual void Tick() = 0;
  // Does a bounded portion of background work (about a millisecond) between turns. Returns true
  // when more work is due at once. Appends the outcomes of requests that this work completed.
  virtual Result<bool> Work(std::vector<Outcome>& finished) = 0;
};

}  // namespace quorate::server::node
