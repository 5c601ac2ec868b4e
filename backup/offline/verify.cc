#include "backup/offline/verify.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "backup/offline/snapshot_status.h"
#include "foundation/base/bytes.h"
#include "server/snapshot/snap_file.h"
#include "server/storage/rocks_backend.h"
#include "server/wal/reader.h"
#include "server/wal/restored_log.h"
#include "server/wal/segment.h"

namespace quorate::backup::offline {
namespace {

constexpr const char* kCopyAndReplace =
    "keep a copy of the directory; remove this member from its cluster and add it again with an "
    "empty data directory; without a healthy cluster, restore a backup";

class Check {
 public:
  Check(io::Disk& disk, const VerifyOptions& options, const VerifyProgress& progress)
      : disk_(disk), options_(options), progress_(progress) {
    member_ = options.data_directory + "/member";
    if (options_.wal_directory.empty()) options_.wal_directory = member_ + "/wal";
  }

  Result<Verified> Run() {
    if (!TRY(io::Exists(disk_, member_)))
      return Error{
          Code::kNotFound,
          options_.data_directory + " is not a member's data directory: there is no " + member_};
    TRY(Lock());
    TRY(CheckStore());
    TRY(CheckLog());
    TRY(CheckSnapshots());
    return std::move(verified_);
  }

 private:
  Status Lock() {
    const std::string path = member_ + "/LOCK";
    if (!TRY(io::Exists(disk_, path))) return {};
    lock_ = TRY(disk_.Open(path, io::OpenMode::kReadWrite));
    if (TRY(lock_->TryLock())) return {};
    return Error{Code::kFailedPrecondition,
                 options_.data_directory + " is in use by a running member; stop it first"};
  }

  void Complain(std::string place, std::string text, std::string advice = kCopyAndReplace) {
    verified_.problems.push_back({std::move(place), std::move(text), std::move(advice)});
  }

  // Reports damage as a problem. Only if nothing can be read at all, returns the Error.
  Status Judge(const std::string& place, Error error) {
    if (error.code == Code::kPermissionDenied) return error;
    Complain(place, std::move(error.message));
    return {};
  }

  Status CheckStore() {
    const std::string path = member_ + "/store";
    if (TRY(io::Exists(disk_, path + ".next")))
      verified_.notes.push_back("a received snapshot is pending; the next start installs it");
    auto opened = server::storage::OpenRocksReader(path);
    if (!opened.ok()) {
      if (opened.error().code != Code::kNotFound) return Judge("store", std::move(opened).error());
      const bool etcds = TRY(io::Exists(disk_, member_ + "/snap/db"));
      verified_.notes.push_back(etcds ? "an etcd data directory that has not been converted yet"
                                      : "there is no store yet");
      return {};
    }
    auto facts = VerifyStore(**opened, progress_, verified_.problems);
    if (!facts.ok()) return Judge("store", std::move(facts).error());
    verified_.store = std::move(facts).value();
    return {};
  }

  Status CheckLog() {
    auto segments = server::wal::ListSegments(disk_, options_.wal_directory);
    if (!segments.ok()) return Judge("log", std::move(segments).error());
    verified_.log.segments = segments->size();
    for (const auto& segment : *segments)
      verified_.log.bytes +=
          TRY(disk_.Stat(io::JoinPath(options_.wal_directory, server::wal::ToFileName(segment))))
              .size;
    auto marks = server::wal::ValidSnapshots(disk_, options_.wal_directory);
    if (!marks.ok()) return Judge("log", std::move(marks).error());
    progress_(verified_.log.bytes);
    // A snapshot may have been received when the member stopped, and its store does not have it
    // yet. The next start installs it first, and needs the log from there on. Otherwise it begins
    // at the newest mark that the store has reached. Entries before that are not needed any more,
    // and their checksums have been checked already.
    const LogIndex reached = verified_.store.position.index;
    const bool waits =
        !marks->empty() && marks->back().index > reached && HasReceived(marks->back().index);
    if (waits)
      verified_.notes.push_back("a received snapshot waits to be installed at the next start");
    if (!waits && reached == LogIndex{} && verified_.problems.empty() &&
        server::wal::IsRestoredLog(*marks) && !TRY(io::Exists(disk_, member_ + "/snap/db"))) {
      Complain("store", "it is missing, and the log lacks the restored data");
    }
    const auto begin = std::find_if(marks->rbegin(), marks->rend(), [&](const auto& mark) {
      return waits || mark.index <= reached;
    });
    if (begin == marks->rend()) {
      Complain("index", "the store is at index " + std::to_string(reached.value) +
                            ", but the log begins later");
      return {};
    }
    auto contents = server::wal::Replay(disk_, options_.wal_directory, *begin);
    if (!contents.ok()) return Judge("log", std::move(contents).error());
    TakeLog(*contents, *begin);
    if (!waits) CheckPosition(*contents, *begin);
    return {};
  }

  void TakeLog(const server::wal::Contents& contents, const server::wal::SnapshotMark& begin) {
    verified_.cluster = contents.metadata.cluster;
    verified_.self = contents.metadata.member;
    LogFacts& log = verified_.log;
    log.first = LogIndex{begin.index.value + 1};
    log.last = contents.tail.last_index;
    log.commit = contents.hard_state.commit;
    log.term = contents.hard_state.term;
    if (contents.torn)
      verified_.notes.push_back("a crash truncated the last write (" + contents.torn->path +
                                " at offset " + std::to_string(contents.torn->offset) +
                                "); it was never acknowledged, and the next start removes it");
    if (log.commit > log.last && log.last >= log.first)
      Complain("index", "the commit index is " + std::to_string(log.commit.value) +
                            ", but the log ends at " + std::to_string(log.last.value));
  }

  // Checks that the store's position exists in this log.
  void CheckPosition(const server::wal::Contents& contents,
                     const server::wal::SnapshotMark& begin) {
    if (!verified_.store.present) return;
    const auto [index, term] = verified_.store.position;
    if (index > contents.tail.last_index)
      return Complain("index", "the store is at index " + std::to_string(index.value) +
                                   ", but the log ends at " +
                                   std::to_string(contents.tail.last_index.value));
    if (index > contents.hard_state.commit && index.value > 0)
      verified_.notes.push_back("the store is at index " + std::to_string(index.value) +
                                ", beyond the recorded commit index " +
                                std::to_string(contents.hard_state.commit.value));
    Term expected;
    if (index == begin.index) expected = begin.term;
    if (index > begin.index)
      expected = contents.entries[static_cast<std::size_t>(index - begin.index - 1)].term;
    if (expected.value != 0 && term.value != 0 && expected != term)
      Complain("index", "the store applied entry " + std::to_string(index.value) + " of term " +
                            std::to_string(term.value) + ", but in the log it has term " +
                            std::to_string(expected.value));
    CheckSelf();
  }

  bool HasReceived(LogIndex index) {
    for (const std::string& name : {server::snapshot::ReceivedFileName(index),
                                    server::snapshot::ReceivedDirectoryName(index)}) {
      const auto there = io::Exists(disk_, member_ + "/snap/" + name);
      if (there.ok() && *there) return true;
    }
    return false;
  }

  void CheckSelf() {
    const auto& removed = verified_.store.removed;
    if (std::find(removed.begin(), removed.end(), verified_.self) != removed.end())
      verified_.notes.push_back("this member was removed from its cluster");
    const auto& members = verified_.store.members;
    if (verified_.store.position.index.value == 0 || members.empty()) return;
    if (std::none_of(members.begin(), members.end(),
                     [&](const auto& member) { return member.id == verified_.self; }))
      verified_.notes.push_back("this member is missing from its own member list");
  }

  Status CheckSnapshots() {
    const std::string directory = member_ + "/snap";
    if (!TRY(io::Exists(disk_, directory))) return {};
    for (const std::string& name : TRY(disk_.List(directory))) {
      const std::string path = io::JoinPath(directory, name);
      if (name.ends_with(".snap")) {
        const std::string bytes = TRY(io::ReadFile(disk_, path));
        const auto decoded = server::snapshot::DecodeSnapFile(bytes);
        if (!decoded.ok()) Complain("snapshot", path + ": " + decoded.error().message);
      }
      if (name == "db" || name.ends_with(".snap.db")) {
        const auto status = ReadSnapshotStatus(disk_, path);
        if (!status.ok()) Complain("snapshot", path + ": " + status.error().message);
      }
    }
    return {};
  }

  io::Disk& disk_;
  VerifyOptions options_;
  const VerifyProgress& progress_;
  std::string member_;
  std::unique_ptr<io::File> lock_;
  Verified verified_;
};

}  // namespace

Result<Verified> VerifyDataDirectory(io::Disk& disk, const VerifyOptions& options,
                                     const VerifyProgress& progress) {
  return Check(disk, options, progress).Run();
}

}  // namespace quorate::backup::offline
