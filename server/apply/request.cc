#include "server/apply/request.h"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/message_lite.h>

#include "foundation/base/fields.h"

namespace quorate::server::apply {
namespace {

constexpr std::uint32_t kHeaderField = 100;
constexpr std::uint32_t kLegacyIdField = 1;

RequestHeader DecodeHeader(std::string_view bytes) {
  RequestHeader header;
  fields::Reader reader(bytes);
  while (reader.Next()) {
    if (reader.field() == 1 && reader.is_number()) header.id = reader.number();
    if (reader.field() == 2 && reader.is_text()) header.user = reader.text();
    if (reader.field() == 3 && reader.is_number()) header.auth_revision = reader.number();
  }
  return header;
}

}  // namespace

std::string MakeRequest(RequestField field, std::string_view message, std::uint64_t id,
                        const auth::Caller& caller) {
  std::string out;
  out.reserve(message.size() + caller.user.size() + 48);
  fields::AppendText(out, static_cast<std::uint32_t>(field), message);
  char number[11];
  number[0] = 1 << 3;
  const char* end = fields::VarintTo(id, number + 1);
  const std::string_view id_field(number, static_cast<std::size_t>(end - number));
  if (caller == auth::Caller{}) {
    fields::AppendText(out, kHeaderField, id_field);
    return out;
  }
  std::string header(id_field);
  if (!caller.user.empty()) fields::AppendText(header, 2, caller.user);
  fields::AppendUnlessZero(header, 3, static_cast<std::int64_t>(caller.revision));
  fields::AppendText(out, kHeaderField, header);
  return out;
}

RequestHeader HeaderOf(std::string_view request) {
  RequestHeader legacy;
  fields::Reader reader(request);
  while (reader.Next()) {
    if (reader.field() == kHeaderField && reader.is_text()) return DecodeHeader(reader.text());
    if (reader.field() == kLegacyIdField && reader.is_number()) legacy.id = reader.number();
  }
  return legacy;
}

RequestField FieldOf(std::string_view request) {
  fields::Reader reader(request);
  while (reader.Next()) {
    if (reader.is_text() && reader.field() != kHeaderField) return RequestField{reader.field()};
  }
  return RequestField::kNone;
}

std::optional<std::string_view> MessageOf(std::string_view request, RequestField wanted) {
  fields::Reader reader(request);
  while (reader.Next()) {
    if (reader.field() == static_cast<std::uint32_t>(wanted) && reader.is_text()) {
      return reader.text();
    }
  }
  return std::nullopt;
}

bool ParseEntry(std::string_view bytes, google::protobuf::MessageLite* message) {
  // Protobuf's own limit is 100. A transaction that the api accepted at that depth is one level
  // deeper inside an entry, and etcd may have accepted a deeper one still. If it were refused here,
  // every member would stop.
  constexpr int kDepthMax = 1000;
  google::protobuf::io::CodedInputStream stream(reinterpret_cast<const std::uint8_t*>(bytes.data()),
                                                static_cast<int>(bytes.size()));
  stream.SetRecursionLimit(kDepthMax);
  return message->ParseFromCodedStream(&stream) && stream.ConsumedEntireMessage();
}

std::optional<PutView> DecodePut(std::string_view bytes) {
  PutView put;
  fields::Reader reader(bytes);
  while (reader.Next()) {
    if (reader.is_text() && reader.field() == 1) put.key = reader.text();
    if (reader.is_text() && reader.field() == 2) put.value = reader.text();
    if (!reader.is_number()) continue;
    switch (reader.field()) {
      case 3:
        put.lease = LeaseId{reader.signed_number()};
        break;
      case 4:
        put.prev_kv = reader.number() != 0;
        break;
      case 5:
        put.ignore_value = reader.number() != 0;
        break;
      case 6:
        put.ignore_lease = reader.number() != 0;
        break;
      default:
        break;
    }
  }
  if (reader.malformed()) return std::nullopt;
  return put;
}

std::string EncodePut(const PutView& put) {
  std::string out;
  out.reserve(PutSize(put));
  if (!put.key.empty()) fields::AppendText(out, 1, put.key);
  if (!put.value.empty()) fields::AppendText(out, 2, put.value);
  fields::AppendUnlessZero(out, 3, put.lease.value);
  fields::AppendFlag(out, 4, put.prev_kv);
  fields::AppendFlag(out, 5, put.ignore_value);
  fields::AppendFlag(out, 6, put.ignore_lease);
  return out;
}

std::size_t PutSize(const PutView& put) {
  const auto text = [](std::string_view bytes) {
    return bytes.empty() ? 0 : fields::TextSize(bytes.size());
  };
  const auto number = [](std::uint64_t value) {
    return value == 0 ? 0 : fields::NumberSize(value);
  };
  return text(put.key) + text(put.value) + number(static_cast<std::uint64_t>(put.lease.value)) +
         number(put.prev_kv ? 1 : 0) + number(put.ignore_value ? 1 : 0) +
         number(put.ignore_lease ? 1 : 0);
}

}  // namespace quorate::server::apply
