// The part of the driver that touches the state machine and the log: applying, snapshots in and
// out, marks.
#include <algorithm>
#include <optional>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/log.h"
#include "foundation/base/site.h"
#include "server/node/driver.h"
#include "server/wire/raftpb.h"

namespace quorate::server::node {

void Driver::Write(raft::Effects& effects) {
  if (effects.hard_state) writes_.KeepHardState(*effects.hard_state);
  CHECK(effects.write_number != 0 || (effects.entries.empty() && !effects.snapshot));
  // A commit index alone needs no write of its own: it waits for the next write, or tick.
  if (effects.write_number == 0) return;
  LogWrite write;
  if (effects.snapshot) {
    const raft::SnapshotMetadata& metadata = effects.snapshot->metadata;
    CHECK(metadata.index > core_.applied());
    CHECK(effects.committed.empty());
    write.mark = wal::SnapshotMark{metadata.index, metadata.term, metadata.conf_state};
    snapshots_.Receive(std::move(*effects.snapshot), effects.write_number);
    applying_.Drop();
  }
  write.entries = std::move(effects.entries);
  write.hard_state = writes_.TakeHardState();
  write.number = effects.write_number;
  write.lone = IsLone(write) && !state_machine_.HasLeases();
  if (!writes_.running()) batch_policy_.NoteWriting(now_);
  writes_.NoteSubmitted(effects.write_number, now_);
  QUORATE_CRASH_SITE("node.before_submit");
  log_writer_->Submit(std::move(write));
  QUORATE_CRASH_SITE("node.after_submit");
}

// Whether the loop may write this by itself (log_writer.h). A leader must keep hearing its
// followers while it writes, and a busy follower must keep serving its clients. One waiting
// proposal is most likely the entry itself, so its client waits for this write anyway.
bool Driver::IsLone(const LogWrite& write) const {
  return core_.role() == raft::Role::kFollower && !write.mark && write.entries.size() == 1 &&
         !writes_.running() && proposer_.waiting() <= 1 && gate_.size() == 0 && applying_.done();
}

void Driver::SubmitHardState() {
  LogWrite write;
  write.hard_state = writes_.TakeHardState();
  if (!write.hard_state) return;
  log_writer_->Submit(std::move(write));
}

// ---- applying ----

// Applies committed entries for a bounded time, makes their changes visible to reads with one
// Commit, and only then answers the clients that proposed them.
void Driver::ApplySome() {
  if (failed_ || applying_.done() || QUORATE_SITE("node.apply_later")) return;
  CHECK(!snapshots_.receiving());
  CHECK(applying_.next().index == core_.applied() + 1);
  if (!MayApply(applying_.next())) return;
  const Instant until = clock_.Now() + options_.apply_time_max;
  do {
    ApplyOne(applying_.Take());
    QUORATE_CRASH_SITE("node.after_apply_one");
    if (QUORATE_SITE("node.apply_one") || clock_.Now() >= until) break;
  } while (!failed_ && !applying_.done() && MayApply(applying_.next()));
  if (failed_) return;
  const Instant applied = clock_.Now();
  if (Status committed = state_machine_.Commit(); !committed.ok()) {
    return Fail(committed.error());
  }
  if (observer_ != nullptr) observer_->Committed(clock_.Now() - applied);
  QUORATE_CRASH_SITE("node.after_commit");
  core_.Applied(applying_.last_taken().index);
  applying_.AnswerClients(proposer_);
  QUORATE_CRASH_SITE("node.after_answers");
  AnswerLost(applying_.last_taken().term);
}

// A configuration change counts from the moment it is applied, and must still count after a crash.
// By then the removed member may be gone, and without its vote this member could not find out again
// that the change is committed. So the commit index that covers the change is made durable before
// the change is applied.
bool Driver::MayApply(const raft::Entry& entry) {
  if (entry.type == raft::EntryType::kNormal)
    return state_machine_.Prefetch(applying_.rest()) && state_machine_.Prepare(entry);
  if (writes_.IsCommitDurable(entry.index)) return true;
  if (!writes_.AwaitCommit(entry.index)) return false;
  // The core gave out this commit index before the entry, so the log writer has it with this write.
  LogWrite write;
  write.hard_state = writes_.TakeHardState();
  write.sync = true;
  log_writer_->Submit(std::move(write));
  return false;
}

// Tells clients at once that their proposals were lost, instead of at the timeout
// (lost_proposals.h).
void Driver::AnswerLost(Term applied) {
  const std::optional<std::uint64_t> lost = lost_.TakeLost(applied);
  if (!lost) return;
  proposer_.FailForwarded(*lost, [](Instant) { return errors::TimedOutByLeaderFailure(); });
}

void Driver::AskWhatArrived() {
  lost_.NoteTick(core_.last_index());
  const std::optional<std::uint64_t> doubtful = lost_.TakeDoubtful();
  if (!doubtful) return;
  gate_.AskAgain();
  if (proposer_.waiting() == 0) return;
  gate_.Add(
      [this, forwarded = *doubtful](const Status& confirmed) {
        if (confirmed.ok()) lost_.NoteConfirmed(forwarded);
      },
      now_);
}

void Driver::AnswerMissing() {
  const std::optional<std::uint64_t> missing = lost_.TakeMissing(core_.applied());
  if (!missing) return;
  proposer_.FailForwarded(*missing, [this](Instant started) { return WhyTimedOut(started); });
}

void Driver::ApplyOne(const raft::Entry& entry) {
  CHECK(entry.index <= core_.committed());
  CHECK(entry.index <= core_.durable());
  CHECK(core_.TermAt(entry.index) == entry.term);
  marks_.NoteApplied(raft::SizeOf(entry));
  switch (entry.type) {
    case raft::EntryType::kNormal: {
      Outcome outcome = state_machine_.Apply(entry);
      if (!outcome.fatal.ok()) return Fail(outcome.fatal.error());
      applying_.NoteOutcome(std::move(outcome));
      // A new leader's first entry is empty. Once it is applied, so is everything that earlier
      // leaders left, and the state machine may decide as a leader, such as that a lease has ended.
      const bool first_of_term = entry.data.empty() && entry.term == core_.term();
      if (first_of_term && core_.role() == raft::Role::kLeader && !leads_) {
        leads_ = true;
        state_machine_.Lead(true);
      }
      return;
    }
    case raft::EntryType::kConfChange:
      return ApplyChange(entry);
    case raft::EntryType::kConfChangeV2:
      return Fail(Exit::kDataUnusable, "log entry " + std::to_string(entry.index.value) +
                                           " is a joint configuration change, which this server "
                                           "does not support");
  }
}

void Driver::ApplyChange(const raft::Entry& entry) {
  CHECK(writes_.IsCommitDurable(entry.index));
  Result<raft::ConfChange> change = wire::DecodeConfChange(entry.data.view());
  if (!change.ok()) {
    return Fail(Annotate(change.error(), "log entry " + std::to_string(entry.index.value)));
  }
  const std::uint64_t id = change->id;
  const bool voted = core_.config().IsVoter(self_);
  QUORATE_CRASH_SITE("node.before_change");
  ChangeOutcome outcome = state_machine_.ApplyConfChange(entry, std::move(*change));
  Result<raft::ConfState> state = core_.ApplyConfChange(outcome.change);
  if (!state.ok()) {
    log::Warn("raft: configuration change ignored", {{"reason", state.error().message}});
    state = core_.ApplyConfChange(raft::ConfChange{});
  }
  state_machine_.SetConfState(*state);
  gate_.ForgetDistance();
  batch_policy_.ForgetDistance();
  // If there were two voters, the remaining one may not know yet that the removal is committed, and
  // then it needs this member's vote. So this member does not stop by itself. Once the other one
  // knows, it refuses this member's connections, which ends this process.
  const bool needed = voted && state->voters.size() == 1;
  marks_.NoteConfState(entry.index, std::move(*state));
  applying_.NoteChange(id, std::move(outcome.status));
  peers_changed_ = true;
  if (outcome.removed_self && !needed) departure_.NoteRemoved(now_);
}

// ---- snapshots in ----

void Driver::InstallIfDurable() {
  const raft::Snapshot* snapshot = snapshots_.BeginInstalling(writes_);
  if (snapshot == nullptr) return;
  QUORATE_CRASH_SITE("node.before_install");
  const LogIndex index = snapshot->metadata.index;
  CHECK(core_.applied() < index && index <= core_.committed());
  CHECK(applying_.done());
  log::Info("applying snapshot", {{"local-member-id", ToHex(self_.value)}, {"index", index}});
  state_machine_.Install(*snapshot, [this, index](Status status) {
    Post([this, index, status = std::move(status)] { Installed(status, index); });
  });
}

void Driver::Installed(const Status& status, LogIndex index) {
  if (!status.ok()) return Fail(Annotate(status.error(), "install snapshot"));
  log::Info("applied snapshot", {{"local-member-id", ToHex(self_.value)}, {"index", index}});
  QUORATE_CRASH_SITE("node.after_install");
  core_.Applied(index);
  proposer_.FailDeferred(errors::TimedOut());  // the new state does not know of them
  std::optional<raft::SnapshotMetadata> installed = snapshots_.EndInstalling(index);
  if (!installed) return InstallIfDurable();  // a newer snapshot arrived meanwhile
  marks_.NoteInstalled(index, std::move(installed->conf_state));
  work_due_ = true;
  peers_changed_ = true;
  // The state is in place, so the log before the mark may go.
  LogWrite release;
  release.release = index;
  log_writer_->Submit(std::move(release));
}

// ---- snapshots out ----

void Driver::SendSnapshot(MemberId to) {
  if (core_.role() != raft::Role::kLeader) return;
  const LogIndex applied = core_.applied();
  const std::optional<Term> term = core_.TermAt(applied);
  if (!snapshots_.MaySend() || !term || QUORATE_SITE("node.snapshot_refused")) {
    return core_.ReportSnapshot(to, false);
  }
  Result<std::shared_ptr<SnapshotSource>> source = state_machine_.OpenSnapshot();
  if (!source.ok()) {
    log::Warn("cannot open a snapshot to send",
              {{"to", ToHex(to.value)}, {"error", source.error().message}});
    return core_.ReportSnapshot(to, false);
  }
  raft::Snapshot snapshot;
  snapshot.metadata = {core_.config().ToConfState(), applied, *term};
  snapshot.data = raft::Payload((*source)->data());
  log::Info("sending database snapshot", {{"to", ToHex(to.value)}, {"index", applied}});
  snapshots_.BeginSending();
  network_.SendSnapshot(core_.MakeSnapshotMessage(to, std::move(snapshot)), std::move(*source),
                        [this, to](bool delivered) {
                          Post([this, to, delivered] {
                            snapshots_.EndSending();
                            core_.ReportSnapshot(to, delivered);
                          });
                        });
}

// ---- marks ----

void Driver::MaybeMark() {
  if (snapshots_.receiving()) return;
  if (!Mark()) return DropEntries(options_.catch_up_entries);
  DropEntries(QUORATE_SITE("node.spare_nobody") ? 0 : options_.catch_up_entries);
  log::Info("compacted Raft logs",
            {{"local-member-id", ToHex(self_.value)}, {"compact-index", core_.first_index() - 1}});
}

// When a mark is due (marks.h), this asks the state machine for a flush. When the flush is done, it
// marks in the wal the index up to which the state machine needs no log, releases the log before
// that, and returns true.
bool Driver::Mark() {
  const LogIndex due = marks_.Due(QUORATE_SITE("node.mark_often"), state_machine_.ShortOfSpace());
  if (core_.applied() < due) return false;
  const LogIndex flushed = std::min(state_machine_.FlushedIndex(), core_.applied());
  const std::optional<Term> term = core_.TermAt(flushed);
  if (flushed < due || !term) {
    if (!marks_.BeginFlush(core_.applied())) return false;
    if (Status started = state_machine_.StartFlush(); !started.ok()) Fail(started.error());
    return false;
  }
  const raft::ConfState* state = marks_.ConfStateAt(flushed);
  if (state == nullptr) return false;
  LogWrite write;
  CHECK(flushed <= core_.durable());
  write.mark = wal::SnapshotMark{flushed, *term, *state};
  write.hard_state = writes_.TakeHardState();
  write.release = flushed;
  QUORATE_CRASH_SITE("node.before_mark");
  log_writer_->Submit(std::move(write));
  marks_.NoteMark(flushed);
  return true;
}

void Driver::DropEntries(std::uint64_t catch_up_entries) {
  const LogIndex dropped = core_.first_index() - 1;
  LogRetention::Facts facts{.dropped = dropped,
                            .mark = marks_.last(),
                            .applied = core_.applied(),
                            .catch_up_entries = catch_up_entries,
                            .log_bytes_max = options_.log_bytes_max,
                            .database_bytes = state_machine_.DatabaseBytes(),
                            .members = core_.Members(),
                            .index_before = [this, dropped](std::uint64_t bytes) {
                              return core_.log_bytes() <= bytes ? dropped
                                                                : core_.IndexBefore(bytes);
                            }};
  std::erase_if(facts.members,
                [this](const raft::MemberProgress& member) { return member.id == self_; });
  LogIndex upto = snapshots_.retention().DropTo(facts);
  if (upto == LogIndex{} && state_machine_.NewMembersNeedSnapshot()) {
    upto = std::min(LogIndex{1}, core_.applied());
  }
  core_.CompactLog(std::min(upto, marks_.flushing().value_or(upto)));
}

}  // namespace quorate::server::node
