#include "server/peer/stream_writer.h"

#include <utility>

#include "server/peer/headers.h"

namespace quorate::server::peer {
namespace {

// Unsent bytes beyond which messages are dropped.
constexpr std::size_t kStreamUnsentBytesMax = 32 << 20;

}  // namespace

StreamWriter::StreamWriter(net::EventLoop& loop, StreamKind kind,
                           std::chrono::nanoseconds heartbeat, std::function<void()> lost)
    : kind_(kind), heartbeat_(heartbeat), timer_(loop), lost_(std::move(lost)) {}

StreamWriter::~StreamWriter() {
  carried_ = false;
  Close();
}

void StreamWriter::Attach(std::shared_ptr<http::HttpExchange> exchange, http::Headers headers) {
  if (!exchange->request().headers.Get(kRenewsHeader).empty()) EndInOrder();
  Close();
  exchange_ = std::move(exchange);
  encoder_ = MakeEncoder(kind_);
  buffer_.clear();
  generation_ = std::make_shared<int>(0);
  exchange_->OnCancel([this, alive = std::weak_ptr<int>(generation_)] {
    if (!alive.expired()) Close();
  });
  exchange_->StartResponse(200, std::move(headers));
  Beat();
}

void StreamWriter::EndInOrder() {
  if (exchange_ == nullptr) return;
  Flush();
  std::exchange(exchange_, nullptr)->Finish();
  carried_ = false;
}

void StreamWriter::Close() {
  timer_.Cancel();
  generation_.reset();
  if (const auto exchange = std::exchange(exchange_, nullptr)) exchange->Abort();
  if (std::exchange(carried_, false)) lost_();
}

bool StreamWriter::Write(const raft::Message& message) {
  if (exchange_ == nullptr ||
      exchange_->buffered_bytes() + buffer_.size() > kStreamUnsentBytesMax) {
    return false;
  }
  encoder_->Append(buffer_, message);
  carried_ = true;
  return true;
}

std::size_t StreamWriter::Flush() {
  if (exchange_ == nullptr || buffer_.empty()) return 0;
  const std::size_t bytes = buffer_.size();
  exchange_->Send(std::exchange(buffer_, {}));
  wrote_ = true;
  return bytes;
}

void StreamWriter::Beat() {
  if (!std::exchange(wrote_, false)) {
    std::string beat;
    encoder_->AppendHeartbeat(beat);
    exchange_->Send(std::move(beat));
  }
  timer_.Set(heartbeat_, [this] { Beat(); });
}

}  // namespace quorate::server::peer
