#include "server/audit/audit_log.h"

#include <gmock/gmock.h>

#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/etcd_errors.h"
#include "proto/rpc.pb.h"

namespace quorate::server::audit {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class AuditLogTest : public testing::Test {
 protected:
  AuditLogTest() {
    log::Configure({.outputs = {"captured"},
                    .write_to_file = [this](std::string_view line) { lines_.emplace_back(line); }});
  }
  ~AuditLogTest() override { log::Configure({}); }

  void Deny(const Caller& caller) {
    log_.RecordDenial(now_, caller, {"/etcdserverpb.KV/Range", "", "", errors::PermissionDenied()},
                      /*shows_keys=*/true);
  }
  void Delete(const Caller& caller, std::int64_t keys) {
    etcdserverpb::DeleteRangeRequest request;
    request.set_key("a");
    request.set_range_end("b");
    etcdserverpb::DeleteRangeResponse response;
    response.set_deleted(keys);
    log_.RecordChanges(now_, caller,
                       {"/etcdserverpb.KV/DeleteRange",
                        request.SerializeAsString(),
                        response.SerializeAsString(),
                        {}},
                       /*shows_keys=*/true);
  }
  std::vector<std::string> TakeLines() { return std::exchange(lines_, {}); }

  const Caller ann_{.user = "ann", .address = "10.0.0.7:1"};
  AuditLog log_;
  AuditLog::Instant now_ = AuditLog::Instant() + std::chrono::hours(1);
  std::vector<std::string> lines_;
};

TEST_F(AuditLogTest, AClientCannotHideAChangeAmongDenialsOrSmallerDeletions) {
  for (int i = 0; i < 5000; ++i) {
    Deny(ann_);
    Delete(ann_, 1);
  }
  const std::size_t written = TakeLines().size();
  EXPECT_EQ(written, std::size_t{AuditLog::kDenialBurst + AuditLog::kDeletionBurst});
  EXPECT_EQ(log_.suppressed_lines(), 10'000 - written);
  Delete(ann_, 500);
  Deny({.user = "bob", .address = ann_.address});
  now_ += LineLimiter::kLineInterval;
  Deny(ann_);
  EXPECT_THAT(TakeLines(), ElementsAre(HasSubstr(R"("deleted":500)"), HasSubstr(R"("user":"bob")"),
                                       HasSubstr(R"("left-out":4980)")));
}

TEST_F(AuditLogTest, ManyAddressesAndPortsCannotFloodTheLog) {
  for (int i = 0; i < 20'000; ++i) {
    const std::string address = "10.0." + std::to_string(i % 1000) + ".1:" + std::to_string(i);
    Deny({.address = address});
  }
  EXPECT_EQ(TakeLines().size(), (LineLimiter::kSourcesMax + 1) * AuditLog::kDenialBurst);
  now_ += std::chrono::hours(1);
  for (int i = 0; i < 30; ++i) Deny({.address = "10.9.9.8:1"});
  lines_.clear();
  Deny({.address = "10.9.9.9:1"});
  EXPECT_EQ(TakeLines().size(), 1U) << "clients that have rested are forgotten";
}

TEST_F(AuditLogTest, ARepeatedFieldIsLoggedAsTheCallUnderstoodIt) {
  etcdserverpb::AuthUserDeleteRequest first;
  first.set_name("decoy");
  etcdserverpb::AuthUserDeleteRequest second;
  second.set_name("root\n");
  const std::string request = first.SerializeAsString() + second.SerializeAsString();
  log_.RecordChanges(now_, ann_, {"/etcdserverpb.Auth/UserDelete", request, "", {}}, false);
  EXPECT_THAT(TakeLines(),
              ElementsAre(AllOf(HasSubstr(R"("name":"root\\x0a")"), Not(HasSubstr("decoy")))));
}

TEST_F(AuditLogTest, ATransactionOfUnknownOutcomeHasTheDeletionsOfBothBranches) {
  etcdserverpb::TxnRequest txn;
  txn.add_success()->mutable_request_delete_range()->set_range_end("b");
  txn.add_success()->mutable_request_delete_range()->set_key("single");
  auto& nested = *txn.add_failure()->mutable_request_txn();
  nested.add_success()->mutable_request_delete_range()->set_range_end("d");
  log_.RecordChanges(
      now_, ann_, {"/etcdserverpb.KV/Txn", txn.SerializeAsString(), "", errors::TimedOut()}, true);
  EXPECT_THAT(TakeLines(), ElementsAre(HasSubstr(R"(timed out","range-end":"b")"),
                                       HasSubstr(R"(timed out","range-end":"d")")));
}

// Some of these methods have fields of the same name and another type.
TEST_F(AuditLogTest, ADenialOfAnyMethodCanBeDescribed) {
  const auto& file = *etcdserverpb::PutRequest::descriptor()->file();
  int methods = 0;
  for (int i = 0; i < file.service_count(); ++i) {
    for (int j = 0; j < file.service(i)->method_count(); ++j, ++methods) {
      const std::string path = "/" + std::string(file.service(i)->full_name()) + "/" +
                               std::string(file.service(i)->method(j)->name());
      for (const char* request : {"\x08\x07\x10\x07\x18\x07\x20\x07", "\x0a\x01k\x12\x01z", "\xff"})
        DescribeDenial({path, request, "", errors::PermissionDenied()}, /*shows_keys=*/true);
    }
  }
  EXPECT_GT(methods, 40);
}

}  // namespace
}  // namespace quorate::server::audit
