// Style: parts that the outputs of all commands share, in etcdctl's formats.
#pragma once

#include <google/protobuf/message.h>

#include <cstdint>
#include <string>
#include <string_view>

#include "ctl/output/format.h"
#include "foundation/base/result.h"
#include "proto/mvcc.pb.h"
#include "proto/rpc.pb.h"

namespace quorate::ctl::output {

// The output of most commands in the formats other than simple: JSON, protobuf's bytes, and
// fields_text for the fields format.
Result<std::string> PrintPlain(const Style& style, const google::protobuf::Message& response,
                               const std::string& fields_text);

// Lines of the fields format: `"Name" : value`.
std::string FieldLine(std::string_view name, std::int64_t value);
std::string FieldLine(std::string_view name, std::uint64_t value);
std::string FieldLine(std::string_view name, bool value);
std::string FieldLine(std::string_view name, std::string_view value);  // quoted
std::string FieldLineRaw(std::string_view name, std::string_view value);
// prefix: "" or "Prev".
std::string KeyValueFields(const Style& style, const mvccpb::KeyValue& kv, std::string_view prefix);
// with_revision: whether to print the revision. The header of a member list has none.
std::string HeaderFields(const Style& style, const etcdserverpb::ResponseHeader& header,
                         bool with_revision = true);

// "key\nvalue\n" of the simple format.
std::string SimpleKeyValue(const Style& style, const mvccpb::KeyValue& kv);
std::string SimpleBytes(const Style& style, std::string_view bytes);

}  // namespace quorate::ctl::output
