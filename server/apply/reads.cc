#include "server/apply/reads.h"

#include <utility>

#include "foundation/base/check.h"
#include "server/apply/check.h"
#include "server/apply/txn.h"
#include "server/mvcc/range.h"

namespace quorate::server::apply {

// The pin is at the compact revision, because the ranges may name any revision from there on.
ReadTxnTask::ReadTxnTask(etcdserverpb::TxnRequest request, mvcc::Store& store,
                         std::string_view header)
    : request_(std::move(request)),
      store_(store),
      pin_(store.Pin(store.compact_revision())),
      path_(request_, store) {
  CHECK(IsReadOnly(request_));
  response_.SetHeader(header);
}

Result<bool> ReadTxnTask::Describe(mvcc::ReadBudget& budget) {
  if (!TRY(path_.Step(budget))) return false;
  if (!std::exchange(described_, true)) TRY(DescribeReadTxn(path_, store_, response_));
  return true;
}

Result<bool> ReadTxnTask::MeasureSort(mvcc::ReadBudget& budget) {
  if (!TRY(Describe(budget))) return false;
  return response_.MeasureSort(budget);
}

Result<bool> ReadTxnTask::Measure(mvcc::ReadBudget& budget) {
  if (!TRY(Describe(budget))) return false;
  return response_.Measure(budget);
}

Result<bool> ReadTxnTask::Step(mvcc::ReadBudget& budget) {
  if (!TRY(Measure(budget))) return false;
  return response_.Step(budget);
}

std::optional<std::string> Reads::TryGet(const etcdserverpb::RangeRequest& request,
                                         Term term) const {
  const auto answer = store_.TryGet(mvcc::RangeQuery::FromProto(request));
  if (!answer) return std::nullopt;
  return MakeAnswer(MakeHeader(identity_, answer->revision, term), answer->body);
}

Result<std::string> Reads::Range(const etcdserverpb::RangeRequest& request, Term term) const {
  const mvcc::RangeAnswer answer = TRY(store_.Range(mvcc::RangeQuery::FromProto(request)));
  return MakeAnswer(MakeHeader(identity_, answer.revision, term), answer.body);
}

Result<std::string> Reads::Txn(const etcdserverpb::TxnRequest& request, Term term) const {
  const std::unique_ptr<ReadTxnTask> task = StartTxn(request, term);
  mvcc::ReadBudget budget(mvcc::ReadBudget::kUnlimited);
  TRY(task->Step(budget));
  return task->response().Take();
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

std::unique_ptr<ReadTxnTask> Reads::StartTxn(etcdserverpb::TxnRequest request, Term term) const {
  return std::make_unique<ReadTxnTask>(std::move(request), store_,
                                       MakeHeader(identity_, store_.revision(), term));
}

}  // namespace quorate::server::apply
