// The leader's messages: entries, commit index, heartbeats, requests for snapshots. They are sent
// once for each turn, not for each event.
#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/site.h"
#include "server/raft/core.h"
#include "server/raft/quorum.h"

namespace quorate::server::raft {
namespace {

// Messages to one member in one turn, so that a member that lags far behind does not delay the
// rest.
constexpr int kMessagesPerTurn = 8;

}  // namespace

bool Core::MaybeCommit() {
  CHECK(role_ == Role::kLeader);
  const bool could_read = CommittedInTerm();
  std::vector<LogIndex>& acked = leading_->acked;
  acked.clear();
  // match() is what a member has synced: this one says so by Persisted, a follower by its answer.
  for (MemberId voter : config_.voters()) acked.push_back(leading_->progress.at(voter).match());
  const LogIndex index = CommittedIndex(acked);
  // Entries of earlier terms are never committed by counting (Raft, figure 8).
  if (index <= log_.committed() || log_.TermAt(index) != term_) return false;
  log_.CommitTo(index);
  if (!could_read) ReleaseEarlyReads();
  return true;
}

void Core::FlushReplication() {
  // If a round is lost, the next regular heartbeat repeats it, for the newest reads as well.
  if (leading_->reads.NeedsRound()) BroadcastHeartbeat();
  for (auto& [member, progress] : leading_->progress) {
    if (member != id()) ReplicateTo(member, progress);
  }
}

void Core::ReplicateTo(MemberId to, Progress& progress) {
  CHECK(progress.match() < progress.next());
  CHECK(progress.next() <= log_.last_index() + 1);
  const bool behind = progress.next() <= log_.last_index();
  const bool commit_notice =
      !commit_notice_delayed_ &&
      progress.sent_commit() < std::min(log_.committed(), progress.next() - 1);
  switch (progress.state()) {
    case Progress::State::kSnapshot:
      return;
    case Progress::State::kProbe:
      if (progress.MayProbe() && (behind || commit_notice || progress.ping)) {
        SendAppend(to, progress, true);
      }
      return;
    case Progress::State::kReplicate:
      break;
  }
  int sent = 0;
  while (progress.next() <= log_.last_index() && progress.MaySendEntries(options_.inflight)) {
    if (sent == kMessagesPerTurn || (sent > 0 && QUORATE_SITE("raft.one_message"))) {
      touched_ = true;
      return;
    }
    if (!SendAppend(to, progress, true)) return;
    ++sent;
  }
  if (sent == 0 && (commit_notice || progress.ping)) SendAppend(to, progress, false);
}

// False when a snapshot is needed instead.
bool Core::SendAppend(MemberId to, Progress& progress, bool with_entries) {
  const LogIndex previous = progress.next() - 1;
  const std::optional<Term> term = log_.TermAt(previous);
  const bool unasked = log_.applied() > progress.match() && QUORATE_SITE("raft.always_snapshot");
  if (!term || unasked) {
    RequestSnapshot(to, progress);
    return false;
  }
  Message message;
  message.type = MessageType::kApp;
  message.to = to;
  message.index = previous;
  message.log_term = *term;
  message.commit = log_.committed();
  if (progress.state() == Progress::State::kProbe) message.context = log_.DigestAt(previous);
  if (with_entries) {
    const std::uint64_t bytes_max = QUORATE_SITE("raft.one_entry") ? 1 : options_.message_bytes_max;
    message.entries = log_.Slice(progress.next(), log_.last_index() + 1, bytes_max);
  }
  std::uint64_t bytes = 0;
  for (const Entry& entry : message.entries) bytes += SizeOf(entry);
  const LogIndex last = previous + message.entries.size();
  progress.NoteSent(last, message.entries.size(), bytes);
  progress.NoteCommitSent(std::min(message.commit, last));
  Send(std::move(message));
  return true;
}

void Core::RequestSnapshot(MemberId to, Progress& progress) {
  if (!progress.recent_active) return;  // the member would not receive it
  progress.BecomeSnapshot(log_.applied());
  effects_.snapshot_requests.push_back(to);
  AddNote(Note::Level::kInfo, "member " + ToHex(to.value) + " needs a snapshot");
}

void Core::BroadcastHeartbeat() {
  CHECK(role_ == Role::kLeader);
  const std::string context = leading_->reads.RoundContext();
  for (auto& [member, progress] : leading_->progress) {
    if (member == id()) continue;
    Message message;
    message.type = MessageType::kHeartbeat;
    message.to = member;
    // Never more than the member has acknowledged: it may lack the other entries.
    message.commit = std::min(progress.match(), log_.committed());
    message.index = std::min(log_.durable(), log_.committed());
    message.context = context;
    progress.NoteCommitSent(message.commit);
    Send(std::move(message));
  }
}

}  // namespace quorate::server::raft
