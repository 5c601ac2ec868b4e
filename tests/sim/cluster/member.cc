#include "tests/sim/cluster/member.h"

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"
#include "proto/membership.pb.h"
#include "proto/rpc.pb.h"
#include "server/apply/request.h"
#include "server/guard/ownership.h"
#include "server/statemachine/incoming.h"
#include "server/wal/segment.h"
#include "tests/sim/cluster/cluster.h"

namespace quorate::sim::cluster {
namespace {

using std::chrono::microseconds;
using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr auto kSupervisorPause = seconds(1);
constexpr auto kPublishPause = milliseconds(500);
constexpr auto kFounderListens = milliseconds(150);  // as app::NodeOptions has it
constexpr auto kRedialPause = milliseconds(100);     // and peer::StreamReader
constexpr int kBootsMax = 3;

}  // namespace

Settings SettingsOf(const Plan& plan) {
  Settings settings;
  settings.node.heartbeat_interval = plan.heartbeat;
  settings.node.election_timeout = plan.election;
  settings.node.pre_vote = plan.pre_vote;
  settings.node.snapshot_count = plan.snapshot_count;
  settings.node.catch_up_entries = plan.catch_up_entries;
  settings.node.founder_listens = kFounderListens;
  settings.machine.lease_ttl_min = 2;
  settings.machine.lease_extension = plan.election;
  settings.machine.lease_checkpoint_interval = plan.lease_checkpoint_interval;
  settings.machine.compaction_rows = plan.compaction_rows;
  settings.machine.compaction_pause = milliseconds(10);
  return settings;
}

Member::Member(Cluster& cluster, server::membership::Member self,
               std::vector<server::membership::Member> founders, std::set<MemberId> known)
    : cluster_(cluster),
      self_(std::move(self)),
      founders_(std::move(founders)),
      known_(std::move(known)),
      settings_(SettingsOf(cluster.plan())),
      disk_(self_.id.value ^ cluster.plan().seed),
      random_(self_.id.value * 31 + cluster.plan().seed),
      clock_(cluster.world()) {
  CHECK(disk_.MakeDirectories(kSnapshots).ok());
}

Member::~Member() {
  held_.clear();
  read_queue_.reset();
  driver_.reset();
  checked_.reset();
  machine_.reset();
}

// ---- starting ----

void Member::Boot() {
  if (driver_ != nullptr || retired_ || unusable_) return;
  ++life_;
  ++cluster_.counts().boots;
  powered_off_ = false;
  started_ = cluster_.world().now();
  busy_until_ = Time(0);
  clock_.BeginTurn();
  running_ = true;
  cluster_.oracle().SetMember(id().value);
  Status started = Start();
  cluster_.oracle().SetMember(0);
  running_ = false;
  if (started.ok() && !dying_) {
    failed_boots_ = 0;
    cluster_.world().Trace("boot", id().value, life_, driver_->core().last_index().value);
    cluster_.network().Restarted(id());
    Schedule(Time(0));
    Publish();
    Remember(1);
    stream_readers_->Run();
    Later(kRedialPause, [this] { HearCallers(); });
    return;
  }
  why_ = started.ok() ? "crashed at its start" : started.error().message;
  cluster_.world().Trace("boot failed", id().value, life_);
  cluster_.world().Say(why_);
  if (!dying_) {
    dying_ = true;
    dying_by_ = End::kProcess;
    restart_ = kSupervisorPause;
    // Trouble of the machine passes; what the data says does not.
    const bool device = why_.find("input/output error") != std::string::npos;
    if (!started.ok() && started.error().code == Code::kDataLoss && !device) ++failed_boots_;
    if (failed_boots_ >= kBootsMax) {
      unusable_ = true;
      restart_.reset();
    }
  }
  TearDown();
}

Status Member::Start() {
  const Plan& plan = cluster_.plan();
  ours_ = ours_next_;
  lock_ = TRY(server::guard::LockDirectory(disk_, kDirectory));
  if (lock_ == nullptr) cluster_.world().Fail("lock: an unused directory is locked");
  incarnation_log_ = TRY(server::guard::IncarnationLog::Open(disk_, kRecollection));
  if (const auto verdict = incarnation_log_->verdict()) {
    exit_ = server::node::Exit::kDataRolledBack;
    return Error{Code::kFailedPrecondition, verdict->message};
  }
  server::wal::WriterOptions log;
  log.segment_bytes = plan.segment_bytes;
  log.fill_step_bytes = 4096;
  log.zero_step_bytes = 2048;
  const bool fresh = !TRY(server::wal::HasLog(disk_, kLog));
  if (fresh) TRY(server::wal::Writer::Create(disk_, kLog, {id(), cluster_.id()}, log));
  auto backend =
      std::make_unique<CheckedBackend>(std::make_unique<server::storage::MemoryBackend>(storage_),
                                       disk_, id(), cluster_.checks(), dying_);
  TRY(server::statemachine::RemovePartial(disk_, kSnapshots));
  server::statemachine::Replayed replayed =
      TRY(server::statemachine::ReplayLog(disk_, kLog, kSnapshots, *backend, log));
  server::statemachine::RemoveReceived(disk_, kSnapshots, LogIndex{UINT64_MAX});
  if (server::statemachine::IsBlank(replayed, *backend) && !founders_.empty()) {
    TRY(server::statemachine::Bootstrap(founders_, replayed));
  }
  replayed.start.applied = backend->position().index;
  if (!wrecked_ && !foreign_) {
    cluster_.checks().Recovered(id(), promises_, replayed.start, replayed.mark.index);
  }

  server::statemachine::MachineOptions options = settings_.machine;
  options.cluster = cluster_.id();
  options.self = id();
  options.reader_pool = this;
  options.wake = [this] { driver_->Post([] {}); };
  machine_ = TRY(server::statemachine::Machine::Open(options, std::move(backend), clock_, *this,
                                                     login_tokens_));
  TRY(CheckOwner(replayed));
  if (server::statemachine::RemovedForGood(*machine_->cluster().roster(), id(), replayed.start)) {
    exit_ = server::node::Exit::kRemoved;
    return Error{Code::kFailedPrecondition, "finds that it was removed"};
  }
  machine_->SetWaiters(this);
  checked_ = std::make_unique<CheckedMachine>(*machine_, id(), cluster_.checks(), 32, dying_);
  Hook();

  server::node::Driver::Parts parts;
  parts.self = id();
  parts.start = std::move(replayed.start);
  parts.mark = replayed.mark;
  parts.log.writer = std::move(replayed.writer);
  parts.log.disk = &disk_;
  parts.log.directory = kLog;
  parts.log.segments_keep = 1;
  parts.state_machine = checked_.get();
  parts.network = this;
  parts.clock = &clock_;
  parts.random = &random_;
  parts.on_exit = [this](server::node::Exit exit, std::string text) {
    exit_ = exit;
    why_ = std::move(text);
  };
  driver_ = TRY(server::node::Driver::Open(std::move(parts), settings_.node));
  read_queue_.emplace(server::reads::ReadQueue::Parts{
      .reader_pool = this,
      .clock = &clock_,
      .post = [this](std::function<void()> task) { driver_->Post(std::move(task)); },
      .after = std::bind_front(&Member::After, this)});
  renewals_.emplace(cluster_, *this);
  stream_readers_.emplace(cluster_, *this, peers_);
  driver_->inbox().OnArrival([this] { Schedule(microseconds(20)); });
  wrecked_ = false;
  return ours_ ? Greet() : Status();
}

void Member::Hook() {
  checked_->on_lead = [this] {
    cluster_.world().Trace("leads", id().value, driver_->core().term().value);
    lease_floor_.clear();
    for (const LeaseId lease : machine_->lessor().List()) lease_floor_[lease] = clock_.Peek();
  };
  checked_->on_entry = [this](const server::raft::Entry& entry) { NoteEntry(entry); };
}

void Member::NoteEntry(const server::raft::Entry& entry) {
  // After a restart, the store may be ahead of the entry.
  if (!dying_ && machine_->applier().position().index == entry.index) {
    cluster_.lease_checks().NoteApplied(*this, entry);
    cluster_.closing_checks().NoteApplied(*this, entry);
  }
  const auto name = server::apply::MessageOf(entry.data.view(),
                                             server::apply::RequestField::kClusterMemberAttrSet);
  membershippb::ClusterMemberAttrSetRequest named;
  if (name && named.ParseFromArray(name->data(), static_cast<int>(name->size()))) {
    cluster_.named().try_emplace(MemberId{named.member_id()}, entry.index);
  }
  const auto grant =
      server::apply::MessageOf(entry.data.view(), server::apply::RequestField::kLeaseGrant);
  etcdserverpb::LeaseGrantRequest request;
  if (!grant || !request.ParseFromArray(grant->data(), static_cast<int>(grant->size()))) return;
  lease_floor_[LeaseId{request.id()}] = clock_.Peek();
}

// The member tells the others its name once it can.
void Member::Publish() {
  Later(kPublishPause, [this] {
    const server::membership::Member* me = machine_->cluster().roster()->Find(id());
    if (me != nullptr && me->started()) return;
    if (me != nullptr && driver_->leader().value != 0) {
      membershippb::ClusterMemberAttrSetRequest request;
      request.set_member_id(id().value);
      request.mutable_member_attributes()->set_name(self_.name);
      for (const std::string& url : self_.client_urls) {
        request.mutable_member_attributes()->add_client_urls(url);
      }
      const std::uint64_t request_id = driver_->NextRequestId();
      driver_->Propose(
          request_id,
          server::apply::MakeRequest(server::apply::RequestField::kClusterMemberAttrSet,
                                     request.SerializeAsString(), request_id),
          [](const Result<std::string>&) {});
    }
    Publish();
  });
}

// ---- running ----

void Member::Schedule(Time delay) {
  if (driver_ == nullptr || paused_) return;
  const Time at = std::max(cluster_.world().now() + delay, busy_until_);
  if (turn_at_ <= at) return;
  turn_at_ = at;
  cluster_.world().At(at, [this, at, life = life_] {
    if (life != life_ || at != turn_at_) return;
    turn_at_ = kNever;
    Turn();
  });
}

void Member::Turn() {
  if (!up() || paused_) return;
  running_ = true;
  clock_.BeginTurn();
  cluster_.oracle().SetMember(id().value);
  driver_->Turn(std::chrono::nanoseconds(0));
  cluster_.oracle().SetMember(0);
  running_ = false;
  busy_until_ = cluster_.world().now() + clock_.TurnTook();
  ++cluster_.counts().turns;
  AfterTurn();
}

void Member::AfterTurn() {
  NoticeDisk();
  if (driver_ == nullptr) return;
  if (exit_ && !dying_) {
    dying_ = true;
    dying_by_ = End::kProcess;
    // After a failed sync only a reboot tells what the disk really holds.
    if (*exit_ == server::node::Exit::kDataUnusable) dying_by_ = End::kPowerLoss;
    if (*exit_ != server::node::Exit::kRemoved) restart_ = kSupervisorPause;
  }
  if (dying_) return TearDown();
  const server::raft::Core& core = driver_->core();
  promises_.durable = core.durable();
  promises_.flushed = machine_->backend().FlushedIndex();
  cluster_.checks().Turned(core);
  if (machine_->store().revision() < revision_seen_) {
    cluster_.world().Fail("revision decreased on " + self_.name);
  }
  revision_seen_ = machine_->store().revision();
  if (after_turn) after_turn(*this);
  if (cluster_.healing() || machine_->cluster().roster()->removed.contains(id())) DialOthers();
  if (driver_->log_writer().waiting() && !log_due_) {
    log_due_ = true;
    const Time latency = disk_latency_ + microseconds(100 + random_.Below(400));
    cluster_.world().After(latency, [this, life = life_] {
      if (life == life_) RunLog();
    });
  }
  if (driver_->Busy()) {
    Schedule(microseconds(50));
  } else {
    Schedule(clock_.WorldTimeOf(driver_->next_due()) - cluster_.world().now());
  }
}

void Member::RunLog() {
  log_due_ = false;
  if (!up() || paused_) return;
  running_ = true;
  cluster_.oracle().SetMember(id().value);
  driver_->log_writer().RunOnce(std::chrono::nanoseconds(0));
  cluster_.oracle().SetMember(0);
  running_ = false;
  NoticeDisk();
  if (dying_) TearDown();
}

void Member::EndStall() {
  if (log_due_) Later(milliseconds(1), [this] { RunLog(); });
}

void Member::SetDrift(std::int64_t ppm) {
  clock_.SetDrift(ppm);
  Schedule(Time(0));  // the next turn was planned with the clock's former speed
}

void Member::NoticeDisk() {
  if (io_stop_ == 0 || disk_.changes() < io_stop_) return;
  io_stop_ = 0;
  Crash(End::kPowerLoss, io_restart_);
}

void Member::Later(Time delay, std::function<void()> task) {
  cluster_.world().After(delay, [this, life = life_, task = std::move(task)] {
    if (life == life_ && up()) task();
  });
}

// ---- ending ----

void Member::Crash(End end, std::optional<Time> restart) {
  if (dying_ || retired_) return;
  if (driver_ == nullptr && !running_) {
    if (end == End::kPowerLoss) disk_.Crash();
    return;
  }
  dying_ = true;
  dying_by_ = end;
  restart_ = restart;
  disk_.StopAfter(0);
  ++cluster_.counts().crashes;
  if (!running_) TearDown();
}

void Member::CrashAtIo(std::uint64_t changes, Time restart) {
  disk_.StopAfter(changes);
  io_stop_ = disk_.changes() + changes;
  io_restart_ = restart;
}

void Member::Spare() {
  NoticeDisk();
  io_stop_ = 0;
  if (!dying_) disk_.NeverStop();
}

void Member::TearDown() {
  cluster_.world().Trace("down", id().value, life_, dying_by_ == End::kPowerLoss ? 1 : 0);
  cluster_.world().Say(why_);
  if (driver_ != nullptr) log_at_end_ = DurableLog();
  ++life_;  // nothing of the old life may run
  held_.clear();
  read_queue_.reset();
  driver_.reset();
  renewals_.reset();
  stream_readers_.reset();
  checked_.reset();
  machine_.reset();
  incarnation_log_.reset();
  lock_.reset();
  lease_floor_.clear();
  strangers_.clear();
  log_due_ = false;
  turn_at_ = kNever;
  paused_ = false;
  io_stop_ = 0;
  powered_off_ = dying_by_ == End::kPowerLoss;
  if (powered_off_) {
    disk_.Crash();
  } else {
    disk_.Kill();
    cluster_.network().CloseStreamsOf(id());
  }
  dying_ = false;
  if (exit_ == server::node::Exit::kRemoved) retired_ = true;
  if (exit_ == server::node::Exit::kDataRolledBack) {
    if (!suspect_)
      cluster_.world().Fail("time travel: an intact member is reported as stale: " + why_);
    ++cluster_.counts().recognised;
    unusable_ = true;
    restart_.reset();
  }
  exit_seen_ = std::exchange(exit_, std::nullopt);
  revision_seen_ = Revision{};
  if (!starts_itself_) restart_.reset();
  if (const auto restart = std::exchange(restart_, std::nullopt); restart && !retired_) {
    cluster_.world().After(*restart, [this, life = life_] {
      if (life == life_) Boot();
    });
  }
}

void Member::Pause(bool paused) {
  if (paused_ == paused || driver_ == nullptr) return;
  paused_ = paused;
  if (paused) {
    turn_at_ = kNever;
    return;
  }
  Schedule(Time(0));
  if (driver_->log_writer().waiting()) RunLog();
}

void Member::Retire() {
  if (driver_ != nullptr) Crash(End::kProcess, std::nullopt);
  retired_ = true;
}

void Member::Lose() {
  if (driver_ != nullptr) Crash(End::kPowerLoss, std::nullopt);
  unusable_ = true;
  suspect_ = true;
  why_ = "its data is lost";
}

DurableTerms Member::DurableLog() const {
  const server::raft::Core& core = driver_->core();
  DurableTerms log;
  // A snapshot that is not installed yet may not be durable either: nothing is claimed then. But it
  // is, once an entry behind it is.
  const bool installs = core.applied() + 1 < core.first_index();
  if (installs && core.AwaitsWrites() && core.durable() < core.first_index()) return log;
  log.first = core.first_index();
  for (LogIndex i = core.first_index(); i <= core.durable(); ++i) {
    log.terms.push_back(core.TermAt(i).value_or(Term{}));
  }
  return log;
}

bool Member::HasDurably(LogIndex index, Term term) const {
  if (driver_ != nullptr) {
    const server::raft::Core& core = driver_->core();
    return index <= core.durable() && (index < core.first_index() || core.TermAt(index) == term);
  }
  if (index < log_at_end_.first) return true;
  const std::uint64_t at = index - log_at_end_.first;
  return at < log_at_end_.terms.size() && log_at_end_.terms[at] == term;
}

}  // namespace quorate::sim::cluster
