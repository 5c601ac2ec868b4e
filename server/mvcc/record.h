// Record: one stored key-value pair, as a view of mvccpb.KeyValue bytes.
//
// A value is never turned into a protobuf object on its way to or from the store: a put writes
// these bytes once, and a range copies them into its answer unchanged. Fields are written in the
// order of their numbers, zeros are left out, lengths and numbers are minimal varints. This is byte
// for byte what etcd writes, as it must be because HashKV hashes these bytes.
//
// Ownership: key and value point into the decoded bytes, or into the caller's text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "foundation/base/ids.h"

namespace quorate::server::mvcc {

struct Record {
  std::string_view key;
  Revision create_revision;
  Revision mod_revision;
  std::int64_t version = 0;
  std::string_view value;
  LeaseId lease;
};

std::size_t EncodedSize(const Record& record);
// Writes exactly EncodedSize(record) bytes and returns their end.
char* EncodeTo(const Record& record, char* out);
std::string Encode(const Record& record);
// Appends the record as a field of a message.
void AppendRecord(std::string& out, std::uint32_t field, const Record& record);
// Returns false when the bytes are not a KeyValue. Unknown fields are skipped.
bool Decode(std::string_view bytes, Record* record);

}  // namespace quorate::server::mvcc
