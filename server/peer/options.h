// Options, Events: the settings of the peer room, and what it reports to the server.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "foundation/tls/tls.h"
#include "server/raft/types.h"

namespace quorate::server::peer {

// SnapshotSink: stores the database that follows a kSnap message. If it is destroyed before Finish
// has succeeded, it leaves nothing behind.
//
// Thread: one background thread at a time.
class SnapshotSink {
 public:
  virtual ~SnapshotSink() = default;
  virtual Status Write(std::string_view bytes) = 0;
  // Verifies the database and makes it durable. Returns what raft must be told about it.
  virtual Result<raft::SnapshotMetadata> Finish() = 0;
};

struct Options {
  MemberId self;
  ClusterId cluster;
  std::vector<std::string> peer_urls;  // this member's own, for members that do not know it yet
  std::string version = "3.6.14";      // major.minor.patch, as X-Server-Version
  std::string min_cluster_version = "3.0.0";
  std::chrono::milliseconds dial_timeout = std::chrono::seconds(2);  // 1 s + election timeout
  std::shared_ptr<tls::TlsClient> tls;  // needed for members with https:// URLs
  // A stream that is silent for longer is dropped.
  std::chrono::milliseconds read_timeout = std::chrono::seconds(5);
  // How many bytes of POST /raft bodies may be in memory together. Beyond that the answer is 503,
  // and the sender tries again.
  std::size_t posted_bytes_max = std::size_t{512} << 20;
  std::string snapshot_directory;  // where received snapshots are stored
  // Checks that a received file can be installed as the snapshot of this index, before raft hears
  // of it. Runs on a background thread. Null: any file is accepted.
  std::function<Status(const std::string& path, const raft::Snapshot& sent)> verify_snapshot;
  // Names the format of this member's database files. Members with the same name send each other
  // those files instead of a bbolt file. Empty: this member neither sends nor takes them.
  std::string file_format;
  // Makes the sink for such files, on a background thread. Needed with file_format.
  std::function<std::unique_ptr<SnapshotSink>(const raft::Message&)> receive_files;
  // A snapshot that makes no progress for this long is given up.
  std::chrono::milliseconds snapshot_stall_timeout = std::chrono::minutes(1);
};

// SnapshotBody: the database that belongs to a kSnap message, read once from begin to end on a
// background thread.
class SnapshotBody {
 public:
  virtual ~SnapshotBody() = default;
  // Makes the body ready as a bbolt file and returns its size. After an error nothing is sent.
  virtual Result<std::uint64_t> Prepare() = 0;
  // Whether the body can also be the database's own files. Any thread.
  virtual bool has_files() const { return false; }
  // Is called instead of Prepare if the receiver takes those files. REQUIRES: has_files().
  virtual Result<std::uint64_t> PrepareFiles() {
    return Error{Code::kUnimplemented, "this snapshot has no database files"};
  }
  // The SHA-256 of the whole, 32 raw bytes, known after Prepare; empty: unknown.
  virtual std::string sha256() { return {}; }
  // Reads the next bytes; returns 0 at the end.
  virtual Result<std::size_t> Read(std::span<std::byte> out) = 0;
};

// Events: what the transport reports to the server, and asks it.
//
// Thread: called on the peer loop; must not block.
class Events {
 public:
  virtual ~Events() = default;
  // Messages for raft, in order for each sender. A kSnap comes after its database was stored.
  virtual void OnMessages(std::vector<raft::Message>& messages) = 0;
  // A snapshot begins to arrive. The result, unless it is null, is called once when it has been
  // saved, with the time of its last step, or when it has failed. That may be after the transport
  // has stopped, and on any thread.
  using ReceptionEnded = std::function<void(std::optional<std::chrono::nanoseconds> synced_in)>;
  virtual ReceptionEnded OnReceivingSnapshot(MemberId /*from*/) { return nullptr; }
  // This member's term. Raft drops a message of an earlier one.
  virtual Term CurrentTerm() const = 0;
  // A message did not reach the member, or a connection ended and may have lost some.
  virtual void OnUnreachable(MemberId member) = 0;
  // The member's streams ended, and nothing answers at its address: its process has probably ended.
  virtual void OnGone(MemberId member) = 0;
  // The cluster says that this member was removed from it.
  virtual void OnSelfRemoved() = 0;
  // Whether the member was removed from the cluster: its messages are refused for good.
  virtual bool IsRemoved(MemberId member) const = 0;
  // Whether this member may tell a removed member that it was removed, which ends that member's
  // process.
  virtual bool TellsRemoved() const = 0;
  // Whether to accept a member that is not in our list of members yet, but says that it belongs to
  // us.
  virtual bool TakesStranger(MemberId member) = 0;
};

// Runs slow work (reading and writing snapshot files) beside the loop.
using Background = std::function<bool(std::function<void()>)>;

}  // namespace quorate::server::peer
