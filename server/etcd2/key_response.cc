#include "server/etcd2/key_response.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/json_text.h"

namespace quorate::server::etcd2 {
namespace {

using Json = nlohmann::ordered_json;

http::HttpResponse Respond(int status, const Json& json, std::int64_t index) {
  http::HttpResponse response = http::HttpResponse::Json(status, DumpJson(json) + "\n");
  response.headers.Set("X-Etcd-Index", std::to_string(index));
  return response;
}

Json NodeOf(const mvccpb::KeyValue& kv) {
  return {{"key", KeyOf(kv.key())},
          {"value", kv.value()},
          {"modifiedIndex", kv.mod_revision()},
          {"createdIndex", kv.create_revision()}};
}

// etcd 2 gives a directory the index of the first key created in it.
Json FolderOf(const KeyPath& key_path, const etcdserverpb::RangeResponse& found) {
  Json nodes = Json::array();
  std::int64_t created = found.kvs(0).create_revision();
  for (const mvccpb::KeyValue& kv : found.kvs()) {
    created = std::min(created, kv.create_revision());
    if (Shows(key_path, kv.key())) nodes.push_back(NodeOf(kv));
  }
  Json folder = {{"key", key_path.key}, {"dir", true}};
  if (!nodes.empty()) folder["nodes"] = std::move(nodes);
  folder["modifiedIndex"] = created;
  folder["createdIndex"] = created;
  return folder;
}

}  // namespace

http::HttpResponse Refuse(const V2Error& refusal, std::string_view cause, std::int64_t index) {
  Json json = {{"errorCode", refusal.code}, {"message", refusal.message}};
  if (!cause.empty()) json["cause"] = cause;
  json["index"] = index;
  return Respond(refusal.status, json, index);
}

// etcd's client retries forever after status 500, and gives up after 401.
http::HttpResponse RefuseFor(const Error& error) {
  for (const Error& each : {errors::UserNameEmpty(), errors::InvalidAuthToken(),
                            errors::AuthOldRevision(), errors::PermissionDenied()}) {
    if (error.message == each.message) return Refuse(kUnauthorized, "Insufficient credentials");
  }
  return Refuse(kRaftError, error.message);
}

http::HttpResponse AnswerGet(const KeyPath& key_path, const etcdserverpb::RangeResponse& found) {
  const std::int64_t index = found.header().revision();
  if (found.kvs().empty()) return Refuse(kKeyNotFound, key_path.key, index);
  const Json node = key_path.folder ? FolderOf(key_path, found) : NodeOf(found.kvs(0));
  return Respond(200, {{"action", "get"}, {"node", node}}, index);
}

http::HttpResponse AnswerChange(int status, const Change& change, std::int64_t index) {
  Json json = {{"action", change.action}, {"node", NodeOf(change.now)}};
  if (change.before != nullptr) json["prevNode"] = NodeOf(*change.before);
  return Respond(status, json, index);
}

}  // namespace quorate::server::etcd2
