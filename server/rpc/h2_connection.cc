#include "server/rpc/h2_connection.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "foundation/base/check.h"
#include "foundation/base/log.h"
#include "foundation/base/log_rate_limiter.h"

namespace quorate::server::rpc {
namespace {

constexpr std::size_t kFrameHeaderBytes = 9;
// A full DATA frame is exactly one TLS record.
constexpr std::size_t kFramePayloadMax = (std::size_t{16} << 10U) - kFrameHeaderBytes;
constexpr std::size_t kFramesWaitingMax = 100000;  // answers and refusals that are not written yet
constexpr std::int32_t kConnectionWindow = 16 << 20;
constexpr std::uint32_t kHeaderListMax = 64 << 10;
constexpr std::array<std::uint8_t, 8> kDrainPing = {'q', 'd', 'r', 'a', 'i', 'n', 0, 0};

// From 1.65 on, nghttp2 serves the oldest stream for as long as it has data, so a list or a busy
// watch would starve later calls. Only streams that are marked as incremental take turns.
bool NeedsIncrementalPriority() {
  return nghttp2_version(/*least_version=*/0x014100) != nullptr;
}

nghttp2_nv Field(std::string_view name, std::string_view value, bool fixed) {
  nghttp2_nv field{};
  field.name = reinterpret_cast<std::uint8_t*>(const_cast<char*>(name.data()));
  field.namelen = name.size();
  field.value = reinterpret_cast<std::uint8_t*>(const_cast<char*>(value.data()));
  field.valuelen = value.size();
  field.flags = static_cast<std::uint8_t>(NGHTTP2_NV_FLAG_NO_COPY_NAME |
                                          (fixed ? NGHTTP2_NV_FLAG_NO_COPY_VALUE : 0));
  return field;
}

const nghttp2_nv kStatusOk = Field(":status", "200", true);
const nghttp2_nv kContentType = Field("content-type", "application/grpc", true);
const nghttp2_nv kAcceptEncoding = Field("grpc-accept-encoding", "identity,gzip", true);
const nghttp2_nv kGrpcOk = Field("grpc-status", "0", true);

std::string_view View(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

}  // namespace

// H2Callbacks: the functions that nghttp2 calls; `user` is the H2Connection.
struct H2Callbacks {
  static H2Connection& Connection(void* user) { return *static_cast<H2Connection*>(user); }
  static H2Stream* StreamOf(nghttp2_session* session, std::int32_t id) {
    return static_cast<H2Stream*>(nghttp2_session_get_stream_user_data(session, id));
  }

  static int BeginHeaders(nghttp2_session*, const nghttp2_frame* frame, void* user) {
    if (frame->headers.cat == NGHTTP2_HCAT_REQUEST) {
      Connection(user).OpenStream(frame->hd.stream_id);
    }
    return 0;
  }
  static int Header(nghttp2_session* session, const nghttp2_frame* frame, const std::uint8_t* name,
                    std::size_t name_size, const std::uint8_t* value, std::size_t value_size,
                    std::uint8_t, void*) {
    if (frame->headers.cat != NGHTTP2_HCAT_REQUEST) return 0;
    H2Stream* stream = StreamOf(session, frame->hd.stream_id);
    if (stream == nullptr || stream->AddHeader(View(name, name_size), View(value, value_size))) {
      return 0;
    }
    return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;  // resets the stream
  }
  static int FrameReceived(nghttp2_session*, const nghttp2_frame* frame, void* user) {
    Connection(user).OnFrame(*frame);
    return Connection(user).failed_ ? NGHTTP2_ERR_CALLBACK_FAILURE : 0;
  }
  static int DataReceived(nghttp2_session* session, std::uint8_t, std::int32_t id,
                          const std::uint8_t* data, std::size_t size, void* user) {
    nghttp2_session_consume_connection(session, size);
    H2Stream* stream = StreamOf(session, id);
    const std::size_t consumed =
        stream == nullptr ? size : stream->shared_from_this()->Data(View(data, size));
    if (consumed > 0) nghttp2_session_consume_stream(session, id, consumed);
    return Connection(user).failed_ ? NGHTTP2_ERR_CALLBACK_FAILURE : 0;
  }
  static int StreamClosed(nghttp2_session* session, std::int32_t id, std::uint32_t, void* user) {
    if (H2Stream* stream = StreamOf(session, id)) Connection(user).CloseStream(*stream);
    return 0;
  }
  static int FrameSent(nghttp2_session*, const nghttp2_frame* frame, void* user) {
    Connection(user).OnFrameSent(*frame);
    return 0;
  }
  static ssize_t ReadSource(nghttp2_session*, std::int32_t, std::uint8_t*, std::size_t length,
                            std::uint32_t* flags, nghttp2_data_source* source, void* user) {
    return Connection(user).ReadSource(*static_cast<H2Stream*>(source->ptr), length, flags);
  }
  static int SendData(nghttp2_session*, nghttp2_frame*, const std::uint8_t* frame_header,
                      std::size_t length, nghttp2_data_source* source, void* user) {
    H2Connection& connection = Connection(user);
    connection.SendData(*static_cast<H2Stream*>(source->ptr), frame_header, length);
    // Without a pause, nghttp2 would go on until the client's flow-control window is used up.
    return connection.memory_.HasSocketRoom() ? 0 : NGHTTP2_ERR_PAUSE;
  }

  static nghttp2_session_callbacks* Make() {
    nghttp2_session_callbacks* callbacks = nullptr;
    nghttp2_session_callbacks_new(&callbacks);
    nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks, BeginHeaders);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, Header);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, FrameReceived);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, DataReceived);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, StreamClosed);
    nghttp2_session_callbacks_set_on_frame_send_callback(callbacks, FrameSent);
    nghttp2_session_callbacks_set_send_data_callback(callbacks, SendData);
    return callbacks;
  }
};

H2Connection::H2Connection(const ServerOptions& options, std::shared_ptr<const Router> router,
                           std::shared_ptr<ServerCounters> counters,
                           std::shared_ptr<LoopContext> context,
                           std::shared_ptr<net::Connection> transport, std::function<void()> closed)
    : options_(options),
      router_(std::move(router)),
      counters_(std::move(counters)),
      context_(std::move(context)),
      transport_(std::move(transport)),
      closed_(std::move(closed)),
      memory_(options_.memory, *transport_),
      keepalive_(options_.keepalive_interval, options_.keepalive_timeout, net::EventLoop::Now()),
      client_pings_(transport_->tls() && options_.serve_http
                        ? std::nullopt
                        : std::optional(options_.keepalive_min_time),
                    net::EventLoop::Now()),
      resets_(options_.resets_burst, options_.resets_per_second),
      keepalive_timer_(context_->loop),
      bdp_ping_timer_(context_->loop) {
  static nghttp2_session_callbacks* const callbacks = H2Callbacks::Make();
  nghttp2_option* limits = nullptr;
  nghttp2_option_new(&limits);
  nghttp2_option_set_no_auto_window_update(limits, 1);
  nghttp2_option_set_no_auto_ping_ack(limits, 1);
  nghttp2_option_set_no_closed_streams(limits, 1);
  nghttp2_option_set_stream_reset_rate_limit(limits, INT32_MAX, INT32_MAX);  // see ResetLimit
  nghttp2_session_server_new2(&session_, callbacks, this, limits);
  nghttp2_option_del(limits);
}

H2Connection::~H2Connection() {
  nghttp2_session_del(session_);
}

void H2Connection::Begin(std::string_view already_read) {
  std::vector<nghttp2_settings_entry> settings{
      {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE,
       static_cast<std::uint32_t>(memory_.stream_window_bytes())},
      {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, kHeaderListMax}};
  // If there is no limit, the setting is left out, as in Go's server.
  if (options_.concurrent_streams_max != 0xffffffff)
    settings.push_back({NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, options_.concurrent_streams_max});
  if (NeedsIncrementalPriority()) settings.push_back({NGHTTP2_SETTINGS_NO_RFC7540_PRIORITIES, 1});
  nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  nghttp2_session_set_local_window_size(session_, NGHTTP2_FLAG_NONE, 0, kConnectionWindow);
  if (keepalive_.enabled()) ArmKeepalive(options_.keepalive_interval);
  transport_->Start(this);
  if (!already_read.empty()) {
    OnData(already_read);
  } else {
    Pump();
  }
}

void H2Connection::OnData(std::string_view bytes) {
  if (failed_) return;
  const auto self = shared_from_this();
  keepalive_.Heard(net::EventLoop::Now());
  in_session_ = true;
  const ssize_t used = nghttp2_session_mem_recv(
      session_, reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
  in_session_ = false;
  if (failed_) return;
  if (used < 0) {
    // The client does not speak HTTP/2, or nghttp2 noticed a flood of frames.
    log::Debug("closing HTTP/2 connection", {{"remote-addr", transport_->remote_address()},
                                             {"error", nghttp2_strerror(static_cast<int>(used))}});
    failed_ = true;
    transport_->Close();
    return;
  }
  if (nghttp2_session_get_outbound_queue_size(session_) > kFramesWaitingMax) {
    FailConnection(NGHTTP2_ENHANCE_YOUR_CALM, "client does not read the frames it causes");
    return;
  }
  Pump();
}

void H2Connection::OnClosed(const Error&) {
  const auto self = shared_from_this();
  failed_ = true;
  keepalive_timer_.Cancel();
  bdp_ping_timer_.Cancel();
  memory_.Close();
  while (!streams_.empty()) CloseStream(*streams_.first());
  if (const auto closed = std::exchange(closed_, nullptr)) closed();
}

void H2Connection::MarkDirty() {
  if (dirty_ || failed_) return;
  dirty_ = true;
  if (!in_session_) context_->MarkDirty(shared_from_this());
}

void H2Connection::Pump() {
  if (in_session_ || failed_) return;
  const auto self = shared_from_this();
  in_session_ = true;
  dirty_ = false;
  while (!failed_ && memory_.HasSocketRoom()) {
    const std::uint8_t* bytes = nullptr;
    const ssize_t size = nghttp2_session_mem_send(session_, &bytes);
    if (size < 0) FailConnection(NGHTTP2_INTERNAL_ERROR, nghttp2_strerror(static_cast<int>(size)));
    if (size <= 0) break;
    transport_->Write(View(bytes, static_cast<std::size_t>(size)));
  }
  in_session_ = false;
  std::vector<std::shared_ptr<H2Stream>> sent;
  sent.swap(sent_);
  for (const auto& stream : sent) stream->Sent();
  // Data that was queued during this round, or by the callbacks, is written at the end of the turn.
  if (dirty_ && !failed_ && memory_.HasSocketRoom()) {
    dirty_ = false;
    MarkDirty();
  }
  CloseIfDone();
}

void H2Connection::CloseIfDone() {
  if (failed_ || transport_->closed()) return;
  const bool over =
      nghttp2_session_want_read(session_) == 0 && nghttp2_session_want_write(session_) == 0;
  const bool drained = draining_ == Draining::kGoaway && streams_.empty();
  if (!over && !drained) return;
  // A stream ends when its last frame is queued, and a slow client may need long to read that.
  if (draining_ != Draining::kNo && streams_.empty() && !stopping_) return;
  failed_ = true;
  // Leave the client some time to read the last bytes; less if nghttp2 ended the connection.
  transport_->CloseWhenFlushed(drained ? std::chrono::milliseconds(1000)
                                       : std::chrono::milliseconds(100));
}

void H2Connection::FailConnection(std::uint32_t code, std::string_view text) {
  if (failed_) return;
  log::Debug("closing HTTP/2 connection",
             {{"remote-addr", transport_->remote_address()}, {"error", text}});
  if (!in_session_) {
    nghttp2_submit_goaway(session_, NGHTTP2_FLAG_NONE,
                          nghttp2_session_get_last_proc_stream_id(session_), code,
                          reinterpret_cast<const std::uint8_t*>(text.data()), text.size());
    const std::uint8_t* bytes = nullptr;
    const ssize_t size = nghttp2_session_mem_send(session_, &bytes);
    if (size > 0) transport_->Write(View(bytes, static_cast<std::size_t>(size)));
  }
  failed_ = true;
  transport_->Close();
}

void H2Connection::OpenStream(std::int32_t id) {
  auto stream = std::make_shared<H2Stream>(*this, id);
  nghttp2_session_set_stream_user_data(session_, id, stream.get());
  streams_.Add(std::move(stream));
  ++counters_->streams_open;
}

void H2Connection::CloseStream(H2Stream& stream) {
  const std::shared_ptr<H2Stream> self = streams_.Remove(stream);
  nghttp2_session_set_stream_user_data(session_, stream.id(), nullptr);
  --counters_->streams_open;
  self->Closed();
}

void H2Connection::OnFrame(const nghttp2_frame& frame) {
  if (frame.hd.type == NGHTTP2_PING) {
    OnPing((frame.hd.flags & NGHTTP2_FLAG_ACK) != 0, frame.ping.opaque_data);
    return;
  }
  auto* found = H2Callbacks::StreamOf(session_, frame.hd.stream_id);
  if (found == nullptr) return;
  if (frame.hd.type == NGHTTP2_RST_STREAM && !found->answer().started() &&
      !resets_.Allow(net::EventLoop::Now())) {
    FailConnection(NGHTTP2_ENHANCE_YOUR_CALM, "too many cancelled calls");
  }
  if (frame.hd.type != NGHTTP2_HEADERS && frame.hd.type != NGHTTP2_DATA) return;
  const std::shared_ptr<H2Stream> stream = found->shared_from_this();
  if (frame.hd.type == NGHTTP2_HEADERS && frame.headers.cat == NGHTTP2_HCAT_REQUEST) {
    stream->HeadersDone();
  }
  if ((frame.hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) stream->HalfClosed();
}

void H2Connection::OnPing(bool is_answer, const std::uint8_t* data) {
  if (is_answer) {
    keepalive_.PingAnswered();
    if (std::memcmp(data, kDrainPing.data(), kDrainPing.size()) == 0) FinishDrain();
    return;
  }
  if (bdp_ping_.Defer(std::span<const std::uint8_t, 8>(data, 8))) {
    bdp_ping_timer_.Set(BdpPing::kDelayMax, [this] { AcknowledgeBdpPing(); });
  } else {
    AcknowledgePing(data);
  }
  if (client_pings_.Allow(net::EventLoop::Now(), !streams_.empty())) return;
  static constexpr std::string_view kText = "too_many_pings";
  nghttp2_submit_goaway(
      session_, NGHTTP2_FLAG_NONE, nghttp2_session_get_last_proc_stream_id(session_),
      NGHTTP2_ENHANCE_YOUR_CALM, reinterpret_cast<const std::uint8_t*>(kText.data()), kText.size());
  context_->loop.Post([self = shared_from_this()] {
    if (self->failed_) return;
    static log::LogRateLimiter lines;
    lines.Write(net::EventLoop::Now(), log::Level::kWarn,
                "disconnected a client that pings too often",
                {{"remote-addr", self->transport_->remote_address()}});
    self->Pump();
    self->failed_ = true;
    self->transport_->CloseWhenFlushed(std::chrono::seconds(1));
  });
}

void H2Connection::AcknowledgePing(const std::uint8_t* data) {
  // nghttp2 limits the number of acknowledgements that wait to be written.
  const int error = nghttp2_submit_ping(session_, NGHTTP2_FLAG_ACK, data);
  if (error != 0) FailConnection(NGHTTP2_ENHANCE_YOUR_CALM, nghttp2_strerror(error));
}

void H2Connection::AcknowledgeBdpPing() {
  bdp_ping_.Acknowledged();
  bdp_ping_timer_.Cancel();
  AcknowledgePing(BdpPing::kPayload.data());
  Pump();
}

void H2Connection::OnFrameSent(const nghttp2_frame& frame) {
  if (frame.hd.type != NGHTTP2_HEADERS && frame.hd.type != NGHTTP2_DATA) return;
  client_pings_.DataSent();
  if (frame.hd.type == NGHTTP2_DATA && bdp_ping_.DataSent(frame.hd.length)) AcknowledgeBdpPing();
  if ((frame.hd.flags & NGHTTP2_FLAG_END_STREAM) == 0) return;
  const H2Stream* stream = H2Callbacks::StreamOf(session_, frame.hd.stream_id);
  // The answer is complete, so tell a client that is still sending to stop.
  if (stream != nullptr && !stream->remote_closed()) {
    nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, frame.hd.stream_id, NGHTTP2_NO_ERROR);
  }
}

void H2Connection::Submit(H2Stream& stream, const nghttp2_nv* headers, std::size_t count,
                          bool body) {
  nghttp2_data_provider provider{};
  provider.source.ptr = &stream;
  provider.read_callback = H2Callbacks::ReadSource;
  if (NeedsIncrementalPriority()) {
    constexpr nghttp2_extpri kInTurns{.urgency = NGHTTP2_EXTPRI_DEFAULT_URGENCY, .inc = 1};
    nghttp2_session_change_extpri_stream_priority(session_, stream.id(), &kInTurns,
                                                  /*ignore_client_signal=*/1);
  }
  nghttp2_submit_response(session_, stream.id(), headers, count, body ? &provider : nullptr);
  MarkDirty();
}

void H2Connection::SubmitGrpcHeaders(H2Stream& stream, bool trailers_only) {
  if (!trailers_only) {
    const std::array<nghttp2_nv, 2> headers = {kStatusOk, kContentType};
    Submit(stream, headers.data(), headers.size(), true);
    return;
  }
  const Answer& answer = stream.answer();
  const std::string code = std::to_string(answer.code());
  const std::string text = PercentEncode(answer.text());
  std::array<nghttp2_nv, 5> headers = {Field(":status", answer.http_status, true), kContentType,
                                       Field("grpc-status", code, false)};
  std::size_t count = 3;
  if (!text.empty()) headers[count++] = Field("grpc-message", text, false);
  if (answer.names_encodings) headers[count++] = kAcceptEncoding;
  Submit(stream, headers.data(), count, false);
}

void H2Connection::SubmitHttpHeaders(H2Stream& stream, const Fields& fields, bool body_follows) {
  std::vector<nghttp2_nv> headers;
  for (const auto& [name, value] : fields) {
    headers.push_back(Field(name, value, false));
    headers.back().flags = NGHTTP2_NV_FLAG_NONE;
  }
  Submit(stream, headers.data(), headers.size(), body_follows);
}

void H2Connection::ResumeSending(H2Stream& stream) {
  nghttp2_session_resume_data(session_, stream.id());
  MarkDirty();
}

void H2Connection::ResetStream(H2Stream& stream, std::uint32_t code) {
  nghttp2_submit_rst_stream(session_, NGHTTP2_FLAG_NONE, stream.id(), code);
  MarkDirty();
}

void H2Connection::Consume(H2Stream& stream, std::size_t stream_bytes) {
  if (stream_bytes == 0) return;
  nghttp2_session_consume_stream(session_, stream.id(), stream_bytes);
  MarkDirty();
}

void H2Connection::OpenWindow(H2Stream& stream, std::size_t bytes) {
  const auto window = static_cast<std::int32_t>(
      std::clamp<std::size_t>(bytes, memory_.stream_window_bytes(), INT32_MAX));
  nghttp2_session_set_local_window_size(session_, NGHTTP2_FLAG_NONE, stream.id(), window);
  MarkDirty();
}

ssize_t H2Connection::ReadSource(H2Stream& stream, std::size_t length, std::uint32_t* flags) {
  Answer& answer = stream.answer();
  const std::optional<Answer::Frame> frame = answer.NextFrame(std::min(length, kFramePayloadMax));
  if (!frame.has_value()) return NGHTTP2_ERR_DEFERRED;
  *flags |= NGHTTP2_DATA_FLAG_NO_COPY;
  const auto count = static_cast<ssize_t>(frame->bytes);
  if (!frame->last) return count;
  *flags |= NGHTTP2_DATA_FLAG_EOF;
  if (stream.kind() == H2Stream::Kind::kHttp) return count;
  *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
  if (answer.code() == 0) {
    nghttp2_submit_trailer(session_, stream.id(), &kGrpcOk, 1);
  } else {
    const std::string code = std::to_string(answer.code());
    const std::string text = PercentEncode(answer.text());
    const std::array<nghttp2_nv, 2> trailers = {Field("grpc-status", code, false),
                                                Field("grpc-message", text, false)};
    nghttp2_submit_trailer(session_, stream.id(), trailers.data(),
                           trailers.size() - (text.empty() ? 1 : 0));
  }
  return count;
}

void H2Connection::SendData(H2Stream& stream, const std::uint8_t* frame_header,
                            std::size_t length) {
  stream.WriteOut(*transport_, View(frame_header, kFrameHeaderBytes), length);
  data_bytes_ += length;
}

// A stream with an open window only waits for its turn, so the progress of the others counts too.
HeldMemory::Transfer H2Connection::OutputProgress(H2Stream& stream) const {
  const std::size_t buffered = transport_->buffered_bytes();
  const bool has_window = nghttp2_session_get_stream_remote_window_size(session_, stream.id()) > 0;
  const bool reads = buffered == 0 && nghttp2_session_get_remote_window_size(session_) > 0;
  return {.position = stream.answer().sent_bytes + (has_window ? data_bytes_ - buffered : 0),
          .paused_connection = reads ? std::nullopt : std::optional(memory_.client().connection)};
}

void H2Connection::NotifyWhenSent(std::shared_ptr<H2Stream> stream) {
  sent_.push_back(std::move(stream));
}

void H2Connection::ArmKeepalive(std::chrono::nanoseconds delay) {
  keepalive_timer_.Set(delay, [this] { KeepaliveDue(); });
}

void H2Connection::KeepaliveDue() {
  if (failed_) return;
  const auto [step, delay] = keepalive_.Next(net::EventLoop::Now());
  if (step == Keepalive::Step::kGiveUp) {
    FailConnection(NGHTTP2_NO_ERROR, "keepalive ping was not answered");
    return;
  }
  ArmKeepalive(delay);
  if (step == Keepalive::Step::kWait) return;
  nghttp2_submit_ping(session_, NGHTTP2_FLAG_NONE, nullptr);
  Pump();
}

// Stops the connection in two steps, so that no call is lost. First the client gets a notice that
// the connection will close, and a ping. When the answer to the ping comes, all streams that the
// client opened before it saw the notice have arrived, and GOAWAY names the last of them. Calls in
// flight may finish.
void H2Connection::GoAway() {
  if (draining_ != Draining::kNo || failed_) return;
  draining_ = Draining::kNoticed;
  nghttp2_submit_shutdown_notice(session_);
  nghttp2_submit_ping(session_, NGHTTP2_FLAG_NONE, kDrainPing.data());
  MarkDirty();
}

// A stream that the client keeps open (a watch, a keep-alive) would never end, so it gets the
// messages queued for it and then an error that names the reason.
void H2Connection::Drain() {
  stopping_ = true;
  if (draining_ == Draining::kGoaway) return FinishDrain();
  GoAway();
}

bool H2Connection::HasRunningCalls() const {
  for (const H2Stream* stream = streams_.first(); stream != nullptr; stream = stream->links.next) {
    if (stream->is_running_call()) return true;
  }
  return false;
}

void H2Connection::FinishDrain() {
  if (draining_ == Draining::kNoticed) {
    draining_ = Draining::kGoaway;
    nghttp2_submit_goaway(session_, NGHTTP2_FLAG_NONE,
                          nghttp2_session_get_last_proc_stream_id(session_), NGHTTP2_NO_ERROR,
                          nullptr, 0);
    MarkDirty();
  }
  if (!stopping_) return;
  MarkDirty();  // an earlier GOAWAY may have left it open without streams
  std::vector<std::shared_ptr<H2Stream>> endless;
  for (H2Stream* stream = streams_.first(); stream != nullptr; stream = stream->links.next) {
    if (stream->endless()) endless.push_back(stream->links.self);
  }
  for (const auto& stream : endless) stream->FailNow(Code::kUnavailable, kServerStopping);
}

}  // namespace quorate::server::rpc
