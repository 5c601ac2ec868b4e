// The responses of S3, Google Cloud Storage, Azure and their identity services, as the real clients
// get them over HTTP: listings, versions, uploads, errors, dates and tokens.
#include <algorithm>
#include <cstdlib>
#include <deque>

#include "backup/objectstore/azure_store.h"
#include "backup/objectstore/gcs_store.h"
#include "backup/objectstore/identity_http.h"
#include "backup/objectstore/s3_store.h"
#include "backup/objectstore/versioned_store.h"
#include "foundation/base/check.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/scripted_server.h"
#include "tests/fuzz/target.h"
#include "tests/sim/clock.h"

namespace quorate::backup::objectstore {
namespace {

constexpr std::size_t kResponsesMax = 4;
constexpr int kStatuses[] = {200, 206, 308, 400, 403, 404, 416, 429, 503};
constexpr std::string_view kHeaderNames[] = {"Date",  "Last-Modified",   "ETag",
                                             "Range", "x-ms-error-code", "x-amz-bucket-region"};
constexpr std::size_t kPartBytes = std::size_t{5} << 20U;  // the least that S3 takes

std::string Response(fuzz::Feed& feed, const std::string& url) {
  const int status = kStatuses[feed.Below(std::size(kStatuses))];
  std::string headers = "Location: " + url + "/upload\r\n";
  headers.append(kHeaderNames[feed.Below(std::size(kHeaderNames))]).append(": ");
  for (const char c : feed.Text()) headers += c == '\r' || c == '\n' ? ' ' : c;
  return fuzz::MakeResponse(status, headers + "\r\n", feed.Text());
}

template <typename Options>
Options WithoutRetries(Options options, const std::string& url, const io::Clock& clock) {
  options.prefix = "p";
  options.endpoint = url;
  options.attempts = 1;
  options.retry_window = {};
  options.clock = &clock;
  return options;
}

Result<std::unique_ptr<ObjectStore>> MakeStore(std::uint64_t provider, const std::string& url,
                                               const io::Clock& clock) {
  if (provider == 0) {
    const S3Options options{.bucket = "bucket", .anonymous = true, .part_bytes = kPartBytes};
    return MakeS3Store(WithoutRetries(options, url, clock));
  }
  if (provider == 1) {
    const GcsOptions options{.bucket = "bucket", .chunk_bytes = kPartBytes};
    return MakeGcsStore(WithoutRetries(options, url, clock));
  }
  const AzureOptions options{.account = "account", .container = "bucket", .sas_token = "sig=a"};
  return MakeAzureStore(WithoutRetries(options, url, clock));
}

Status UploadInParts(ObjectStore& store) {
  const auto upload = TRY(store.BeginUpload("a/b"));
  static const std::string kContent(kPartBytes + 1, 'x');
  TRY(upload->Write(kContent));
  return upload->Finish();
}

Status UndeleteAll(ObjectStore& store) {
  auto* const versioned = dynamic_cast<VersionedStore*>(&store);
  if (versioned == nullptr) return {};
  TRY(versioned->HasVersioning());
  std::vector<VersionedObject> objects;
  TRY(versioned->ScanVersions({.prefix = "a/"}, [&objects](VersionedObject object) {
    CHECK(object.deleted.has_value() == !object.markers.empty());
    objects.push_back(std::move(object));
    return true;
  }));
  return versioned->Undelete(objects);
}

Status List(ObjectStore& store) {
  const std::vector<ObjectInfo> objects = TRY(store.List("a/"));
  CHECK(std::ranges::is_sorted(objects, {}, &ObjectInfo::key));
  return {};
}

void Use(ObjectStore& store, std::uint64_t operation, Instant now) {
  store.WaitBy([](std::chrono::milliseconds) { return false; });  // no backoff
  if (operation % 8 == 0) (void)List(store);
  if (operation % 8 == 1) (void)store.ListFolders("a");
  if (operation % 8 == 2) (void)GetComplete(store, "a/b", kPartBytes);
  if (operation % 8 == 3) (void)store.IsAbandoned("a/b", now);
  if (operation % 8 == 4) (void)store.DiscardUnfinished("a/", now);
  if (operation % 8 == 5) (void)UndeleteAll(store);
  if (operation == 255) (void)UploadInParts(store);  // rarely, because it is slow
}

void AskForToken(const std::string& url, const io::Clock& clock) {
  const auto response = CallIdentityService({.path = url}, {.attempts = 1, .pause_ms = 0}, clock);
  if (!response.ok()) return;
  const auto token = ReadBearerToken(*response, url, clock);
  if (token.ok()) CHECK(!token->value.empty());
}

FUZZ_TARGET(cloud_answers) {
  static const bool kIsDirect = setenv("no_proxy", "127.0.0.1", /*overwrite=*/1) == 0;
  CHECK(kIsDirect);
  fuzz::ScriptedServer& server = fuzz::ScriptedServer::Get();
  fuzz::Feed feed(input);
  const std::uint64_t provider = feed.Below(4);
  const std::uint64_t operation = feed.Byte();
  std::deque<std::string> responses;
  while (!feed.empty() && responses.size() < kResponsesMax) {
    responses.push_back(Response(feed, server.url()));
  }
  server.Play(std::move(responses));
  const sim::Clock clock;
  if (provider == 3) return AskForToken(server.url(), clock);
  const auto store = MakeStore(provider, server.url(), clock);
  CHECK(store.ok());
  Use(**store, operation, clock.WallNow());
}

}  // namespace
}  // namespace quorate::backup::objectstore
