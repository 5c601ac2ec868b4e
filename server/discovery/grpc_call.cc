#include "server/discovery/grpc_call.h"

#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <string_view>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/text_codec.h"
#include "foundation/net/connection.h"

namespace quorate::server::discovery {
namespace {

constexpr std::size_t kPrefixBytes = 5;  // a flag for compression, then the length, big-endian
constexpr std::size_t kAnswerBytesMax = std::size_t{4} << 20;
constexpr std::int64_t kTimeoutMax = 99'999'999;  // of 8 digits

std::string_view View(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

// nghttp2 copies both texts.
nghttp2_nv HeaderField(std::string_view name, std::string_view value) {
  nghttp2_nv field{};
  field.name = reinterpret_cast<std::uint8_t*>(const_cast<char*>(name.data()));
  field.namelen = name.size();
  field.value = reinterpret_cast<std::uint8_t*>(const_cast<char*>(value.data()));
  field.valuelen = value.size();
  return field;
}

std::string Framed(const std::string& message) {
  std::string framed(kPrefixBytes, '\0');
  for (std::size_t i = 0; i < 4; ++i) {
    framed[4 - i] = static_cast<char>((message.size() >> (8 * i)) & 0xffU);
  }
  return framed + message;
}

}  // namespace

class GrpcCall final : public net::ConnectionHandler,
                       public std::enable_shared_from_this<GrpcCall> {
 public:
  GrpcCall(net::EventLoop& loop, GrpcRequest request, std::promise<Result<std::string>> promise)
      : loop_(loop),
        request_(std::move(request)),
        body_(Framed(request_.message)),
        promise_(std::move(promise)),
        timer_(loop) {}
  ~GrpcCall() override { nghttp2_session_del(session_); }

  void Begin() {
    self_ = shared_from_this();
    net::DialOptions dial;
    dial.endpoint = request_.endpoint;
    dial.tls = request_.tls;
    dial.timeout = request_.dial_timeout;
    net::Dial(loop_, std::move(dial),
              [self = shared_from_this()](Result<std::shared_ptr<net::Connection>> connection) {
                if (!connection.ok()) return self->End(connection.error());
                self->connection_ = std::move(*connection);
                self->Ask();
              });
  }

  void OnData(std::string_view bytes) override {
    const auto self = shared_from_this();
    const ssize_t used = nghttp2_session_mem_recv(
        session_, reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
    if (used < 0) {
      End(Error{Code::kUnavailable, request_.endpoint.host + " does not speak gRPC: " +
                                        nghttp2_strerror(static_cast<int>(used))});
    } else if (closed_) {
      End(Answer());
    } else {
      Send();
      const bool over =
          nghttp2_session_want_read(session_) == 0 && nghttp2_session_want_write(session_) == 0;
      if (over) End(Error{Code::kUnavailable, request_.endpoint.host + " does not speak gRPC"});
    }
  }

  void OnClosed(const Error& reason) override {
    End(Error{Code::kUnavailable, "connection closed: " + reason.message});
  }

 private:
  static GrpcCall& Of(void* user) { return *static_cast<GrpcCall*>(user); }

  static int OnHeader(nghttp2_session*, const nghttp2_frame*, const std::uint8_t* name,
                      std::size_t name_size, const std::uint8_t* value, std::size_t value_size,
                      std::uint8_t, void* user) {
    GrpcCall& call = Of(user);
    const std::string_view field = View(name, name_size);
    if (field == ":status") call.http_status_ = View(value, value_size);
    if (field == "grpc-status") call.grpc_status_ = View(value, value_size);
    if (field == "grpc-message") call.grpc_message_ = PercentDecode(View(value, value_size));
    return 0;
  }
  static int OnBody(nghttp2_session*, std::uint8_t, std::int32_t, const std::uint8_t* data,
                    std::size_t size, void* user) {
    GrpcCall& call = Of(user);
    call.answer_.append(View(data, size));
    return call.answer_.size() > kAnswerBytesMax ? NGHTTP2_ERR_CALLBACK_FAILURE : 0;
  }
  static int OnStreamClosed(nghttp2_session*, std::int32_t, std::uint32_t, void* user) {
    Of(user).closed_ = true;
    return 0;
  }
  static ssize_t ReadBody(nghttp2_session*, std::int32_t, std::uint8_t* buffer, std::size_t length,
                          std::uint32_t* flags, nghttp2_data_source*, void* user) {
    GrpcCall& call = Of(user);
    const std::size_t size = call.body_.copy(reinterpret_cast<char*>(buffer), length, call.sent_);
    call.sent_ += size;
    if (call.sent_ == call.body_.size()) *flags |= NGHTTP2_DATA_FLAG_EOF;
    return static_cast<ssize_t>(size);
  }

  void Ask() {
    nghttp2_session_callbacks* callbacks = nullptr;
    nghttp2_session_callbacks_new(&callbacks);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, OnHeader);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, OnBody);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, OnStreamClosed);
    nghttp2_session_client_new(&session_, callbacks, this);
    nghttp2_session_callbacks_del(callbacks);

    const nghttp2_settings_entry no_push{NGHTTP2_SETTINGS_ENABLE_PUSH, 0};
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, &no_push, 1);
    const std::string authority =
        request_.endpoint.is_unix() ? "localhost" : net::ToHostPort(request_.endpoint);
    const std::string timeout =
        std::to_string(std::min<std::int64_t>(request_.timeout.count(), kTimeoutMax)) + "m";
    const std::array<nghttp2_nv, 9> fields = {{
        HeaderField(":method", "POST"),
        HeaderField(":scheme", request_.endpoint.tls ? "https" : "http"),
        HeaderField(":path", request_.method),
        HeaderField(":authority", authority),
        HeaderField("te", "trailers"),
        HeaderField("content-type", "application/grpc"),
        HeaderField("user-agent", "quorate-server"),
        HeaderField("grpc-timeout", timeout),
        HeaderField("token", request_.token),
    }};
    nghttp2_data_provider body{};
    body.read_callback = ReadBody;
    nghttp2_submit_request(session_, nullptr, fields.data(),
                           fields.size() - (request_.token.empty() ? 1 : 0), &body, nullptr);
    timer_.Set(request_.timeout, [this] {
      End(Error{Code::kDeadlineExceeded, "context deadline exceeded"});
    });
    connection_->Start(this);
    Send();
  }

  void Send() {
    const std::uint8_t* bytes = nullptr;
    for (;;) {
      const ssize_t size = nghttp2_session_mem_send(session_, &bytes);
      if (size <= 0) return;
      connection_->Write(View(bytes, static_cast<std::size_t>(size)));
    }
  }

  Result<std::string> Answer() const {
    int status = -1;
    std::from_chars(grpc_status_.data(), grpc_status_.data() + grpc_status_.size(), status);
    if (status < 0) {
      return Error{Code::kUnavailable,
                   request_.endpoint.host + " does not speak gRPC: HTTP status " + http_status_};
    }
    if (status != 0) {
      // kCancelled would mean that this process must exit.
      const bool usable = status > 1 && status <= static_cast<int>(Code::kUnauthenticated);
      return Error{usable ? static_cast<Code>(status) : Code::kUnavailable, grpc_message_};
    }
    if (answer_.size() < kPrefixBytes || answer_.front() != 0 ||
        answer_ != Framed(answer_.substr(kPrefixBytes))) {
      return Error{Code::kUnavailable, "the answer is not one gRPC message"};
    }
    return answer_.substr(kPrefixBytes);
  }

  void End(Result<std::string> result) {
    if (std::exchange(ended_, true)) return;
    const auto self = shared_from_this();
    timer_.Cancel();
    if (connection_ != nullptr) {
      connection_->Detach();
      connection_->Close();
    }
    promise_.set_value(std::move(result));
    self_.reset();
  }

  net::EventLoop& loop_;
  const GrpcRequest request_;
  const std::string body_;
  std::promise<Result<std::string>> promise_;
  net::Timer timer_;
  std::shared_ptr<GrpcCall> self_;  // until the end
  std::shared_ptr<net::Connection> connection_;
  nghttp2_session* session_ = nullptr;
  std::size_t sent_ = 0;  // of body_
  std::string http_status_;
  std::string grpc_status_;
  std::string grpc_message_;
  std::string answer_;
  bool closed_ = false;  // the other side has ended the stream
  bool ended_ = false;
};

std::future<Result<std::string>> CallGrpc(net::EventLoop& loop, GrpcRequest request) {
  std::promise<Result<std::string>> promise;
  auto answer = promise.get_future();
  // The call is made on the loop, because its timer belongs there.
  loop.Post([&loop, request = std::move(request),
             promise = std::make_shared<std::promise<Result<std::string>>>(std::move(promise))] {
    std::make_shared<GrpcCall>(loop, request, std::move(*promise))->Begin();
  });
  return answer;
}

}  // namespace quorate::server::discovery
