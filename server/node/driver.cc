#include "server/node/driver.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/log.h"
#include "foundation/base/site.h"
#include "foundation/base/wake_batch.h"
#include "server/raft/quorum.h"
#include "server/wire/raftpb.h"

namespace quorate::server::node {
namespace {

// One turn takes at most so many Effects from the core, so that it soon looks at its inbox again.
constexpr int kPassesMax = 4;

// With more requests than this under way, the loop leaves all sending to the network threads.
constexpr std::size_t kWaitingWhenIdleMax = 2;

// Proposals wait for the end of a write at most so long: the disk may hang, and the other members
// can write without it.
constexpr auto kWriteAwaitedMax = std::chrono::milliseconds(100);

std::uint32_t ElectionTicks(const Options& options) {
  return static_cast<std::uint32_t>(options.election_timeout / options.heartbeat_interval);
}

raft::Options MakeCoreOptions(const Options& options, MemberId self, io::Random* random) {
  raft::Options core;
  core.id = self;
  core.heartbeat_ticks = 1;
  core.election_ticks = ElectionTicks(options);
  core.pre_vote = options.pre_vote;
  core.check_quorum = true;
  core.uncommitted_bytes_max = options.uncommitted_bytes_max;
  core.inflight.bytes_max = options.log_bytes_max;  // a follower whose disk stalls holds them all
  core.random = [random] { return random->Next(); };
  core.read_change = [](std::string_view bytes) -> std::optional<raft::ConfChange> {
    Result<raft::ConfChange> change = wire::DecodeConfChange(bytes);
    if (!change.ok()) return std::nullopt;
    return std::move(*change);
  };
  return core;
}

void LogNote(const raft::Note& note, MemberId self) {
  const std::string text = "raft: " + note.text;
  switch (note.level) {
    case raft::Note::Level::kDebug:
      return log::Debug(text, {{"local-member-id", ToHex(self.value)}});
    case raft::Note::Level::kInfo:
      return log::Info(text, {{"local-member-id", ToHex(self.value)}});
    case raft::Note::Level::kWarn:
      return log::Warn(text, {{"local-member-id", ToHex(self.value)}});
  }
}

std::string DescribeDivergedLog(LogIndex index) {
  return "the leader's log contradicts this member's log at index " + std::to_string(index.value) +
         ": the cluster went on from older copies of its data, so this directory may have writes "
         "that the others lack; keep a copy, then remove this member and add it again with an "
         "empty data directory";
}

}  // namespace

Status Validate(const Options& options) {
  if (options.heartbeat_interval.count() <= 0) {
    return Error{Code::kInvalidArgument, "heartbeat interval must be positive"};
  }
  if (options.election_timeout < 5 * options.heartbeat_interval) {
    return Error{Code::kInvalidArgument,
                 "election timeout must be at least five heartbeat intervals"};
  }
  if (options.snapshot_count == 0) {
    return Error{Code::kInvalidArgument, "snapshot count must be positive"};
  }
  return {};
}

Result<std::unique_ptr<Driver>> Driver::Open(Parts parts, const Options& options) {
  TRY(Validate(options));
  TRY(raft::Core::Validate(MakeCoreOptions(options, parts.self, parts.random), parts.start));
  const LogIndex commit = parts.start.hard_state.commit;
  const bool founds = parts.start.applied == LogIndex{} && parts.start.hard_state.term <= Term{1} &&
                      parts.start.hard_state.vote == MemberId{};
  std::unique_ptr<Driver> driver(new Driver(std::move(parts), options));
  driver->writes_.NoteCommit(commit);
  if (founds) driver->first_election_.ListenUntil(driver->now_ + options.founder_listens);
  return driver;
}

Driver::Driver(Parts parts, const Options& options)
    : options_(options),
      self_(parts.self),
      state_machine_(*parts.state_machine),
      network_(*parts.network),
      clock_(*parts.clock),
      observer_(parts.observer),
      on_exit_(std::move(parts.on_exit)),
      inbox_(options.inbox),
      ids_(parts.self, parts.random->Next()),
      core_(MakeCoreOptions(options, parts.self, parts.random), std::move(parts.start)),
      proposer_(options.request_timeout(), options.proposer),
      lost_(options.election_timeout),
      gate_({.timeout = options.request_timeout()}),
      applying_(core_.committed()),
      snapshots_(options.snapshots_max),
      first_election_(parts.self, options.first_election_early),
      marks_({.entries = options.snapshot_count, .log_bytes_max = options.log_bytes_max},
             parts.mark.index, core_.applied(), core_.config().ToConfState()),
      departure_({.transfer_timeout = options.request_timeout(),
                  .stay_max = 2 * options.election_timeout,
                  .relay_time = options.heartbeat_interval}),
      now_(clock_.Now()),
      next_tick_(now_ + options.heartbeat_interval) {
  parts.log.clock = parts.clock;
  parts.log.observer = parts.observer;
  log_writer_ = std::make_unique<LogWriter>(
      std::move(parts.log),
      [this](std::uint64_t number, LogIndex commit) {
        inbox_.AddWritten(number, commit, clock_.Now());
      },
      [this](Error error) { inbox_.AddWalFailure(std::move(error)); });
  Publish();
}

Driver::~Driver() = default;

// ---- any thread ----

void Driver::Propose(std::uint64_t id, std::string request, Answer done) {
  if (request.size() > options_.request_bytes_max) return done(errors::RequestTooLarge());
  if (status_.unapplied() > options_.apply_gap_max) return done(errors::TooManyRequests());
  Enter({id, raft::EntryType::kNormal, raft::Payload(std::move(request)), std::move(done)});
}

void Driver::ProposeLeading(std::uint64_t id, std::string request, Answer done) {
  Enter({id, raft::EntryType::kNormal, raft::Payload(std::move(request)), std::move(done), true});
}

void Driver::ProposeConfChange(raft::ConfChange change, Done done) {
  if (change.id == 0) change.id = NextRequestId();
  Enter({change.id, raft::EntryType::kConfChange, raft::Payload(wire::EncodeConfChange(change)),
         [done = std::move(done)](const Result<std::string>& answer) {
           done(answer.ok() ? Status() : Status(answer.error()));
         }});
}

void Driver::Enter(Proposal proposal) {
  if (inbox_.Add(std::move(proposal))) return;
  proposal.done(inbox_.closed() ? errors::Stopped() : errors::TooManyRequests());
}

void Driver::Read(Consistency consistency, Done read) {
  ReadCall call{consistency, std::move(read)};
  if (inbox_.Add(std::move(call))) return;
  call.run(inbox_.closed() ? errors::Stopped() : errors::TooManyRequests());
}

void Driver::TransferLeadership(MemberId target, Done done) {
  Post([this, target, done = std::move(done)]() mutable {
    if (core_.role() != raft::Role::kLeader) return done(errors::NotLeader());
    if (!core_.config().IsVoter(target)) return done(errors::BadTransferee());
    if (target == self_) return done({});
    departure_.EndTransfer(errors::TransferTookTooLong());  // an earlier transfer ends
    departure_.BeginTransfer(target, std::move(done), now_);
    core_.TransferLeader(target);
  });
}

void Driver::Post(std::function<void()> function) {
  inbox_.Add(std::move(function));
}

void Driver::ReportUnreachable(MemberId member) {
  Post([this, member] {
    core_.ReportUnreachable(member);
    if (core_.leader() == member) lost_.NoteDisconnected(proposer_.forwarded());
  });
}

void Driver::ReportGone(MemberId member) {
  Post([this, member] {
    if (core_.leader() == member) lost_.NoteLeaderEnded(core_.term(), proposer_.forwarded());
    core_.ReportGone(member);
  });
}

void Driver::Campaign() {
  Post([this] { core_.Campaign(); });
}

fitness::Vitals Driver::vitals(Instant now) const {
  fitness::Vitals vitals = status_.vitals(now);
  if (log_writer_->idle()) vitals.write_running = {};  // a blocked loop has not seen the write end
  return vitals;
}

// ---- the turn ----

bool Driver::Turn(std::chrono::nanoseconds patience) {
  if (failed_ || stopped_) return false;
  inbox_.Take(arrivals_, Patience(patience));
  const WakeBatch wakes;  // the answers of one turn wake each event loop once
  now_ = clock_.Now();
  TakeArrivals();
  if (failed_) return false;
  if (now_ >= next_tick_) Tick();
  if (!applying_.IsReplaying(core_.applied()) &&
      first_election_.CampaignsAlone(now_, core_.config().voters())) {
    core_.Campaign();
  }
  if (!Gathering()) proposer_.Flush(core_);
  Pace();
  AskForRound();
  Drive();
  if (failed_) return false;
  FinishTurn();
  ExpectWritten();
  WakeBatch::SetBusy(proposer_.waiting() + gate_.size() > kWaitingWhenIdleMax || Busy());
  return !failed_ && !stopped_;
}

bool Driver::Busy() const {
  const bool applies =
      !applying_.done() && !writes_.awaits_commit() && !state_machine_.PrepareWaits();
  const bool reads = gate_.HasRunnable(core_.applied()) && !state_machine_.InEntry();
  return core_.HasEffects() || applies || work_due_ || reads || gate_.NeedsRound(clock_.Now()) ||
         clock_.Now() >= next_due();
}

Driver::Instant Driver::next_due() const {
  if (const auto due = batch_policy_.commit_notice_due()) return std::min(next_tick_, *due);
  const Instant listens_until = first_election_.listens_until();
  return now_ < listens_until ? std::min(next_tick_, listens_until) : next_tick_;
}

std::chrono::nanoseconds Driver::Patience(std::chrono::nanoseconds patience) const {
  if (Busy()) return std::chrono::nanoseconds(0);
  return std::clamp(time_to_due(), std::chrono::nanoseconds(0), patience);
}

void Driver::TakeArrivals() {
  if (arrivals_.wal_failed) return Fail(Annotate(*arrivals_.wal_failed, "write-ahead log"));
  for (auto& function : arrivals_.functions) {
    function();
    if (failed_) break;
  }
  // A function may own a client's call, which must not outlive this turn if that is the last one.
  arrivals_.functions.clear();
  if (failed_) return;
  CHECK(arrivals_.commit <= core_.committed());
  writes_.NoteCommit(arrivals_.commit);
  if (arrivals_.written != 0) {
    CHECK(writes_.running() && !writes_.IsWritten(arrivals_.written));
    writes_.NoteWritten(arrivals_.written, now_);
    if (!writes_.running()) batch_policy_.NoteWritten(arrivals_.written_at.value_or(now_));
    core_.Persisted(arrivals_.written);
    InstallIfDurable();
  }
  StepMessages();
  for (Proposal& proposal : arrivals_.proposals) proposer_.Take(std::move(proposal), now_);
  for (ReadCall& read : arrivals_.reads) {
    if (read.consistency == Consistency::kLinearizable) {
      gate_.Add(std::move(read.run), now_);
    } else {
      gate_.AddSerializable(std::move(read.run));
    }
  }
  arrivals_.proposals.clear();
  arrivals_.reads.clear();
  RunReads();
}

// Whether this leader keeps back the next proposals, its own and those of followers
// (batch_policy.h).
bool Driver::Gathering() const {
  if (core_.role() != raft::Role::kLeader || QUORATE_SITE("node.no_gathering")) return false;
  const bool writes = writes_.running() && !writes_.StalledFor(kWriteAwaitedMax, now_);
  return batch_policy_.Gathering(now_, core_.committed(), writes, proposer_.queued_bytes());
}

void Driver::Pace() {
  const bool leads = core_.role() == raft::Role::kLeader;
  batch_policy_.NoteBatch(now_, leads, core_.committed(), core_.last_index());
  const bool awaited = std::any_of(arrivals_.messages.begin(), arrivals_.messages.end(),
                                   [](const raft::Message& message) {
                                     return message.type == raft::MessageType::kProp ||
                                            message.type == raft::MessageType::kReadIndex;
                                   });
  core_.DelayCommitNotice(batch_policy_.DelaysCommitNotice(now_, leads, awaited));
}

// The end of a write wakes the loop only if something waits for it; else the next turn notes it.
void Driver::ExpectWritten() {
  if (!writes_.running() && !writes_.awaits_commit()) return;
  const bool wake = core_.AwaitsWrites() || snapshots_.receiving() || writes_.awaits_commit() ||
                    proposer_.has_gathered() || proposer_.queued_bytes() > 0 ||
                    departure_.stopping();
  inbox_.WakeForWritten(wake);
}

// During a transfer the core would drop the followers' proposals. Afterwards it forwards them.
bool Driver::HoldsForwarded() const {
  return Gathering() || departure_.IsHandingOver(core_, now_);
}

void Driver::StepMessages() {
  for (raft::Message& message : arrivals_.messages) {
    departure_.NoteMessage(message, now_);
    if (message.type == raft::MessageType::kProp && HoldsForwarded()) {
      proposer_.Gather(std::move(message));
    } else {
      core_.Step(std::move(message));
    }
  }
  if (proposer_.has_gathered() && !HoldsForwarded()) proposer_.StepGathered(core_);
}

// Runs the serializable reads. After a restart they wait until everything that was committed before
// is applied, and during the installation of a snapshot there is no state to read.
void Driver::RunReads() {
  const bool replaying = applying_.IsReplaying(core_.applied());
  if (!replaying && !snapshots_.installing()) gate_.RunSerializable();
}

void Driver::AskForRound() {
  if (!gate_.NeedsRound(now_) || QUORATE_SITE("node.read_round_later")) return;
  if (observer_ != nullptr && gate_.IsOverdue(now_)) observer_->ReadIndexRepeated();
  if (!core_.ReadIndex(gate_.Issue(NextRequestId(), now_))) gate_.NotSent();
}

// Applying entries lets the core give out the next ones, so one turn makes several passes. But once
// the entries of a pass take longer than apply_time_max, the other passes only write and send: the
// other members should not wait for this one's state machine.
void Driver::Drive() {
  const int passes = QUORATE_SITE("node.one_pass") ? 1 : kPassesMax;
  for (int pass = 0; pass < passes && core_.HasEffects() && !failed_; ++pass) {
    Act(core_.TakeEffects());
    if (pass == 0 || applying_.done()) ApplySome();
  }
  if (!applying_.done()) ApplySome();
}

void Driver::Act(raft::Effects effects) {
  for (const raft::Note& note : effects.notes) LogNote(note, self_);
  if (effects.lost_index.value != 0) return FailWentBack(effects.lost_index);
  if (effects.diverged_index.value != 0) {
    return Fail(Exit::kDataRolledBack, DescribeDivergedLog(effects.diverged_index));
  }
  Write(effects);
  QUORATE_CRASH_SITE("node.before_send");
  if (!effects.messages.empty()) network_.Send(effects.messages);
  QUORATE_CRASH_SITE("node.after_send");
  if (effects.role_changed) NoteRole();
  for (const raft::ReadState& read : effects.reads) gate_.Confirm(read.index, read.context, now_);
  for (MemberId to : effects.snapshot_requests) SendSnapshot(to);
  if (!effects.committed.empty()) applying_.Begin(std::move(effects.committed));
}

void Driver::NoteRole() {
  QUORATE_CRASH_SITE("node.role_changed");
  const MemberId leader = core_.leader();
  if (observer_ != nullptr && leader.value != 0 && leader != this->leader()) {
    observer_->LeaderChanged();
  }
  if (lost_.NoteLeader(leader, now_, proposer_.forwarded())) {
    log::Info("raft: leader elected", {{"local-member-id", ToHex(self_.value)},
                                       {"leader", ToHex(leader.value)},
                                       {"term", core_.term()}});
    gate_.LeaderChanged();
  }
  // The state machine learns at once that this member no longer leads, but that it leads only when
  // an entry is applied (ApplyOne).
  if (leads_ && core_.role() != raft::Role::kLeader) {
    leads_ = false;
    state_machine_.Lead(false);
  }
  if (departure_.TransferredTo(leader)) departure_.EndTransfer({});
  Publish();
  proposer_.Flush(core_);  // proposals that waited for a leader
}

void Driver::Tick() {
  const std::chrono::nanoseconds late = now_ - next_tick_;
  if (observer_ != nullptr && late > options_.heartbeat_interval &&
      core_.role() == raft::Role::kLeader && core_.config().voters().size() > 1) {
    observer_->HeartbeatLate(late);
  }
  // A loop that was held up ticks only once, since it could not hear the leader in that time.
  next_tick_ = std::max(next_tick_ + options_.heartbeat_interval, now_);
  core_.Tick();
  LeaveLeadToQuickerDisk();
  if (first_election_.early()) MaybeCampaignEarly();
  AskWhatArrived();
  proposer_.Expire(now_, [this](Instant started) { return WhyTimedOut(started); });
  gate_.Expire(now_);
  if (departure_.TransferExpired(now_)) departure_.EndTransfer(errors::TransferTookTooLong());
  state_machine_.Tick();
  SubmitHardState();
  MaybeMark();
  ContinueStop();
  Publish();
  // The removal may be old: --force-new-cluster has taken the member back, and the log is replayed.
  if (departure_.RemovalDue(now_) && !core_.config().IsVoter(self_)) {
    Fail(Exit::kRemoved,
         "this member was removed from the cluster; its data directory cannot be used again");
  }
}

// A leader whose disk hangs still sends heartbeats, so nobody else campaigns. The others commit
// without it, but it applies nothing, and its own clients wait. So after an election timeout it
// hands over. If the others have committed nothing meanwhile, their disks may be no better.
void Driver::LeaveLeadToQuickerDisk() {
  if (core_.role() != raft::Role::kLeader || core_.transferee().value != 0) return;
  if (!writes_.StalledFor(options_.election_timeout, now_)) return;
  if (core_.committed() <= core_.durable()) return;
  std::optional<raft::MemberProgress> next;
  for (const raft::MemberProgress& member : core_.Members()) {
    if (member.id == self_ || member.learner || !network_.ConnectedSince(member.id)) continue;
    if (!next || member.match > next->match) next = member;
  }
  if (!next) return;
  log::Warn("the disk is stalled; transferring leadership",
            {{"local-member-id", ToHex(self_.value)}, {"next-leader", ToHex(next->id.value)}});
  core_.TransferLeader(next->id);
}

// Without pre-votes a campaign would depose a leader that this member has not heard yet. Then only
// most of the election timeout is skipped.
void Driver::MaybeCampaignEarly() {
  const bool connected = ConnectedToQuorumSince(now_);
  if (!first_election_.CampaignsEarly(core_.leader(), core_.config().voters(), connected)) return;
  if (options_.pre_vote) return core_.Campaign();
  for (std::uint32_t tick = 2; tick < ElectionTicks(options_); ++tick) core_.Tick();
}

void Driver::FinishTurn() {
  const Instant until = clock_.Now() + options_.apply_time_max;
  if (!snapshots_.installing() && !state_machine_.InEntry()) {
    gate_.Run(core_.applied(), [&] { return clock_.Now() >= until; });
  }
  AnswerMissing();
  RunReads();
  if (peers_changed_) {
    peers_changed_ = false;
    Publish();  // first: the transport judges unknown callers by it
    network_.UpdatePeers(state_machine_.Peers());
  }
  if (!snapshots_.installing()) {
    std::vector<Outcome> finished;
    Result<bool> more = state_machine_.Work(finished);
    if (!more.ok()) return Fail(more.error());
    work_due_ = *more;
    for (Outcome& outcome : finished) applying_.NoteOutcome(std::move(outcome));
    applying_.AnswerClients(proposer_);
  }
  status_.NoteProgress(core_.committed(), core_.applied());
  status_.NoteTurn(now_, writes_.running_since(), gate_.waiting_since());
  if (observer_ != nullptr) observer_->Proposals(proposer_.waiting(), proposer_.failed());
  ContinueStop();
}

void Driver::Publish() {
  RaftStatus status;
  status.self = self_;
  status.leader = core_.leader();
  status.is_leaderless = core_.leader().value == 0 && !departure_.IsHandingOver(core_, now_);
  status.term = core_.term();
  status.role = core_.role();
  status.committed = core_.committed();
  status.applied = core_.applied();
  status.durable = core_.durable();
  status.durable_term = core_.durable_term();
  status.is_learner = core_.config().IsLearner(self_);
  status.installing_snapshot = snapshots_.installing();
  for (const raft::MemberProgress& member : core_.Members()) {
    status.progress.push_back({member.id, member.match, member.recent_active, member.learner});
  }
  status.leader_report = core_.leader_report();
  status_.Publish(std::move(status));
}

Error Driver::WhyTimedOut(Instant started) const {
  if (lost_.MetLeaderFailure(started)) return errors::TimedOutByLeaderFailure();
  const MemberId leader = core_.leader();
  if (leader == self_) {
    if (!ConnectedToQuorumSince(started)) return errors::TimedOutByLostConnection();
  } else if (leader.value != 0) {
    const auto since = network_.ConnectedSince(leader);
    if (!since || *since > started) return errors::TimedOutByLostConnection();
  }
  return errors::TimedOut();
}

bool Driver::ConnectedToQuorumSince(Instant started) const {
  std::size_t connected = 1;
  for (MemberId voter : core_.config().voters()) {
    if (voter == self_) continue;
    const auto since = network_.ConnectedSince(voter);
    if (since && *since <= started) ++connected;
  }
  return connected >= raft::Majority(core_.config().voters().size());
}

void Driver::Stop(std::function<void()> done) {
  Post([this, done = std::move(done)]() mutable {
    departure_.BeginStop(std::move(done), now_);
    if (core_.role() != raft::Role::kLeader) return;
    std::optional<std::pair<Instant, MemberId>> longest;
    for (const raft::MemberProgress& member : core_.Members()) {
      const auto since = network_.ConnectedSince(member.id);
      if (member.id == self_ || member.learner || !since) continue;
      if (!longest || *since < longest->first) longest.emplace(*since, member.id);
    }
    if (!longest) return;
    core_.TransferLeader(longest->second);
    departure_.NoteNextLeader(longest->second);
  });
}

void Driver::ContinueStop() {
  if (!departure_.stopping()) return;
  // While this member leads, the transfer may still run. After that, the next leader may not be
  // elected yet.
  const bool undecided =
      core_.leader() == self_ ? core_.transferee().value != 0 : core_.leader().value == 0;
  const MemberId next = departure_.next_leader();
  const bool connected = next.value != 0 && network_.ConnectedSince(next).has_value();
  if (departure_.AwaitsNextLeader(now_, undecided, connected)) return;
  const bool is_replaced = connected && !undecided && core_.leader() != self_;
  if (is_replaced && departure_.RelaysProposals(now_)) return;
  SubmitHardState();  // so that the next start knows the last commit index
  stopped_ = true;
  AnswerEverybody();
  departure_.EndStop()();
}

// Closes the inbox first, so that no request comes after the last answer. What this turn has taken
// out of the inbox, and not yet handed on, is answered as well.
void Driver::AnswerEverybody() {
  inbox_.Close();
  Arrivals last;
  inbox_.Take(last, std::chrono::nanoseconds(0));
  for (Arrivals* batch : {&arrivals_, &last}) {
    for (Proposal& proposal : batch->proposals) proposal.done(errors::Stopped());
    for (ReadCall& read : batch->reads) read.run(errors::Stopped());
    batch->proposals.clear();
    batch->reads.clear();
  }
  proposer_.FailAll(errors::Stopped());
  gate_.FailAll(errors::Stopped());
  departure_.EndTransfer(errors::Stopped());
}

void Driver::FailWentBack(LogIndex acknowledged) {
  Fail(Exit::kDataRolledBack,
       "the data directory went back in time: its log ends at index " +
           std::to_string(core_.last_index().value) +
           ", but the leader has its acknowledgement of everything up to " +
           std::to_string(acknowledged.value) +
           "; remove this member and add it again with an empty data directory");
}

void Driver::Fail(const Error& error) {
  // Errors such as EMFILE and EPERM say nothing about the data.
  if (error.code == Code::kInternal || error.code == Code::kPermissionDenied) {
    return Fail(Exit::kStartFailed,
                error.message + "; fix the cause and start this member again: no data was lost");
  }
  if (error.code != Code::kResourceExhausted) return Fail(Exit::kDataUnusable, error.message);
  Fail(Exit::kDiskFull,
       error.message +
           "; free up space on the volume and start this member again: no data was lost");
}

void Driver::Fail(Exit exit, std::string text) {
  if (failed_) return;
  failed_ = true;
  log::Error("this member must stop", {{"local-member-id", ToHex(self_.value)},
                                       {"exit", static_cast<int>(exit)},
                                       {"reason", text}});
  AnswerEverybody();
  if (on_exit_) on_exit_(exit, std::move(text));
}

}  // namespace quorate::server::node
