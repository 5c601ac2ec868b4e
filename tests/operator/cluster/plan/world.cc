#include "tests/operator/cluster/plan/world.h"

#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"

namespace quorate::op::plan {

World::World(std::int32_t replicas) : now(std::chrono::seconds(1'800'000'000)) {
  cluster.meta.name = "a";
  cluster.meta.namespace_name = "db";
  cluster.meta.uid = "uid-of-a";
  cluster.spec.version = "0.1.0";
  cluster.spec.replicas = replicas;
  Enter();
}

void World::Enter() {
  ModelState& state = model_.state;
  const api::EtcdCluster& known = state.variant == 0 ? cluster : model_.variant().cluster;
  const bool same = state.variant != 0 && known.spec == cluster.spec &&
                    known.meta.annotations == cluster.meta.annotations &&
                    known.meta.deleted == cluster.meta.deleted &&
                    known.status.growth == cluster.status.growth &&
                    known.status.update == cluster.status.update &&
                    known.status.endpoints.client == cluster.status.endpoints.client;
  if (!same) state.variant = symbols_->Put(cluster);
  state.now = Model::ModelTimeOf(now);
  state.status_id = static_cast<Formation>(ParseHex(cluster.status.cluster_id).value_or(0));
  for (std::size_t i = 0; i < kNodes; ++i) {
    const Node& node = nodes["n" + std::to_string(i + 1)];
    state.nodes[i].cordoned = node.cordoned;
    state.nodes[i].drained = node.drained;
  }
  state.room = static_cast<std::uint8_t>(room);
  state.refuses = refuses;
  state.expandable = expandable;
  state.grows_offline = grows_offline;
  state.backup_missing = !backup_problem.empty();
  state.backup_damaged = backup_damaged;
  state.broken = symbols_->Put(broken);
  state.disk_use = static_cast<std::uint32_t>(disk_use >> 20);
}

void World::Leave() {
  cluster.meta.annotations = model_.variant().cluster.meta.annotations;
  const auto is_recorded = [&](const std::string& name) {
    const MemberState* member = Find(name);
    return member != nullptr && member->record.created != 0;
  };
  std::erase_if(names, [&](const std::string& name) { return !is_recorded(name); });
  for (const MemberState& member : model_.state) {
    const std::string& name = symbols_->TextOf(member.name);
    const bool known = std::ranges::find(names, name) != names.end();
    if (member.record.created != 0 && !known) names.push_back(name);
  }
}

template <typename Call>
auto World::In(const Call& call) {
  Enter();
  struct Back {
    World& world;
    ~Back() { world.Leave(); }
  } back{*this};
  return call();
}

const MemberState* World::Find(const std::string& name) const {
  return model_.Find(symbols_->NameOf(name));
}

const Desired& World::WhatIsDesired() {
  Enter();
  Desired& desired = symbols_->VariantOf(model_.state.variant).desired;
  desired.cluster.meta = cluster.meta;
  desired.cluster.status = cluster.status;
  desired.cluster.status.backup.last_verified_name = "monday";
  return desired;
}

Observed& World::Observe() {
  Enter();
  Observed& seen = model_.Observe();
  seen.restore.problem = backup_problem;
  if (model_.variant().recorded != 0) {
    cluster.status.cluster_id = ToHex(IdOf(model_.variant().recorded).value);
  }
  return seen;
}

bool World::Do(const Step& step, bool fresh) {
  const bool done = In([&] { return model_.Do(step, fresh); });
  if (!done) return false;
  // As the status room writes it.
  if (std::holds_alternative<CompactHistory>(step)) cluster.status.full_store.compacted = now;
  if (std::holds_alternative<BeginAnew>(step)) cluster.status.full_store = {};
  return true;
}

bool World::Refuses(const Step& step) {
  Enter();
  return model_.Refuses(step);
}

void World::StepEnvironment(std::uint64_t choice) {
  In([&] { model_.StepEnvironment(choice); });
}

void World::Settle() {
  In([&] { model_.Settle(); });
}

bool World::DeletePod(const std::string& name) {
  return In([&] { return model_.DeletePod(symbols_->NameOf(name)); });
}
bool World::LoseVolume(const std::string& name) {
  return In([&] { return model_.LoseVolume(symbols_->NameOf(name)); });
}
bool World::DeleteClaim(const std::string& name) {
  return In([&] { return model_.DeleteClaim(symbols_->NameOf(name)); });
}
bool World::CorruptData(const std::string& name) {
  return In([&] { return model_.CorruptData(symbols_->NameOf(name)); });
}
bool World::Silence(const std::string& name) {
  return In([&] { return model_.Silence(symbols_->NameOf(name)); });
}
bool World::RemoveByHand(const std::string& name) {
  return In([&] { return model_.RemoveByHand(symbols_->NameOf(name)); });
}
bool World::LoseSlotRecord(const std::string& name) {
  return In([&] { return model_.LoseRecord(symbols_->NameOf(name)); });
}

void World::Unsilence() {
  for (MemberState& member : model_.state) member.pod.silent = false;
}

void World::FillStore(std::int64_t keys) {
  In([&] { model_.FillStore(keys >= kQuota); });
}

void World::ApproveRecovery() {
  cluster.meta.annotations[std::string(api::kAnnotationRecover)] = cluster.meta.uid;
}

bool World::LoseMachines() {
  return In([&] { return model_.LoseMachines(); });
}
bool World::BringMachinesBack() {
  return In([&] { return model_.BringMachinesBack(); });
}
bool World::UndoRecovery() {
  return In([&] { return model_.UndoRecovery(); });
}

void World::RestoreInPlace() {
  api::RestoreSpec source;
  source.backup_ref = api::LocalRef{"monday"};
  In([&] { model_.Order(std::move(source)); });
}

bool World::UndoRestore() {
  return In([&] { return model_.UndoRestore(); });
}

void World::Withdraw() {
  cluster.meta.annotations.erase("quorate.dev/restore");
}

void World::WipeStatus() {
  cluster.status = {};
  In([&] { model_.WipeStatus(); });
}

void World::Uncordon() {
  for (auto& [name, node] : nodes) node = {};
}

bool World::IsDoomed(const std::string& name) const {
  return model_.IsDoomed(symbols_->NameOf(name));
}

std::string World::NodeOf(const std::string& name) const {
  const MemberState* member = Find(name);
  const bool placed = member != nullptr && member->pod.created != 0 && member->pod.node != 0;
  return placed ? "n" + std::to_string(member->pod.node) : "";
}

bool World::IsConverged() {
  Enter();
  if (!model_.HasDesiredSize()) return false;
  const Plan plan = MakePlan(WhatIsDesired(), Observe(), now);
  return !plan.step() && plan.waiting_for.empty();
}

}  // namespace quorate::op::plan
