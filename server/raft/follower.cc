// A follower's turn: take the leader's entries, commit index and snapshots, and forward requests
// that only a leader can handle.
#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/site.h"
#include "server/raft/core.h"

namespace quorate::server::raft {
namespace {

// Whether a log with an entry at this position must lack one of our committed entries. Terms never
// decrease along a log, which also tells about positions that we have compacted or not committed.
bool ContradictsCommitted(const Log& log, Position theirs) {
  if (theirs.index > log.committed()) return theirs.term < log.TermAt(log.committed());
  if (const std::optional<Term> ours = log.TermAt(theirs.index)) return theirs.term != *ours;
  return theirs.term > log.TermAt(log.first_index() - 1);
}

// Members whose disks went back can elect a second leader for a term, so that a position no longer
// identifies an entry.
bool HasOtherEntry(const Log& log, Position position, std::string_view digest) {
  const std::string ours = log.Matches(position) ? log.DigestAt(position.index) : "";
  return ours.size() == digest.size() && ours != digest;
}

// A leader has all entries that were committed up to its term, unless a majority has lost data.
std::optional<LogIndex> FindContradiction(const Log& log, const Message& message) {
  if (message.type == MessageType::kHeartbeat) return std::nullopt;
  Position first{message.index, message.log_term};
  if (message.type == MessageType::kSnap) {
    first = {message.snapshot->metadata.index, message.snapshot->metadata.term};
  }
  if (ContradictsCommitted(log, first) || HasOtherEntry(log, first, message.context)) {
    return first.index;
  }
  for (const Entry& entry : message.entries) {
    if (entry.index > log.last_index()) break;
    const Position theirs{entry.index, entry.term};
    if (ContradictsCommitted(log, theirs) || HasOtherEntry(log, theirs, DigestOf(entry))) {
      return entry.index;
    }
  }
  return std::nullopt;
}

}  // namespace

void Core::StepFollower(Message& message) {
  CHECK(role_ == Role::kFollower);
  switch (message.type) {
    case MessageType::kApp:
    case MessageType::kHeartbeat:
    case MessageType::kSnap:
      if (leader_.value != 0 && leader_ != message.from) {
        return Drop(message, "this term has another leader");
      }
      CHECK(message.term == term_);
      if (const std::optional<LogIndex> index = FindContradiction(log_, message)) {
        effects_.diverged_index = std::max(effects_.diverged_index, *index);
        return Drop(message, "contradicts a committed entry");
      }
      election_elapsed_ = 0;
      leader_ = message.from;
      if (message.type == MessageType::kApp) return HandleAppend(message);
      if (message.type == MessageType::kHeartbeat) return HandleHeartbeat(message);
      return HandleSnapshot(message);
    case MessageType::kProp:
    case MessageType::kReadIndex:
    case MessageType::kTransferLeader:
      return ForwardToLeader(message);
    case MessageType::kTimeoutNow:
      AddNote(Note::Level::kInfo, "campaigns at the request of " + ToHex(message.from.value));
      return Hup(true);
    case MessageType::kReadIndexResp:
      // If we have yet to commit the index, the read waits for appends, which compare the logs.
      // Otherwise its entry must be the leader's: of this term, and acknowledged to it.
      if (message.index <= log_.committed() &&
          (!CommittedInTerm() || (message.reject && told_ < message.index))) {
        return Drop(message, "this log is not known to match the leader's");
      }
      effects_.reads.push_back({message.index, std::string(message.entries[0].data.view())});
      return;
    default:
      return;  // an answer to a candidate or leader, which we no longer are
  }
}

void Core::HandleAppend(Message& message) {
  Message answer;
  answer.type = MessageType::kAppResp;
  answer.to = message.from;
  if (message.index < log_.committed()) {
    answer.index = log_.committed();
    return Hold(std::move(answer));
  }
  const LogIndex committed = log_.committed();
  const LogIndex last = message.index + message.entries.size();
  switch (log_.TrySplice({message.index, message.log_term}, message.entries)) {
    case Log::Splice::kConflictsWithCommitted:
      CHECK(false);  // the entries begin behind the commit index
      return;
    case Log::Splice::kDone:
      QUORATE_CRASH_SITE("raft.appended");
      CHECK(last <= log_.last_index());
      log_.CommitTo(std::min(message.commit, last));
      // An append that only raises the commit index over entries that we acknowledged needs no
      // answer; when writes come one by one, these would be half of all answers. If our
      // acknowledgement was lost, the leader sends another append after a heartbeat. That one
      // raises nothing, so it is answered.
      if (message.entries.empty() && last == told_ && log_.committed() > committed) return;
      told_ = last;
      answer.index = last;
      break;
    case Log::Splice::kNoMatch: {
      // The last place where the two logs may agree. The hint skips a whole term of our log at
      // once.
      const Position hint =
          log_.LastNotAbove(std::min(message.index, log_.last_index()), message.log_term);
      told_ = LogIndex{0};
      answer.index = message.index;
      answer.reject = true;
      answer.reject_hint = hint.index;
      answer.log_term = hint.term;
      break;
    }
  }
  Hold(std::move(answer));
}

void Core::HandleHeartbeat(const Message& message) {
  if (message.commit > log_.last_index()) {
    effects_.lost_index = message.commit;
    return Drop(message, "commits what we have not acknowledged; was this disk's log lost?");
  }
  log_.CommitTo(message.commit);
  const bool same = leader_report_.leader == message.from && leader_report_.term == term_;
  if (message.index.value != 0 && (!same || message.index > leader_report_.durable)) {
    leader_report_ = {message.from, term_, message.index};
  }
  Message answer;
  answer.type = MessageType::kHeartbeatResp;
  answer.to = message.from;
  answer.context = message.context;
  Send(std::move(answer));
}

void Core::HandleSnapshot(const Message& message) {
  const SnapshotMetadata& metadata = message.snapshot->metadata;
  if (Result<Config> config = Config::From(metadata.conf_state); !config.ok()) {
    return Drop(message, config.error().message);
  }
  Message answer;
  answer.type = MessageType::kAppResp;
  answer.to = message.from;
  answer.index = RestoreSnapshot(*message.snapshot) ? log_.last_index() : log_.committed();
  Hold(std::move(answer));
}

// Returns whether the snapshot replaces our log and state. The commit index may rise even if not.
bool Core::RestoreSnapshot(const Snapshot& snapshot) {
  const SnapshotMetadata& metadata = snapshot.metadata;
  if (metadata.index <= log_.committed()) return false;
  Config config = std::move(Config::From(metadata.conf_state)).value();
  if (!config.Contains(id())) {
    AddNote(Note::Level::kWarn, "ignored a snapshot whose configuration lacks this member");
    return false;
  }
  if (log_.Matches({metadata.index, metadata.term})) {
    log_.CommitTo(metadata.index);
    return false;
  }
  CHECK(metadata.term <= term_);
  log_.Restore({metadata.index, metadata.term});
  QUORATE_CRASH_SITE("raft.restored");
  config_ = std::move(config);
  pending_install_ = metadata.index;
  effects_.snapshot = snapshot;
  effects_.committed.clear();
  AddNote(Note::Level::kInfo, "restores a snapshot at index " +
                                  std::to_string(metadata.index.value) + " of term " +
                                  std::to_string(metadata.term.value));
  return true;
}

void Core::ForwardToLeader(Message& message) {
  if (leader_.value == 0) return Drop(message, "no leader");
  if (leader_ == message.from) {
    if (message.type != MessageType::kProp) return Drop(message, "its sender leads");
    message.from = id();  // its sender has succeeded this member, and the client still waits there
  }
  message.to = leader_;
  if (message.type == MessageType::kTransferLeader) message.term = term_;
  Send(std::move(message));
}

Proposed Core::ForwardProposals(std::span<Entry> entries) {
  CHECK(role_ == Role::kFollower);
  Message message;
  message.type = MessageType::kProp;
  message.to = leader_;
  std::uint64_t bytes = 0;
  for (Entry& entry : entries) {
    if (!message.entries.empty() && bytes + SizeOf(entry) > options_.message_bytes_max) {
      Send(message);
      message.entries.clear();
      bytes = 0;
    }
    bytes += SizeOf(entry);
    message.entries.push_back(std::move(entry));
  }
  if (!message.entries.empty()) Send(std::move(message));
  return Proposed::kForwarded;
}

}  // namespace quorate::server::raft
