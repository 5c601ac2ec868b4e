// Transcoder: converts protobuf messages to and from JSON as etcd's gateway does.
//
//   MessageFromJson(R"({"key":"Zm9v"})", request_type, 1 << 20);
//   JsonFromMessage(bytes, response_type);
//
// This is proto3's JSON with the names of the .proto files: bytes are base64, 64-bit numbers are
// strings, enums are names, and fields with default values are omitted. A request may use
// lowerCamelCase names and plain numbers too. Its unknown fields are ignored.
//
// protobuf's own functions for JSON are not used, since our .proto files declare etcd's strings as
// bytes (proto/rpc.proto says why), and since the errors are etcd's. The messages are encoded and
// decoded here without message objects.
//
// Errors: InvalidArgument, with the messages of protobuf's Go library; ResourceExhausted, with
//   those of grpc-go, when the encoded message is longer than the limit.
// Thread: pure functions.
// Source: protobuf's JSON mapping; google.golang.org/protobuf/encoding/protojson (behaviour).
#pragma once

#include <google/protobuf/descriptor.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::server::gateway {

// REQUIRES: `json` is one value of JsonValues.
Result<std::string> MessageFromJson(std::string_view json, const google::protobuf::Descriptor& type,
                                    std::size_t bytes_max);

// REQUIRES: `message` is a valid message of that type.
std::string JsonFromMessage(std::string_view message, const google::protobuf::Descriptor& type);

// One occurrence of a field in an encoded message.
struct FieldValue {
  std::uint64_t number;
  std::string_view text;
};
bool IsOmitted(const google::protobuf::FieldDescriptor& field, const FieldValue& value);
void AppendJsonValue(std::string& out, const google::protobuf::FieldDescriptor& field,
                     const FieldValue& value);

// Whether etcd declares this field, whose type is bytes, as a string.
bool IsText(const google::protobuf::FieldDescriptor& field);

}  // namespace quorate::server::gateway
