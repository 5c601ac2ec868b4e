// GoJson: writes messages as JSON, like Go's encoding/json with the structs of etcd's client.
//
// Names are those in the .proto files. Bytes are base64. Numbers, also those of 64 bits, are plain
// numbers, and so are enums. Empty fields are left out. A oneof is an object with the name of the
// oneof.
#pragma once

#include <google/protobuf/message.h>

#include <cstdint>
#include <string>
#include <string_view>

namespace quorate::ctl::output {

std::string GoJson(const google::protobuf::Message& message);
// The same without the braces; empty when all fields are.
std::string GoJsonMembers(const google::protobuf::Message& message);

// Puts the text in quotes and escapes <, > and & as Go does.
std::string JsonString(std::string_view text);

}  // namespace quorate::ctl::output
