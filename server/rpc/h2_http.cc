// The plain HTTP side of H2Stream: the functions that HttpHandle calls.
#include <algorithm>
#include <cctype>

#include "server/rpc/h2_connection.h"
#include "server/rpc/h2_stream.h"

namespace quorate::server::rpc {

void H2Stream::SendHttpHeaders(int status, const http::Headers& headers, bool body_follows) {
  if (connection_ == nullptr || !answer_.Start()) return;
  if (status == 503) connection_->NoteUnavailable();
  if (!body_follows) answer_.Finish(0, {});
  std::vector<std::pair<std::string, std::string>> fields;
  fields.emplace_back(":status", std::to_string(status));
  for (const auto& [name, value] : headers.fields()) {
    std::string lower = name;
    std::transform(lower.begin(), lower.end(), lower.begin(), [](char c) {
      return static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    });
    // These belong to HTTP/1.1 alone; HTTP/2 forbids them.
    if (lower == "connection" || lower == "transfer-encoding" || lower == "keep-alive") continue;
    fields.emplace_back(std::move(lower), value);
  }
  connection_->SubmitHttpHeaders(*this, fields, body_follows);
}

void H2Stream::WantBody() {
  body_.Want();
  DeliverBody();
}

void H2Stream::ResumeBody() {
  body_.Resume();
  DeliverBody();
}

void H2Stream::DeliverBody() {
  if (connection_ == nullptr) return;
  body_.Deliver(remote_closed_, [this](std::size_t bytes) { connection_->Consume(*this, bytes); });
}

void H2Stream::Reset() {
  if (connection_ != nullptr) connection_->ResetStream(*this, NGHTTP2_INTERNAL_ERROR);
}

}  // namespace quorate::server::rpc
