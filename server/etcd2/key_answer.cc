#include "etcd2/key_answer.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "base/etcd_errors.h"
#include "base/json_text.h"

namespace quorate::etcd2 {
namespace {

using Json = nlohmann::ordered_json;

net::HttpResponse Respond(int status, const Json& json, std::int64_t index) {
  net::HttpResponse response = net::HttpResponse::Json(status, DumpJson(json) + "\n");
  response.headers.Set("X-Etcd-Index", std::to_string(index));
  return response;
}

Json NodeOf(const mvccpb::KeyValue& kv) {
  return {{"key", KeyOf(kv.key())},
          {"value", kv.value()},
          {"modifiedIndex", kv.mod_revision()},
          {"createdIndex", kv.create_revision()}};
}

// etcd 2 gives a folder the index of the first key that was made in it.
Json FolderOf(const Place& place, const etcdserverpb::RangeResponse& found) {
  Json nodes = Json::array();
  std::int64_t created = found.kvs(0).create_revision();
  for (const mvccpb::KeyValue& kv : found.kvs()) {
    created = std::min(created, kv.create_revision());
    if (Shows(place, kv.key())) nodes.push_back(NodeOf(kv));
  }
  Json folder = {{"key", place.key}, {"dir", true}};
  if (!nodes.empty()) folder["nodes"] = std::move(nodes);
  folder["modifiedIndex"] = created;
  folder["createdIndex"] = created;
  return folder;
}

}  // namespace

net::HttpResponse Refuse(const Refusal& refusal, std::string_view cause, std::int64_t index) {
  Json json = {{"errorCode", refusal.code}, {"message", refusal.message}};
  if (!cause.empty()) json["cause"] = cause;
  json["index"] = index;
  return Respond(refusal.status, json, index);
}

// Etcd's client tries again after status 500, for ever, and gives up after 401.
net::HttpResponse RefuseFor(const Error& error) {
  for (const Error& each : {errors::UserNameEmpty(), errors::InvalidAuthToken(),
                            errors::AuthOldRevision(), errors::PermissionDenied()}) {
    if (error.message == each.message) return Refuse(kUnauthorized, "Insufficient credentials");
  }
  return Refuse(kRaftError, error.message);
}

net::HttpResponse AnswerGet(const Place& place, const etcdserverpb::RangeResponse& found) {
  const std::int64_t index = found.header().revision();
  if (found.kvs().empty()) return Refuse(kKeyNotFound, place.key, index);
  const Json node = place.folder ? FolderOf(place, found) : NodeOf(found.kvs(0));
  return Respond(200, {{"action", "get"}, {"node", node}}, index);
}

net::HttpResponse AnswerChange(int status, const Change& change, std::int64_t index) {
  Json json = {{"action", change.action}, {"node", NodeOf(change.now)}};
  if (change.before != nullptr) json["prevNode"] = NodeOf(*change.before);
  return Respond(status, json, index);
}

}  // namespace quorate::etcd2
