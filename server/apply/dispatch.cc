#include "server/apply/dispatch.h"

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"
#include "server/apply/auth_requests.h"
#include "server/apply/cluster_requests.h"
#include "server/apply/kv_requests.h"
#include "server/apply/lease_requests.h"
#include "server/apply/v2_requests.h"

namespace quorate::server::apply {
namespace {

// Whether a CORRUPT alarm stops such requests.
bool ChangesData(RequestField field) {
  switch (field) {
    case RequestField::kPut:
    case RequestField::kDeleteRange:
    case RequestField::kTxn:
    case RequestField::kCompaction:
    case RequestField::kLeaseGrant:
    case RequestField::kLeaseRevoke:
      return true;
    default:
      return false;
  }
}

// Whether a NOSPACE alarm stops such a request, because it makes the store grow.
bool Grows(const Request& request) {
  switch (request.field) {
    case RequestField::kPut:
      return true;
    case RequestField::kTxn:
      return TxnCost(*request.txn) > 0;
    case RequestField::kLeaseGrant:
      return true;
    default:
      return false;
  }
}

std::size_t ResponseBytesMax(const Request& request, const State& state) {
  return request.awaited ? state.write_response_bytes_max : 0;
}

Result<Reply> DispatchTxn(const Request& request, State& state) {
  if (request.path != nullptr) return Txn(*request.path, state, ResponseBytesMax(request, state));
  TxnPath path(*request.txn, state.store);
  return Txn(path, state, ResponseBytesMax(request, state));
}

// The dispatch table: the handler for each request type.
Result<Reply> Dispatch(const Request& request, State& state) {
  switch (request.field) {
    case RequestField::kPut:
      return Put(request.put, state);
    case RequestField::kDeleteRange:
      return DeleteRange(request.message->delete_range(), state, ResponseBytesMax(request, state));
    case RequestField::kTxn:
      return DispatchTxn(request, state);
    case RequestField::kCompaction:
      return Compact(request.message->compaction(), state);

    case RequestField::kLeaseGrant:
      return GrantLease(request.message->lease_grant(), state);
    case RequestField::kLeaseRevoke:
      return RevokeLease(request.message->lease_revoke(), state);
    case RequestField::kLeaseCheckpoint:
      return CheckpointLeases(request.message->lease_checkpoint(), state);

    case RequestField::kAlarm:
      return ChangeAlarm(request.message->alarm(), state);
    case RequestField::kClusterVersionSet:
      return SetClusterVersion(request.message->cluster_version_set(), state);
    case RequestField::kClusterMemberAttrSet:
      return SetMemberAttributes(request.message->cluster_member_attr_set(), state);
    case RequestField::kDowngradeInfoSet:
      return SetDowngrade(request.message->downgrade_info_set(), state);

    case RequestField::kAuthEnable:
    case RequestField::kAuthDisable:
    case RequestField::kAuthenticate:
    case RequestField::kAuthStatus:
    case RequestField::kAuthUserAdd:
    case RequestField::kAuthUserDelete:
    case RequestField::kAuthUserGet:
    case RequestField::kAuthUserChangePassword:
    case RequestField::kAuthUserGrantRole:
    case RequestField::kAuthUserRevokeRole:
    case RequestField::kAuthUserList:
    case RequestField::kAuthRoleList:
    case RequestField::kAuthRoleAdd:
    case RequestField::kAuthRoleDelete:
    case RequestField::kAuthRoleGet:
    case RequestField::kAuthRoleGrantPermission:
    case RequestField::kAuthRoleRevokePermission:
      return ApplyAuthRequest(request, state);

    // These have no effect on any member, and no client waits for one here.
    case RequestField::kV2:  // Decode has translated those that have one
    case RequestField::kRange:
    case RequestField::kDowngradeVersionTest:
      return Reply{.revision = state.store.revision()};

    case RequestField::kNone:
      break;
  }
  return state.Fail(Unsupported("a request of a newer version"));
}

}  // namespace

Status Decode(std::string_view entry, Request* request) {
  request->header = HeaderOf(entry);
  const RequestField field = FieldOf(entry);
  if (field == RequestField::kV2) {
    request->message = TRY(TranslateV2(entry));
    request->field = field;
    if (request->message->has_cluster_version_set()) {
      request->field = RequestField::kClusterVersionSet;
    } else if (request->message->has_cluster_member_attr_set()) {
      request->field = RequestField::kClusterMemberAttrSet;
    }
    return {};
  }
  if (const auto bytes = MessageOf(entry, RequestField::kPut)) {
    const auto put = DecodePut(*bytes);
    if (!put) return Unsupported("a damaged put");
    request->field = RequestField::kPut;
    request->put = *put;
    return {};
  }
  const bool parsed = field == RequestField::kTxn
                          ? ParseEntry(*MessageOf(entry, field), &request->txn.emplace())
                          : ParseEntry(entry, &request->message.emplace());
  if (!parsed) {
    return Unsupported("an entry that is not a request (" + ToHex(entry.substr(0, 16)) + "...)");
  }
  request->field = field;
  return {};
}

// The order of the checks is etcd's.
Status CheckAllowed(const Request& request, const State& state) {
  if (ChangesData(request.field) && state.alarms.Raised(AlarmKind::kCorrupt)) {
    return errors::Corrupt();
  }
  if (ChangesData(request.field) && state.alarms.closed()) return ClosedToWrites();
  if (state.alarms.Raised(AlarmKind::kNoSpace) && Grows(request)) return errors::NoSpace();
  return CheckCaller(request, state);
}

Result<Reply> ApplyRequest(const Request& request, State& state) {
  TRY(CheckAllowed(request, state));
  const mvcc::Store& store = state.store;
  const mvcc::ReadView before = store.view();
  Result<Reply> reply = Dispatch(request, state);
  const bool changes_data = ChangesData(request.field);
  CHECK(store.revision() == before.revision() ||
        (changes_data && store.revision() == before.revision() + 1));
  CHECK(store.compact_revision() == before.compact_revision ||
        (request.field == RequestField::kCompaction &&
         store.compact_revision() > before.compact_revision));
  CHECK(!reply.ok() || !changes_data || reply->revision == store.revision());
  return reply;
}

}  // namespace quorate::server::apply
