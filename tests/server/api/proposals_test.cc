// The bytes that reach the log. Members of etcd read them too, and one that cannot read an entry
// crashes, now and at every later start.
#include <google/protobuf/text_format.h>

#include "foundation/base/fields.h"
#include "server/apply/request.h"
#include "tests/server/api/whole_member.h"

namespace quorate::server::api {
namespace {

using namespace etcdserverpb;  // NOLINT(google-build-using-namespace): the table names them all
using apply::RequestField;

class ProposalsTest : public testing::Test {
 protected:
  // The message that the log gets when a client sends these bytes.
  std::string Logged(const std::string& path, RequestField field, std::string bytes) {
    const auto call = CallMethod(member_.router, "/etcdserverpb." + path, std::move(bytes));
    member_.node.Run();
    EXPECT_FALSE(member_.node.log.empty()) << path;
    if (member_.node.log.empty()) return "";
    const std::string entry = std::exchange(member_.node.log, {}).back();
    return std::string(apply::MessageOf(entry, field).value_or("no such field"));
  }

  WholeMember member_;
};

struct Proposed {
  const char* path;
  RequestField field;
  std::shared_ptr<google::protobuf::Message> request;
};

template <typename Request>
Proposed MakeProposed(const char* path, RequestField field, const std::string& text = "") {
  const auto request = std::make_shared<Request>();
  EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, request.get())) << text;
  return {path, field, request};
}

// A client sends a number in a string field. C++ protobuf treats it as an unknown field, but etcd's
// Go code rejects the whole message.
TEST_F(ProposalsTest, ContainNoFieldWithTheWrongWireType) {
  for (const Proposed& row :
       {MakeProposed<PutRequest>("KV/Put", RequestField::kPut, "key: 'a' value: 'v' prev_kv: true"),
        MakeProposed<DeleteRangeRequest>("KV/DeleteRange", RequestField::kDeleteRange, "key: 'b'"),
        MakeProposed<TxnRequest>("KV/Txn", RequestField::kTxn,
                                 "success { request_put { key: 'a' } }"),
        MakeProposed<CompactionRequest>("KV/Compact", RequestField::kCompaction, "revision: 1"),
        MakeProposed<LeaseGrantRequest>("Lease/LeaseGrant", RequestField::kLeaseGrant,
                                        "ID: 2 TTL: 60"),
        MakeProposed<LeaseRevokeRequest>("Lease/LeaseRevoke", RequestField::kLeaseRevoke, "ID: 2"),
        MakeProposed<AlarmRequest>("Maintenance/Alarm", RequestField::kAlarm,
                                   "action: ACTIVATE alarm: 1"),
        MakeProposed<AuthRoleAddRequest>("Auth/RoleAdd", RequestField::kAuthRoleAdd, "name: 'r'"),
        MakeProposed<AuthUserAddRequest>("Auth/UserAdd", RequestField::kAuthUserAdd,
                                         "name: 'u' options { no_password: true }")}) {
    constexpr std::string_view kFixedNumber("\x0d\0\0\0\0", 5);  // of the first field
    const std::string good = row.request->SerializeAsString();
    EXPECT_EQ(Logged(row.path, row.field, good), good) << row.path;
    EXPECT_EQ(Logged(row.path, row.field, good + std::string(kFixedNumber)), good) << row.path;
  }
}

TEST_F(ProposalsTest, ContainNoWrongWireTypeInsideATransaction) {
  const Proposed good = MakeProposed<TxnRequest>(
      "KV/Txn", RequestField::kTxn,
      "compare { key: 'a' } failure { request_txn { success { request_put { key: 'a' } } } }");
  const std::string bytes = good.request->SerializeAsString();
  auto bad = std::static_pointer_cast<TxnRequest>(good.request);
  auto& put = *bad->mutable_failure(0)->mutable_request_txn()->mutable_success(0);
  put.mutable_request_put()
      ->GetReflection()
      ->MutableUnknownFields(put.mutable_request_put())
      ->AddFixed32(1, 0);
  EXPECT_EQ(Logged(good.path, good.field, bad->SerializeAsString()), bytes);
}

// C++ protobuf merges the two puts, whereas the Go code keeps only the last.
TEST_F(ProposalsTest, HaveOneRequestForEachOperation) {
  std::string operation;
  fields::AppendText(operation, 2,
                     "\x0a\x01"
                     "a");
  fields::AppendText(operation, 2,
                     "\x12\x01"
                     "v");
  std::string txn;
  fields::AppendText(txn, 2, operation);
  const Proposed joined = MakeProposed<TxnRequest>(
      "KV/Txn", RequestField::kTxn, "success { request_put { key: 'a' value: 'v' } }");
  EXPECT_EQ(Logged(joined.path, joined.field, txn), joined.request->SerializeAsString());
}

}  // namespace
}  // namespace quorate::server::api
