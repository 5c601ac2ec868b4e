// QueueTest: clients of Lock and Election on a member without raft or connections.
//
// A test looks at the keys in the store as well, because etcd's own clients read them.
#pragma once

#include <gtest/gtest.h>

#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "proto/election.pb.h"
#include "proto/lock.pb.h"
#include "server/api/coordination/election_service.h"
#include "server/api/coordination/lease_service.h"
#include "server/api/coordination/lock_service.h"
#include "server/api/kv/kv_service.h"
#include "tests/server/api/later_environment.h"
#include "tests/server/api/local_node.h"
#include "tests/server/api/test_call.h"

namespace quorate::server::api {

class QueueTest : public testing::Test {
 protected:
  using CallHandle = std::shared_ptr<TestCall>;

  QueueTest() {
    node_.Fill(context_);
    context_.environment = &environment_;
    context_.router = &router_;
    RegisterKv(router_, context_);
    RegisterLease(router_, context_, leader_watch_);
    RegisterLock(router_, context_);
    RegisterElection(router_, context_, leader_watch_);
    for (const std::int64_t lease : {10, 11, 12}) Grant(lease);
  }
  ~QueueTest() override {
    for (const CallHandle& call : calls_) call->Cancel();
    node_.Run();
  }

  CallHandle Begin(const std::string& method, const google::protobuf::Message& request,
                   TestCall::Metadata metadata = {}) {
    calls_.push_back(CallMethod(router_, method, request.SerializeAsString(), std::move(metadata)));
    node_.Run();
    return calls_.back();
  }
  template <typename Response>
  static Response AnswerOf(const CallHandle& call) {
    EXPECT_TRUE(call->reply.has_value()) << (call->refusal ? call->refusal->message : "it waits");
    Response response;
    EXPECT_TRUE(response.ParseFromString(call->reply.value_or("")));
    return response;
  }
  // "waits", "answered", or the text of the error, which must have the code Unknown.
  static std::string End(const CallHandle& call) {
    if (!call->refusal.has_value()) return call->reply.has_value() ? "answered" : "waits";
    EXPECT_EQ(call->refusal->code, Code::kUnknown);
    return call->refusal->message;
  }

  void Grant(std::int64_t lease) {
    etcdserverpb::LeaseGrantRequest grant;
    grant.set_id(lease);
    grant.set_ttl(100);
    Begin("/etcdserverpb.Lease/LeaseGrant", grant);
  }
  void Revoke(std::int64_t lease) {
    etcdserverpb::LeaseRevokeRequest revoke;
    revoke.set_id(lease);
    Begin("/etcdserverpb.Lease/LeaseRevoke", revoke);
  }
  void Put(const std::string& key, const std::string& value) {
    etcdserverpb::PutRequest put;
    put.set_key(key);
    put.set_value(value);
    Begin("/etcdserverpb.KV/Put", put);
  }
  // "jobs/a= jobs/b=x": all keys with their values.
  std::string Keys() {
    etcdserverpb::RangeRequest range;
    range.set_key(std::string(1, '\0'));
    range.set_range_end(std::string(1, '\0'));
    std::string text;
    const auto all = AnswerOf<etcdserverpb::RangeResponse>(Begin("/etcdserverpb.KV/Range", range));
    for (const auto& kv : all.kvs()) {
      text += (text.empty() ? "" : " ") + kv.key() + "=" + kv.value();
    }
    return text;
  }

  LocalNode node_;
  LaterEnvironment environment_;
  State context_;
  LeaderWatch leader_watch_{context_};
  rpc::Router router_;
  std::vector<CallHandle> calls_;
};

}  // namespace quorate::server::api
