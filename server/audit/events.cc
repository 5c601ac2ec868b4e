#include "server/audit/events.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/fields.h"
#include "foundation/base/strings.h"
#include "proto/rpc.pb.h"

namespace quorate::server::audit {
namespace {

using etcdserverpb::DeleteRangeRequest;
using etcdserverpb::TxnRequest;
using etcdserverpb::TxnResponse;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

constexpr std::size_t kLoggedTextBytesMax = 256;
constexpr int kLoggedUrlsMax = 8;

constexpr auto kAdministrativeMethods = std::to_array<std::string_view>({"Alarm",
                                                                         "AuthDisable",
                                                                         "AuthEnable",
                                                                         "Compact",
                                                                         "Downgrade",
                                                                         "MemberAdd",
                                                                         "MemberPromote",
                                                                         "MemberRemove",
                                                                         "MemberUpdate",
                                                                         "MoveLeader",
                                                                         "RoleAdd",
                                                                         "RoleDelete",
                                                                         "RoleGrantPermission",
                                                                         "RoleRevokePermission",
                                                                         "Snapshot",
                                                                         "UserAdd",
                                                                         "UserChangePassword",
                                                                         "UserDelete",
                                                                         "UserGrantRole",
                                                                         "UserRevokeRole"});

struct LoggedField {
  std::string_view in_request;
  std::string_view in_line;
  bool is_key = false;
};
constexpr auto kLoggedFields = std::to_array<LoggedField>({
    {"ID", "id"},
    {"action", "action"},
    {"alarm", "alarm"},
    {"isLearner", "learner"},
    {"key", "key", true},
    {"memberID", "id"},
    {"name", "name"},
    {"peerURLs", "peer-urls"},
    {"permType", "permission"},
    {"range_end", "range-end", true},
    {"revision", "at-revision"},
    {"role", "role"},
    {"targetID", "id"},
    {"user", "name"},
    {"version", "version"},
});

template <typename Parsed>
bool ParseInto(Parsed& message, std::string_view bytes) {
  return message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
}

std::string Shorten(std::string_view text) {
  return strings::Printable(text.substr(0, kLoggedTextBytesMax)) +
         (text.size() > kLoggedTextBytesMax ? "..." : "");
}

// Null if the request is malformed. The parser decides which of two equal fields counts, as it does
// for the call itself.
std::unique_ptr<Message> ParseRequest(const Exchange& exchange) {
  std::string name(exchange.path.substr(1));
  std::ranges::replace(name, '/', '.');
  const auto* method = google::protobuf::DescriptorPool::generated_pool()->FindMethodByName(name);
  if (method == nullptr) return nullptr;
  std::unique_ptr<Message> request(google::protobuf::MessageFactory::generated_factory()
                                       ->GetPrototype(method->input_type())
                                       ->New());
  return ParseInto(*request, exchange.request) ? std::move(request) : nullptr;
}

void AddField(const Message& message, const FieldDescriptor& field, std::string_view name,
              Event& event) {
  const google::protobuf::Reflection& values = *message.GetReflection();
  if (field.is_repeated()) {
    std::vector<std::string> texts(
        static_cast<std::size_t>(std::min(values.FieldSize(message, &field), kLoggedUrlsMax)));
    for (std::size_t i = 0; i < texts.size(); ++i)
      texts[i] = Shorten(values.GetRepeatedString(message, &field, static_cast<int>(i)));
    event.fields.emplace_back(name, strings::Join(texts, ","));
  } else if (field.cpp_type() == FieldDescriptor::CPPTYPE_ENUM) {
    event.fields.emplace_back(name, std::string(values.GetEnum(message, &field)->name()));
  } else if (!values.HasField(message, &field)) {
    return;
  } else if (field.cpp_type() == FieldDescriptor::CPPTYPE_STRING) {
    event.fields.emplace_back(name, Shorten(values.GetString(message, &field)));
  } else if (field.cpp_type() == FieldDescriptor::CPPTYPE_BOOL) {
    event.fields.emplace_back(name, true);
  } else if (field.cpp_type() == FieldDescriptor::CPPTYPE_UINT64) {
    event.fields.emplace_back(name, ToHex(values.GetUInt64(message, &field)));
  } else if (name == "id") {
    event.fields.emplace_back(name,
                              ToHex(static_cast<std::uint64_t>(values.GetInt64(message, &field))));
  } else {
    event.fields.emplace_back(name, values.GetInt64(message, &field));
  }
}

void AddListedFields(const Message& message, bool shows_keys, Event& event) {
  for (const LoggedField& logged : kLoggedFields) {
    const FieldDescriptor* field =
        message.GetDescriptor()->FindFieldByName(std::string(logged.in_request));
    if (field != nullptr && (shows_keys || !logged.is_key))
      AddField(message, *field, logged.in_line, event);
  }
}

Event Describe(const Message& request, bool shows_keys) {
  Event event;
  AddListedFields(request, shows_keys, event);
  if (const auto* grant =
          dynamic_cast<const etcdserverpb::AuthRoleGrantPermissionRequest*>(&request))
    AddListedFields(grant->perm(), shows_keys, event);
  if (const auto* watch = dynamic_cast<const etcdserverpb::WatchRequest*>(&request))
    AddListedFields(watch->create_request(), shows_keys, event);
  return event;
}

// Deletions: collects the events of the ranges that one call deletes.
struct Deletions {
  // `response`: null if the outcome is unknown.
  void Add(const DeleteRangeRequest& request, const etcdserverpb::DeleteRangeResponse* response) {
    if (request.range_end().empty() || (response != nullptr && response->deleted() == 0)) return;
    Event& event = events.emplace_back(Describe(request, shows_keys));
    if (response == nullptr) return;
    event.deleted_keys = response->deleted();
    event.fields.emplace_back("deleted", response->deleted());
    event.fields.emplace_back("revision", revision);
  }

  // NOLINTNEXTLINE(misc-no-recursion): protobuf limits the depth
  void Add(const TxnRequest& txn, const TxnResponse* response) {
    for (const bool succeeded : {true, false}) {
      if (response != nullptr && response->succeeded() != succeeded) continue;
      const auto& branch = succeeded ? txn.success() : txn.failure();
      for (int i = 0; i < branch.size(); ++i) {
        const bool is_known = response != nullptr && i < response->responses_size();
        const etcdserverpb::ResponseOp* result = is_known ? &response->responses(i) : nullptr;
        if (branch[i].has_request_txn())
          Add(branch[i].request_txn(), is_known ? &result->response_txn() : nullptr);
        if (branch[i].has_request_delete_range())
          Add(branch[i].request_delete_range(),
              is_known ? &result->response_delete_range() : nullptr);
      }
    }
  }

  bool shows_keys = false;
  std::int64_t revision = 0;
  std::vector<Event> events;
};

// Spares nearly all transactions the parsing. It reads the response, which this server has encoded.
bool MayHaveDeleted(std::string_view txn_response) {
  using etcdserverpb::ResponseOp;
  for (fields::Reader part(txn_response); part.Next();) {
    if (part.field() != TxnResponse::kResponsesFieldNumber) continue;
    fields::Reader operation(part.text());
    if (operation.Next() && (operation.field() == ResponseOp::kResponseDeleteRangeFieldNumber ||
                             operation.field() == ResponseOp::kResponseTxnFieldNumber)) {
      return true;
    }
  }
  return false;
}

template <typename Request, typename Response>
std::vector<Event> FindDeletions(const Exchange& exchange, bool shows_keys) {
  Request request;
  if (!ParseInto(request, exchange.request)) return {};
  Deletions deletions{.shows_keys = shows_keys};
  deletions.Add(request, nullptr);
  if (deletions.events.empty() || !exchange.result.ok()) return std::move(deletions.events);
  Response response;
  if (!ParseInto(response, exchange.response)) return std::move(deletions.events);
  deletions = {.shows_keys = shows_keys, .revision = response.header().revision()};
  deletions.Add(request, &response);
  return std::move(deletions.events);
}

bool OnlyAsks(const Message& request) {
  using etcdserverpb::AlarmRequest;
  using etcdserverpb::DowngradeRequest;
  const auto* alarm = dynamic_cast<const AlarmRequest*>(&request);
  const auto* downgrade = dynamic_cast<const DowngradeRequest*>(&request);
  return (alarm != nullptr && alarm->action() == AlarmRequest::GET) ||
         (downgrade != nullptr && downgrade->action() == DowngradeRequest::VALIDATE);
}

}  // namespace

std::vector<Event> FindChanges(const Exchange& exchange, bool shows_keys) {
  const std::string_view method = exchange.method();
  if (method == "Txn") {
    if (exchange.result.ok() && !MayHaveDeleted(exchange.response)) return {};
    return FindDeletions<TxnRequest, TxnResponse>(exchange, shows_keys);
  }
  if (method == "DeleteRange")
    return FindDeletions<DeleteRangeRequest, etcdserverpb::DeleteRangeResponse>(exchange,
                                                                                shows_keys);
  if (std::ranges::count(kAdministrativeMethods, method) == 0) return {};
  const std::unique_ptr<Message> request = ParseRequest(exchange);
  if (request == nullptr || OnlyAsks(*request)) return {};
  Event event = Describe(*request, shows_keys);
  etcdserverpb::MemberAddResponse added;
  if (method == "MemberAdd" && exchange.result.ok() && ParseInto(added, exchange.response))
    event.fields.emplace_back("id", ToHex(added.member().id()));
  return {std::move(event)};
}

Event DescribeDenial(const Exchange& exchange, bool shows_keys) {
  const std::unique_ptr<Message> request = ParseRequest(exchange);
  return request != nullptr ? Describe(*request, shows_keys) : Event();
}

}  // namespace quorate::server::audit
