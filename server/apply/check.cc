#include "server/apply/check.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/etcd_errors.h"

namespace quorate::server::apply {
namespace {

using etcdserverpb::RequestOp;
using Operations = google::protobuf::RepeatedPtrField<RequestOp>;

PutView ViewOf(const etcdserverpb::PutRequest& put) {
  return {.key = put.key(),
          .value = put.value(),
          .lease = LeaseId{put.lease()},
          .prev_kv = put.prev_kv(),
          .ignore_value = put.ignore_value(),
          .ignore_lease = put.ignore_lease()};
}

Status CheckOperationsOf(const etcdserverpb::TxnRequest& request, std::size_t operations_max);

Status CheckOperation(const RequestOp& operation, std::size_t operations_max) {
  switch (operation.request_case()) {
    case RequestOp::kRequestRange:
      return CheckRange(operation.request_range());
    case RequestOp::kRequestPut:
      return CheckPut(ViewOf(operation.request_put()));
    case RequestOp::kRequestDeleteRange:
      return CheckDeleteRange(operation.request_delete_range());
    case RequestOp::kRequestTxn:
      return CheckOperationsOf(operation.request_txn(), operations_max);
    case RequestOp::REQUEST_NOT_SET:
      return errors::KeyNotFound();
  }
  return errors::KeyNotFound();
}

// Touched: the keys that a list of operations changes, as etcd's check sees them.
struct Touched {
  std::set<std::string> puts;
  std::vector<std::pair<std::string, std::string>> deletes;  // key, range_end

  // etcd compares the ends as plain text here. So a deletion of all keys from one on, whose end is
  // "\0", contains no key at all.
  bool Deletes(const std::string& key) const {
    return std::any_of(deletes.begin(), deletes.end(), [&key](const auto& range) {
      return range.second.empty() ? key == range.first : key >= range.first && key < range.second;
    });
  }
  Status Put(const std::string& key) {
    if (Deletes(key) || !puts.insert(key).second) return errors::DuplicateKey();
    return {};
  }
};

Result<Touched> TouchedBy(const Operations& operations);

// Adds a nested transaction's changes to those of the list that contains it. Only one of its
// branches is carried out, so both may put the same key.
Status TouchNested(const etcdserverpb::TxnRequest& txn, Touched& all) {
  const Touched success = TRY(TouchedBy(txn.success()));
  const Touched failure = TRY(TouchedBy(txn.failure()));
  for (const std::string& key : success.puts) TRY(all.Put(key));
  for (const std::string& key : failure.puts) {
    if (!success.puts.contains(key)) {
      TRY(all.Put(key));
    } else if (all.Deletes(key)) {
      return errors::DuplicateKey();
    }
  }
  all.deletes.insert(all.deletes.end(), success.deletes.begin(), success.deletes.end());
  all.deletes.insert(all.deletes.end(), failure.deletes.begin(), failure.deletes.end());
  return {};
}

// The keys that one branch changes; an error when it puts a key twice, or puts a key that it
// deletes. The order is etcd's: the deletions of the list, its nested transactions, then its own
// puts.
Result<Touched> TouchedBy(const Operations& operations) {
  Touched all;
  for (const RequestOp& operation : operations) {
    if (!operation.has_request_delete_range()) continue;
    const auto& request = operation.request_delete_range();
    all.deletes.emplace_back(request.key(), request.range_end());
  }
  for (const RequestOp& operation : operations) {
    if (operation.has_request_txn()) TRY(TouchNested(operation.request_txn(), all));
  }
  for (const RequestOp& operation : operations) {
    if (operation.has_request_put()) TRY(all.Put(operation.request_put().key()));
  }
  return all;
}

Status CheckOperationsOf(const etcdserverpb::TxnRequest& request, std::size_t operations_max) {
  const auto count = static_cast<std::size_t>(
      std::max({request.compare_size(), request.success_size(), request.failure_size()}));
  if (count > operations_max) return errors::TooManyOperations();
  for (const etcdserverpb::Compare& compare : request.compare()) {
    if (compare.key().empty()) return errors::EmptyKey();
  }
  for (const Operations* branch : {&request.success(), &request.failure()}) {
    for (const RequestOp& operation : *branch) {
      TRY(CheckOperation(operation, operations_max - count));
    }
  }
  return {};
}

template <typename Predicate>
bool AllOperations(const etcdserverpb::TxnRequest& request, Predicate predicate) {
  return std::all_of(request.success().begin(), request.success().end(), predicate) &&
         std::all_of(request.failure().begin(), request.failure().end(), predicate);
}

}  // namespace

Status CheckRange(const etcdserverpb::RangeRequest& request) {
  if (request.key().empty()) return errors::EmptyKey();
  if (!etcdserverpb::RangeRequest::SortOrder_IsValid(request.sort_order()) ||
      !etcdserverpb::RangeRequest::SortTarget_IsValid(request.sort_target())) {
    return errors::InvalidSortOption();
  }
  return {};
}

Status CheckPut(const PutView& request) {
  if (request.key.empty()) return errors::EmptyKey();
  if (request.ignore_value && !request.value.empty()) {
    return errors::ValueProvided();
  }
  if (request.ignore_lease && request.lease != LeaseId{}) {
    return errors::LeaseProvided();
  }
  return {};
}

Status CheckDeleteRange(const etcdserverpb::DeleteRangeRequest& request) {
  return request.key().empty() ? Status(errors::EmptyKey()) : Status();
}

Status CheckTxn(const etcdserverpb::TxnRequest& request, std::size_t operations_max) {
  TRY(CheckOperationsOf(request, operations_max));
  TRY(TouchedBy(request.success()));
  TRY(TouchedBy(request.failure()));
  return {};
}

bool HasUnknownFields(const etcdserverpb::TxnRequest& request) {
  const auto unknown = [](const google::protobuf::Message& message) {
    return !message.GetReflection()->GetUnknownFields(message).empty();
  };
  return unknown(request) ||
         std::any_of(request.compare().begin(), request.compare().end(), unknown) ||
         !AllOperations(request, [&unknown](const RequestOp& op) {
           return !unknown(op) && !unknown(op.request_range()) && !unknown(op.request_put()) &&
                  !unknown(op.request_delete_range()) && !HasUnknownFields(op.request_txn());
         });
}

bool HasRange(const etcdserverpb::TxnRequest& request) {
  return !AllOperations(request, [](const RequestOp& op) { return !op.has_request_range(); });
}

bool NamesKey(const etcdserverpb::TxnRequest& request) {
  return request.compare_size() > 0 || !AllOperations(request, [](const RequestOp& op) {
           return op.has_request_txn() && !NamesKey(op.request_txn());
         });
}

bool IsReadOnly(const etcdserverpb::TxnRequest& request) {
  return AllOperations(request, [](const RequestOp& op) { return op.has_request_range(); });
}

bool IsSerializable(const etcdserverpb::TxnRequest& request) {
  return AllOperations(request,
                       [](const RequestOp& op) { return op.request_range().serializable(); });
}

}  // namespace quorate::server::apply
