#include "server/peer/remote.h"

#include <utility>

namespace quorate::server::peer {

Remote::Remote(net::EventLoop& loop, http::HttpClient& client, const io::Clock& clock,
               const Options& options, MemberId id, Events& events)
    : loop_(loop),
      client_(client),
      clock_(clock),
      options_(options),
      id_(id),
      events_(events),
      prober_(loop, client, *traffic_),
      append_writer_(loop, StreamKind::kAppend, options.read_timeout / 3,
                     [this] { events_.OnUnreachable(id_); }),
      message_writer_(loop, StreamKind::kMessage, options.read_timeout / 3,
                      [this] { events_.OnUnreachable(id_); }),
      pipeline_(client, options, id, events, traffic_),
      append_reader_(MakeReader(StreamKind::kAppend)),
      message_reader_(MakeReader(StreamKind::kMessage)) {}

std::unique_ptr<StreamReader> Remote::MakeReader(StreamKind kind) {
  return std::make_unique<StreamReader>(
      loop_, client_, options_, kind, id_, events_, *traffic_,
      [this](StreamReader::Change change) { ConnectionChanged(change); });
}

void Remote::RenewIfOutdated(std::unique_ptr<StreamReader>& reader,
                             std::unique_ptr<StreamReader>& retired, StreamKind kind) {
  if (!reader->connected() || urls_.empty()) return;
  if (reader->began_with_tls() == UsesTls(urls_)) return;
  reader->Retire();
  retired = std::exchange(reader, MakeReader(kind));
  reader->TakeOver(urls_);
}

void Remote::RenewOutdated() {
  RenewIfOutdated(append_reader_, retired_append_reader_, StreamKind::kAppend);
  RenewIfOutdated(message_reader_, retired_message_reader_, StreamKind::kMessage);
}

std::string Remote::snapshot_url() const {
  return urls_.empty() ? "" : urls_[failed_snapshots_ % urls_.size()];
}

void Remote::SetUrls(const std::vector<std::string>& urls) {
  if (urls == urls_) return;
  urls_ = urls;
  pipeline_.SetUrls(urls);
  prober_.SetUrls(urls);
  RenewOutdated();
  append_reader_->Start(urls);
  message_reader_->Start(urls);
}

bool Remote::Send(const raft::Message& message) {
  const bool taken = Hand(message);
  if (!taken) ++traffic_->sent_failures;
  return taken;
}

bool Remote::Hand(const raft::Message& message) {
  if (message.type == raft::MessageType::kApp && append_writer_.attached()) {
    return append_writer_.Write(message);
  }
  if (message_writer_.attached()) return message_writer_.Write(message);
  return pipeline_.Post(message);
}

void Remote::Flush() {
  traffic_->sent_bytes += append_writer_.Flush() + message_writer_.Flush();
}

void Remote::Attach(StreamKind kind, std::shared_ptr<http::HttpExchange> exchange,
                    http::Headers headers) {
  StreamWriter& writer = kind == StreamKind::kAppend ? append_writer_ : message_writer_;
  writer.Attach(std::move(exchange), std::move(headers));
}

std::optional<io::Clock::Instant> Remote::connected_since() const {
  const std::int64_t since = since_.load();
  if (since == 0) return std::nullopt;
  return io::Clock::Instant(std::chrono::nanoseconds(since));
}

void Remote::ConnectionChanged(StreamReader::Change change) {
  const bool connected = append_reader_->connected() || message_reader_->connected();
  if (!connected) {
    if (since_.exchange(0) != 0) ++traffic_->disconnects;
  } else if (since_ == 0) {
    since_ = clock_.Now().time_since_epoch().count();
  }
  if (change == StreamReader::Change::kConnected) RenewOutdated();
  if (change == StreamReader::Change::kNobodyThere && !connected) events_.OnGone(id_);
}

}  // namespace quorate::server::peer
