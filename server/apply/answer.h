// Answer: response bytes for clients, written field by field.
//
// Every response begins with its header as field 1, followed by the response's own fields. So the
// bytes of a range can come straight from the store and be put behind a header.
//
// Thread: values.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "foundation/base/ids.h"

namespace quorate::server::apply {

// Identity: the part of a response header that never changes.
struct Identity {
  ClusterId cluster;
  MemberId member;
};

// ResponseHeader bytes. A revision of 0 is left out, as etcd does for answers that do not come from
// the store.
std::string MakeHeader(const Identity& identity, Revision revision, Term term);

// The header of an answer inside a transaction's answer: it has the revision alone.
std::string MakeNestedHeader(Revision revision);

struct WriteResponse;

// Reply: a response without its header, and what the header needs.
struct Reply {
  Revision revision;
  std::string body = {};  // the response's own fields
  // Not 0: the answer must wait until the compaction at this revision has removed its rows.
  Revision compaction = {};
  // Not null: the response has ranges that are yet to be read, and `body` is not used.
  std::shared_ptr<WriteResponse> unread = nullptr;
};

// A whole response: field 1 with these header bytes, then the body.
std::string MakeAnswer(std::string_view header, std::string_view body = {});

}  // namespace quorate::server::apply
