#include "server/api/admin/maintenance_service.h"

#include <utility>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/log.h"
#include "proto/membership.pb.h"
#include "proto/rpc.pb.h"
#include "server/api/admin/client_snapshot_stream.h"
#include "server/api/admission/gate.h"
#include "server/api/audit.h"
#include "server/api/caller_identity.h"
#include "server/apply/request.h"
#include "server/membership/downgrade.h"
#include "server/membership/version.h"
#include "server/reads/read_queue.h"

namespace quorate::server::api {
namespace {

constexpr std::size_t kHashRowsPerJob = 2000;
constexpr std::size_t kHashBytesPerJob = std::size_t{512} << 10;

void Alarm(const Context& context, const CallPtr& call, const etcdserverpb::AlarmRequest& request) {
  const auto propose = [&context, call, request] {
    etcdserverpb::AlarmRequest proposed = request;
    ProposeFor(context, call, apply::RequestField::kAlarm, proposed);
  };
  if (request.action() != etcdserverpb::AlarmRequest::GET) return RunIfRoot(context, call, propose);
  if (const auto known = CheckKnownClient(context, *call); !known.ok())
    return call->Fail(known.error());
  propose();
}

// As etcd prints its message: without the fields that are 0.
std::string AlarmText(std::uint64_t member, const std::string& name) {
  return (member == 0 ? "" : "memberID:" + std::to_string(member) + " ") + "alarm:" + name + " ";
}

void ReplyStatus(const State& state, const CallPtr& call) {
  etcdserverpb::StatusResponse response;
  state.FillHeader(response, state.store->revision());
  const node::RaftStatus status = state.node->status();
  const storage::Sizes sizes = state.environment->sizes();
  response.set_version(membership::kEtcdVersion.ToString());
  response.set_dbsize(static_cast<std::int64_t>(sizes.bytes_total));
  response.set_dbsizeinuse(static_cast<std::int64_t>(sizes.bytes_in_use));
  response.set_dbsizequota(state.quota().shown_limit());
  response.set_leader(status.leader.value);
  response.set_raftindex(status.committed.value);
  response.set_raftterm(status.term.value);
  response.set_raftappliedindex(status.applied.value);
  response.set_islearner(status.is_learner);
  response.set_storageversion(membership::StorageVersionAt(state.cluster->roster()->version));
  auto& downgrade = *response.mutable_downgradeinfo();  // also without one
  if (const auto target = state.cluster->roster()->downgrade_target) {
    downgrade.set_enabled(true);
    downgrade.set_targetversion(target->ToString());
  }
  if (status.leader == MemberId{}) response.add_errors(errors::NoLeader().message);
  if (const auto reason = state.fitness->verdict().unfit) response.add_errors(UnfitTag(*reason));
  for (const auto& [member, name] : state.applier->alarms().ListNamed()) {
    response.add_errors(AlarmText(member.value, name));
  }
  call->Reply(response.SerializeAsString());
}

void AnswerStatus(const Context& context, CallPtr call,
                  const etcdserverpb::StatusRequest& /*request*/) {
  if (const auto runs = context.fitness->CheckLoopRuns(); !runs.ok())
    return call->Fail(runs.error());
  context.OnLoop([call = std::move(call)](const State& state) { ReplyStatus(state, call); });
}

void Defragment(const Context& context, CallPtr call,
                const etcdserverpb::DefragmentRequest& /*request*/) {
  context.OnLoop([call = std::move(call)](const State& state) {
    ++state.usage->defragmentations_running;
    state.applier->reclamation().Ask(
        [&state, call, began = state.clock->Now()](quorate::Status done) {
          --state.usage->defragmentations_running;
          state.usage->defragmentations.Observe(state.clock->Now() - began);
          if (!done.ok()) return call->Fail(std::move(done).error());
          call->Reply({});
        });
  });
}

void Hash(const Context& context, CallPtr call, const etcdserverpb::HashRequest& /*request*/) {
  context.OnLoop([call = std::move(call)](const State& state) {
    state.environment->HashContent([&state, call, revision = state.store->revision(),
                                    began = state.clock->Now()](Result<std::uint32_t> hash) {
      state.usage->hashes.Observe(state.clock->Now() - began);
      if (!hash.ok()) return call->Fail(std::move(hash).error());
      etcdserverpb::HashResponse response;
      state.FillHeader(response, revision);
      response.set_hash(*hash);
      call->Reply(response.SerializeAsString());
    });
  });
}

void HashKV(const Context& context, CallPtr call, const etcdserverpb::HashKVRequest& request) {
  context.OnLoop([call = std::move(call), at = Revision{request.revision()}](const State& state) {
    ComputeHashKv(state, at, [&state, call](Result<HashKv> hash) {
      if (!hash.ok()) return call->Fail(std::move(hash).error());
      etcdserverpb::HashKVResponse response;
      state.FillHeader(response, hash->current);
      response.set_hash(hash->hash);
      response.set_compact_revision(hash->compact_revision.value);
      response.set_hash_revision(hash->revision.value);
      call->Reply(response.SerializeAsString());
    });
  });
}

void MoveLeader(const Context& context, CallPtr call,
                const etcdserverpb::MoveLeaderRequest& request) {
  const MemberId target{request.targetid()};
  if (context.node->leader() != context.identity.member) return call->Fail(errors::NotLeader());
  const auto roster = context.cluster->roster();
  const membership::Member* member = roster->Find(target);
  if (member == nullptr || member->is_learner) return call->Fail(errors::BadTransferee());
  context.node->TransferLeadership(target, [call = std::move(call)](quorate::Status status) {
    if (!status.ok()) return call->Fail(std::move(status).error());
    call->Reply({});
  });
}

void ReplyDowngrade(const State& state, const CallPtr& call) {
  const auto version = state.cluster->roster()->version;
  if (!version) return call->Fail(errors::ClusterVersionUnavailable());
  etcdserverpb::DowngradeResponse response;
  state.FillHeader(response, state.store->revision());
  response.set_version(std::to_string(version->major) + "." + std::to_string(version->minor));
  call->Reply(response.SerializeAsString());
}

void ChangeDowngrade(const State& state, const CallPtr& call,
                     std::optional<membership::Version> target) {
  ProposeDowngrade(state, target, [&state, call](const Result<std::string>& done) {
    if (!done.ok()) return call->Fail(done.error());
    ReplyDowngrade(state, call);
  });
}

// The order of the checks is etcd's.
quorate::Status CheckDowngrade(const membership::Roster& roster, membership::Version target) {
  if (!roster.version) return errors::ClusterVersionUnavailable();
  if (target != roster.version->OneMinorLower()) return errors::InvalidDowngradeTarget();
  return roster.downgrade_target ? quorate::Status(errors::DowngradeInProcess())
                                 : quorate::Status();
}

void BeginDowngrade(const State& state, const CallPtr& call, membership::Version target,
                    bool only_validate) {
  quorate::Status possible = CheckDowngrade(*state.cluster->roster(), target);
  if (!possible.ok()) return call->Fail(std::move(possible).error());
  if (only_validate) return ReplyDowngrade(state, call);
  ChangeDowngrade(state, call, target);
}

// As in etcd, it is no error when there is nothing to cancel.
void CancelDowngrade(const State& state, const CallPtr& call) {
  if (state.cluster->roster()->downgrade_target) return ChangeDowngrade(state, call, std::nullopt);
  log::Warn("failed to cancel downgrade", {{"error", errors::kNoInflightDowngrade}});
  ReplyDowngrade(state, call);
}

void Downgrade(const Context& context, CallPtr call,
               const etcdserverpb::DowngradeRequest& request) {
  using Request = etcdserverpb::DowngradeRequest;
  const auto action = request.action();
  if (!Request::DowngradeAction_IsValid(action)) return call->Fail(errors::UnknownMethod());
  const auto target = membership::ParseDowngradeTarget(request.version());
  if (!target && action != Request::CANCEL) return call->Fail(errors::WrongDowngradeFormat());
  context.Read(node::Consistency::kLinearizable, [call = std::move(call), action, target](
                                                     quorate::Status status, const State* state) {
    if (!status.ok()) return call->Fail(std::move(status).error());
    if (action == Request::CANCEL) return CancelDowngrade(*state, call);
    BeginDowngrade(*state, call, *target, action == Request::VALIDATE);
  });
}

void Snapshot(const Context& context, const StreamPtr& stream) {
  auto sink = std::make_shared<ClientSnapshotStream>(
      stream, kSnapshotSendTimeout, &context.usage->snapshots, context.cluster->roster()->version);
  const std::weak_ptr<ClientSnapshotStream> weak = sink;
  stream->OnDrained([weak] {
    if (const auto alive = weak.lock()) alive->Drained();
  });
  stream->OnCancel([weak] {
    if (const auto alive = weak.lock()) alive->Cancel();
  });
  stream->OnMessage([&context, sink, weak_stream = std::weak_ptr(stream),
                     started = false](const std::string&) mutable {
    const StreamPtr open = weak_stream.lock();
    if (std::exchange(started, true) || open == nullptr) return;
    const auto caller = Identify(context, *open);
    context.OnLoop([sink = std::move(sink), open, caller](const State& state) {
      quorate::Status allowed =
          caller.ok() ? state.auth_store().CheckRoot(*caller) : caller.error();
      Audit(state, *open, caller, allowed);
      if (!allowed.ok()) return open->Finish(std::move(allowed));
      state.environment->StreamSnapshot(sink);
    });
  });
}

}  // namespace

void RegisterMaintenance(rpc::Router& router, const Context& context) {
  const Gate gate(router, context, "etcdserverpb.Maintenance");
  gate.Unary<Alarm>("Alarm", Served::kByVoters);
  gate.Unary<AnswerStatus>("Status", Served::kByAnyMember, Needs::kClient);
  gate.Unary<Defragment>("Defragment", Served::kByVoters, Needs::kRoot);
  gate.Unary<Hash>("Hash", Served::kByVoters, Needs::kRoot);
  gate.Unary<HashKV>("HashKV", Served::kByVoters, Needs::kRoot);
  gate.Unary<MoveLeader>("MoveLeader", Served::kByVoters, Needs::kRoot);
  gate.Unary<Downgrade>("Downgrade", Served::kByVoters, Needs::kRoot);
  gate.Stream("Snapshot", Served::kByAnyMember,
              [&context](const StreamPtr& stream) { Snapshot(context, stream); });
}

void ProposeDowngrade(const Context& context, std::optional<membership::Version> target,
                      node::Node::Answer done) {
  membershippb::DowngradeInfoSetRequest set;
  set.set_enabled(target.has_value());
  if (target) set.set_ver(target->ToString());
  const std::uint64_t id = context.node->NextRequestId();
  context.node->Propose(
      id, apply::MakeRequest(apply::RequestField::kDowngradeInfoSet, set.SerializeAsString(), id),
      std::move(done));
}

void ComputeHashKv(const State& state, Revision at, std::function<void(Result<HashKv>)> done) {
  if (const auto* kept = state.applier->compaction_hashes().Find(at)) {
    return done(
        HashKv{kept->hash, kept->revision, kept->compact_revision, state.store->revision()});
  }
  Result<std::unique_ptr<mvcc::HashTask>> task = state.store->StartHash(at);
  if (!task.ok()) return done(task.error());
  state.read_queue->Run(budget::kServerFlow, [&state, hash = std::shared_ptr(std::move(*task)),
                                              done = std::move(done), began = state.clock->Now()](
                                                 mvcc::ReadBudget& budget) {
    const Result<bool> finished = hash->Step({kHashRowsPerJob, kHashBytesPerJob}, budget);
    if (finished.ok() && !*finished) return false;
    state.usage->kv_hashes.Observe(state.clock->Now() - began);
    done(finished.ok() ? Result<HashKv>(hash->result()) : finished.error());
    return true;
  });
}

}  // namespace quorate::server::api
