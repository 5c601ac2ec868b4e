#include "server/peer/snapshot_receiver.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "foundation/net/event_loop.h"
#include "server/peer/bolt_sink.h"
#include "server/peer/headers.h"
#include "server/wire/raftpb.h"

namespace quorate::server::peer {
namespace {

// etcd's limit for the message before the database.
constexpr std::uint64_t kMessageBytesMax = std::uint64_t{64} << 20U;
constexpr std::size_t kLengthBytes = 8;
// Received bytes are gathered to this size before they are written.
constexpr std::size_t kWriteBytes = 1 << 20;
constexpr std::uint64_t kFreeAfterSnapshotMax = std::uint64_t{16} << 20U;

// 0 if the sender gave none, as etcd does.
std::uint64_t AnnouncedLength(const http::HttpRequest& request) {
  const std::string text(request.headers.Get("Content-Length"));
  std::uint64_t length = 0;
  std::from_chars(text.data(), text.data() + text.size(), length);
  return length;
}

// A snapshot that fills the disk would make the next write of the WAL fail, and the member exit. So
// it must leave as much free as it takes, up to 16 MiB.
Status CheckSpaceForSnapshot(io::Disk& disk, const std::string& directory, std::uint64_t bytes) {
  const std::uint64_t available = TRY(disk.FreeSpace(directory)).available;
  if (available >= bytes && available - bytes >= std::min(bytes, kFreeAfterSnapshotMax)) return {};
  return Error{Code::kResourceExhausted,
               "the snapshot has " + std::to_string(bytes) + " bytes, and " + directory + " has " +
                   std::to_string(available) + " free; enlarge the volume of this member"};
}

class Reception : public std::enable_shared_from_this<Reception> {
 public:
  Reception(const Options& options, io::Disk& disk, const Background& background, Events& events,
            std::shared_ptr<http::HttpExchange> exchange, Receptions receptions)
      : options_(options),
        disk_(disk),
        background_(background),
        events_(events),
        loop_(exchange->loop()),
        exchange_(std::move(exchange)),
        files_(exchange_->request().path() == kFilesPath),
        announced_bytes_(AnnouncedLength(exchange_->request())),
        expected_sha256_(exchange_->request().headers.Get(kSnapshotSha256Header)),
        receptions_(std::move(receptions)) {
    ++*receptions_;
  }
  ~Reception() {
    --*receptions_;
    if (report_end_) report_end_(std::nullopt);
  }

  void Start() {
    exchange_->StreamBody(
        [self = shared_from_this()](std::string_view bytes) { return self->Take(bytes); },
        [self = shared_from_this()](const Status& status) { self->BodyEnded(status); });
  }

 private:
  // Returns false to stop the sender while a write is running and the next one is gathered.
  bool Take(std::string_view bytes) {
    if (refused_) return true;
    buffer_.append(bytes);
    if (!message_ && !TakeMessage()) return true;
    // The parser hands over all that it has read, also after a pause. A second write would run on
    // another background thread, beside the first.
    if (!writing_ && buffer_.size() >= kWriteBytes) Write();
    return buffer_.size() < kWriteBytes;
  }

  // Takes the message off the front of the buffer once it is whole. False: not yet, or refused.
  bool TakeMessage() {
    if (buffer_.size() < kLengthBytes) return false;
    const std::uint64_t size = ReadBigEndian64(buffer_);
    if (size > kMessageBytesMax) {
      Refuse(400, "error reading message from the request: the message is too large");
      return false;
    }
    if (buffer_.size() < kLengthBytes + size) return false;
    auto message = wire::DecodeMessage(std::string_view(buffer_).substr(kLengthBytes, size));
    if (!message.ok()) {
      Refuse(400, "failed to decode raft message");
      return false;
    }
    if (message->to != options_.self) {
      Refuse(403, "cannot process message to mismatch member");
      return false;
    }
    if (message->type != raft::MessageType::kSnap || message->snapshot == nullptr) {
      Refuse(400, "wrong raft message type");
      return false;
    }
    buffer_.erase(0, kLengthBytes + size);
    message_ = std::move(*message);
    report_end_ = events_.OnReceivingSnapshot(message_->from);
    log::Info("receiving database snapshot",
              {{"remote-snapshot-sender-id", ToHex(message_->from.value)},
               {"incoming-snapshot-index", message_->snapshot->metadata.index}});
    return true;
  }

  // REQUIRES: no write is running.
  void Refuse(int status, const std::string& text) {
    refused_ = true;
    buffer_.clear();
    DiscardSink();
    exchange_->Respond(http::HttpResponse::Text(status, text));
  }

  // Removing gigabytes takes a while, which the loop must not wait for.
  void DiscardSink() {
    if (sink_ != nullptr) background_([sink = std::move(sink_)]() mutable { sink.reset(); });
  }

  void BodyEnded(const Status& status) {
    if (refused_) return;
    if (status.ok() && !message_) {
      return Refuse(400, "error reading message from the request: unexpected EOF");
    }
    if (!status.ok()) {
      log::Warn("failed to receive database snapshot", {{"error", status.error().message}});
      failed_ = true;
    }
    ended_ = true;
    if (!writing_) Write();
  }

  // Hands the buffer to a background thread; at the end, finishes the database there.
  void Write() {
    if (failed_) return DiscardSink();
    // Raft would drop the message, and the database would take the space that the next one needs.
    if (events_.CurrentTerm() > message_->term) {
      return Refuse(409, "the sender of the snapshot no longer leads");
    }
    writing_ = true;
    const bool accepted = background_(
        [self = shared_from_this(), piece = std::exchange(buffer_, {}), last = ended_]() mutable {
          Status written = self->Store(piece, last);
          if (last || !written.ok()) self->sink_.reset();
          net::EventLoop& loop = self->loop_;
          // The posted function owns the reference, so that a reception ends on the loop of its
          // connection.
          loop.Post([self = std::move(self), last, written = std::move(written)] {
            self->Written(last, written);
          });
        });
    if (!accepted) return Refuse(500, "too busy to store a snapshot");
    buffer_.reserve(2 * kWriteBytes);
  }

  void Written(bool last, const Status& status) {
    writing_ = false;
    if (!status.ok()) {
      log::Warn("failed to save database snapshot", {{"error", status.error().message}});
      const bool full = status.error().code == Code::kResourceExhausted;
      return Refuse(full ? 507 : 500, "failed to save snapshot: " + status.error().message);
    }
    if (!last) {
      if (ended_ || buffer_.size() >= kWriteBytes) Write();
      if (!ended_) exchange_->ResumeBody();
      return;
    }
    log::Info("received and saved database snapshot",
              {{"remote-snapshot-sender-id", ToHex(message_->from.value)},
               {"incoming-snapshot-index", stored_.index},
               {"bytes", stored_bytes_}});
    if (const auto report = std::exchange(report_end_, nullptr)) report(synced_in_);
    auto snapshot = std::make_shared<raft::Snapshot>(*message_->snapshot);
    snapshot->metadata = std::move(stored_);
    std::vector<raft::Message> messages;
    messages.push_back(std::move(*message_));
    messages.back().snapshot = std::move(snapshot);
    events_.OnMessages(messages);
    http::HttpResponse answer;
    answer.status = 204;
    exchange_->Respond(std::move(answer));
  }

  // Background thread.
  Status Store(std::string_view piece, bool last) {
    if (sink_ == nullptr) {
      TRY(CheckSpaceForSnapshot(disk_, options_.snapshot_directory, announced_bytes_));
      sink_ = files_ ? options_.receive_files(*message_)
                     : MakeBoltSink(options_, disk_, *message_->snapshot, expected_sha256_);
    }
    TRY(sink_->Write(piece));
    stored_bytes_ += piece.size();
    if (!last) return {};
    const auto began = net::EventLoop::Now();
    stored_ = TRY(sink_->Finish());
    synced_in_ = net::EventLoop::Now() - began;
    return {};
  }

  const Options& options_;
  io::Disk& disk_;
  const Background& background_;
  Events& events_;
  net::EventLoop& loop_;
  const std::shared_ptr<http::HttpExchange> exchange_;
  const bool files_;  // otherwise a bbolt file
  const std::uint64_t announced_bytes_;
  const std::string expected_sha256_;  // empty: the sender gave none
  const Receptions receptions_;
  std::string buffer_;
  std::optional<raft::Message> message_;
  Events::ReceptionEnded report_end_;
  // These four belong to the background thread while a write is running.
  std::shared_ptr<SnapshotSink> sink_;
  std::uint64_t stored_bytes_ = 0;
  raft::SnapshotMetadata stored_;
  std::chrono::nanoseconds synced_in_{};
  bool writing_ = false;
  bool ended_ = false;
  bool failed_ = false;
  bool refused_ = false;
};

}  // namespace

void ReceiveSnapshot(const Options& options, io::Disk& disk, const Background& background,
                     Events& events, std::shared_ptr<http::HttpExchange> exchange,
                     Receptions receptions) {
  const http::HttpRequest& request = exchange->request();
  if (request.path() == kFilesPath &&
      (options.file_format.empty() ||
       request.headers.Get(kFileFormatHeader) != options.file_format)) {
    return exchange->Respond(http::HttpResponse::Text(415, "unknown format of database files"));
  }
  if (*receptions >= kReceptionsMax) {
    return exchange->Respond(
        http::HttpResponse::Text(503, "too many snapshots at once; try again"));
  }
  std::make_shared<Reception>(options, disk, background, events, std::move(exchange),
                              std::move(receptions))
      ->Start();
}

}  // namespace quorate::server::peer
