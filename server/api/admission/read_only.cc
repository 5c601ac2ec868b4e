#include "server/api/admission/read_only.h"

#include <algorithm>
#include <array>
#include <string_view>

#include "foundation/base/closed_alarm.h"
#include "proto/rpc.pb.h"
#include "server/apply/check.h"

namespace quorate::server::api {
namespace {

constexpr std::string_view kOperatorMetadata = "quorate-operator";

// Methods that change no data, whatever the request.
constexpr auto kHarmless = std::to_array<std::string_view>({
    "/etcdserverpb.Auth/AuthStatus",        "/etcdserverpb.Auth/Authenticate",
    "/etcdserverpb.Auth/RoleGet",           "/etcdserverpb.Auth/RoleList",
    "/etcdserverpb.Auth/UserGet",           "/etcdserverpb.Auth/UserList",
    "/etcdserverpb.Cluster/MemberList",     "/etcdserverpb.KV/Range",
    "/etcdserverpb.Lease/LeaseLeases",      "/etcdserverpb.Lease/LeaseTimeToLive",
    "/etcdserverpb.Maintenance/Defragment", "/etcdserverpb.Maintenance/Hash",
    "/etcdserverpb.Maintenance/HashKV",     "/etcdserverpb.Maintenance/MoveLeader",
    "/etcdserverpb.Maintenance/Status",     "/grpc.health.v1.Health/Check",
    "/grpc.health.v1.Health/List",          "/quoratepb.Diagnostics/KeySpace",
    "/quoratepb.Diagnostics/Load",          "/quoratepb.Diagnostics/SetLogLevel",
    "/quoratepb.Diagnostics/Quotas",        "/v3electionpb.Election/Leader",
});

// Services and methods that only the operator may use for changes.
constexpr auto kCare = std::to_array<std::string_view>({
    "/etcdserverpb.Auth/",
    "/etcdserverpb.Cluster/",
    "/etcdserverpb.KV/Compact",
    "/etcdserverpb.Maintenance/",
});

// Whether the handler will find the message malformed, or only read.
template <typename Request, typename Reads>
bool OnlyReads(rpc::UnaryCall& call, Reads reads) {
  Request request;
  return !request.ParseFromString(call.request()) || reads(request);
}

bool ChangesNothing(rpc::UnaryCall& call) {
  using etcdserverpb::AlarmRequest;
  using etcdserverpb::DowngradeRequest;
  const std::string_view path = call.path();
  if (std::ranges::find(kHarmless, path) != kHarmless.end()) return true;
  if (path == "/etcdserverpb.KV/Txn") {
    return OnlyReads<etcdserverpb::TxnRequest>(call, &apply::IsReadOnly);
  }
  if (path == "/etcdserverpb.Maintenance/Alarm") {
    return OnlyReads<AlarmRequest>(call, [](const AlarmRequest& alarm) {
      return alarm.action() == AlarmRequest::GET ||
             (alarm.memberid() == kClosedAlarmMember && alarm.alarm() == etcdserverpb::CORRUPT);
    });
  }
  if (path == "/etcdserverpb.Maintenance/Downgrade") {
    return OnlyReads<DowngradeRequest>(call, [](const DowngradeRequest& downgrade) {
      return downgrade.action() == DowngradeRequest::VALIDATE;
    });
  }
  return false;
}

}  // namespace

Status CheckReadOnly(rpc::UnaryCall& call) {
  if (ChangesNothing(call)) return {};
  const auto is_care = [&](std::string_view prefix) { return call.path().starts_with(prefix); };
  if (std::ranges::any_of(kCare, is_care) && call.metadata(kOperatorMetadata) == "true") return {};
  return Error{Code::kFailedPrecondition,
               "quorate: this cluster is read-only and rejects writes (--quorate-read-only)"};
}

bool IsAuthChangeByClient(rpc::UnaryCall& call) {
  return call.path().starts_with("/etcdserverpb.Auth/") && !ChangesNothing(call) &&
         call.metadata(kOperatorMetadata) != "true";
}

}  // namespace quorate::server::api
