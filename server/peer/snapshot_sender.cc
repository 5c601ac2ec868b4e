#include "server/peer/snapshot_sender.h"

#include <optional>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "foundation/net/endpoint.h"
#include "server/peer/headers.h"
#include "server/wire/raftpb.h"

namespace quorate::server::peer {
namespace {

constexpr std::size_t kPieceBytes = 256 * 1024;
constexpr std::size_t kSnapshotUnsentBytesMax = 1 << 20;
constexpr std::size_t kSnapshotAnswerBytesMax = 4096;
// After the last byte the receiver reads the whole database, at this speed at least.
constexpr auto kAnswerPatience = std::chrono::minutes(5);
constexpr std::uint64_t kVerifiedBytesPerSecond = 10 << 20;
// Raft tries again as soon as it hears of a failure, and what failed is likely to fail again.
constexpr auto kPauseAfterFailure = std::chrono::seconds(1);

// Transfer: one snapshot on its way. Lives in its callbacks until it ends.
class Transfer : public std::enable_shared_from_this<Transfer> {
 public:
  struct Parts {
    net::EventLoop& loop;
    http::HttpClient& client;
    const Options& options;
    Background background;
    net::Endpoint endpoint;
    raft::Message message;
    std::shared_ptr<SnapshotBody> body;
    std::function<void(SnapshotResult)> done;
  };
  explicit Transfer(Parts parts) : parts_(std::move(parts)) {}

  void Start(bool may_send_files) {
    if (!may_send_files || parts_.options.file_format.empty() || !parts_.body->has_files())
      return Prepare(false);
    http::HttpRequest probe;
    probe.target = "/raft/probing";
    parts_.client.Fetch(parts_.endpoint, std::move(probe), parts_.options.read_timeout,
                        kSnapshotAnswerBytesMax,
                        [self = shared_from_this()](const Result<http::HttpResponse>& answer) {
                          self->Probed(answer);
                        });
  }

 private:
  void Probed(const Result<http::HttpResponse>& answer) {
    if (answer.ok()) {
      return Prepare(answer->headers.Get(kFileFormatHeader) == parts_.options.file_format);
    }
    Warn("failed to send database snapshot", answer.error().message);
    Finish(SnapshotResult::kFailed);
  }

  // Runs `work` with the body on a background thread, and `then` with its result on the loop.
  template <typename Work, typename Then>
  bool WithBody(Work work, Then then) {
    return parts_.background([self = shared_from_this(), body = parts_.body, work, then]() mutable {
      auto result = work(*body);
      body.reset();
      net::EventLoop& loop = self->parts_.loop;
      loop.Post([self = std::move(self), result = std::move(result), then]() mutable {
        then(*self, std::move(result));
      });
    });
  }

  void Prepare(bool files) {
    files_ = files;
    const bool accepted = WithBody(
        [files](SnapshotBody& body) { return files ? body.PrepareFiles() : body.Prepare(); },
        [](Transfer& self, const Result<std::uint64_t>& size) { self.Prepared(size); });
    if (!accepted) return Finish(SnapshotResult::kFailed);
    if (!files) return;
    // RocksDB 7.8 can miss a wake-up while it takes a checkpoint, and then waits for the next
    // flush.
    timer_.emplace(parts_.loop);
    timer_->Set(parts_.options.snapshot_stall_timeout, [self = shared_from_this()] {
      self->Prepared(Error{Code::kDeadlineExceeded, "the checkpoint takes too long"});
    });
  }

  void Prepared(const Result<std::uint64_t>& size) {
    if (parts_.body == nullptr) return;  // it was given up
    timer_.reset();
    if (size.ok()) return Post(files_, *size);
    Warn("failed to prepare a database snapshot; nothing was sent", size.error().message);
    body_failed_ = true;
    FailAfterPause();
  }

  void Post(bool files, std::uint64_t size) {
    size_ = size;
    std::string head;
    AppendBigEndian64(head, wire::MessageSize(parts_.message));
    wire::AppendMessage(head, parts_.message);
    http::HttpRequest request;
    request.method = "POST";
    request.target = files ? kFilesPath : "/raft/snapshot";
    request.headers = RequestHeaders(parts_.options);
    request.headers.Set("Content-Type", "application/octet-stream");
    request.headers.Set("Content-Length", std::to_string(head.size() + size));
    if (files) request.headers.Set(kFileFormatHeader, parts_.options.file_format);
    const std::string sha256 = ToHex(parts_.body->sha256());
    if (!sha256.empty()) request.headers.Set(kSnapshotSha256Header, sha256);
    log::Info("sending database snapshot",
              {{"remote-peer-id", ToHex(parts_.message.to.value)},
               {"snapshot-index", parts_.message.snapshot->metadata.index},
               {"format", files ? "files" : "bbolt"},
               {"bytes", size}});
    http::HttpCallOptions options;
    options.stream_body = true;
    http::HttpCallEvents events;
    events.on_head = [self = shared_from_this()](const http::HttpResponse& answer) {
      self->status_ = answer.status;
    };
    events.on_data = [self = shared_from_this()](std::string_view bytes) {
      self->failure_ += bytes.substr(0, kSnapshotAnswerBytesMax - self->failure_.size());
    };
    events.on_end = [self = shared_from_this()](const Status& status) { self->End(status); };
    events.on_drained = [self = shared_from_this()] { self->NextPiece(); };
    stall_timeout_ = parts_.options.snapshot_stall_timeout;
    timer_.emplace(parts_.loop);
    ExpectProgress(stall_timeout_);
    call_ = parts_.client.Start(parts_.endpoint, std::move(request), options, std::move(events));
    call_->Send(std::move(head));
    NextPiece();
  }

  // A receiver that hangs would hold the body, and the log after it, for ever.
  void ExpectProgress(std::chrono::nanoseconds within) {
    timer_->Set(within, [this] { GiveUp("the transfer makes no progress"); });
  }

  void GiveUp(const std::string& why) {
    failure_ = why.substr(0, kSnapshotAnswerBytesMax);
    if (const auto call = call_) call->Cancel();
  }

  // Reads one piece on a background thread, unless one is being read or enough bytes are unsent.
  void NextPiece() {
    if (reading_ || finished_ || call_ == nullptr ||
        call_->buffered_bytes() > kSnapshotUnsentBytesMax) {
      return;
    }
    reading_ = true;
    const bool accepted = WithBody(
        [](SnapshotBody& body) -> Result<std::string> {
          std::string piece(kPieceBytes, '\0');
          const std::size_t got = TRY(body.Read(std::as_writable_bytes(std::span(piece))));
          piece.resize(got);
          return piece;
        },
        [](Transfer& self, Result<std::string> piece) { self.HavePiece(std::move(piece)); });
    if (!accepted) GiveUp("too busy to read the database");
  }

  void HavePiece(Result<std::string> piece) {
    reading_ = false;
    if (call_ == nullptr) return;
    body_failed_ = !piece.ok();
    if (!piece.ok()) return GiveUp(piece.error().message);
    sent_ += piece->size();
    if (piece->empty() ? sent_ != size_ : sent_ > size_) {
      return GiveUp("the database does not have the announced size");
    }
    if (piece->empty()) {
      finished_ = true;
      ExpectProgress(kAnswerPatience + std::chrono::seconds(size_ / kVerifiedBytesPerSecond));
      return call_->FinishBody();
    }
    ExpectProgress(stall_timeout_);
    call_->Send(std::move(*piece));
    NextPiece();
  }

  void End(const Status& status) {
    call_.reset();
    timer_.reset();
    if (status.ok() && status_ == 204) {
      log::Info("sent database snapshot", {{"remote-peer-id", ToHex(parts_.message.to.value)}});
      return Finish(SnapshotResult::kDelivered);
    }
    // The call is also cancelled when this member stops, and then no timer must stay behind.
    const bool stopped =
        failure_.empty() && !status.ok() && status.error().code == Code::kCancelled;
    if (failure_.empty()) {
      failure_ = status.ok() ? "status " + std::to_string(status_) : status.error().message;
    }
    Warn("failed to send database snapshot", failure_);
    if (stopped) return Finish(SnapshotResult::kFailed);
    FailAfterPause();
  }

  void Warn(const char* message, const std::string& error) const {
    log::Warn(message, {{"remote-peer-id", ToHex(parts_.message.to.value)}, {"error", error}});
  }

  // Releasing the body may delete files, which the loop must not wait for.
  void ReleaseBody() {
    parts_.background([body = std::move(parts_.body)]() mutable { body.reset(); });
  }

  void Finish(SnapshotResult result) {
    ReleaseBody();
    parts_.done(result);
  }

  void FailAfterPause() {
    ReleaseBody();
    auto timer = std::make_shared<net::Timer>(parts_.loop);
    const bool files_failed = files_ && (body_failed_ || status_ == 500);
    const auto result = files_failed ? SnapshotResult::kFilesFailed : SnapshotResult::kFailed;
    timer->Set(kPauseAfterFailure,
               [timer, result, done = std::move(parts_.done)] { done(result); });
  }

  Parts parts_;  // `client` and `options` may be gone once a call has failed
  std::shared_ptr<http::HttpCall> call_;
  std::optional<net::Timer> timer_;  // while the checkpoint is taken or the call runs
  std::chrono::milliseconds stall_timeout_{};
  std::uint64_t size_ = 0;
  std::uint64_t sent_ = 0;
  int status_ = 0;
  std::string failure_;  // the receiver's answer, or why this member gave up
  bool files_ = false;
  bool body_failed_ = false;
  bool reading_ = false;
  bool finished_ = false;
};

}  // namespace

void SendSnapshot(net::EventLoop& loop, http::HttpClient& client, const Options& options,
                  const Background& background, const std::string& url,
                  const raft::Message& message, std::shared_ptr<SnapshotBody> body,
                  bool may_send_files, std::function<void(SnapshotResult)> done) {
  const auto endpoint = net::ParseUrl(url);
  if (!endpoint.ok()) return done(SnapshotResult::kFailed);
  std::make_shared<Transfer>(Transfer::Parts{loop, client, options, background, *endpoint, message,
                                             std::move(body), std::move(done)})
      ->Start(may_send_files);
}

}  // namespace quorate::server::peer
