#include "backup/objectstore/s3_versions.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "backup/objectstore/s3_text.h"
#include "backup/objectstore/xml_element.h"
#include "foundation/base/base64.h"
#include "foundation/base/digest.h"

namespace quorate::backup::objectstore {
namespace {

constexpr std::size_t kVersionsPerRequest = 1000;  // S3's limit for listing and for deleting

struct ListedMarker {
  bool is_latest = false;
  Instant time;
  std::string version;
};

struct ListedVersions {
  std::optional<Instant> written;
  std::vector<ListedMarker> markers;
};

Error NeedsPermission(Error error, const char* permission) {
  if (error.code == Code::kPermissionDenied)
    error.message += std::string("; use credentials with the permission ") + permission;
  return error;
}

// Some services list a page's markers apart from its versions, so only the times give the order.
Status AddVersions(const XmlElement& page, const std::string& address,
                   std::map<std::string, ListedVersions>& listed) {
  if (!page.well_formed() || page.root_name() != "ListVersionsResult")
    return Error{Code::kUnavailable, address + ": the store sent no complete list of versions"};
  for (const bool is_marker : {false, true}) {
    for (const XmlElement& element : page.FindAll(is_marker ? "DeleteMarker" : "Version")) {
      const auto time = ParseInstant(element.Text("LastModified").value_or(""));
      std::string version = element.Text("VersionId").value_or("");
      // A deletion without a version ID would add a marker instead of removing one.
      if (!time || (is_marker && version.empty()))
        return Error{Code::kUnknown, address + ": the store lists a version without a time or ID"};
      ListedVersions& versions = listed[element.Text("Key").value_or("")];
      if (is_marker) {
        versions.markers.push_back({element.Text("IsLatest") == "true", *time, std::move(version)});
      } else {
        versions.written = std::max(versions.written, time);
      }
    }
  }
  return {};
}

// A marker with the same time as the data may be below it. Removing that one changes nothing.
VersionedObject SummarizeVersions(std::string key, ListedVersions versions) {
  VersionedObject object{.key = std::move(key), .written = versions.written};
  if (std::ranges::none_of(versions.markers, &ListedMarker::is_latest)) return object;
  std::ranges::sort(versions.markers, {}, [](const ListedMarker& marker) {
    return std::tie(marker.is_latest, marker.time);
  });
  for (ListedMarker& marker : versions.markers) {
    if (!marker.is_latest && marker.time < versions.written) continue;
    if (!object.deleted) object.deleted = marker.time;
    object.markers.push_back(std::move(marker.version));
  }
  return object;
}

// Makes `request` ask for the page after this one.
Status AdvanceVersionPage(const XmlElement& page, StoreRequest& request) {
  const auto before = request.query;
  const std::string key = page.Text("NextKeyMarker").value_or("");
  const std::string version = page.Text("NextVersionIdMarker").value_or("");
  request.query["key-marker"] = key;
  request.query.erase("version-id-marker");
  if (!version.empty()) request.query["version-id-marker"] = version;
  if (!key.empty() && request.query != before) return {};
  return Error{
      Code::kUnavailable,
      request.address + ": the store's list of versions is incomplete and has no next page"};
}

}  // namespace

Result<bool> S3Versions::HasVersioning() const {
  const auto response = TRY(http_.Send({.query = {{"versioning", ""}}, .address = AddressOf("")}));
  const XmlElement xml = XmlElement::Parse(response.body);
  if (!xml.well_formed() || xml.root_name() != "VersioningConfiguration")
    return Error{Code::kUnknown, AddressOf("") + ": the store sent no versioning configuration"};
  return !xml.Text("Status").value_or("").empty();
}

Status S3Versions::ScanVersions(const VersionQuery& query, const VersionVisitor& visit) const {
  StoreRequest request{.address = AddressOf(query.prefix)};
  request.query = {{"versions", ""},
                   {"max-keys", std::to_string(kVersionsPerRequest)},
                   {"prefix", KeyBelow(options_.prefix, query.prefix)}};
  const std::string root = KeyBelow(options_.prefix, "");
  std::map<std::string, ListedVersions> listed;
  for (std::size_t pages = 1;; ++pages) {
    const auto response = http_.Send(request);
    if (!response.ok()) return NeedsPermission(response.error(), "s3:ListBucketVersions");
    const XmlElement page = XmlElement::Parse(response->body);
    TRY(AddVersions(page, request.address, listed));
    const bool is_last = page.Text("IsTruncated") != "true";
    // The versions of a page's last key may continue on the next page.
    while (listed.size() > (is_last ? 0 : 1)) {
      auto node = listed.extract(listed.begin());
      if (!node.key().starts_with(root)) continue;
      if (!visit(SummarizeVersions(node.key().substr(root.size()), std::move(node.mapped()))))
        return {};
    }
    if (is_last || pages == query.pages_max) return {};
    TRY(AdvanceVersionPage(page, request));
  }
}

Status S3Versions::Undelete(const std::vector<VersionedObject>& objects) const {
  std::string batch;
  std::size_t count = 0;
  for (const VersionedObject& object : objects) {
    for (const std::string& marker : object.markers) {
      batch += "<Object><Key>" + XmlEscape(KeyBelow(options_.prefix, object.key)) +
               "</Key><VersionId>" + XmlEscape(marker) + "</VersionId></Object>";
      if (++count % kVersionsPerRequest == 0) TRY(DeleteVersions(std::exchange(batch, {})));
    }
  }
  return batch.empty() ? Status() : DeleteVersions(batch);
}

Status S3Versions::DeleteVersions(const std::string& objects) const {
  constexpr const char* kPermission = "s3:DeleteObjectVersion";
  const std::string body = "<Delete><Quiet>true</Quiet>" + objects + "</Delete>";
  StoreRequest request{
      .method = "POST", .query = {{"delete", ""}}, .body = body, .address = AddressOf("")};
  if (!options_.md5) {
    request.headers = {{"x-amz-checksum-sha256", EncodeBase64(Sha256::Of(body))},
                       {"x-amz-sdk-checksum-algorithm", "SHA256"}};
  }
  const auto response = http_.Send(request);
  if (!response.ok()) return NeedsPermission(response.error(), kPermission);
  const XmlElement result = XmlElement::Parse(response->body);
  if (!result.well_formed() || result.root_name() != "DeleteResult") {
    return Error{Code::kUnavailable,
                 request.address + ": the store did not confirm the removal of delete markers"};
  }
  // The status is 200 even if every removal has failed.
  for (const XmlElement& failure : result.FindAll("Error")) {
    const std::string code = failure.Text("Code").value_or("");
    if (code == "NoSuchVersion") continue;  // an earlier attempt has removed it
    return NeedsPermission({code == "AccessDenied" ? Code::kPermissionDenied : Code::kUnknown,
                            "s3://" + options_.bucket + "/" + failure.Text("Key").value_or("") +
                                ": " + code + ": " + failure.Text("Message").value_or("")},
                           kPermission);
  }
  return {};
}

std::string S3Versions::AddressOf(const std::string& key) const {
  return "s3://" + options_.bucket + "/" + KeyBelow(options_.prefix, key);
}

}  // namespace quorate::backup::objectstore
