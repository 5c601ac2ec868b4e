#include "server/apply/cluster_requests.h"

#include <cstdint>
#include <string>
#include <vector>

#include "foundation/base/fields.h"
#include "server/membership/version.h"
#include "server/storage/schema.h"

namespace quorate::server::apply {

Result<Reply> ChangeAlarm(const etcdserverpb::AlarmRequest& request, State& state) {
  const auto kind = static_cast<AlarmKind>(request.alarm());
  const Alarms::Alarm alarm(MemberId{request.memberid()}, kind);
  const bool known = kind == AlarmKind::kNoSpace || kind == AlarmKind::kCorrupt;
  std::vector<Alarms::Alarm> named;
  if (request.action() == etcdserverpb::AlarmRequest::GET) {
    if (known || kind == AlarmKind::kNone) named = state.alarms.List(kind);
  } else if (request.action() == etcdserverpb::AlarmRequest::ACTIVATE) {
    if (known) {
      state.alarms.Raise(alarm, state.batch);
      named.push_back(alarm);  // even if it was already raised
    }
  } else if (request.action() == etcdserverpb::AlarmRequest::DEACTIVATE) {
    if (known && state.alarms.Clear(alarm, state.batch)) named.push_back(alarm);
  }
  Reply reply{.revision = state.store.revision()};
  for (const auto& [member, what] : named) {
    std::string entry;
    fields::AppendUnlessZero(entry, 1, static_cast<std::int64_t>(member.value));
    fields::AppendUnlessZero(entry, 2, static_cast<std::int64_t>(what));
    fields::AppendText(reply.body, 2, entry);
  }
  return reply;
}

Result<Reply> SetClusterVersion(const membershippb::ClusterVersionSetRequest& request,
                                State& state) {
  const auto version = membership::ParseVersion(request.ver());
  if (!version) return state.Fail(Unsupported("the cluster version \"" + request.ver() + "\""));
  state.cluster.SetVersion(*version, state.batch);
  state.batch.Put(storage::Family::kMeta, storage::kStorageVersion,
                  membership::StorageVersionAt(version));
  return Reply{};
}

Result<Reply> SetMemberAttributes(const membershippb::ClusterMemberAttrSetRequest& request,
                                  State& state) {
  const auto& urls = request.member_attributes().client_urls();
  state.cluster.SetAttributes(MemberId{request.member_id()}, request.member_attributes().name(),
                              {urls.begin(), urls.end()}, state.batch);
  return Reply{};
}

Result<Reply> SetDowngrade(const membershippb::DowngradeInfoSetRequest& request, State& state) {
  if (!request.enabled()) {
    state.cluster.SetDowngrade(std::nullopt, state.batch);
    return Reply{};
  }
  const auto target = membership::ParseVersion(request.ver());
  if (!target) return state.Fail(Unsupported("a downgrade to \"" + request.ver() + "\""));
  state.cluster.SetDowngrade(target, state.batch);
  return Reply{};
}

}  // namespace quorate::server::apply
