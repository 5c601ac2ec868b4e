#include "foundation/http/websocket.h"

#include <string>
#include <utility>

#include "foundation/base/base64.h"
#include "foundation/base/digest.h"
#include "foundation/base/strings.h"
#include "foundation/http/websocket_frames.h"

namespace quorate::http {
namespace {

constexpr std::size_t kWebSocketKeySize = 24;
constexpr std::size_t kFragmentBytes = std::size_t{256} << 10U;
constexpr const char* kWebSocketGuid = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
constexpr std::string_view kBearerProtocol = "Bearer";

enum class CloseCode : std::uint16_t { kNormal = 1000, kProtocolError = 1002, kTooLarge = 1009 };

bool OffersBearer(const HttpRequest& request) {
  return request.headers.Get("Sec-WebSocket-Protocol").starts_with(kBearerProtocol);
}

HttpRequest ToPost(HttpRequest request) {
  request.method = "POST";
  if (OffersBearer(request)) {
    const std::string protocols(request.headers.Get("Sec-WebSocket-Protocol"));
    const std::string_view token = std::string_view(protocols).substr(kBearerProtocol.size());
    request.headers.Set("Authorization", strings::Trim(token, ", "));
  }
  return request;
}

class WebSocketExchange final : public HttpExchange,
                                public std::enable_shared_from_this<WebSocketExchange> {
 public:
  WebSocketExchange(std::shared_ptr<HttpExchange> inner, std::size_t message_bytes_max)
      : inner_(std::move(inner)), request_(ToPost(inner_->request())), reader_(message_bytes_max) {}

  // The inner exchange holds this one until the connection ends.
  void Begin() {
    inner_->OnCancel([self = shared_from_this()] { self->Cancel(); });
    inner_->StreamBody(
        [self = shared_from_this()](std::string_view bytes) {
          self->reader_.Add(bytes);
          self->DeliverMessages();
          return !self->paused_;
        },
        [](const Status&) {});
  }

  const HttpRequest& request() const override { return request_; }
  const net::Connection& connection() const override { return inner_->connection(); }
  net::EventLoop& loop() override { return inner_->loop(); }
  void MarkEndless() override { inner_->MarkEndless(); }

  void ReadBody(std::size_t, std::function<void(Result<std::string>)> done) override {
    on_data_ = [this, done = std::move(done)](std::string_view message) {
      on_data_ = nullptr;
      done(std::string(message));
      return true;
    };
  }
  void StreamBody(std::function<bool(std::string_view)> data,
                  std::function<void(Status)>) override {
    on_data_ = std::move(data);
  }
  void ResumeBody() override {
    loop().Post([self = shared_from_this()] {
      self->paused_ = false;
      self->DeliverMessages();
      if (!self->paused_) self->inner_->ResumeBody();
    });
  }

  void Respond(HttpResponse response) override {
    Send(std::move(response.body));
    Finish();
  }
  void StartResponse(int, Headers) override {}
  void Send(std::string bytes) override {
    loop().Dispatch(
        [self = shared_from_this(), bytes = std::move(bytes)] { self->SendLines(bytes); });
  }
  void Finish() override {
    loop().Dispatch([self = shared_from_this()] {
      if (!self->line_.empty() || self->in_message_) self->SendLines("\n");
      self->Close(CloseCode::kNormal);
    });
  }
  void Abort() override { inner_->Abort(); }

  std::size_t buffered_bytes() const override { return inner_->buffered_bytes(); }
  void OnDrained(std::function<void()> drained) override { inner_->OnDrained(std::move(drained)); }
  void OnCancel(std::function<void()> cancelled) override {
    if (closed_) return loop().Post(std::move(cancelled));
    on_cancel_ = std::move(cancelled);
  }

 private:
  void DeliverMessages() {
    while (!closed_ && !paused_) {
      Result<std::optional<WebSocketMessage>> next = reader_.Next();
      if (!next.ok()) {
        const bool too_large = next.error().code == Code::kResourceExhausted;
        return CloseAndCancel(too_large ? CloseCode::kTooLarge : CloseCode::kProtocolError);
      }
      if (!next->has_value()) return;
      Deliver(**next);
    }
  }

  void Deliver(const WebSocketMessage& message) {
    if (message.opcode == Opcode::kClose) return CloseAndCancel(CloseCode::kNormal);
    if (message.opcode == Opcode::kPing) {
      return inner_->Send(EncodeFrame(Opcode::kPong, message.payload));
    }
    const auto data = on_data_;  // the call may reset it
    if (message.opcode != Opcode::kPong && data) paused_ = !data(message.payload + "\n");
  }

  void SendLines(std::string_view bytes) {
    for (std::size_t end = 0; (end = bytes.find('\n')) != std::string_view::npos;) {
      line_ += bytes.substr(0, end);
      SendFrame(/*is_final=*/true);
      bytes.remove_prefix(end + 1);
    }
    line_ += bytes;
    if (line_.size() >= kFragmentBytes) SendFrame(/*is_final=*/false);
  }

  void SendFrame(bool is_final) {
    const Opcode opcode =
        std::exchange(in_message_, !is_final) ? Opcode::kContinuation : Opcode::kText;
    inner_->Send(EncodeFrame(opcode, std::exchange(line_, {}), is_final));
  }

  void Close(CloseCode code) {
    if (std::exchange(closed_, true)) return;
    const auto number = static_cast<unsigned>(code);
    const std::string payload = {static_cast<char>(number >> 8U), static_cast<char>(number)};
    on_data_ = nullptr;
    on_cancel_ = nullptr;
    inner_->Send(EncodeFrame(Opcode::kClose, payload));
    inner_->Finish();
  }

  void CloseAndCancel(CloseCode code) {
    const auto cancelled = std::exchange(on_cancel_, nullptr);
    Close(code);
    if (cancelled) cancelled();
  }

  void Cancel() {
    closed_ = true;
    on_data_ = nullptr;
    if (const auto cancelled = std::exchange(on_cancel_, nullptr)) cancelled();
  }

  const std::shared_ptr<HttpExchange> inner_;
  const HttpRequest request_;
  WebSocketReader reader_;
  std::function<bool(std::string_view)> on_data_;
  std::function<void()> on_cancel_;
  std::string line_;         // of the response, until its newline
  bool in_message_ = false;  // a fragment of that line has been sent
  bool paused_ = false;
  bool closed_ = false;
};

}  // namespace

bool AsksForWebSocket(const HttpRequest& request) {
  return strings::ToLower(request.headers.Get("Upgrade")) == "websocket";
}

std::shared_ptr<HttpExchange> AcceptWebSocket(const std::shared_ptr<HttpExchange>& exchange,
                                              std::size_t message_bytes_max) {
  const HttpRequest& request = exchange->request();
  const std::string_view key = request.headers.Get("Sec-WebSocket-Key");
  if (request.method != "GET" || key.size() != kWebSocketKeySize ||
      request.headers.Get("Sec-WebSocket-Version") != "13") {
    HttpResponse refusal = HttpResponse::Text(
        400, "a WebSocket needs GET, Sec-WebSocket-Key and Sec-WebSocket-Version: 13");
    refusal.headers.Set("Sec-WebSocket-Version", "13");
    exchange->Respond(std::move(refusal));
    return nullptr;
  }
  const std::string accept = EncodeBase64(Sha1(std::string(key) + kWebSocketGuid));
  Headers headers = {
      {"Upgrade", "websocket"}, {"Connection", "Upgrade"}, {"Sec-WebSocket-Accept", accept}};
  if (OffersBearer(request)) headers.Set("Sec-WebSocket-Protocol", kBearerProtocol);
  exchange->StartResponse(101, std::move(headers));
  const auto socket = std::make_shared<WebSocketExchange>(exchange, message_bytes_max);
  socket->Begin();
  return socket;
}

}  // namespace quorate::http
