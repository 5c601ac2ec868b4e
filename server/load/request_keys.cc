#include "server/load/request_keys.h"

#include <algorithm>
#include <array>

#include "foundation/base/fields.h"
#include "proto/rpc.pb.h"

namespace quorate::server::load {
namespace {

using etcdserverpb::RequestOp;
using etcdserverpb::TxnRequest;
using etcdserverpb::TxnResponse;

// The same in RangeRequest and DeleteRangeRequest. PutRequest has the key, too.
constexpr std::uint32_t kKeyField = 1;
constexpr std::uint32_t kRangeEndField = 2;

constexpr std::array<std::string_view, 6> kOtherWrites = {
    "/etcdserverpb.KV/Compact",        "/etcdserverpb.Lease/LeaseGrant",
    "/etcdserverpb.Lease/LeaseRevoke", "/v3lockpb.Lock/Unlock",
    "/v3electionpb.Election/Proclaim", "/v3electionpb.Election/Resign"};

RequestKind KindOfOperation(std::uint32_t field) {
  switch (field) {
    case RequestOp::kRequestRangeFieldNumber:
      return RequestKind::kRange;
    case RequestOp::kRequestPutFieldNumber:
      return RequestKind::kPut;
    case RequestOp::kRequestDeleteRangeFieldNumber:
      return RequestKind::kDeleteRange;
    case RequestOp::kRequestTxnFieldNumber:
      return RequestKind::kTxn;
    default:
      return RequestKind::kOtherRead;
  }
}

bool HasSucceeded(std::string_view response) {
  for (fields::Reader reader(response); reader.Next();) {
    if (reader.field() == TxnResponse::kSucceededFieldNumber) return reader.number() != 0;
  }
  return response.empty();
}

// The response to the next operation; empty if there is none.
std::string_view NextResponse(fields::Reader& responses) {
  while (responses.Next()) {
    if (responses.field() != TxnResponse::kResponsesFieldNumber) continue;
    fields::Reader operation(responses.text());
    return operation.Next() ? operation.text() : "";
  }
  return "";
}

// The recursion is bounded, because protobuf has parsed the request.
void AppendKeysOfTxn(const Exchange& exchange, std::vector<KeyAccess>& out) {
  const std::uint32_t branch = HasSucceeded(exchange.response) ? TxnRequest::kSuccessFieldNumber
                                                               : TxnRequest::kFailureFieldNumber;
  fields::Reader responses(exchange.response);
  std::size_t unattributed = exchange.response.empty() ? exchange.response_bytes : 0;
  for (fields::Reader reader(exchange.request); reader.Next();) {
    if (reader.field() != branch) continue;
    const std::string_view response = NextResponse(responses);
    fields::Reader operation(reader.text());
    if (!operation.Next()) continue;
    const std::size_t bytes = response.size() + std::exchange(unattributed, 0);
    AppendKeys(KindOfOperation(operation.field()), {operation.text(), response, bytes}, out);
  }
}

}  // namespace

RequestKind KindOfMethod(std::string_view path) {
  if (path == "/etcdserverpb.KV/Range") return RequestKind::kRange;
  if (path == "/etcdserverpb.KV/Put") return RequestKind::kPut;
  if (path == "/etcdserverpb.KV/DeleteRange") return RequestKind::kDeleteRange;
  if (path == "/etcdserverpb.KV/Txn") return RequestKind::kTxn;
  if (path.starts_with("/quoratepb.")) return RequestKind::kDiagnostic;
  return std::ranges::count(kOtherWrites, path) > 0 ? RequestKind::kOtherWrite
                                                    : RequestKind::kOtherRead;
}

void AppendKeys(RequestKind kind, const Exchange& exchange, std::vector<KeyAccess>& out) {
  if (kind > RequestKind::kTxn) return;
  if (kind == RequestKind::kTxn) return AppendKeysOfTxn(exchange, out);
  KeyAccess& access = out.emplace_back();
  for (fields::Reader reader(exchange.request); reader.Next();) {
    if (reader.field() == kKeyField) access.key = reader.text();
    if (reader.field() == kRangeEndField && kind != RequestKind::kPut) {
      access.range_end = reader.text();
    }
  }
  access.activity = kind == RequestKind::kRange
                        ? Activity{.reads = 1, .read_bytes = exchange.response_bytes}
                        : Activity{.writes = 1, .written_bytes = exchange.request.size()};
}

}  // namespace quorate::server::load
