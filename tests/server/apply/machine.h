// Machine: a whole state machine on a memory store, for tests of applying: requests in, answers
// out.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <string>

#include "proto/rpc.pb.h"
#include "server/apply/applier.h"
#include "server/apply/request.h"
#include "server/storage/memory_backend.h"
#include "tests/server/apply/read_whole.h"
#include "tests/sim/clock.h"
#include "tests/sim/prng.h"

namespace quorate::server::apply {

class Machine : public Waiters {
 public:
  explicit Machine(std::int64_t quota_bytes = 0,
                   std::size_t write_response_bytes_max = kWriteResponseBytesDefault,
                   mvcc::ReaderPool* pool = nullptr) {
    auto store_opened = mvcc::Store::Open(
        {.backend = &backend_, .batch = &batch_, .leases = &lessor_, .reader_pool = pool});
    store_ = std::move(store_opened).value();
    auto opened = Applier::Open({.backend = &backend_,
                                 .batch = &batch_,
                                 .store = store_.get(),
                                 .lessor = &lessor_,
                                 .cluster = &cluster_,
                                 .tokens = &tokens_,
                                 .waiters = this},
                                {.cluster = ClusterId{0xc},
                                 .member = MemberId{0xa},
                                 .quota_bytes = quota_bytes,
                                 .write_response_bytes_max = write_response_bytes_max});
    applier_ = std::move(opened).value();
  }

  bool Waits(std::uint64_t) const override { return client_waits; }

  raft::Entry NextEntry(std::string bytes) {
    raft::Entry entry;
    entry.index = LogIndex{++index_};
    entry.term = Term{2};
    entry.data = raft::Payload(std::move(bytes));
    return entry;
  }
  Outcome ApplyBytes(std::string bytes) {
    return applier_->ApplyEntry(NextEntry(std::move(bytes)));
  }

  template <typename Response>
  Result<Response> Apply(RequestField field, const google::protobuf::Message& request) {
    const Outcome outcome = ApplyBytes(MakeRequest(field, request.SerializeAsString(), 7));
    EXPECT_TRUE(outcome.fatal.ok());
    EXPECT_EQ(outcome.request_id, 7U);
    if (!outcome.response.ok()) return outcome.response.error();
    Response response;
    EXPECT_TRUE(response.ParseFromString(*outcome.response));
    return response;
  }

  Result<etcdserverpb::PutResponse> Put(const std::string& key, const std::string& value,
                                        std::int64_t lease = 0) {
    etcdserverpb::PutRequest request;
    request.set_key(key);
    request.set_value(value);
    request.set_lease(lease);
    return Apply<etcdserverpb::PutResponse>(RequestField::kPut, request);
  }

  // The answer to an entry that this caller proposed: "ok", or the text of the error.
  std::string Ask(const auth::Caller& caller, RequestField field,
                  const google::protobuf::Message& request) {
    const Outcome outcome = ApplyBytes(MakeRequest(field, request.SerializeAsString(), 7, caller));
    EXPECT_TRUE(outcome.fatal.ok());
    return outcome.response.ok() ? "ok" : outcome.response.error().message;
  }

  // "a=1 b=2", in key order.
  std::string Content() {
    etcdserverpb::RangeRequest request;
    request.set_key(std::string(1, '\0'));
    request.set_range_end(std::string(1, '\0'));
    etcdserverpb::RangeResponse response;
    EXPECT_TRUE(response.ParseFromString(*ReadWhole(applier_->reads(), request, Term{2})));
    std::string text;
    for (const auto& kv : response.kvs()) {
      text += (text.empty() ? "" : " ") + kv.key() + "=" + kv.value();
    }
    return text;
  }

  Applier& applier() { return *applier_; }
  auth::Tokens& tokens() { return tokens_; }
  mvcc::Store& store() { return *store_; }
  lease::Lessor& lessor() { return lessor_; }
  membership::Cluster& cluster() { return cluster_; }
  storage::Backend& backend() { return backend_; }

  bool client_waits = true;  // false: another member was asked, or the log is replayed

 private:
  storage::MemoryBackend backend_{std::make_shared<storage::MemoryStorage>()};
  storage::Batch batch_;
  sim::Clock clock_;
  sim::Prng random_{1};
  auth::Tokens tokens_{clock_, random_};
  lease::Lessor lessor_{lease::Options{}, clock_};
  membership::Cluster cluster_{ClusterId{0xc}, 1};
  std::unique_ptr<mvcc::Store> store_;
  std::unique_ptr<Applier> applier_;
  std::uint64_t index_ = 0;
};

}  // namespace quorate::server::apply
