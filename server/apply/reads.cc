#include "server/apply/reads.h"

#include "foundation/base/check.h"
#include "server/apply/check.h"
#include "server/apply/txn.h"
#include "server/mvcc/range.h"

namespace quorate::server::apply {

Result<std::string> Reads::Range(const etcdserverpb::RangeRequest& request, Term term) const {
  const mvcc::RangeAnswer answer = TRY(store_.Range(mvcc::RangeQuery::FromProto(request)));
  return MakeAnswer(MakeHeader(identity_, answer.revision, term), answer.body);
}

Result<std::unique_ptr<mvcc::RangeTask>> Reads::StartRange(
    const etcdserverpb::RangeRequest& request, Term term) const {
  mvcc::RangeQuery query = mvcc::RangeQuery::FromProto(request);
  query.bytes_max = mvcc::kAnswerBytesMax;
  return store_.StartRange(query, MakeAnswer(MakeHeader(identity_, store_.revision(), term)));
}

Result<std::string> Reads::Txn(const etcdserverpb::TxnRequest& request, Term term) const {
  CHECK(IsReadOnly(request));
  const Reply reply = TRY(ReadTxn(request, store_));
  return MakeAnswer(MakeHeader(identity_, reply.revision, term), reply.body);
}

}  // namespace quorate::server::apply
