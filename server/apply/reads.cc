#include "server/apply/reads.h"

#include <utility>

#include "foundation/base/check.h"
#include "server/apply/check.h"
#include "server/apply/txn.h"
#include "server/apply/txn_path.h"
#include "server/mvcc/range.h"

namespace quorate::server::apply {

namespace {

struct ReadTxn {
  // The pin is at the compact revision, because the ranges may name any revision from there on.
  ReadTxn(etcdserverpb::TxnRequest txn, mvcc::Store& store)
      : request(std::move(txn)), pin(store.Pin(store.compact_revision())), path(request, store) {}

  const etcdserverpb::TxnRequest request;
  const mvcc::ReadPin pin;
  TxnPath path;
};

}  // namespace

std::optional<std::string> Reads::TryGet(const etcdserverpb::RangeRequest& request,
                                         Term term) const {
  const auto answer = store_.TryGet(mvcc::RangeQuery::FromProto(request));
  if (!answer) return std::nullopt;
  return MakeAnswer(MakeHeader(identity_, answer->revision, term), answer->body);
}

Result<std::unique_ptr<ResponseTask>> Reads::StartRange(const etcdserverpb::RangeRequest& request,
                                                        Term term) const {
  mvcc::RangeQuery query = mvcc::RangeQuery::FromProto(request);
  query.bytes_max = mvcc::kAnswerBytesMax;
  auto response = std::make_unique<ResponseTask>();
  response->Add(TRY(store_.StartRange(query)));
  response->SetHeader(MakeHeader(identity_, store_.revision(), term));
  return response;
}

std::unique_ptr<ResponseTask> Reads::StartTxn(etcdserverpb::TxnRequest request, Term term) const {
  CHECK(IsReadOnly(request));
  const auto txn = std::make_shared<ReadTxn>(std::move(request), store_);
  auto response = std::make_unique<ResponseTask>();
  response->SetHeader(MakeHeader(identity_, store_.revision(), term));
  response->DescribeInSteps(
      [txn, &store = store_](ResponseTask& task, mvcc::ReadBudget& budget) -> Result<bool> {
        if (!TRY(txn->path.Step(budget))) return false;
        TRY(DescribeReadTxn(txn->path, store, task));
        return true;
      });
  return response;
}

}  // namespace quorate::server::apply
