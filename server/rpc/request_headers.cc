#include "server/rpc/request_headers.h"

namespace quorate::server::rpc {
namespace {

constexpr std::size_t kHeaderBytesMax = std::size_t{64} << 10;

}  // namespace

bool RequestHeaders::Add(std::string_view name, std::string_view value) {
  bytes_ += name.size() + value.size() + 32;
  if (bytes_ > kHeaderBytesMax) return false;
  if (text_.empty()) {
    entries_.reserve(8);
    text_.reserve(256);
  }
  if (!name.empty() && name.front() == ':') {
    if (name == ":path") path_ = Append(value);
    if (name == ":method") method_ = Append(value);
    if (name == ":authority") authority_ = Append(value);
    return true;
  }
  if (name == "te") return true;
  if (name == "content-type") {
    is_grpc_ = value == "application/grpc" || value.starts_with("application/grpc+") ||
               value.starts_with("application/grpc;");
  }
  const Part name_part = Append(name);
  entries_.push_back({name_part, Append(value)});
  return true;
}

RequestHeaders::Part RequestHeaders::Append(std::string_view text) {
  const auto at = static_cast<std::uint32_t>(text_.size());
  text_.append(text);
  return {at, static_cast<std::uint32_t>(text.size())};
}

const RequestHeaders::Entry* RequestHeaders::Find(std::string_view name) const {
  for (const Entry& entry : entries_) {
    if (TextOf(entry.name) == name) return &entry;
  }
  return nullptr;
}

std::string_view RequestHeaders::Get(std::string_view name) const {
  const Entry* entry = Find(name);
  return entry == nullptr ? std::string_view() : TextOf(entry->value);
}

http::HttpRequest RequestHeaders::ToHttpRequest() const {
  http::HttpRequest request;
  request.method = method();
  request.target = path();
  if (authority_.size != 0) request.headers.Add("host", TextOf(authority_));
  for (const Entry& entry : entries_) {
    request.headers.Add(TextOf(entry.name), TextOf(entry.value));
  }
  return request;
}

}  // namespace quorate::server::rpc
