// Request: the bytes of an InternalRaftRequest, made and read without message objects.
//
// A raft entry holds the client's request as one field, followed by the header (field 100), in the
// order in which etcd writes them. So a put is hardly ever encoded again on its way from the
// client's frame to the state machine of every member: only if its bytes hold more than is
// understood here.
//
// Thread: values.
// Source: etcd api/etcdserverpb/raft_internal.proto.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/ids.h"
#include "server/auth/caller.h"

namespace google::protobuf {
class MessageLite;
}  // namespace google::protobuf

namespace quorate::server::apply {

// The field numbers of InternalRaftRequest for the requests that ApplyRequest (dispatch.h) knows.
enum class RequestField : std::uint32_t {
  kNone = 0,  // an entry without a request
  kV2 = 2,
  kRange = 3,
  kPut = 4,
  kDeleteRange = 5,
  kTxn = 6,
  kCompaction = 7,
  kLeaseGrant = 8,
  kLeaseRevoke = 9,
  kAlarm = 10,
  kLeaseCheckpoint = 11,
  kAuthEnable = 1000,
  kAuthDisable = 1011,
  kAuthenticate = 1012,
  kAuthStatus = 1013,
  kAuthUserAdd = 1100,
  kAuthUserDelete = 1101,
  kAuthUserGet = 1102,
  kAuthUserChangePassword = 1103,
  kAuthUserGrantRole = 1104,
  kAuthUserRevokeRole = 1105,
  kAuthUserList = 1106,
  kAuthRoleList = 1107,
  kAuthRoleAdd = 1200,
  kAuthRoleDelete = 1201,
  kAuthRoleGet = 1202,
  kAuthRoleGrantPermission = 1203,
  kAuthRoleRevokePermission = 1204,
  kClusterVersionSet = 1300,
  kClusterMemberAttrSet = 1301,
  kDowngradeInfoSet = 1302,
  kDowngradeVersionTest = 9900,
};

// Makes the bytes of an entry; `message` is the encoded request that goes into `field`. `caller` is
// the user for whom every member will check it.
std::string MakeRequest(RequestField field, std::string_view message, std::uint64_t id,
                        const auth::Caller& caller = {});

// RequestHeader: who asked. The text points into the request.
struct RequestHeader {
  std::uint64_t id = 0;             // by which the node finds the client that waits; 0: no id
  std::string_view user;            // empty: authentication was off
  std::uint64_t auth_revision = 0;  // of users and roles when the proposer checked the user
};
RequestHeader HeaderOf(std::string_view request);

// The field that holds the request: the first message beside the header. 0: there is none.
RequestField FieldOf(std::string_view request);

// The message in `field`; nullopt when the request holds another one.
std::optional<std::string_view> MessageOf(std::string_view request, RequestField field);

// Parses a whole entry, or the message in it, where the functions above are not enough. Returns
// false when the bytes are not such a message.
bool ParseEntry(std::string_view bytes, google::protobuf::MessageLite* message);

// PutRequest as views into its bytes.
struct PutView {
  std::string_view key;
  std::string_view value;
  LeaseId lease;
  bool prev_kv = false;
  bool ignore_value = false;
  bool ignore_lease = false;
};
// nullopt: not a PutRequest. Unknown fields are skipped.
std::optional<PutView> DecodePut(std::string_view bytes);
// The bytes of a PutRequest with these fields and no others, and how many they are. If a decoded
// request has as many, it has no other fields either.
std::string EncodePut(const PutView& put);
std::size_t PutSize(const PutView& put);

}  // namespace quorate::server::apply
