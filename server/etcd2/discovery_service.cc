#include "server/etcd2/discovery_service.h"

#include <array>
#include <charconv>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/http/http.h"
#include "foundation/http/http_server.h"
#include "foundation/proto/queue.h"
#include "proto/rpc.pb.h"
#include "server/api/coordination/inner_call.h"
#include "server/etcd2/form.h"
#include "server/etcd2/key_path.h"
#include "server/etcd2/key_response.h"
#include "server/etcd2/next_change.h"
#include "server/etcd2/v2_call.h"

namespace quorate::server::etcd2 {
namespace {

using etcdserverpb::TxnResponse;

constexpr std::size_t kFormBytesMax = std::size_t{64} << 10;

bool IsSize(const std::string& text) {
  std::uint32_t size = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, size);
  return parsed.ec == std::errc{} && parsed.ptr == end && size > 0;
}

// PutQuery: a key to write, as the client requested it.
struct PutQuery {
  std::string key;  // as in a KeyPath
  std::string value;
  bool create = false;  // only if there is no such key
};

// Unsupported v2 options are rejected, because a client would rely on them.
Status CheckOptions(const Form& form) {
  static constexpr std::array<const char*, 6> kMissing = {"ttl",       "dir",     "prevValue",
                                                          "prevIndex", "refresh", "stream"};
  for (const char* name : kMissing) {
    if (form.Find(name) == nullptr) continue;
    return Error{Code::kInvalidArgument,
                 "\"" + std::string(name) + "\" is not supported by a discovery service"};
  }
  return {};
}

Result<PutQuery> QueryOf(const KeyPath& key_path, const Form& form) {
  TRY(CheckOptions(form));
  if (TRY(form.IsTrue("prevExist"))) {
    return Error{Code::kInvalidArgument, "\"prevExist\" can only be false in a discovery service"};
  }
  const std::string* const value = form.Find("value");
  PutQuery query{.key = key_path.key,
                 .value = value == nullptr ? "" : *value,
                 .create = form.Find("prevExist") != nullptr};
  if (key_path.key.ends_with("/_config/size") && !IsSize(query.value)) {
    return Error{Code::kInvalidArgument,
                 "invalid value for \"value\": expected the number of members"};
  }
  return query;
}

etcdserverpb::TxnRequest RequestFor(const PutQuery& query) {
  const std::string stored = StoredKey(query.key);
  etcdserverpb::TxnRequest txn =
      query.create ? proto::IfCreatedAt(stored, 0) : etcdserverpb::TxnRequest();
  auto& put = *txn.add_success()->mutable_request_put();
  put.set_key(stored);
  put.set_value(query.value);
  put.set_prev_kv(true);
  return txn;
}

http::HttpResponse AnswerPut(const PutQuery& query, const TxnResponse& answer) {
  const std::int64_t index = answer.header().revision();
  if (!answer.succeeded()) return Refuse(kKeyExists, query.key, index);
  const etcdserverpb::PutResponse& put = answer.responses(0).response_put();
  const mvccpb::KeyValue* const before = put.has_prev_kv() ? &put.prev_kv() : nullptr;
  mvccpb::KeyValue now;
  now.set_key(StoredKey(query.key));
  now.set_value(query.value);
  now.set_mod_revision(index);
  now.set_create_revision(before == nullptr ? index : before->create_revision());
  const char* const action = query.create ? "create" : "set";
  return AnswerChange(before == nullptr ? 201 : 200,
                      {.action = action, .now = now, .before = before}, index);
}

void Write(const api::Context& context, const ExchangePtr& exchange, const KeyPath& key_path,
           const std::string& body) {
  if (key_path.folder) return exchange->Respond(Refuse(kNotAFile, key_path.key));
  Form form;
  Status read = form.Add(body);  // first, because it overrides the query
  if (read.ok()) read = form.Add(exchange->request().query());
  if (!read.ok()) return exchange->Respond(Refuse(kBadForm, read.error().message));
  Result<PutQuery> query = QueryOf(key_path, form);
  if (!query.ok()) return exchange->Respond(Refuse(kBadField, query.error().message));
  const etcdserverpb::TxnRequest request = RequestFor(*query);
  api::CallInternally(
      context, std::make_shared<V2Call>(exchange), request,
      [exchange, query = std::move(*query)](const Result<TxnResponse>& answer) {
        exchange->Respond(answer.ok() ? AnswerPut(query, *answer) : RefuseFor(answer.error()));
      });
}

void Read(const api::Context& context, const ExchangePtr& exchange, const KeyPath& key_path) {
  Form form;
  Status fault = form.Add(exchange->request().query());
  if (!fault.ok()) return exchange->Respond(Refuse(kBadForm, fault.error().message));
  fault = CheckOptions(form);
  if (!fault.ok()) return exchange->Respond(Refuse(kBadField, fault.error().message));
  const Result<std::int64_t> since = form.Number("waitIndex");
  if (!since.ok()) return exchange->Respond(Refuse(kBadIndex, since.error().message));
  const Result<bool> wait = form.IsTrue("wait");
  if (!wait.ok()) return exchange->Respond(Refuse(kBadField, wait.error().message));
  if (*wait) {
    exchange->MarkEndless();
    return AwaitChange(context, exchange, key_path, *since);
  }
  api::CallInternally(
      context, std::make_shared<V2Call>(exchange), RangeOf(key_path),
      [exchange, key_path](const Result<etcdserverpb::RangeResponse>& answer) {
        exchange->Respond(answer.ok() ? AnswerGet(key_path, *answer) : RefuseFor(answer.error()));
      });
}

http::HttpResponse MethodRefused(const char* allowed) {
  http::HttpResponse refusal = http::HttpResponse::Text(405, "Method Not Allowed");
  refusal.headers.Set("Allow", allowed);
  return refusal;
}

void ServeKeys(const api::Context& context, const ExchangePtr& exchange) {
  const http::HttpRequest& request = exchange->request();
  const bool write = request.method == "PUT";
  if (!write && request.method != "GET") return exchange->Respond(MethodRefused("GET,PUT"));
  const std::optional<KeyPath> key_path = ParseKeyPath(request.path());
  if (!key_path) {
    return exchange->Respond(Refuse(kKeyNotFound, request.path().substr(kKeys.size())));
  }
  if (!write) return Read(context, exchange, *key_path);
  exchange->ReadBody(kFormBytesMax,
                     [&context, exchange, key_path = *key_path](const Result<std::string>& body) {
                       if (body.ok()) return Write(context, exchange, key_path, *body);
                       exchange->Respond(Refuse(kBadForm, body.error().message));
                     });
}

// Generates a token and responds with its URL, using the request's Host header.
void ServeNew(const api::Context& context, const ExchangePtr& exchange) {
  if (exchange->request().method != "GET") return exchange->Respond(MethodRefused("GET"));
  Form form;
  const Status read = form.Add(exchange->request().query());
  const std::string* const given = form.Find("size");
  const std::string size = given == nullptr || given->empty() ? "3" : *given;
  if (!read.ok() || !IsSize(size)) {
    return exchange->Respond(
        http::HttpResponse::Text(400, "invalid size; use /new?size=N for N members"));
  }
  std::string key(kRegistries[0]);
  std::string token;
  AppendBigEndian64(token, context.random->Next());
  AppendBigEndian64(token, context.random->Next());
  key += ToHex(token);
  std::string url = exchange->connection().tls() ? "https://" : "http://";
  url.append(exchange->request().headers.Get("Host")).append(kKeys).append(key);
  api::CallInternally(context, std::make_shared<V2Call>(exchange),
                      RequestFor({.key = key + "/_config/size", .value = size, .create = true}),
                      [exchange, url](const Result<TxnResponse>& answer) {
                        if (!answer.ok()) return exchange->Respond(RefuseFor(answer.error()));
                        http::HttpResponse response;
                        response.headers.Set("Content-Type", "text/plain; charset=utf-8");
                        response.body = url;
                        exchange->Respond(std::move(response));
                      });
}

}  // namespace

void RegisterDiscoveryService(rpc::Router& pages, const api::Context& context) {
  for (const std::string_view registry : kRegistries) {
    pages.Http(std::string(kKeys).append(registry),
               [&context](const ExchangePtr& exchange) { ServeKeys(context, exchange); });
  }
  pages.Http("/new", [&context](const ExchangePtr& exchange) { ServeNew(context, exchange); });
}

}  // namespace quorate::server::etcd2
