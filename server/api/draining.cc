#include "server/api/draining.h"

#include <algorithm>
#include <array>

#include "proto/rpc.pb.h"
#include "server/apply/check.h"

namespace quorate::server::api {
namespace {

// Beginnings of paths.
constexpr auto kAboutThisMember = std::to_array<std::string_view>(
    {"/etcdserverpb.Maintenance/Defragment", "/etcdserverpb.Maintenance/Hash",
     "/etcdserverpb.Maintenance/MoveLeader", "/etcdserverpb.Maintenance/Snapshot",
     "/quoratepb.Diagnostics/KeySpace"});
constexpr auto kAdministration =
    std::to_array<std::string_view>({"/etcdserverpb.Auth/", "/etcdserverpb.Cluster/",
                                     "/etcdserverpb.KV/Compact", "/etcdserverpb.Maintenance/"});
// etcd's clients repeat these after Unavailable, so they can be told the reason.
constexpr auto kRepeatedByClients = std::to_array<std::string_view>(
    {"/etcdserverpb.Auth/Authenticate", "/etcdserverpb.Cluster/MemberList",
     "/etcdserverpb.KV/Range", "/etcdserverpb.Lease/", "/etcdserverpb.Maintenance/",
     "/quoratepb.Diagnostics/"});

template <std::size_t N>
bool BeginsWithAny(std::string_view path, const std::array<std::string_view, N>& beginnings) {
  return std::ranges::any_of(beginnings,
                             [path](std::string_view one) { return path.starts_with(one); });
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

bool IsStillServed(const fitness::Verdict& verdict, const rpc::Call& call, Served served) {
  if (!verdict.drains || served == Served::kAlways || call.path().starts_with("/grpc.health."))
    return true;
  if (verdict.loop_blocked) return false;
  if (served == Served::kByAnyMember || BeginsWithAny(call.path(), kAboutThisMember)) return true;
  // An administrator must be able to log in to free the space.
  return verdict.unfit == UnfitReason::kDiskFull && BeginsWithAny(call.path(), kAdministration);
}

}  // namespace

bool TurnAway(const fitness::Verdict& verdict, rpc::UnaryCall& call, Served served) {
  if (IsStillServed(verdict, call, served) || (!verdict.loop_blocked && IsSerializableRead(call)))
    return false;
  if (BeginsWithAny(call.path(), kRepeatedByClients)) {
    call.Fail(UnfitError(*verdict.unfit));
  } else {
    call.Refuse(UnfitError(*verdict.unfit));
  }
  return true;
}

bool TurnAway(const fitness::Verdict& verdict, rpc::Stream& stream, Served served) {
  if (IsStillServed(verdict, stream, served)) return false;
  stream.Finish(UnfitError(*verdict.unfit));
  return true;
}

bool IsInterruptedByDraining(std::string_view path) {
  return !BeginsWithAny(path, kAboutThisMember);
}

}  // namespace quorate::server::api
