// JsonEncoder: converts a protobuf message to JSON piece by piece, without holding either of them.
//
//   JsonEncoder encoder(type, message_bytes);
//   while (!encoder.done()) encoder.Add(NextPiece(), text);
//
// The text is that of JsonFromMessage if the fields of large messages are in the order of their
// declaration. The server writes its responses that way.
//
// Thread: one.
#pragma once

#include <google/protobuf/descriptor.h>

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/byte_source.h"

namespace quorate::server::gateway {

class JsonEncoder {
 public:
  static constexpr std::size_t kPieceBytes = std::size_t{48} << 10U;  // a good size for Add

  JsonEncoder(const google::protobuf::Descriptor& type, std::size_t message_bytes)
      : open_{{&type, message_bytes}} {}

  // Takes the next bytes of the message, and appends the text that they complete.
  void Add(std::string_view bytes, std::string& out);
  bool done() const { return open_.empty(); }

 private:
  struct OpenValue {
    const google::protobuf::Descriptor* type;  // null: bytes
    std::size_t end;                           // in the outermost message
    const google::protobuf::FieldDescriptor* last_field = nullptr;
  };

  // These return how many bytes they have used; 0 if they need more.
  std::size_t EncodeField(std::string_view bytes, std::string& out);
  std::size_t EncodeBytes(std::string_view bytes, std::string& out) const;
  void BeginValue(const google::protobuf::FieldDescriptor& field, std::string& out);
  void CloseValue(std::string& out);

  std::vector<OpenValue> open_;
  std::string pending_;     // the beginning of a field
  std::size_t offset_ = 0;  // of pending_
};

// Reads the whole message, and appends its JSON.
void AppendJson(ByteSource& message, const google::protobuf::Descriptor& type, std::string& out);

}  // namespace quorate::server::gateway
