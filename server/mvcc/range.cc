#include "server/mvcc/range.h"

#include <string>

#include "foundation/base/fields.h"

namespace quorate::server::mvcc {

RangeQuery RangeQuery::FromProto(const etcdserverpb::RangeRequest& request) {
  RangeQuery query;
  query.key = request.key();
  query.range_end = request.range_end();
  query.limit = request.limit();
  query.revision = Revision{request.revision()};
  query.order = static_cast<Order>(request.sort_order());
  query.target = static_cast<Target>(request.sort_target());
  query.keys_only = request.keys_only();
  query.count_only = request.count_only();
  query.mod_min = Revision{request.min_mod_revision()};
  query.mod_max = Revision{request.max_mod_revision()};
  query.create_min = Revision{request.min_create_revision()};
  query.create_max = Revision{request.max_create_revision()};
  return query;
}

Error AnswerTooLarge(std::size_t bytes, std::size_t bytes_max) {
  return {Code::kResourceExhausted, "grpc: trying to send message larger than max (" +
                                        std::to_string(bytes) + " vs. " +
                                        std::to_string(bytes_max) + ")"};
}

void AppendMoreAndCount(const RangeAnswer& answer, std::string* out) {
  constexpr std::uint32_t kMoreField = 3;
  constexpr std::uint32_t kCountField = 4;
  fields::AppendFlag(*out, kMoreField, answer.more);
  fields::AppendUnlessZero(*out, kCountField, answer.count);
}

}  // namespace quorate::server::mvcc
