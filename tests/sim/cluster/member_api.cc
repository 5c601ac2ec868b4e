#include "tests/sim/cluster/member_api.h"

#include <string_view>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"
#include "server/api/admin/auth_service.h"
#include "server/api/admin/cluster_service.h"
#include "server/api/admin/maintenance_service.h"
#include "server/api/kv/kv_service.h"
#include "server/snapshot/content_hash.h"

namespace quorate::sim::cluster {
namespace {

constexpr auto kTravel = std::chrono::milliseconds(1);  // latency of a request to the leader
constexpr std::size_t kHashedRowsPerStep = 2000;

}  // namespace

MemberApi::MemberApi(Member& member, ClusterId cluster, const server::api::Limits& limits,
                     Find find)
    : member_(member), find_(std::move(find)), random_(member.id().value ^ member.life()) {
  server::statemachine::Machine& machine = member.machine();
  components_.AttachTo(context_);
  context_.identity = {cluster, member.id()};
  context_.read_queue = member.reading().queue;
  context_.limits = limits;
  context_.node = &member.driver();
  context_.applier = &machine.applier();
  context_.store = &machine.store();
  context_.lessor = &machine.lessor();
  context_.hub = &machine.hub();
  context_.cluster = &machine.cluster();
  context_.clock = &member.clock();
  context_.environment = this;
  context_.router = &router_;
  context_.tokens = &member.login_tokens();
  context_.random = &random_;
  server::api::RegisterKv(router_, context_);
  server::api::RegisterCluster(router_, context_);
  server::api::RegisterMaintenance(router_, context_);
  server::api::RegisterAuth(router_, context_);
}

// Repeats the checks of api/monitoring/health.cc, which need an HTTP request.
void MemberApi::CheckReady(std::function<void(bool ready)> done) {
  if (member_.driver().is_learner() || context_.Raised(server::apply::AlarmKind::kCorrupt)) {
    return done(false);
  }
  member_.driver().Read(server::node::Consistency::kLinearizable,
                        [done = std::move(done)](const Status& read) { done(read.ok()); });
}

std::int64_t MemberApi::unix_seconds() const {
  return std::chrono::duration_cast<std::chrono::seconds>(
             member_.clock().WallNow().time_since_epoch())
      .count();
}

// Of the services here only the promotion of a learner asks the leader. If the leader exits before
// it responds, the client waits for its own timeout.
void MemberApi::AskLeader(std::string path, std::string /*body*/, std::string /*token*/,
                          Answered done) {
  constexpr std::string_view kPromote = "/members/promote/";
  CHECK(path.starts_with(kPromote));
  const MemberId learner{std::stoull(path.substr(kPromote.size()))};
  member_.Later(kTravel, [this, learner, done = std::move(done)] {
    const MemberApi* leader = find_(member_.driver().leader());
    if (leader == nullptr) return done(errors::NoLeader());
    // The response is delivered only if this process is still running.
    const auto back = [asker = &member_, life = member_.life(), done](Result<std::string> answer) {
      if (!asker->up() || asker->life() != life) return;
      asker->Later(kTravel, [done, answer = std::move(answer)] { done(answer); });
    };
    server::api::AnswerPeerPromote(leader->context_, learner, back);
  });
}

void MemberApi::StreamSnapshot(std::shared_ptr<server::api::SnapshotSink> sink) {
  sink->End(Error{Code::kUnimplemented, "streams are not simulated"});
}

void MemberApi::HashContent(std::function<void(Result<std::uint32_t>)> done) {
  server::snapshot::ContentHash hash(member_.machine().NewView());
  Result<bool> finished = false;
  while (finished.ok() && !*finished) finished = hash.Step(kHashedRowsPerStep);
  if (!finished.ok()) return done(finished.error());
  done(hash.hash());
}

void MemberApi::After(std::chrono::nanoseconds delay, std::function<void()> task) {
  member_.After(delay, std::move(task));
}

bool MemberApi::WorkOnPassword(const std::string& /*client*/, std::function<void()> task) {
  task();
  return true;
}

}  // namespace quorate::sim::cluster
