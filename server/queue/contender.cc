#include "server/queue/contender.h"

#include <utility>

#include "foundation/base/etcd_errors.h"
#include "foundation/proto/queue.h"

namespace quorate::server::queue {
namespace {

constexpr std::int64_t kNewLeaseSeconds = 60;

etcdserverpb::TxnRequest IfWrittenAt(const std::string& key, std::int64_t revision) {
  etcdserverpb::TxnRequest txn;
  auto& compare = *txn.add_compare();
  compare.set_key(key);
  compare.set_target(etcdserverpb::Compare::MOD);
  compare.set_result(etcdserverpb::Compare::EQUAL);
  compare.set_mod_revision(revision);
  return txn;
}

}  // namespace

etcdserverpb::LeaseGrantRequest NewLease() {
  etcdserverpb::LeaseGrantRequest request;
  request.set_ttl(kNewLeaseSeconds);
  return request;
}

Contender::Step Contender::Begin() {
  if (enqueue_.lease == LeaseId{}) return NewLease();
  return Take();
}

Contender::Step Contender::Answered(const etcdserverpb::LeaseGrantResponse& answer) {
  enqueue_.lease = LeaseId{answer.id()};
  return Take();
}

// The transaction also counts the keys in the queue, which is cheap however many there are.
Contender::Step Contender::Take() {
  phase_ = Phase::kTaking;
  key_ = proto::WaiterKey(enqueue_.name, enqueue_.lease.value);
  etcdserverpb::TxnRequest txn =
      proto::MakeEnqueueTxn(enqueue_.name, enqueue_.lease.value, enqueue_.value);
  for (auto* operations : {txn.mutable_success(), txn.mutable_failure()}) {
    auto& count = *operations->Add()->mutable_request_range();
    count.set_key(proto::QueuePrefix(enqueue_.name));
    count.set_range_end(proto::QueueEnd(enqueue_.name));
    count.set_count_only(true);
  }
  return txn;
}

Contender::Step Contender::Answered(const etcdserverpb::TxnResponse& answer) {
  if (phase_ == Phase::kTaking) return Taken(answer);
  if (!answer.succeeded()) return Take();  // the key was deleted or written meanwhile
  written_ = Revision{answer.header().revision()};
  return FindPredecessor();
}

Contender::Step Contender::Taken(const etcdserverpb::TxnResponse& answer) {
  header_ = answer.header();
  alone_ = answer.responses(1).response_range().count() == 1;
  if (answer.succeeded()) {
    created_ = written_ = Revision{answer.header().revision()};
    return FindPredecessor();
  }
  const mvccpb::KeyValue& own = answer.responses(0).response_range().kvs(0);
  created_ = Revision{own.create_revision()};
  return TakeOver(own);
}

// This is a request of its own, because the first one may be applied long after its call has ended.
Contender::Step Contender::TakeOver(const mvccpb::KeyValue& own) {
  phase_ = Phase::kTakingOver;
  etcdserverpb::TxnRequest txn = IfWrittenAt(key_, own.mod_revision());
  auto& put = *txn.add_success()->mutable_request_put();
  put.set_key(key_);
  const bool proclaims = enqueue_.election && own.value() != enqueue_.value;
  put.set_value(proclaims ? enqueue_.value : own.value());
  put.set_lease(proclaims ? enqueue_.lease.value : own.lease());
  return txn;
}

// This member has applied the transaction that created the key, so it knows all keys ahead of it,
// and no new one can get ahead. A serializable read is therefore enough.
Contender::Step Contender::FindPredecessor() {
  if (alone_) return AtFront();
  phase_ = Phase::kLooking;
  etcdserverpb::RangeRequest range = proto::MakePredecessorRange(enqueue_.name, created_.value);
  range.set_serializable(true);
  return range;
}

Contender::Step Contender::Answered(const etcdserverpb::RangeResponse& answer) {
  if (phase_ == Phase::kConfirming) return Confirmed(answer);
  if (answer.kvs().empty()) return waited_ ? Confirm() : AtFront();
  waited_ = true;
  return Deletion{answer.kvs(0).key(), Revision{answer.header().revision()} + 1};
}

// The lease may have expired while the client waited.
Contender::Step Contender::Confirm() {
  phase_ = Phase::kConfirming;
  etcdserverpb::RangeRequest range;
  range.set_key(key_);
  return range;
}

Contender::Step Contender::Confirmed(const etcdserverpb::RangeResponse& answer) {
  if (answer.kvs().empty() || answer.kvs(0).create_revision() != created_.value) return Lost();
  // In etcd, the Campaign response has the header of the transaction that created the key.
  if (!enqueue_.election) header_ = answer.header();
  return AtFront();
}

Contender::Step Contender::AtFront() const {
  return Front{.header = header_, .key = key_, .created = created_, .lease = enqueue_.lease};
}

Contender::Step Contender::Lost() {
  written_ = Revision{};
  return enqueue_.election ? errors::ElectionNotLeader() : errors::SessionExpired();
}

std::optional<Dequeue> Contender::Leave() {
  const Revision written = std::exchange(written_, Revision{});
  if (written == Revision{}) return std::nullopt;
  Dequeue dequeue{.first = IfWrittenAt(key_, written.value), .retry = {}};
  dequeue.first.add_success()->mutable_request_delete_range()->set_key(key_);
  auto& none_is_older = *dequeue.retry.add_compare();
  none_is_older.set_key(proto::QueuePrefix(enqueue_.name));
  none_is_older.set_range_end(proto::QueueEnd(enqueue_.name));
  none_is_older.set_target(etcdserverpb::Compare::CREATE);
  none_is_older.set_result(etcdserverpb::Compare::GREATER);
  none_is_older.set_create_revision(created_.value - 1);
  *dequeue.retry.add_failure()->mutable_request_txn() = dequeue.first;
  if (written != created_) dequeue.first = dequeue.retry;  // an earlier call may hold the lock
  return dequeue;
}

}  // namespace quorate::server::queue
