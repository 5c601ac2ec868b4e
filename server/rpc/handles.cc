#include "server/rpc/handles.h"

#include "foundation/base/check.h"

namespace quorate::server::rpc {
namespace {

// CallHandle: the part that UnaryHandle and StreamHandle share.
template <typename Interface>
class CallHandle : public Interface {
 public:
  explicit CallHandle(std::shared_ptr<H2Stream> stream) : stream_(std::move(stream)) {}
  ~CallHandle() override {
    if (stream_->ClaimAnswer()) {
      stream_->Do(Action::Kind::kFinish, std::string(kServerStopping),
                  static_cast<int>(Code::kUnavailable));
    }
  }
  CallHandle(const CallHandle&) = delete;
  CallHandle& operator=(const CallHandle&) = delete;

  std::string_view path() const override { return stream_->headers().path(); }
  std::string_view metadata(std::string_view name) const override {
    return stream_->headers().Get(name);
  }
  bool has_metadata(std::string_view name) const override { return stream_->headers().Has(name); }
  std::optional<std::chrono::steady_clock::time_point> deadline() const override {
    return stream_->deadline();
  }
  const std::string& remote_address() const override {
    return stream_->connection().remote_address();
  }
  const std::optional<tls::TlsPeer>& tls() const override { return stream_->connection().tls(); }
  net::EventLoop& loop() const override { return stream_->context().loop; }
  bool cancelled() const override { return stream_->cancelled(); }
  void OnCancel(std::function<void()> cancelled) override {
    if (stream_->cancelled()) {
      loop().Post(std::move(cancelled));
    } else {
      stream_->on.cancel = std::move(cancelled);
    }
  }
  void Hold(const budget::ReservationPtr& memory) override {
    stream_->DoRun([stream = stream_, memory] { stream->Hold(memory); });
  }

 protected:
  const std::shared_ptr<H2Stream> stream_;
};

class UnaryHandle final : public CallHandle<UnaryCall> {
 public:
  using CallHandle::CallHandle;

  std::string& request() override { return stream_->request(); }
  void Reply(std::string message) override {
    if (stream_->ClaimAnswer()) stream_->Do(Action::Kind::kReply, std::move(message));
  }
  void ReplyPart(std::size_t total, const std::shared_ptr<ByteSource>& part) override {
    replied_bytes_ += part->size();
    CHECK(replied_bytes_ <= total);
    if (replied_bytes_ == total && !stream_->ClaimAnswer()) return;
    stream_->DoPart(total, part);
  }
  void Fail(Error error) override {
    if (!stream_->ClaimAnswer()) return;
    stream_->Do(Action::Kind::kFinish, std::move(error.message), static_cast<int>(error.code));
  }
  void Refuse(Error /*error*/) override {
    if (stream_->ClaimAnswer()) stream_->DoRun([stream = stream_] { stream->Refuse(); });
  }

 private:
  std::size_t replied_bytes_ = 0;
};

class StreamHandle final : public CallHandle<Stream> {
 public:
  using CallHandle::CallHandle;

  void OnMessage(std::function<void(std::string)> message) override {
    stream_->on.message = std::move(message);
  }
  void OnHalfClose(std::function<void()> closed) override {
    stream_->on.half_close = std::move(closed);
  }
  void OnDrained(std::function<void()> drained) override {
    stream_->on.drained = std::move(drained);
  }
  void Send(std::string message) override {
    stream_->Do(Action::Kind::kMessage, std::move(message));
  }
  void Send(std::shared_ptr<const std::string> message) override {
    stream_->DoShared(std::move(message));
  }
  void SendPart(std::size_t total, const std::shared_ptr<ByteSource>& part) override {
    stream_->DoPart(total, part);
  }
  void Finish(Status status) override {
    if (!stream_->ClaimAnswer()) return;
    if (status.ok()) {
      stream_->Do(Action::Kind::kFinish);
    } else {
      stream_->Do(Action::Kind::kFinish, status.error().message,
                  static_cast<int>(status.error().code));
    }
  }
  const void* send_queue() const override { return &stream_->context(); }
  void RunInOrder(const net::Task& task) override { stream_->DoRun(task); }
  std::size_t buffered_bytes() const override { return stream_->buffered_bytes(); }
  void PauseMessages() override { stream_->Do(Action::Kind::kPause); }
  void ResumeMessages() override { stream_->Do(Action::Kind::kResume); }
};

class HttpHandle final : public http::HttpExchange {
 public:
  explicit HttpHandle(std::shared_ptr<H2Stream> stream)
      : stream_(std::move(stream)), request_(stream_->headers().ToHttpRequest()) {}
  ~HttpHandle() override {
    if (!stream_->ClaimAnswer()) return;
    stream_->DoRun([stream = stream_] { stream->SendHttpHeaders(500, {}, false); });
  }
  HttpHandle(const HttpHandle&) = delete;
  HttpHandle& operator=(const HttpHandle&) = delete;

  const http::HttpRequest& request() const override { return request_; }
  const net::Connection& connection() const override { return stream_->connection(); }
  net::EventLoop& loop() override { return stream_->context().loop; }
  void MarkEndless() override { stream_->MarkHttpEndless(); }

  void ReadBody(std::size_t bytes_max, std::function<void(Result<std::string>)> done) override {
    auto body = std::make_shared<std::string>();
    auto answer = std::make_shared<std::function<void(Result<std::string>)>>(std::move(done));
    StreamBody(
        [body, answer, bytes_max](std::string_view bytes) {
          if (!*answer) return true;
          body->append(bytes);
          if (body->size() <= bytes_max) return true;
          const auto too_large = std::exchange(*answer, nullptr);
          too_large(Error{Code::kResourceExhausted, "http: request body too large"});
          return true;
        },
        [body, answer](const Status& status) {
          const auto complete = std::exchange(*answer, nullptr);
          if (!complete) return;
          if (status.ok()) {
            complete(std::move(*body));
          } else {
            complete(status.error());
          }
        });
  }

  void StreamBody(std::function<bool(std::string_view)> data,
                  std::function<void(Status)> done) override {
    if (stream_->cancelled()) {
      loop().Post([done = std::move(done)] { done(Error{Code::kUnavailable, "unexpected EOF"}); });
      return;
    }
    stream_->body().SetHandler(std::move(data), std::move(done));
    loop().Post([stream = stream_] { stream->WantBody(); });
  }
  void ResumeBody() override {
    stream_->DoRun([stream = stream_] { stream->ResumeBody(); });
  }

  void Respond(http::HttpResponse response) override {
    if (!stream_->ClaimAnswer()) return;
    response.headers.Set("content-length", std::to_string(response.body.size()));
    const bool body = !response.body.empty() && request_.method != "HEAD";
    stream_->DoRun([stream = stream_, status = response.status, headers = response.headers, body] {
      stream->SendHttpHeaders(status, headers, body);
    });
    if (body) stream_->Do(Action::Kind::kReply, std::move(response.body));
  }
  void StartResponse(int status, http::Headers headers) override {
    stream_->DoRun([stream = stream_, status, headers = std::move(headers)] {
      stream->SendHttpHeaders(status, headers, true);
    });
  }
  void Send(std::string bytes) override { stream_->Do(Action::Kind::kMessage, std::move(bytes)); }
  void Finish() override {
    if (stream_->ClaimAnswer()) stream_->Do(Action::Kind::kFinish);
  }
  void Abort() override {
    if (!stream_->ClaimAnswer()) return;
    stream_->DoRun([stream = stream_] { stream->Reset(); });
  }

  std::size_t buffered_bytes() const override { return stream_->buffered_bytes(); }
  void OnDrained(std::function<void()> drained) override {
    stream_->on.drained = std::move(drained);
  }
  void OnCancel(std::function<void()> cancelled) override {
    if (stream_->cancelled()) {
      loop().Post(std::move(cancelled));
    } else {
      stream_->on.cancel = std::move(cancelled);
    }
  }

 private:
  const std::shared_ptr<H2Stream> stream_;
  const http::HttpRequest request_;
};

}  // namespace

std::shared_ptr<UnaryCall> MakeUnaryHandle(std::shared_ptr<H2Stream> stream) {
  return std::make_shared<UnaryHandle>(std::move(stream));
}

std::shared_ptr<Stream> MakeStreamHandle(std::shared_ptr<H2Stream> stream) {
  return std::make_shared<StreamHandle>(std::move(stream));
}

std::shared_ptr<http::HttpExchange> MakeHttpHandle(std::shared_ptr<H2Stream> stream) {
  return std::make_shared<HttpHandle>(std::move(stream));
}

}  // namespace quorate::server::rpc
