#include "server/api/admission/draining.h"

#include <algorithm>
#include <array>
#include <chrono>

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

// The Go client does not repeat these after the server's request timeout.
constexpr auto kNotRepeatedByGoClient = std::to_array<std::string_view>(
    {"/etcdserverpb.KV/DeleteRange", "/etcdserverpb.KV/Put", "/etcdserverpb.KV/Txn"});
// Its retries last longer than this, even if five members refuse them. It is etcd's request
// timeout.
constexpr auto kGoRetriesLast = std::chrono::seconds(7);

enum class ClientLibrary : std::uint8_t { kEtcdGo, kQuorate, kUnknown };

// The Go client sets client-api-version in the interceptor that also retries.
ClientLibrary LibraryOf(const rpc::Call& call) {
  if (call.metadata("client-api-version").empty()) return ClientLibrary::kUnknown;
  const std::string_view user_agent = call.metadata("user-agent");
  if (user_agent.find("grpc-go/") != std::string_view::npos) return ClientLibrary::kEtcdGo;
  return user_agent.starts_with("grpc-c++/") ? ClientLibrary::kQuorate : ClientLibrary::kUnknown;
}

// Whether the client goes on retrying for at least as long as the call could wait here.
bool RetriesLongEnough(const rpc::Call& call) {
  const ClientLibrary client = LibraryOf(call);
  if (client != ClientLibrary::kEtcdGo) return client == ClientLibrary::kQuorate;
  if (std::ranges::count(kNotRepeatedByGoClient, call.path()) > 0) return true;
  const auto deadline = call.deadline();
  return deadline && *deadline - net::EventLoop::Now() <= kGoRetriesLast;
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
  if (!RetriesLongEnough(call)) return false;
  const auto matches = [&call](std::string_view prefix) { return call.path().starts_with(prefix); };
  if (std::ranges::any_of(kAboutThisMember, matches)) return false;
  if (call.path() == "/etcdserverpb.Lease/LeaseTimeToLive") return !verdict.reaches_leader;
  return verdict.loop_blocked || (served != Served::kByAnyMember && !IsSerializableRead(call));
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

bool RetriesReads(const rpc::Call& call) {
  return LibraryOf(call) != ClientLibrary::kUnknown;
}

// Both clients reopen these streams without a limit.
std::optional<Error> ReasonToMove(const fitness::Verdict& verdict, const rpc::Stream& stream) {
  if (!verdict.refuses || verdict.reaches_leader || verdict.unfit == UnfitReason::kDiskFull)
    return std::nullopt;
  if (stream.path() != kKeepAliveMethod && stream.path() != kWatchMethod) return std::nullopt;
  if (LibraryOf(stream) == ClientLibrary::kUnknown) return std::nullopt;
  return UnfitError(*verdict.unfit);
}

}  // namespace quorate::server::api
