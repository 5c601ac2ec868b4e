// Member: one machine with its disk and clock, and the process that runs or does not run on it.
//
// The process is the shipped rooms put together as app does it: log and store replayed, machine,
// driver. Its turns and the turns of its log writer are events of the world. A crash inside a turn
// cuts it off at once (disk, network, clients) and takes it down when the turn returns.
//
// Ownership: borrows the Cluster, which owns it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "server/guard/hello.h"
#include "server/guard/incarnation_log.h"
#include "server/membership/member.h"
#include "server/membership/reconfig_check.h"
#include "server/node/driver.h"
#include "server/reads/range_read.h"
#include "server/statemachine/machine.h"
#include "server/statemachine/replay.h"
#include "server/storage/memory_backend.h"
#include "server/wal/writer.h"
#include "tests/sim/cluster/checked_machine.h"
#include "tests/sim/cluster/checks.h"
#include "tests/sim/cluster/member_clock.h"
#include "tests/sim/cluster/member_renewals.h"
#include "tests/sim/cluster/stream_readers.h"
#include "tests/sim/disk.h"
#include "tests/sim/prng.h"

namespace quorate::sim::cluster {

class Cluster;

inline constexpr const char* kDirectory = "/m";
inline constexpr const char* kLog = "/m/wal";
inline constexpr const char* kSnapshots = "/m/snap";
inline constexpr const char* kRecollection = "/m/recollection.json";
Result<std::string> ReadAll(server::node::SnapshotSource& source, bool files = false);

enum class End { kPowerLoss, kProcess };

// Terms of the log up to what is durable; first 0: nothing is claimed.
struct DurableTerms {
  LogIndex first;
  std::vector<Term> terms;
};

// Settings: what the flags of its server decide. By default they are the plan's.
struct Settings {
  server::node::Options node;
  server::statemachine::MachineOptions machine;  // the identity is filled in at each start
};
Settings SettingsOf(const Plan& plan);

// Directory: all that a member has on disk at one moment, and what that obliges it to.
struct Directory {
  Disk::Image disk;
  server::storage::MemoryStorage storage;
  Promises promises;
  DurableTerms log;
  bool wrecked = false;  // what it has of its log is anybody's guess
};

class Member final : public server::statemachine::MachineServices,
                     public server::mvcc::ReaderPool,
                     public server::node::Network,
                     public server::apply::Waiters {
 public:
  // founders: of a new cluster; empty for one that joins.
  Member(Cluster& cluster, server::membership::Member self,
         std::vector<server::membership::Member> founders, std::set<MemberId> known);
  ~Member() override;

  MemberId id() const { return self_.id; }
  const server::membership::Member& self() const { return self_; }
  bool up() const { return driver_ != nullptr && !dying_; }
  bool retired() const { return retired_; }    // removed, or its data is given up
  bool unusable() const { return unusable_; }  // it refuses to start from its data
  // Its data is lost by a fault of the plan, or, though nobody flipped it, by a single bit.
  bool lost_by_fault() const {
    return unusable_ && (suspect_ || why_.find("one bit of a record") != std::string::npos);
  }
  // Its machine lost power, and its process has not been started since.
  bool powered_off() const { return powered_off_; }
  bool paused() const { return paused_; }
  std::uint64_t life() const { return life_; }
  Time started() const { return started_; }
  const std::string& why() const { return why_; }
  // Of the last life; nothing: it was killed, or could not start.
  std::optional<server::node::Exit> exit_seen() const { return exit_seen_; }

  server::node::Driver& driver() { return *driver_; }
  server::statemachine::Machine& machine() { return *machine_; }
  server::reads::Member reading() {
    return {&*read_queue_, &machine_->applier().reads(), driver_.get(), &memory_};
  }
  MemberRenewals& renewals() { return *renewals_; }
  StreamReaders& stream_readers() { return *stream_readers_; }
  sim::Disk& disk() { return disk_; }
  MemberClock& clock() { return clock_; }
  server::auth::Tokens& login_tokens() { return login_tokens_; }
  server::membership::Liveness liveness() const;  // as it sees the others
  bool leads() const { return up() && driver_->core().role() == server::raft::Role::kLeader; }
  bool HasDurably(LogIndex index, Term term) const;
  Time& disk_latency() { return disk_latency_; }
  void EndStall();                  // what its disk was still busy with is done
  void SetDrift(std::int64_t ppm);  // of its clock

  // Process.
  void Boot();
  // With other flags, from its next start on.
  void Configure(const Settings& settings) { settings_ = settings; }
  // Somebody else starts it again, whatever ended it: BootAgain does nothing.
  void LeaveStartsToOthers() { starts_itself_ = false; }
  void BootAgain() {
    if (starts_itself_) Boot();
  }
  // Inside one of its turns too. restart: after so long; nothing: somebody else starts it.
  void Crash(End end, std::optional<Time> restart);
  void CrashAtIo(std::uint64_t changes, Time restart);
  void Spare();  // a crash that has not come yet does not come any more
  void Pause(bool paused);
  void Retire();
  void NoticeDisk();  // somebody used the disk from outside a turn
  // Runs a task after a while unless the process has ended by then.
  void Later(Time delay, std::function<void()> task);
  // As a crash of its machine would leave it now.
  std::shared_ptr<const Directory> CopyDirectory() const;
  // Starts from a copy that was made earlier. heard: whether the others hear its questions then, or
  // are real etcds, which do not know them. REQUIRES: it is off.
  void BootFrom(const Directory& directory, bool heard);
  // Its disk is this copy from now on. REQUIRES: it is off.
  void PutBack(const Directory& directory);
  // Its data is not what it left; it may be found to have gone back in time.
  void Suspect() { suspect_ = true; }
  bool suspect() const { return suspect_; }
  // Whether it is of a version that knows what only our members say to each other, from its next
  // start on.
  void SpeakOurWords(bool ours) { ours_next_ = ours; }
  bool speaks_our_words() const { return ours_; }
  // It is stopped and started with what is not its own, which it must refuse; after `lasts` it is
  // started with its own directory again.
  void TryDirectoryOf(const Member& other, Time lasts);
  void TryDirectoryOfAnotherCluster(bool told, Time lasts);
  // A second process on its directory must not get anywhere.
  void TrySecondInstance();
  // Its data is gone for good; whoever administers the cluster must replace it.
  void Lose();

  // From the network.
  void Deliver(MemberId from, std::vector<server::raft::Message> messages);
  void Unreachable(MemberId other);
  bool TakesStranger(MemberId caller);
  void HearCallers();
  bool TellsRemoved() const;
  void HearRemoved();
  void DialOthers();
  std::uint64_t Hold(std::shared_ptr<server::node::SnapshotSource> source);
  std::shared_ptr<server::node::SnapshotSource> Release(std::uint64_t token);

  // Whether it leads and keeps a lease for longer than its TTL and `late` since the last renewal.
  bool KeepsLeaseFor(std::chrono::nanoseconds late) const;
  // Called after each turn, to hand on what was kept until its end.
  std::function<void(Member&)> after_turn;

  // MachineServices.
  std::shared_ptr<server::node::SnapshotSource> MakeSnapshot(
      server::statemachine::Outgoing state) override;
  void ReadSnapshot(const server::raft::SnapshotMetadata& snapshot,
                    server::storage::Backend& backend,
                    std::function<void(Result<server::statemachine::Incoming>)> done) override;
  void ForgetSnapshot(const server::raft::SnapshotMetadata& snapshot,
                      std::shared_ptr<void> former) override;
  void RevokeLease(LeaseId lease) override;
  void CheckpointLeases(const std::vector<server::lease::LeaseCheckpoint>& checkpoints) override;
  void After(std::chrono::nanoseconds delay, std::function<void()> task) override;
  // mvcc::ReaderPool.
  void Submit(Flow flow, std::weak_ptr<server::mvcc::Job> job, std::size_t units) override;
  // node::Network.
  void Send(std::vector<server::raft::Message>& messages) override;
  void SendSnapshot(server::raft::Message message,
                    std::shared_ptr<server::node::SnapshotSource> source,
                    std::function<void(bool)> done) override;
  void UpdatePeers(const server::node::PeerUrls& peers) override;
  std::optional<io::Clock::Instant> ConnectedSince(MemberId member) const override;
  // apply::Waiters.
  bool Waits(std::uint64_t id) const override;

 private:
  Status Start();
  void TryForeign(const Directory& foreign, Time lasts);
  Status CheckOwner(const server::statemachine::Replayed& replayed);
  Status Greet();
  DurableTerms DurableLog() const;
  LogIndex AcknowledgedBy(MemberId other) const;
  void Remember(std::uint64_t ticks);
  void Hook();
  void Schedule(Time delay);
  void Turn();
  void AfterTurn();
  void RunLog();
  void TearDown();
  void Promise(const server::raft::Message& message);
  bool Knows(MemberId other) const;
  void Publish();
  void NoteEntry(const server::raft::Entry& entry);

  Cluster& cluster_;
  const server::membership::Member self_;
  const std::vector<server::membership::Member> founders_;
  const std::set<MemberId> known_;
  Settings settings_;
  bool starts_itself_ = true;
  sim::Disk disk_;
  sim::Prng random_;
  MemberClock clock_;
  std::shared_ptr<server::storage::MemoryStorage> storage_ =
      std::make_shared<server::storage::MemoryStorage>();

  server::auth::Tokens login_tokens_{clock_, random_};
  std::unique_ptr<server::statemachine::Machine> machine_;
  std::unique_ptr<CheckedMachine> checked_;
  std::unique_ptr<server::node::Driver> driver_;
  server::budget::ClientMemory memory_;
  std::optional<server::reads::ReadQueue> read_queue_;
  std::optional<MemberRenewals> renewals_;
  std::optional<StreamReaders> stream_readers_;
  std::unique_ptr<server::guard::IncarnationLog> incarnation_log_;
  std::set<MemberId> peers_;
  std::set<MemberId> strangers_;  // introduced themselves before the log did
  std::map<std::uint64_t, std::shared_ptr<server::node::SnapshotSource>> held_;
  std::map<LeaseId, io::Clock::Instant> lease_floor_;  // its grant, or the start of this leadership
  std::uint64_t tokens_ = 0;

  std::uint64_t life_ = 0;
  Time started_{0};
  Time turn_at_ = kNever;
  Time busy_until_{0};  // with its last turn, on a slow processor
  bool log_due_ = false;
  bool running_ = false;  // inside a turn
  bool paused_ = false;
  bool powered_off_ = false;
  bool retired_ = false;
  bool unusable_ = false;
  bool suspect_ = false;
  bool heard_ = true;
  bool ours_ = true;
  bool ours_next_ = true;
  bool wrecked_ = false;
  bool foreign_ = false;       // the directory is somebody else's
  bool told_cluster_ = false;  // it was told which cluster to expect
  std::unique_ptr<io::File> lock_;
  bool dying_ = false;
  End dying_by_ = End::kPowerLoss;
  std::optional<Time> restart_;
  std::optional<server::node::Exit> exit_;
  std::optional<server::node::Exit> exit_seen_;  // of the last life
  std::string why_;
  std::uint64_t io_stop_ = 0;  // 0: none
  Time io_restart_{0};
  Time disk_latency_{0};
  int failed_boots_ = 0;

  Promises promises_;
  DurableTerms log_at_end_;  // of its last life
  Revision revision_seen_;

  static constexpr Time kNever = Time::max();
};

}  // namespace quorate::sim::cluster
