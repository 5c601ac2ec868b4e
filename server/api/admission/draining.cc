#include "server/api/admission/draining.h"

#include <algorithm>
#include <array>

#include "proto/rpc.pb.h"
#include "server/apply/check.h"
#include "server/quota/write_cost.h"

namespace quorate::server::api {
namespace {

constexpr std::string_view kRangeMethod = "/etcdserverpb.KV/Range";
constexpr std::string_view kWatchMethod = "/etcdserverpb.Watch/Watch";
constexpr std::string_view kKeepAliveMethod = "/etcdserverpb.Lease/LeaseKeepAlive";

// Path prefixes of the calls that no other member can answer.
constexpr auto kAboutThisMember = std::to_array<std::string_view>(
    {"/etcdserverpb.Maintenance/Defragment", "/etcdserverpb.Maintenance/Hash",
     "/etcdserverpb.Maintenance/MoveLeader", "/etcdserverpb.Maintenance/Status", "/grpc.health.",
     "/quoratepb.Diagnostics/"});

// After Unavailable with exactly this text, etcd's Go client retries any call, even a write, up to
// 100 times. After REFUSED_STREAM it would retry a write only once.
constexpr std::string_view kRetriedByGoClient = "there is no connection available";

enum class ClientLibrary : std::uint8_t { kEtcdGo, kQuorate, kUnknown };

// The Go client sets client-api-version in the interceptor that also retries.
ClientLibrary LibraryOf(std::string_view api_version, std::string_view user_agent) {
  if (api_version.empty()) return ClientLibrary::kUnknown;
  if (user_agent.find("grpc-go/") != std::string_view::npos) return ClientLibrary::kEtcdGo;
  return user_agent.starts_with("grpc-c++/") ? ClientLibrary::kQuorate : ClientLibrary::kUnknown;
}

ClientLibrary LibraryOf(const rpc::Call& call) {
  return LibraryOf(call.metadata("client-api-version"), call.metadata("user-agent"));
}

// Gate has already looked into a Range.
bool IsSerializableRead(rpc::UnaryCall& call) {
  if (call.path() == "/etcdserverpb.KV/Txn") {
    etcdserverpb::TxnRequest txn;
    return txn.ParseFromString(call.request()) && apply::IsReadOnly(txn) &&
           apply::IsSerializable(txn);
  }
  etcdserverpb::MemberListRequest list;
  return call.path() == "/etcdserverpb.Cluster/MemberList" &&
         list.ParseFromString(call.request()) && !list.linearizable();
}

bool NeedsDiskSpace(rpc::UnaryCall& call) {
  if (call.path() == "/etcdserverpb.KV/Txn")
    return !quota::PutsOf(apply::RequestField::kTxn, call.request()).empty();
  return call.path() == "/etcdserverpb.KV/Put" || call.path() == "/etcdserverpb.Lease/LeaseGrant";
}

bool RefusesCall(const fitness::Verdict& verdict, rpc::UnaryCall& call, Served served) {
  if (!verdict.refuses || served == Served::kAlways) return false;
  // These would fail here for any client, with an error that none retries.
  if (verdict.unfit == UnfitReason::kDiskFull) return NeedsDiskSpace(call);
  if (LibraryOf(call) == ClientLibrary::kUnknown) return false;
  const auto matches = [&call](std::string_view prefix) { return call.path().starts_with(prefix); };
  if (std::ranges::any_of(kAboutThisMember, matches)) return false;
  if (call.path() == "/etcdserverpb.Lease/LeaseTimeToLive") return !verdict.reaches_leader;
  return verdict.loop_blocked || (served != Served::kByAnyMember && !IsSerializableRead(call));
}

// Whether the member cannot answer this read or stream, and its client would start it again.
bool IsResumedElsewhere(const fitness::Verdict& verdict, ClientLibrary client,
                        std::string_view path) {
  if (!verdict.refuses || verdict.unfit == UnfitReason::kDiskFull) return false;
  if (client == ClientLibrary::kUnknown) return false;
  if (path == kKeepAliveMethod) return !verdict.reaches_leader;
  return path == kWatchMethod || path == kRangeMethod ||
         (path == "/etcdserverpb.KV/RangeStream" && client == ClientLibrary::kQuorate);
}

}  // namespace

bool TurnAway(const fitness::Verdict& verdict, rpc::UnaryCall& call, Served served) {
  if (!RefusesCall(verdict, call, served)) return false;
  if (call.path() == kRangeMethod) {
    call.Fail(UnfitError(*verdict.unfit));
  } else if (LibraryOf(call) == ClientLibrary::kEtcdGo) {
    call.Fail({Code::kUnavailable, std::string(kRetriedByGoClient)});
  } else {
    call.Refuse(UnfitError(*verdict.unfit));
  }
  return true;
}

bool TurnAway(const fitness::Verdict& verdict, rpc::Stream& stream) {
  if (!IsResumedElsewhere(verdict, LibraryOf(stream), stream.path())) return false;
  stream.Finish(UnfitError(*verdict.unfit));
  return true;
}

bool IsInterrupted(const fitness::Verdict& before, const fitness::Verdict& verdict,
                   const rpc::RequestHeaders& call) {
  const ClientLibrary client = LibraryOf(call.Get("client-api-version"), call.Get("user-agent"));
  if (!IsResumedElsewhere(verdict, client, call.path())) return false;
  // An idle watch resumes at an old revision, which may be compacted. A short fault is not worth
  // that risk, unless the client has asked not to stay on a member without a leader.
  if (call.path() == kWatchMethod) return verdict.prolonged || call.Get("hasleader") == "true";
  // Reads are interrupted only once, or a slow member would never finish one.
  return call.path() == kKeepAliveMethod || (call.path() == kRangeMethod && !before.drains);
}

}  // namespace quorate::server::api
