// KeyResponse: the JSON responses of the v2 keys API.
//
//   {"action":"get","node":{"key":"/discovery/t/1f","value":"a=http://a:2380",
//     "modifiedIndex":9,"createdIndex":9}}
//   {"errorCode":100,"message":"Key not found","cause":"/discovery/t","index":8}
//
// An index is a revision of this cluster.
//
// Thread: pure functions.
// Source: etcd 3.4 etcdserver/api/v2store, v2error and v2http (fields, texts, statuses).
#pragma once

#include <cstdint>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/http/http.h"
#include "proto/rpc.pb.h"
#include "server/etcd2/key_path.h"

namespace quorate::server::etcd2 {

// V2Error: an error of the v2 API.
struct V2Error {
  int status;
  int code;
  const char* message;
};
inline constexpr V2Error kKeyNotFound{404, 100, "Key not found"};
inline constexpr V2Error kNotAFile{403, 102, "Not a file"};
inline constexpr V2Error kKeyExists{412, 105, "Key already exists"};
inline constexpr V2Error kUnauthorized{401, 110, "The request requires user authentication"};
inline constexpr V2Error kBadIndex{400, 203, "The given index in POST form is not a number"};
inline constexpr V2Error kBadField{400, 209, "Invalid field"};
inline constexpr V2Error kBadForm{400, 210, "Invalid POST form"};
inline constexpr V2Error kRaftError{500, 300, "Raft Internal Error"};

http::HttpResponse Refuse(const V2Error& refusal, std::string_view cause, std::int64_t index = 0);
// The response when a KV request has failed.
http::HttpResponse RefuseFor(const Error& error);

// The response to a GET of the path. `found` holds the rows of a range over it.
http::HttpResponse AnswerGet(const KeyPath& key_path, const etcdserverpb::RangeResponse& found);
// Change: one write of a key.
struct Change {
  const char* action;  // "create" or "set"
  const mvccpb::KeyValue& now;
  const mvccpb::KeyValue* before = nullptr;  // null: there was no value, or it was not requested
};
http::HttpResponse AnswerChange(int status, const Change& change, std::int64_t index);

}  // namespace quorate::server::etcd2
