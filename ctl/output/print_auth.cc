// Prints users, roles and authentication.
#include "ctl/output/print.h"
#include "ctl/output/text.h"

namespace quorate::ctl::output {
namespace {

using authpb::Permission;

constexpr std::string_view kOpenEnd("\0", 1);

// Whether `end` is the end of the range of all keys that begin with `key`.
bool IsPrefix(std::string key, const std::string& end) {
  if (key.empty()) return false;
  while (!key.empty() && key.back() == '\xff') key.pop_back();
  if (key.empty()) return end == kOpenEnd;
  key.back() = static_cast<char>(static_cast<unsigned char>(key.back()) + 1);
  return key == end;
}

std::string RangeOf(const Permission& permission) {
  const std::string& key = permission.key();
  const std::string& end = permission.range_end();
  if (end.empty()) return "\t" + key + "\n";
  std::string text = "\t[" + key + ", " + (end == kOpenEnd ? "<open ended>" : end + ")");
  if (IsPrefix(key, end)) text += " (prefix " + key + ")";
  return text + "\n";
}

std::string SimpleRole(const std::string& name, const etcdserverpb::AuthRoleGetResponse& response) {
  if (name == "root" && response.perm().empty()) {
    return "Role root\nKV Read:\n\t[, <open ended>\nKV Write:\n\t[, <open ended>\n";
  }
  std::string read;
  std::string write;
  for (const auto& permission : response.perm()) {
    if (permission.permtype() != Permission::WRITE) read += RangeOf(permission);
    if (permission.permtype() != Permission::READ) write += RangeOf(permission);
  }
  return "Role " + name + "\nKV Read:\n" + read + "KV Write:\n" + write;
}

}  // namespace

Result<std::string> PrintDone(const Style& style, const std::string& done,
                              const etcdserverpb::ResponseHeader& header,
                              const google::protobuf::Message& response) {
  if (style.format == Format::kSimple) return done + "\n";
  return PrintPlain(style, response, HeaderFields(style, header));
}

Result<std::string> PrintAnswer(const Style& style, const std::string& simple,
                                const google::protobuf::Message& response) {
  if (style.format == Format::kSimple) return simple;
  if (style.format == Format::kFields) return NotSupported(style.format);
  return PrintPlain(style, response, "");
}

Result<std::string> PrintRole(const Style& style, const std::string& name,
                              const etcdserverpb::AuthRoleGetResponse& response) {
  if (style.format == Format::kSimple) return SimpleRole(name, response);
  std::string fields = HeaderFields(style, response.header());
  for (const auto& permission : response.perm()) {
    fields += FieldLineRaw("PermType", " " + Permission::Type_Name(permission.permtype())) +
              FieldLine("Key", std::string_view(permission.key())) +
              FieldLine("RangeEnd", std::string_view(permission.range_end()));
  }
  return PrintPlain(style, response, fields);
}

Result<std::string> PrintRoles(const Style& style,
                               const etcdserverpb::AuthRoleListResponse& response) {
  std::string lines;
  std::string quoted;
  for (const auto& role : response.roles()) {
    lines += role + "\n";
    quoted += " " + Quote(role);
  }
  if (style.format == Format::kSimple) return lines;
  return PrintPlain(style, response,
                    HeaderFields(style, response.header()) + "\"Roles\" :" + quoted + "\n");
}

}  // namespace quorate::ctl::output
