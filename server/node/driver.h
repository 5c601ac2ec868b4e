// Driver: the Node, as an object that does one bounded turn at a time.
//
//   1. Take everything that arrived, and let the Core decide.
//   2. Hand entries to the log writer and messages to the network, both at once: the Core itself
//      keeps back the messages that must wait for a write.
//   3. Apply committed entries for at most apply_time_max, with one Commit for all of them.
//   4. Answer clients, run reads, and do a portion of background work.
//
// The driver carries out decisions and makes few itself: the Core decides what is written, sent and
// applied, and smaller objects, each with a header and tests of its own, decide the rest. The
// members at the end of the class show them all. The app gives the driver its threads; a simulator
// calls Turn itself. Both see the same object.
//
// Ownership: owns the Core and the LogWriter; borrows the state machine, the network and the doors,
// which must outlive it.
// Thread: the Node interface, Deliver and the Report functions from any; Turn and its callbacks on
// one (the loop).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "foundation/io/clock.h"
#include "foundation/io/random.h"
#include "server/node/apply_queue.h"
#include "server/node/batch_policy.h"
#include "server/node/departure.h"
#include "server/node/first_election.h"
#include "server/node/inbox.h"
#include "server/node/log_writer.h"
#include "server/node/lost_proposals.h"
#include "server/node/marks.h"
#include "server/node/network.h"
#include "server/node/node.h"
#include "server/node/observer.h"
#include "server/node/proposer.h"
#include "server/node/published_status.h"
#include "server/node/read_gate.h"
#include "server/node/request_ids.h"
#include "server/node/snapshots.h"
#include "server/node/state_machine.h"
#include "server/node/writes.h"
#include "server/raft/core.h"

namespace quorate::server::node {

struct Options {
  std::chrono::milliseconds heartbeat_interval{100};  // --heartbeat-interval; one tick
  // --election-timeout; at least 5 heartbeat intervals.
  std::chrono::milliseconds election_timeout{1000};
  bool pre_vote = true;              // --pre-vote
  bool first_election_early = true;  // --initial-election-tick-advance
  // How long the founder of a cluster of one waits before it first leads. If other members contact
  // it meanwhile, the cluster exists already, and this data directory has lost its data.
  std::chrono::milliseconds founder_listens{0};
  std::size_t request_bytes_max = 1572864;  // --max-request-bytes
  std::uint64_t snapshot_count = 10000;     // --snapshot-count: entries between marks in the wal
  // --snapshot-catchup-entries: entries kept in memory for slow followers.
  std::uint64_t catch_up_entries = 5000;
  // Of the entries between two marks, however few. It also bounds those in memory (LogRetention).
  std::uint64_t log_bytes_max = 256ULL << 20U;
  std::uint64_t apply_gap_max = 5000;  // committed, not applied; beyond, proposals are refused
  std::chrono::microseconds apply_time_max{2000};  // of one turn
  // A request times out after this plus two election timeouts.
  std::chrono::milliseconds request_time{5000};
  std::uint64_t uncommitted_bytes_max = 256ULL << 20U;  // of a leader; more is refused
  std::size_t snapshots_max = 16;                       // sent at the same time
  ProposerLimits proposer;
  InboxLimits inbox;

  std::chrono::nanoseconds request_timeout() const { return request_time + 2 * election_timeout; }
};
Status Validate(const Options& options);

class Driver final : public Node {
 public:
  struct Parts {
    MemberId self;
    raft::Start start;
    wal::SnapshotMark mark;  // the last one in the wal
    LogWriter::Parts log;
    StateMachine* state_machine = nullptr;
    Network* network = nullptr;
    const io::Clock* clock = nullptr;
    io::Random* random = nullptr;
    Observer* observer = nullptr;  // may be null
    // Called once, on the loop, when the process must end, with the reason. After that Turn does
    // nothing.
    std::function<void(Exit, std::string)> on_exit;
  };

  // Errors: kDataLoss when log, hard state and state machine contradict each other.
  static Result<std::unique_ptr<Driver>> Open(Parts parts, const Options& options);
  ~Driver() override;

  // Node.
  void Propose(std::uint64_t id, std::string request, Answer done) override;
  void ProposeLeading(std::uint64_t id, std::string request, Answer done) override;
  void ProposeConfChange(raft::ConfChange change, Done done) override;
  void Read(Consistency consistency, Done read) override;
  void TransferLeadership(MemberId target, Done done) override;
  void Post(std::function<void()> function) override;
  std::uint64_t NextRequestId() override { return ids_.Next(); }
  RaftStatus status() const override { return status_.status(); }
  MemberId leader() const override { return status_.leader(); }
  bool is_leaderless() const override { return status_.is_leaderless(); }
  Term term() const override { return status_.term(); }
  bool is_learner() const override { return status_.is_learner(); }

  // Any thread, also while the loop is blocked.
  fitness::Vitals vitals(io::Clock::Instant now) const;

  // From the network. Takes the messages; returns how many had to be dropped.
  std::size_t Deliver(std::vector<raft::Message>& messages) { return inbox_.Add(messages); }
  void ReportUnreachable(MemberId member);
  // The member's process has ended, as far as the network can tell.
  void ReportGone(MemberId member);

  // The loop. Does one turn, waiting for something to do at most for `patience` and never past the
  // next tick. False: stopped, or the process must end.
  bool Turn(std::chrono::nanoseconds patience);
  // Whether a turn would do something now.
  bool Busy() const;
  // When a turn is due although nothing arrives: at the next tick, or when a commit index has
  // waited long enough for an append (batch_policy.h).
  io::Clock::Instant next_due() const;
  std::chrono::nanoseconds time_to_due() const { return next_due() - clock_.Now(); }
  Inbox& inbox() { return inbox_; }
  LogWriter& log_writer() { return *log_writer_; }

  // Bytes of the entries in memory. Loop only.
  std::uint64_t log_bytes() const { return core_.log_bytes(); }

  // For tests and models. Loop only.
  const raft::Core& core() const { return core_; }

  // Whether a client of this member waits for the answer to this request. Loop only.
  bool Waits(std::uint64_t request_id) const { return proposer_.Waits(request_id); }

  // Campaigns without waiting for the election timeout. Any thread; for a cluster of one, and
  // tests.
  void Campaign();
  // Hands leadership over if this member leads, to the voter that has been connected the longest,
  // and passes the followers' last proposals on to it. Then answers all clients that still wait,
  // and stops. `done` is called on the loop.
  void Stop(std::function<void()> done);

 private:
  using Instant = io::Clock::Instant;

  Driver(Parts parts, const Options& options);

  // driver.cc: the inbox and the turn.
  void Enter(Proposal proposal);
  void TakeArrivals();
  void StepMessages();
  bool Gathering() const;
  bool HoldsForwarded() const;
  void Pace();
  void ExpectWritten();
  void RunReads();
  void Drive();
  void Act(raft::Effects effects);
  void NoteRole();
  void Tick();
  void MaybeCampaignEarly();
  void LeaveLeadToQuickerDisk();
  void AskForRound();
  void FinishTurn();
  void Publish();
  // etcd's text for a timeout: a leader failed meanwhile, a connection was lost, or neither.
  Error WhyTimedOut(Instant started) const;
  bool ConnectedToQuorumSince(Instant started) const;
  void ContinueStop();
  void AnswerEverybody();
  void Fail(Exit exit, std::string text);
  void FailWentBack(LogIndex acknowledged);
  void Fail(const Error& error);
  std::chrono::nanoseconds Patience(std::chrono::nanoseconds patience) const;

  // driver_apply.cc: entries, snapshots, marks.
  void ApplySome();
  void ApplyOne(const raft::Entry& entry);
  void ApplyChange(const raft::Entry& entry);
  bool MayApply(const raft::Entry& entry);
  void AnswerLost(Term applied);
  void AskWhatArrived();
  void AnswerMissing();
  void Write(raft::Effects& effects);
  bool IsLone(const LogWrite& write) const;
  void SubmitHardState();
  void InstallIfDurable();
  void Installed(const Status& status, LogIndex index);
  void SendSnapshot(MemberId to);
  void MaybeMark();
  bool Mark();
  void DropEntries(std::uint64_t catch_up_entries);

  const Options options_;
  const MemberId self_;
  StateMachine& state_machine_;
  Network& network_;
  const io::Clock& clock_;
  Observer* const observer_;
  std::function<void(Exit, std::string)> on_exit_;

  // Used by other threads, too.
  Inbox inbox_;
  std::unique_ptr<LogWriter> log_writer_;
  RequestIds ids_;
  PublishedStatus status_;

  // What this member's raft decides, and what waits for its decisions.
  raft::Core core_;
  Proposer proposer_;
  LostProposals lost_;
  ReadGate gate_;
  Writes writes_;
  ApplyQueue applying_;
  Snapshots snapshots_;

  // When something is due that raft does not decide.
  FirstElection first_election_;
  BatchPolicy batch_policy_;
  Marks marks_;
  Departure departure_;

  // The turn.
  Arrivals arrivals_;
  Instant now_;
  Instant next_tick_;
  bool leads_ = false;         // as the state machine was told
  bool work_due_ = true;       // the state machine has background work
  bool peers_changed_ = true;  // the network does not know it yet
  bool failed_ = false;
  bool stopped_ = false;
};

}  // namespace quorate::server::node
