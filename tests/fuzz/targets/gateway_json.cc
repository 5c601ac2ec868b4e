// Fuzzes JSON gateway request bodies. The first byte selects the message type, and the rest is the
// body.
#include <google/protobuf/util/message_differencer.h>

#include <memory>

#include "foundation/base/check.h"
#include "proto/rpc.pb.h"
#include "server/gateway/json_values.h"
#include "server/gateway/transcoder.h"
#include "tests/fuzz/target.h"

namespace quorate::server::gateway {
namespace {

using google::protobuf::Message;

constexpr std::size_t kBytesMax = 1 << 20;

const Message& TypeOf(char choice) {
  switch (choice) {
    case 't':
      return etcdserverpb::TxnRequest::default_instance();
    case 'w':
      return etcdserverpb::WatchRequest::default_instance();
    case 'u':
      return etcdserverpb::AuthUserAddRequest::default_instance();
    case 'm':
      return etcdserverpb::MemberAddResponse::default_instance();
    default:
      return etcdserverpb::RangeRequest::default_instance();
  }
}

// Accepted input must be a valid message that survives a JSON round trip.
void Read(const std::string& json, const Message& type) {
  const auto bytes = MessageFromJson(json, *type.GetDescriptor(), kBytesMax);
  if (!bytes.ok()) return;
  const std::unique_ptr<Message> message(type.New());
  CHECK(message->ParseFromString(*bytes));
  const auto again = MessageFromJson(JsonFromMessage(*bytes, *type.GetDescriptor()),
                                     *type.GetDescriptor(), kBytesMax);
  const std::unique_ptr<Message> same(type.New());
  CHECK(again.ok() && same->ParseFromString(*again));
  CHECK(google::protobuf::util::MessageDifferencer::Equals(*message, *same));
}

FUZZ_TARGET(gateway_json) {
  if (input.empty()) return;
  const Message& type = TypeOf(input.front());
  input.remove_prefix(1);
  JsonValues values(kBytesMax);
  values.Add(input.substr(0, input.size() / 2));
  values.Add(input.substr(input.size() / 2));
  values.End();
  for (auto json = values.Next(); json.ok() && json->has_value(); json = values.Next()) {
    Read(**json, type);
  }
}

}  // namespace
}  // namespace quorate::server::gateway
