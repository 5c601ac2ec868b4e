#include "backup/objectstore/gcs_store.h"

#include <charconv>
#include <utility>

#include "backup/objectstore/gcs_dialect.h"
#include "backup/objectstore/instant.h"
#include "backup/objectstore/json_fields.h"
#include "backup/objectstore/paged_store.h"
#include "backup/objectstore/part_buffer.h"
#include "backup/objectstore/s3_text.h"
#include "foundation/io/real_clock.h"

namespace quorate::backup::objectstore {
namespace {

constexpr std::uint64_t kChunkUnit = 256ULL * 1024;
constexpr long kResumeIncomplete = 308;
constexpr long kUploadCancelled = 499;

std::uint64_t NumberOf(std::string_view text) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// GcsUpload: sends chunks with explicit offsets. The chunk that states the total size ends the
// upload.
class GcsUpload final : public Upload {
 public:
  // begin: the request that starts the upload. extended_retries: retry for longer, because a stream
  // cannot simply be uploaded again.
  GcsUpload(StoreHttp& http, StoreRequest begin, std::uint64_t chunk_bytes, bool extended_retries)
      : http_(http),
        begin_(std::move(begin)),
        buffer_(chunk_bytes),
        extended_retries_(extended_retries) {}
  ~GcsUpload() override { Abort(); }

  Status Write(std::string_view bytes) override {
    return buffer_.Add(bytes, [this](std::string_view chunk) { return SendChunk(chunk, "*"); });
  }

  Status Finish() override {
    if (session_.empty()) {
      StoreRequest request = begin_;
      request.query["uploadType"] = "media";
      request.body = buffer_.rest();
      TRY(http_.Send(request));
      return {};
    }
    TRY(SendChunk(buffer_.rest(), std::to_string(sent_ + buffer_.rest().size())));
    session_.clear();
    return {};
  }

 private:
  Status Begin() {
    StoreRequest request = begin_;
    request.query["uploadType"] = "resumable";
    auto response = TRY(http_.Send(request));
    session_ = response.headers["location"];
    if (IsWebAddress(session_)) {
      if (extended_retries_) http_.ExtendRetries();
      return {};
    }
    session_.clear();
    return Error{Code::kUnknown, begin_.address + ": the store did not start a resumable upload"};
  }

  // total: the size of the object; "*": not known yet. An answer that the upload is incomplete says
  // how much of it the store has kept.
  Status SendChunk(std::string_view chunk, const std::string& total) {
    if (session_.empty()) TRY(Begin());
    const bool last = total != "*";
    for (int stalled = 0; stalled < kStalledMax;) {
      StoreRequest request{.method = "PUT",
                           .path = session_,
                           .body = chunk,
                           .address = begin_.address,
                           .accepted_status = kResumeIncomplete};
      std::string range = "*";
      if (!chunk.empty()) {
        range = std::to_string(sent_) + "-" + std::to_string(sent_ + chunk.size() - 1);
      }
      request.headers["content-range"] = std::string("bytes ").append(range) + "/" + total;
      auto response = TRY(http_.Send(request));
      if (response.status != kResumeIncomplete) return last ? Status() : EndedEarly();
      const std::uint64_t kept = KeptBytes(response.headers["range"]);
      if (kept < sent_ || kept > sent_ + chunk.size()) return EndedEarly();
      stalled = kept == sent_ ? stalled + 1 : 0;
      chunk.remove_prefix(static_cast<std::size_t>(kept - sent_));
      sent_ = kept;
      if (chunk.empty() && !last) return {};
    }
    return Error{Code::kUnavailable, begin_.address + ": the upload makes no progress"};
  }

  // From "bytes=0-524287"; an absent header means none.
  static std::uint64_t KeptBytes(const std::string& range) {
    const std::size_t dash = range.find('-');
    return dash == std::string::npos ? 0 : NumberOf(std::string_view(range).substr(dash + 1)) + 1;
  }

  Error EndedEarly() const {
    return {Code::kDataLoss,
            begin_.address + ": the store reports a different upload size than was sent"};
  }

  void Abort() {
    if (session_.empty()) return;
    const auto done = http_.Send({.method = "DELETE",
                                  .path = session_,
                                  .address = begin_.address,
                                  .accepted_status = kUploadCancelled});
    static_cast<void>(done.ok());  // if this fails, Google forgets the upload after a week
  }

  static constexpr int kStalledMax = 3;

  StoreHttp& http_;
  StoreRequest begin_;
  PartBuffer buffer_;
  bool extended_retries_;
  std::string session_;     // URL of the upload; empty: no chunk was sent yet, or all is finished
  std::uint64_t sent_ = 0;  // what the store has kept
};

class GcsStore final : public PagedStore {
 public:
  GcsStore(GcsOptions options, std::unique_ptr<StoreHttp> http)
      : PagedStore(options.prefix),
        options_(std::move(options)),
        http_(std::move(http)),
        objects_("/storage/v1/b/" + UriEncode(options_.bucket, false) + "/o") {}

  std::string AddressOf(std::string_view key) const override {
    return "gs://" + options_.bucket + "/" + KeyBelow(options_.prefix, key);
  }

  Status Put(const std::string& key, std::string_view bytes) override {
    auto upload = TRY(MakeUpload(key, false));
    TRY(upload->Write(bytes));
    return upload->Finish();
  }

  Result<std::unique_ptr<Upload>> BeginUpload(const std::string& key) override {
    return MakeUpload(key, true);
  }

  Status Read(const std::string& key, std::uint64_t offset, const Sink& sink) override {
    TRY(CheckKey(key));
    StoreRequest request = RequestFor("GET", key);
    request.query = {{"alt", "media"}};
    return http_->Download(std::move(request), offset, sink);
  }

  Result<ObjectInfo> Head(const std::string& key) override {
    TRY(CheckKey(key));
    const auto response = TRY(http_->Send(RequestFor("GET", key)));
    const auto answer = JsonFields::Parse(response.body);
    if (!answer.ok()) return Annotate(answer.error(), AddressOf(key));
    return ObjectInfo{key, NumberOf(answer->Text("size"))};
  }

  Status Delete(const std::string& key) override {
    TRY(CheckKey(key));
    const auto done = http_->Send(RequestFor("DELETE", key));
    if (!done.ok() && done.error().code != Code::kNotFound) return done.error();
    return {};
  }

  Result<bool> IsAbandoned(const std::string& key, Instant now) override {
    TRY(CheckKey(key));
    const auto response = TRY(http_->Send(RequestFor("GET", key)));
    const auto answer = JsonFields::Parse(response.body);
    if (!answer.ok()) return Annotate(answer.error(), AddressOf(key));
    const auto stored = ParseInstant(answer->Text("updated"));
    return stored && *stored + kAbandonedAfter < now;
  }

  void WaitBy(const Wait& wait) override { http_->WaitBy(wait); }
  std::optional<std::chrono::seconds> ClockAhead() const override { return http_->ClockAhead(); }

 private:
  Result<Page> ReadPage(const PageQuery& query) override {
    StoreRequest request{.path = objects_, .address = query.address};
    request.query = {{"prefix", query.prefix},
                     {"fields", "items(name,size),prefixes,nextPageToken"}};
    if (query.by_folder) request.query["delimiter"] = "/";
    if (!query.start_after.empty()) request.query["startOffset"] = query.start_after;
    if (!query.token.empty()) request.query["pageToken"] = query.token;
    const auto response = TRY(http_->Send(request));
    const auto answer = JsonFields::Parse(response.body);
    if (!answer.ok()) return Annotate(answer.error(), request.address);
    Page page;
    page.next = answer->Text("nextPageToken");
    while (true) {
      const std::string item = "items." + std::to_string(page.objects.size()) + ".";
      std::string key = answer->Text(item + "name");
      if (key.empty()) break;
      page.objects.push_back({std::move(key), NumberOf(answer->Text(item + "size"))});
    }
    while (true) {
      std::string folder = answer->Text("prefixes." + std::to_string(page.folders.size()));
      if (folder.empty()) return page;
      page.folders.push_back(std::move(folder));
    }
  }

  Result<std::unique_ptr<Upload>> MakeUpload(const std::string& key, bool extended_retries) {
    TRY(CheckKey(key));
    StoreRequest begin{.method = "POST",
                       .path = "/upload" + objects_,
                       .query = {{"name", KeyBelow(options_.prefix, key)}},
                       .address = AddressOf(key)};
    return std::unique_ptr<Upload>(std::make_unique<GcsUpload>(
        *http_, std::move(begin), options_.chunk_bytes, extended_retries));
  }

  StoreRequest RequestFor(const char* method, std::string_view key) const {
    return {.method = method,
            .path = objects_ + "/" + UriEncode(KeyBelow(options_.prefix, key), false),
            .address = AddressOf(key)};
  }

  GcsOptions options_;
  std::unique_ptr<StoreHttp> http_;
  const std::string objects_;  // path of the bucket's objects
};

}  // namespace

Result<std::unique_ptr<ObjectStore>> MakeGcsStore(GcsOptions options) {
  options.prefix = WithoutSlashes(options.prefix);
  if (options.bucket.empty()) {
    return Error{Code::kInvalidArgument, "a Google store needs a bucket: gs://BUCKET[/PREFIX]"};
  }
  if (!options.prefix.empty()) TRY(CheckKey(options.prefix));
  if (options.endpoint.empty()) options.endpoint = "https://storage.googleapis.com";
  while (options.endpoint.ends_with('/')) options.endpoint.pop_back();
  if (!IsWebAddress(options.endpoint)) {
    return Error{Code::kInvalidArgument, "Google endpoint \"" + options.endpoint +
                                             "\" does not begin with https:// or http://"};
  }
  if (options.chunk_bytes == 0 || options.chunk_bytes % kChunkUnit != 0) {
    return Error{Code::kInvalidArgument, "Cloud Storage chunks must be multiples of 256 KiB"};
  }
  static const io::RealClock real_clock;
  const io::Clock& clock = options.clock == nullptr ? real_clock : *options.clock;
  auto http = TRY(StoreHttp::Make(MakeGcsDialect(options, clock),
                                  {.attempts = options.attempts,
                                   .retry_window = options.retry_window,
                                   .stall_seconds = options.stall_seconds},
                                  clock));
  return std::unique_ptr<ObjectStore>(
      std::make_unique<GcsStore>(std::move(options), std::move(http)));
}

}  // namespace quorate::backup::objectstore
