#include "backup/objectstore/store_http.h"

#include <algorithm>
#include <array>
#include <utility>

#include "backup/objectstore/curl_library.h"
#include "backup/objectstore/stall_detector.h"
#include "backup/objectstore/xml_element.h"

namespace quorate::backup::objectstore {
namespace {

constexpr long kConnectSeconds = 10;
constexpr long kCompletingSeconds = 1800;
// A download that stalls after this many bytes gets a fresh set of attempts.
constexpr std::uint64_t kMuchBytes = 16UL << 20U;
constexpr long kPartialContent = 206;
constexpr std::size_t kErrorBytesMax = 64UL * 1024;
constexpr std::chrono::minutes kClockTolerance{5};
constexpr int kWaitMs = 250;

// Whether a failure with this status may be transient.
bool IsTransient(long status) {
  return status == 408 || status == 425 || status == 429 || status == 500 || status == 502 ||
         status == 503 || status == 504;
}

// The same for the providers' own error codes, which may come with other statuses too.
constexpr std::array<std::string_view, 9> kTransientCodes = {
    "RequestTimeout", "InternalError", "SlowDown",          "ServiceUnavailable",   "ServerBusy",
    "Throttling",     "backendError",  "rateLimitExceeded", "IDPCommunicationError"};

bool IsTransient(std::string_view code) {
  return std::ranges::find(kTransientCodes, code) != kTransientCodes.end();
}

constexpr std::array<std::string_view, 4> kThrottledCodes = {"SlowDown", "ServerBusy", "Throttling",
                                                             "rateLimitExceeded"};

// Requests with these error codes are refused with status 400 or 403, and accepted with new
// credentials.
constexpr std::array<std::string_view, 3> kExpiredCodes = {"ExpiredToken", "ExpiredTokenException",
                                                           "TokenRefreshRequired"};

bool IsTransient(CURLcode code) {
  switch (code) {
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_RESOLVE_PROXY:
    case CURLE_COULDNT_CONNECT:
    case CURLE_SSL_CONNECT_ERROR:  // a reset in the handshake; a bad certificate has another code
    case CURLE_OPERATION_TIMEDOUT:
    case CURLE_GOT_NOTHING:
    case CURLE_SEND_ERROR:
    case CURLE_RECV_ERROR:
    case CURLE_PARTIAL_FILE:
    case CURLE_HTTP2:
    case CURLE_HTTP2_STREAM:
      return true;
    default:
      return false;
  }
}

// Transfer: collects the results while curl runs one request.
struct Transfer {
  const CurlLibrary* curl = nullptr;
  CURL* handle = nullptr;
  StoreResponse response;
  const Sink* sink = nullptr;
  Status sink_status;
  std::uint64_t delivered = 0;  // how many bytes the sink took
  bool from_middle = false;     // the request asks for a range
  const io::Clock* clock = nullptr;
  std::optional<StallDetector> stall_detector;  // nullopt: no minimum rate
  std::uint64_t head_bytes = 0;                 // of the response headers
  const Wait* wait = nullptr;                   // null: an interruption does not end it
  bool interrupted = false;
};

std::size_t OnBody(char* data, std::size_t unit, std::size_t count, void* context) {
  auto& transfer = *static_cast<Transfer*>(context);
  const std::string_view piece(data, unit * count);
  long status = 0;
  transfer.curl->easy_getinfo(transfer.handle, CURLINFO_RESPONSE_CODE, &status);
  if (transfer.sink == nullptr || status >= 300) {
    if (transfer.sink == nullptr || transfer.response.body.size() < kErrorBytesMax) {
      transfer.response.body += piece;
    }
    return piece.size();
  }
  if (transfer.from_middle && status != kPartialContent) {
    transfer.sink_status =
        Error{Code::kUnknown, "the store ignored the Range header and sent the whole object"};
    return 0;
  }
  const auto begin = transfer.clock->Now();
  transfer.sink_status = (*transfer.sink)(piece);
  if (transfer.stall_detector) transfer.stall_detector->Exclude(transfer.clock->Now() - begin);
  if (!transfer.sink_status.ok()) return 0;
  transfer.delivered += piece.size();
  return piece.size();
}

std::size_t OnHeader(char* data, std::size_t unit, std::size_t count, void* context) {
  auto& transfer = *static_cast<Transfer*>(context);
  const std::string_view line(data, unit * count);
  transfer.head_bytes += line.size();
  const std::size_t colon = line.find(':');
  if (colon != std::string_view::npos) {
    std::string name(line.substr(0, colon));
    std::transform(name.begin(), name.end(), name.begin(),
                   [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
    std::string_view value = line.substr(colon + 1);
    while (!value.empty() && (value.back() == '\r' || value.back() == '\n')) value.remove_suffix(1);
    while (!value.empty() && value.front() == ' ') value.remove_prefix(1);
    transfer.response.headers[name] = value;
  }
  return line.size();
}

// libcurl calls this at least once a second. A nonzero result aborts the transfer.
int OnProgress(void* context, curl_off_t /*download_total*/, curl_off_t downloaded,
               curl_off_t upload_total, curl_off_t uploaded) {
  auto& transfer = *static_cast<Transfer*>(context);
  if (transfer.wait != nullptr && (*transfer.wait)(std::chrono::milliseconds(0))) {
    transfer.interrupted = true;
    return 1;
  }
  const auto now = transfer.clock->Now();
  curl_off_t connected = 0;  // in microseconds; 0: still connecting, which has its own timeout
  transfer.curl->easy_getinfo(transfer.handle, CURLINFO_PRETRANSFER_TIME_T, &connected);
  if (connected == 0) {
    transfer.stall_detector->Begin(now);
    return 0;
  }
  const auto moved = static_cast<std::uint64_t>(downloaded + uploaded) + transfer.head_bytes;
  const bool more = uploaded < upload_total || downloaded > 0;
  return transfer.stall_detector->Update(moved, more, now) ? 0 : 1;
}

Error Interrupted(const std::string& why) {
  return {Code::kCancelled, "interrupted while waiting for the store: " + why};
}

// A missing token file, or a 404 from an identity service, must not look like a missing object.
Error AsCredentialsError(Error error) {
  if (error.code == Code::kNotFound) error.code = Code::kPermissionDenied;
  return error;
}

// RetryState: the attempts made so far for one request.
struct RetryState {
  int attempt = 1;                                // the current one
  int renewals = 0;                               // of the credentials
  std::optional<io::Clock::Instant> failed_at{};  // the first time; nullopt: not yet
  std::string problem{};                          // the last one
  bool interrupted = false;                       // before the request started
};

class CurlHttp final : public StoreHttp {
 public:
  CurlHttp(const CurlLibrary& curl, std::unique_ptr<Dialect> dialect, HttpOptions options,
           const io::Clock& clock)
      : curl_(curl),
        dialect_(std::move(dialect)),
        options_(std::move(options)),
        clock_(clock),
        extended_retries_(options_.extended_retries) {}

  ~CurlHttp() override {
    if (easy_ != nullptr) curl_.easy_cleanup(easy_);
    if (multi_ != nullptr) curl_.multi_cleanup(multi_);
  }

  Status Start() {
    easy_ = curl_.easy_init();
    multi_ = curl_.multi_init();
    if (easy_ == nullptr || multi_ == nullptr) {
      return Error{Code::kInternal, "libcurl cannot be initialized"};
    }
    return {};
  }

  Result<StoreResponse> Send(const StoreRequest& request) override {
    for (RetryState retry = Begin();; ++retry.attempt) {
      Transfer transfer;
      const Status done = Perform(request, transfer, retry);
      if (done.ok()) return std::move(transfer.response);
      if (retry.attempt > 1 && request.completes && transfer.response.status == 404) {
        return Error{Code::kAborted, done.error().message};
      }
      TRY(AwaitNext(retry, done));
    }
  }

  Status Download(StoreRequest request, std::uint64_t offset, const Sink& sink) override {
    const std::uint64_t begin = offset;
    for (RetryState retry = Begin();; ++retry.attempt) {
      if (offset > 0) request.headers["range"] = "bytes=" + std::to_string(offset) + "-";
      Transfer transfer;
      transfer.sink = &sink;
      transfer.from_middle = offset > 0;
      const Status done = Perform(request, transfer, retry);
      if (!transfer.sink_status.ok()) return transfer.sink_status;
      offset += transfer.delivered;
      if (done.ok()) return {};
      // There are no bytes after the offset.
      if (transfer.response.status == 416 && offset > 0) return {};
      if (transfer.delivered >= (slow_ ? kMuchBytes : 1)) {  // progress resets the attempts
        retry.attempt = 1;
        retry.failed_at.reset();
        gave_up_ = false;
        if (offset - begin >= kMuchBytes) ExtendRetries();
      }
      TRY(AwaitNext(retry, done));
    }
  }

  void ExtendRetries() override { extended_retries_ = true; }
  void WaitBy(const Wait& wait) override { wait_ = wait; }

  std::optional<std::chrono::seconds> ClockAhead() const override { return ahead_; }

 private:
  RetryState Begin() const {
    RetryState retry;
    retry.interrupted = wait_ && wait_(std::chrono::milliseconds(0));
    return retry;
  }

  // Makes one attempt. Sets retry_ and expired_ to whether another attempt may succeed.
  Status Perform(const StoreRequest& request, Transfer& transfer, const RetryState& retry) {
    retry_ = false;
    expired_ = false;
    slow_ = false;
    throttled_ = false;
    auto prepared = dialect_->Prepare(request);
    if (!prepared.ok()) {
      // The request to the credential service has already been retried.
      retry_ = extended_retries_ && prepared.error().code == Code::kUnavailable;
      return AsCredentialsError(std::move(prepared).error());
    }
    const Outgoing outgoing = std::move(prepared).value();
    // A first attempt is never interrupted, because it may carry a stopping archiver's last
    // segment.
    if (wait_ && retry.attempt > 1 && !retry.interrupted) transfer.wait = &wait_;
    transfer.curl = &curl_;
    transfer.handle = easy_;
    transfer.clock = &clock_;
    curl_.easy_reset(easy_);
    curl_slist* headers = SetUp(request, outgoing, transfer);
    const CURLcode code = curl_.easy_perform(easy_);
    curl_.slist_free_all(headers);
    curl_.easy_getinfo(easy_, CURLINFO_RESPONSE_CODE, &transfer.response.status);
    if (transfer.interrupted) return Interrupted(retry.problem);
    if (transfer.stall_detector && !transfer.stall_detector->problem().empty()) {
      retry_ = true;
      slow_ = true;
      return Error{Code::kUnavailable, request.address + ": the store is too slow: " +
                                           transfer.stall_detector->problem()};
    }
    if (code != CURLE_OK) {
      retry_ = IsTransient(code);
      slow_ = code == CURLE_OPERATION_TIMEDOUT;
      std::string why = error_[0] != '\0' ? error_ : curl_.easy_strerror(code);
      if (why.find("wrong version number") != std::string::npos) {
        const std::size_t host = outgoing.url.find("://") + 3;
        why += "; does " + outgoing.url.substr(0, outgoing.url.find_first_of("/?", host)) +
               " support only http://?";
      }
      return Error{retry_ ? Code::kUnavailable : Code::kUnknown, request.address + ": " + why};
    }
    const StoreResponse& response = transfer.response;
    gave_up_ = false;
    ReadClock(response);
    const bool failed_late =
        request.completes && XmlElement::Parse(response.body).root_name() == "Error";
    const bool fine = response.status < 300 || response.status == request.accepted_status;
    if (fine && !failed_late) return {};
    StoreFailure failure = dialect_->Classify(request, response);
    if (!request.accepted_code.empty() && failure.code == request.accepted_code) return {};
    retry_ = failure.retryable;
    throttled_ = failure.throttled;
    expired_ = failure.expired;
    if (failure.error.code == Code::kPermissionDenied) AppendClockSkew(failure.error.message);
    return std::move(failure.error);
  }

  // Signatures and tokens are valid for only a few minutes, so clock skew invalidates them.
  void AppendClockSkew(std::string& message) const {
    if (!ahead_ || std::chrono::abs(*ahead_) < kClockTolerance) return;
    message += "; this machine's clock is " + std::to_string(std::chrono::abs(*ahead_).count()) +
               " s " + (ahead_->count() > 0 ? "behind" : "ahead of") + " the store's";
  }

  void ReadClock(const StoreResponse& response) {
    const auto theirs = DateIn(response, "date");
    if (!theirs) return;
    // Towards zero, because the date has whole seconds.
    ahead_ = std::chrono::duration_cast<std::chrono::seconds>(*theirs - clock_.WallNow());
  }

  // Backs off before the next attempt. Returns this attempt's error if it was the last.
  Status AwaitNext(RetryState& retry, const Status& failed) {
    if (!retry.failed_at) retry.failed_at = clock_.Now();
    retry.problem = failed.error().message;
    // Expired credentials need no backoff, because the next attempt gets new ones.
    if (expired_ && retry.renewals + 1 < options_.attempts && dialect_->ForgetCredentials()) {
      ++retry.renewals;
      return {};
    }
    if (IsLast(retry)) return failed;
    return Pause(retry) ? Status(Interrupted(retry.problem)) : Status();
  }

  // Whether this attempt was the last one. After a request has timed out on all attempts, later
  // requests get only one, so that the cleanup after a failed run does not take minutes.
  bool IsLast(const RetryState& retry) {
    const bool extended_retries = extended_retries_ && !gave_up_ && !retry.interrupted &&
                                  clock_.Now() - *retry.failed_at < options_.retry_window;
    const int attempts = options_.attempts * (throttled_ && !retry.interrupted ? 2 : 1);
    if (retry_ && (extended_retries || retry.attempt < (gave_up_ ? 1 : attempts))) return false;
    gave_up_ = gave_up_ || slow_;
    if (retry_) extended_retries_ = false;
    return true;
  }

  curl_slist* SetUp(const StoreRequest& request, const Outgoing& outgoing, Transfer& transfer) {
    const std::string method = request.method;
    curl_slist* headers = nullptr;
    for (const auto& [name, value] : outgoing.headers) {
      // A semicolon is curl's way to write a header without a value.
      std::string line = name;
      line.append(value.empty() ? ";" : ": ").append(value);
      headers = curl_.slist_append(headers, line.c_str());
    }
    error_[0] = '\0';
    curl_.easy_setopt(easy_, CURLOPT_URL, outgoing.url.c_str());
    curl_.easy_setopt(easy_, CURLOPT_PROTOCOLS_STR, "http,https");
    curl_.easy_setopt(easy_, CURLOPT_HTTPHEADER, headers);
    curl_.easy_setopt(easy_, CURLOPT_ERRORBUFFER, error_);
    curl_.easy_setopt(easy_, CURLOPT_NOSIGNAL, 1L);
    if (options_.direct) curl_.easy_setopt(easy_, CURLOPT_NOPROXY, "*");
    SetUpTimeouts(request, transfer);
    curl_.easy_setopt(easy_, CURLOPT_WRITEFUNCTION, OnBody);
    curl_.easy_setopt(easy_, CURLOPT_WRITEDATA, &transfer);
    curl_.easy_setopt(easy_, CURLOPT_HEADERFUNCTION, OnHeader);
    curl_.easy_setopt(easy_, CURLOPT_HEADERDATA, &transfer);
    if (!options_.ca.empty()) {
      curl_blob ca{const_cast<char*>(options_.ca.data()), options_.ca.size(), CURL_BLOB_COPY};
      curl_.easy_setopt(easy_, CURLOPT_CAINFO_BLOB, &ca);
    } else if (curl_.ca_file) {
      curl_.easy_setopt(easy_, CURLOPT_CAINFO, curl_.ca_file->c_str());
    }
    if (method == "HEAD") {
      curl_.easy_setopt(easy_, CURLOPT_NOBODY, 1L);
    } else if (method == "PUT" || method == "POST") {
      curl_.easy_setopt(easy_, CURLOPT_POST, 1L);
      curl_.easy_setopt(easy_, CURLOPT_POSTFIELDSIZE_LARGE,
                        static_cast<curl_off_t>(request.body.size()));
      const char* const body = request.body.data();  // its size was set above
      curl_.easy_setopt(easy_, CURLOPT_POSTFIELDS, body);
      curl_.easy_setopt(easy_, CURLOPT_CUSTOMREQUEST, request.method);
    } else if (method != "GET") {
      curl_.easy_setopt(easy_, CURLOPT_CUSTOMREQUEST, request.method);
    }
    return headers;
  }

  void SetUpTimeouts(const StoreRequest& request, Transfer& transfer) {
    curl_.easy_setopt(easy_, CURLOPT_CONNECTTIMEOUT, kConnectSeconds);
    if (!request.completes) {
      transfer.stall_detector.emplace(
          StallLimits{std::chrono::seconds(options_.stall_seconds), options_.bytes_per_second_min},
          clock_.Now());
      curl_.easy_setopt(easy_, CURLOPT_NOPROGRESS, 0L);
      curl_.easy_setopt(easy_, CURLOPT_XFERINFOFUNCTION, OnProgress);
      curl_.easy_setopt(easy_, CURLOPT_XFERINFODATA, &transfer);
      return;
    }
    // While it assembles the parts, the store sends only occasional whitespace, or nothing at all.
    curl_.easy_setopt(easy_, CURLOPT_TIMEOUT, kCompletingSeconds);
    curl_.easy_setopt(easy_, CURLOPT_TCP_KEEPALIVE, 1L);
    // If a reused connection breaks, curl repeats the request by itself without telling us. A new
    // connection avoids that.
    curl_.easy_setopt(easy_, CURLOPT_FRESH_CONNECT, 1L);
  }

  // Returns whether the user has interrupted the program meanwhile.
  bool Pause(const RetryState& retry) {
    int pause_ms = options_.pause_ms << std::min(retry.attempt - 1, 5);
    if (wait_ && !retry.interrupted) {
      // In steps, because another thread may get the signal.
      for (; pause_ms > 0; pause_ms -= kWaitMs) {
        if (wait_(std::chrono::milliseconds(std::min(pause_ms, kWaitMs)))) return true;
      }
      return false;
    }
    // Sleeps through curl: with no handles to poll, this returns at the timeout.
    curl_.multi_poll(multi_, nullptr, 0, pause_ms, nullptr);
    return false;
  }

  const CurlLibrary& curl_;
  std::unique_ptr<Dialect> dialect_;
  HttpOptions options_;
  const io::Clock& clock_;
  CURL* easy_ = nullptr;
  CURLM* multi_ = nullptr;
  char error_[CURL_ERROR_SIZE] = {};
  bool retry_ = false;
  bool expired_ = false;
  bool throttled_ = false;
  bool slow_ = false;              // the last attempt failed because the store took too long
  bool gave_up_ = false;           // the last request failed for that reason, after all attempts
  bool extended_retries_ = false;  // a long transfer has started
  Wait wait_;                      // empty: signals are not handled
  std::optional<std::chrono::seconds> ahead_;
};

bool IsExpired(std::string_view code) {
  return std::ranges::find(kExpiredCodes, code) != kExpiredCodes.end();
}

Code CodeOf(long status, std::string_view code) {
  if (IsTransient(code)) return Code::kUnavailable;
  if (code == "NoSuchUpload") return Code::kUnknown;  // the upload is missing, not the bucket
  if (code == "XMinioStorageFull" || code == "QuotaExceeded" || status == 507) {
    return Code::kResourceExhausted;
  }
  if (status == 404) return Code::kNotFound;
  if (status == 401 || status == 403 || IsExpired(code)) return Code::kPermissionDenied;
  if (IsTransient(status)) return Code::kUnavailable;
  return status == 400 ? Code::kInvalidArgument : Code::kUnknown;
}

}  // namespace

Result<std::unique_ptr<StoreHttp>> StoreHttp::Make(std::unique_ptr<Dialect> dialect,
                                                   HttpOptions options, const io::Clock& clock) {
  const CurlLibrary* const curl = TRY(CurlLibrary::Load());
  auto http = std::make_unique<CurlHttp>(*curl, std::move(dialect), std::move(options), clock);
  TRY(http->Start());
  return std::unique_ptr<StoreHttp>(std::move(http));
}

std::optional<std::chrono::system_clock::time_point> DateIn(const StoreResponse& response,
                                                            const std::string& header) {
  const auto found = response.headers.find(header);
  const auto curl = CurlLibrary::Load();
  const std::time_t time = found == response.headers.end() || !curl.ok()
                               ? -1
                               : (*curl)->getdate(found->second.c_str(), nullptr);
  constexpr std::time_t kYear2200 = 7'258'118'400;  // a much later date overflows the clock
  if (time < 0 || time > kYear2200) return std::nullopt;
  return std::chrono::system_clock::from_time_t(time);
}

StoreFailure MakeFailure(const StoreRequest& request, long status, const std::string& code,
                         const std::string& message) {
  std::string text = request.address + ": HTTP status " + std::to_string(status);
  if (!code.empty()) text += " " + code;
  if (!message.empty()) text += ": " + message;
  return {.error = {CodeOf(status, code), text},
          .retryable = IsTransient(status) || IsTransient(code),
          .expired = status == 401 || IsExpired(code),
          .throttled =
              status == 429 || std::ranges::find(kThrottledCodes, code) != kThrottledCodes.end(),
          .code = code};
}

}  // namespace quorate::backup::objectstore
