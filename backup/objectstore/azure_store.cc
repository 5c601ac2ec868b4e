#include "backup/objectstore/azure_store.h"

#include <algorithm>
#include <charconv>
#include <cstdio>
#include <utility>

#include "backup/objectstore/azure_dialect.h"
#include "backup/objectstore/paged_store.h"
#include "backup/objectstore/part_buffer.h"
#include "backup/objectstore/s3_text.h"
#include "backup/objectstore/xml_element.h"
#include "foundation/base/base64.h"
#include "foundation/base/signature.h"
#include "foundation/base/strings.h"
#include "foundation/io/real_clock.h"

namespace quorate::backup::objectstore {
namespace {

// Accounts with a hierarchical namespace show directories as empty blobs of this resource type.
constexpr std::string_view kDirectory = "directory";

std::uint64_t SizeOf(const std::string& text) {
  std::uint64_t size = 0;
  std::from_chars(text.data(), text.data() + text.size(), size);
  return size;
}

// All ids of a blob's blocks have the same length.
std::string BlockId(std::size_t number) {
  std::string digits = std::to_string(number);
  digits.insert(0, 8 - std::min<std::size_t>(digits.size(), 8), '0');
  return EncodeBase64(digits);
}

// AzureUpload: sends blocks, and commits them at the end. Uncommitted blocks are invisible.
class AzureUpload final : public Upload {
 public:
  // extended_retries: retry for longer, because a stream cannot simply be uploaded again.
  AzureUpload(StoreHttp& http, StoreRequest base, std::uint64_t block_bytes, bool extended_retries)
      : http_(http),
        base_(std::move(base)),
        buffer_(block_bytes),
        extended_retries_(extended_retries) {}

  Status Write(std::string_view bytes) override {
    return buffer_.Add(bytes, [this](std::string_view block) { return SendBlock(block); });
  }

  Status Finish() override {
    if (blocks_ == 0) {
      StoreRequest request = base_;
      request.headers = {{"x-ms-blob-type", "BlockBlob"}};
      request.body = buffer_.rest();
      TRY(http_.Send(request));
      return {};
    }
    if (!buffer_.rest().empty()) TRY(SendBlock(buffer_.rest()));
    std::string list = "<?xml version=\"1.0\" encoding=\"utf-8\"?><BlockList>";
    for (std::size_t i = 0; i < blocks_; ++i) list += "<Latest>" + BlockId(i) + "</Latest>";
    list += "</BlockList>";
    StoreRequest request = base_;
    request.query = {{"comp", "blocklist"}};
    request.body = list;
    request.completes = true;  // safe to retry: committed blocks stay valid
    TRY(http_.Send(request));
    return {};
  }

 private:
  Status SendBlock(std::string_view block) {
    StoreRequest request = base_;
    request.query = {{"comp", "block"}, {"blockid", BlockId(blocks_)}};
    request.body = block;
    TRY(http_.Send(request));
    if (extended_retries_) http_.ExtendRetries();
    ++blocks_;
    return {};
  }

  StoreHttp& http_;
  StoreRequest base_;
  PartBuffer buffer_;
  bool extended_retries_;
  std::size_t blocks_ = 0;  // sent
};

class AzureStore final : public PagedStore {
 public:
  AzureStore(AzureOptions options, std::unique_ptr<StoreHttp> http)
      : PagedStore(options.prefix), options_(std::move(options)), http_(std::move(http)) {}

  std::string AddressOf(std::string_view key) const override {
    return "azure://" + options_.account + "/" + options_.container + "/" +
           KeyBelow(options_.prefix, key);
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
    return http_->Download(RequestFor("GET", key), offset, sink);
  }

  Result<ObjectInfo> Head(const std::string& key) override {
    TRY(CheckKey(key));
    auto response = TRY(http_->Send(RequestFor("HEAD", key)));
    if (response.headers["x-ms-resource-type"] == kDirectory) {
      return Error{Code::kNotFound, AddressOf(key) + ": no such object"};
    }
    return ObjectInfo{key, SizeOf(response.headers["content-length"])};
  }

  Status Delete(const std::string& key) override {
    TRY(CheckKey(key));
    StoreRequest request = RequestFor("DELETE", key);
    request.accepted_code = "BlobNotFound";
    TRY(http_->Send(request));
    return {};
  }

  Result<bool> IsAbandoned(const std::string& key,
                           std::chrono::system_clock::time_point now) override {
    TRY(CheckKey(key));
    const auto stored = DateIn(TRY(http_->Send(RequestFor("HEAD", key))), "last-modified");
    return stored && *stored + kAbandonedAfter < now;
  }

  void WaitBy(const Wait& wait) override { http_->WaitBy(wait); }
  std::optional<std::chrono::seconds> ClockAhead() const override { return http_->ClockAhead(); }

 private:
  Result<Page> ReadPage(const PageQuery& query) override {
    StoreRequest request{.address = query.address};
    request.query = {{"restype", "container"}, {"comp", "list"}, {"prefix", query.prefix}};
    if (query.by_folder) request.query["delimiter"] = "/";
    if (!query.token.empty()) request.query["marker"] = query.token;
    const auto response = TRY(http_->Send(request));
    const XmlElement xml = XmlElement::Parse(response.body);
    if (!xml.well_formed() || xml.root_name() != "EnumerationResults") {
      return Error{Code::kUnavailable,
                   request.address + ": the store's object listing is truncated"};
    }
    Page page;
    page.next = xml.Text("NextMarker").value_or("");
    for (const XmlElement& element : xml.FindAll("Blob")) {
      if (element.Text("ResourceType") == kDirectory) continue;
      page.objects.push_back(
          {element.Text("Name").value_or(""), SizeOf(element.Text("Content-Length").value_or(""))});
    }
    for (const XmlElement& element : xml.FindAll("BlobPrefix")) {
      page.folders.push_back(element.Text("Name").value_or(""));
    }
    return page;
  }

  Result<std::unique_ptr<Upload>> MakeUpload(const std::string& key, bool extended_retries) {
    TRY(CheckKey(key));
    return std::unique_ptr<Upload>(std::make_unique<AzureUpload>(
        *http_, RequestFor("PUT", key), options_.block_bytes, extended_retries));
  }

  StoreRequest RequestFor(const char* method, std::string_view key) const {
    return {.method = method,
            .path = "/" + UriEncode(KeyBelow(options_.prefix, key), true),
            .address = AddressOf(key)};
  }

  AzureOptions options_;
  std::unique_ptr<StoreHttp> http_;
};

}  // namespace

Result<std::unique_ptr<ObjectStore>> MakeAzureStore(AzureOptions options) {
  options.prefix = WithoutSlashes(options.prefix);
  options.key = strings::Trim(options.key);
  options.sas_token = strings::Trim(options.sas_token);
  if (options.sas_token.starts_with('?')) options.sas_token.erase(0, 1);
  if (options.account.empty() || options.container.empty()) {
    return Error{
        Code::kInvalidArgument,
        "an Azure store needs an account and a container: azure://ACCOUNT/CONTAINER[/PREFIX]"};
  }
  if (!options.prefix.empty()) TRY(CheckKey(options.prefix));
  if (options.endpoint.empty()) {
    options.endpoint = "https://" + options.account + ".blob.core.windows.net";
  }
  while (options.endpoint.ends_with('/')) options.endpoint.pop_back();
  if (!IsWebAddress(options.endpoint)) {
    return Error{Code::kInvalidArgument, "Azure endpoint \"" + options.endpoint +
                                             "\" does not begin with https:// or http://"};
  }
  static const io::RealClock real_clock;
  const io::Clock& clock = options.clock == nullptr ? real_clock : *options.clock;
  auto dialect = TRY(MakeAzureDialect(options, clock));
  auto http = TRY(StoreHttp::Make(std::move(dialect),
                                  {.attempts = options.attempts,
                                   .retry_window = options.retry_window,
                                   .stall_seconds = options.stall_seconds},
                                  clock));
  return std::unique_ptr<ObjectStore>(
      std::make_unique<AzureStore>(std::move(options), std::move(http)));
}

}  // namespace quorate::backup::objectstore
