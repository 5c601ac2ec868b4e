#include "backup/objectstore/s3_store.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "backup/objectstore/instant.h"
#include "backup/objectstore/paged_store.h"
#include "backup/objectstore/part_buffer.h"
#include "backup/objectstore/s3_dialect.h"
#include "backup/objectstore/s3_text.h"
#include "backup/objectstore/s3_versions.h"
#include "backup/objectstore/store_http.h"
#include "backup/objectstore/xml_element.h"
#include "foundation/base/content_md5.h"
#include "foundation/base/strings.h"
#include "foundation/io/real_clock.h"

namespace quorate::backup::objectstore {
namespace {

constexpr std::uint64_t kPartBytesMin = 5ULL * 1024 * 1024;

std::uint64_t ParseSize(const std::string& text) {
  std::uint64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

// S3Upload: collects a part in memory and sends it. At the end it tells the store which parts form
// the object.
class S3Upload final : public Upload {
 public:
  // creation: headers of the request that creates the object.
  S3Upload(StoreHttp& http, StoreRequest base, HttpHeaders creation, const S3Options& options)
      : http_(http),
        base_(std::move(base)),
        creation_(std::move(creation)),
        buffer_(options.part_bytes),
        md5_(options.md5) {}
  ~S3Upload() override { Abort(); }

  Status Write(std::string_view bytes) override {
    size_ += bytes.size();
    return buffer_.Add(bytes, [this](std::string_view part) { return SendPart(part); });
  }

  Status Finish() override {
    if (upload_id_.empty()) return PutWhole();
    if (!buffer_.rest().empty()) TRY(SendPart(buffer_.rest()));
    std::string list = "<CompleteMultipartUpload>";
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      const std::string& sum = parts_[i].checksum;
      list += "<Part><PartNumber>" + std::to_string(i + 1) + "</PartNumber><ETag>" +
              XmlEscape(parts_[i].tag) + "</ETag>" +
              (sum.empty() ? "" : "<ChecksumSHA256>" + sum + "</ChecksumSHA256>") + "</Part>";
    }
    list += "</CompleteMultipartUpload>";
    StoreRequest request = base_;
    request.method = "POST";
    request.query = {{"uploadId", upload_id_}};
    request.body = list;
    request.completes = true;
    const auto done = http_.Send(request);
    // kAborted: the upload does not exist any more, perhaps because the first attempt has completed
    // it.
    const bool ended = done.ok() || (done.error().code == Code::kAborted && IsWhole());
    if (!ended) return done.error();
    upload_id_.clear();
    return {};
  }

 private:
  Status PutWhole() {
    StoreRequest request = base_;
    request.method = "PUT";
    request.headers = creation_;
    request.body = buffer_.rest();
    TRY(http_.Send(request));
    return {};
  }

  Status SendPart(std::string_view part) {
    if (upload_id_.empty()) {
      StoreRequest begin = base_;
      begin.method = "POST";
      begin.query = {{"uploads", ""}};
      begin.headers = creation_;
      if (!md5_) begin.headers["x-amz-checksum-algorithm"] = "SHA256";
      const auto response = TRY(http_.Send(begin));
      const auto id = XmlElement::Parse(response.body).Text("UploadId");
      if (!id.has_value() || id->empty()) {
        return Error{Code::kUnknown,
                     base_.address + ": the store did not start a multipart upload"};
      }
      upload_id_ = *id;
      http_.ExtendRetries();
    }
    StoreRequest request = base_;
    request.method = "PUT";
    request.query = {{"partNumber", std::to_string(parts_.size() + 1)}, {"uploadId", upload_id_}};
    request.body = part;
    auto response = TRY(http_.Send(request));
    parts_.push_back({response.headers["etag"], response.headers["x-amz-checksum-sha256"]});
    return {};
  }

  // Whether the object exists with as many bytes as were sent.
  bool IsWhole() {
    StoreRequest request = base_;
    request.method = "HEAD";
    auto head = http_.Send(request);
    return head.ok() && ParseSize(head->headers["content-length"]) == size_;
  }

  void Abort() {
    if (upload_id_.empty()) return;
    StoreRequest request = base_;
    request.method = "DELETE";
    request.query = {{"uploadId", upload_id_}};
    const auto done = http_.Send(request);
    static_cast<void>(done.ok());  // if this fails, the bucket's life cycle rule removes the parts
  }

  struct Part {
    std::string tag;
    std::string checksum;  // empty: sent with MD5
  };

  StoreHttp& http_;
  StoreRequest base_;
  HttpHeaders creation_;
  PartBuffer buffer_;
  bool md5_;
  std::uint64_t size_ = 0;  // of everything written so far
  std::string upload_id_;   // empty: no part was sent yet, or all is finished
  std::vector<Part> parts_;
};

class S3Store final : public PagedStore, public VersionedStore {
 public:
  S3Store(S3Options options, std::unique_ptr<StoreHttp> http)
      : PagedStore(options.prefix), options_(std::move(options)), http_(std::move(http)) {}

  std::string AddressOf(std::string_view key) const override {
    return "s3://" + options_.bucket + "/" + KeyBelow(options_.prefix, key);
  }

  Status Put(const std::string& key, std::string_view bytes) override {
    TRY(CheckKey(key));
    StoreRequest request = RequestFor("PUT", key);
    request.headers = CreationHeaders();
    request.body = bytes;
    TRY(http_->Send(request));
    return {};
  }

  Result<std::unique_ptr<Upload>> BeginUpload(const std::string& key) override {
    TRY(CheckKey(key));
    return std::unique_ptr<Upload>(
        std::make_unique<S3Upload>(*http_, RequestFor("POST", key), CreationHeaders(), options_));
  }

  Status Read(const std::string& key, std::uint64_t offset, const Sink& sink) override {
    TRY(CheckKey(key));
    return http_->Download(RequestFor("GET", key), offset, sink);
  }

  Result<ObjectInfo> Head(const std::string& key) override {
    TRY(CheckKey(key));
    auto response = TRY(http_->Send(RequestFor("HEAD", key)));
    return ObjectInfo{key, ParseSize(response.headers["content-length"])};
  }

  Status Delete(const std::string& key) override {
    TRY(CheckKey(key));
    StoreRequest request = RequestFor("DELETE", key);
    request.accepted_code = "NoSuchKey";
    TRY(http_->Send(request));
    return {};
  }

  Result<bool> IsAbandoned(const std::string& key, Instant now) override {
    TRY(CheckKey(key));
    const auto stored = DateIn(TRY(http_->Send(RequestFor("HEAD", key))), "last-modified");
    return stored && *stored + kAbandonedAfter < now;
  }

  // MinIO lists none for a prefix, and discards them itself after a day.
  Status DiscardUnfinished(const std::string& prefix, Instant now) override {
    StoreRequest list;
    list.address = AddressOf(prefix);
    list.query = {{"uploads", ""}, {"prefix", KeyBelow(options_.prefix, prefix)}};
    const auto response = TRY(http_->Send(list));
    for (const XmlElement& element : XmlElement::Parse(response.body).FindAll("Upload")) {
      const auto begun = ParseInstant(element.Text("Initiated").value_or(""));
      const std::string key = element.Text("Key").value_or("");
      if (!begun || *begun + kAbandonedAfter >= now || !CheckKey(key).ok()) continue;
      StoreRequest abort;
      abort.method = "DELETE";
      abort.path = "/" + UriEncode(key, true);
      abort.query = {{"uploadId", element.Text("UploadId").value_or("")}};
      abort.address = "s3://" + options_.bucket + "/" + key;
      TRY(http_->Send(abort));
    }
    return {};
  }

  void WaitBy(const Wait& wait) override { http_->WaitBy(wait); }
  std::optional<std::chrono::seconds> ClockAhead() const override { return http_->ClockAhead(); }

  Result<bool> HasVersioning() const override { return versions_.HasVersioning(); }
  Status ScanVersions(const VersionQuery& query, const VersionVisitor& visit) const override {
    return versions_.ScanVersions(query, visit);
  }
  Status Undelete(const std::vector<VersionedObject>& objects) override {
    return versions_.Undelete(objects);
  }

 private:
  Result<Page> ReadPage(const PageQuery& query) override {
    StoreRequest request{.address = query.address};
    // Without max-keys, some services send only 100 keys a page.
    request.query = {{"list-type", "2"}, {"max-keys", "1000"}, {"prefix", query.prefix}};
    if (query.by_folder) request.query["delimiter"] = "/";
    if (!query.token.empty()) {
      request.query["continuation-token"] = query.token;
    } else if (!query.start_after.empty()) {
      request.query["start-after"] = query.start_after;
    }
    const auto response = TRY(http_->Send(request));
    const XmlElement xml = XmlElement::Parse(response.body);
    Page page;
    page.next = TRY(NextPage(xml, request));
    for (const XmlElement& element : xml.FindAll("Contents")) {
      page.objects.push_back(
          {element.Text("Key").value_or(""), ParseSize(element.Text("Size").value_or("0"))});
    }
    for (const XmlElement& element : xml.FindAll("CommonPrefixes")) {
      page.folders.push_back(element.Text("Prefix").value_or(""));
    }
    return page;
  }

  // Where the list goes on; empty: it is complete. If only a part of a list were taken for the
  // whole one, a deletion or a restore would go by backups that are missing in it.
  static Result<std::string> NextPage(const XmlElement& xml, const StoreRequest& request) {
    if (!xml.well_formed() || xml.root_name() != "ListBucketResult") {
      return Error{Code::kUnavailable,
                   request.address + ": the store's object listing is truncated"};
    }
    if (xml.Text("IsTruncated").value_or("false") != "true") return std::string();
    std::string next = xml.Text("NextContinuationToken").value_or("");
    const auto present = request.query.find("continuation-token");
    if (!next.empty() && (present == request.query.end() || present->second != next)) return next;
    return Error{
        Code::kUnavailable,
        request.address +
            ": the store's object listing is incomplete and has no new continuation token"};
  }

  StoreRequest RequestFor(const char* method, std::string_view key) const {
    StoreRequest request;
    request.method = method;
    request.path = "/" + UriEncode(KeyBelow(options_.prefix, key), true);
    request.address = AddressOf(key);
    return request;
  }

  // How the store is to encrypt a new object. Parts of an upload do not have these headers.
  HttpHeaders CreationHeaders() const {
    HttpHeaders headers;
    if (!options_.encryption.empty()) {
      headers["x-amz-server-side-encryption"] = options_.encryption;
    }
    if (!options_.kms_key_id.empty()) {
      headers["x-amz-server-side-encryption-aws-kms-key-id"] = options_.kms_key_id;
    }
    return headers;
  }

  S3Options options_;
  std::unique_ptr<StoreHttp> http_;
  const S3Versions versions_{*http_, options_};
};

// All these texts become parts of a URL or a header, where a line break would add another header.
Status Clean(std::string& text, const char* name) {
  text = strings::Trim(text);
  const auto bad = [](unsigned char c) { return c <= ' ' || c == 0x7f; };
  if (std::none_of(text.begin(), text.end(), bad)) return {};
  return Error{Code::kInvalidArgument,
               std::string("the ") + name + " contains a space or line break; remove it"};
}

Status Clean(S3Options& options) {
  TRY(Clean(options.bucket, "bucket's name"));
  TRY(Clean(options.endpoint, "S3 endpoint"));
  TRY(Clean(options.region, "S3 region"));
  TRY(Clean(options.kms_key_id, "id of the KMS key"));
  TRY(Clean(options.access_key_id, "access key id (AWS_ACCESS_KEY_ID)"));
  TRY(Clean(options.secret_access_key, "secret access key (AWS_SECRET_ACCESS_KEY)"));
  TRY(Clean(options.session_token, "session token (AWS_SESSION_TOKEN)"));
  options.prefix = WithoutSlashes(options.prefix);
  return {};
}

Error Bad(const std::string& text) {
  return {Code::kInvalidArgument, text};
}

Status CheckEncryption(const S3Options& options) {
  const std::string& how = options.encryption;
  if (!how.empty() && how != "AES256" && how != "aws:kms" && how != "aws:kms:dsse") {
    return Bad("S3 encryption \"" + how + "\" must be AES256, aws:kms or aws:kms:dsse");
  }
  if (!options.kms_key_id.empty() && !how.starts_with("aws:kms")) {
    return Bad("a KMS key needs S3 encryption aws:kms or aws:kms:dsse");
  }
  return {};
}

}  // namespace

Result<std::unique_ptr<ObjectStore>> MakeS3Store(S3Options options) {
  TRY(Clean(options));
  if (options.bucket.empty()) return Bad("an S3 store needs a bucket: s3://BUCKET[/PREFIX]");
  if (!options.prefix.empty()) TRY(CheckKey(options.prefix));
  const bool keys = !options.access_key_id.empty() && !options.secret_access_key.empty();
  if (!options.anonymous && !keys && !options.identity) {
    return Bad(
        "no S3 credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or "
        "AWS_SHARED_CREDENTIALS_FILE");
  }
  if (!options.endpoint.empty() && !options.endpoint.starts_with("http://") &&
      !options.endpoint.starts_with("https://")) {
    return Bad("S3 endpoint \"" + options.endpoint + "\" does not begin with https:// or http://");
  }
  TRY(CheckEncryption(options));
  if (options.part_bytes < kPartBytesMin) return Bad("S3 parts must be at least 5 MiB");
  options.md5 = options.md5 && !ContentMd5("x").empty();
  static const io::RealClock real_clock;
  const io::Clock& clock = options.clock == nullptr ? real_clock : *options.clock;
  auto dialect = TRY(MakeS3Dialect(options, clock));
  const HttpOptions http_options{.ca = options.ca,
                                 .attempts = options.attempts,
                                 .pause_ms = options.pause_ms,
                                 .retry_window = options.retry_window,
                                 .stall_seconds = options.stall_seconds,
                                 .bytes_per_second_min = options.bytes_per_second_min};
  auto http = TRY(StoreHttp::Make(std::move(dialect), http_options, clock));
  return std::unique_ptr<ObjectStore>(
      std::make_unique<S3Store>(std::move(options), std::move(http)));
}

}  // namespace quorate::backup::objectstore
