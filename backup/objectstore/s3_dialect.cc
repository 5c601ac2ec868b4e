#include "backup/objectstore/s3_dialect.h"

#include <string>
#include <string_view>
#include <utility>

#include "backup/objectstore/aws_endpoint.h"
#include "backup/objectstore/aws_signature.h"
#include "backup/objectstore/s3_text.h"
#include "backup/objectstore/xml_element.h"
#include "foundation/base/base64.h"
#include "foundation/base/bytes.h"
#include "foundation/base/content_md5.h"
#include "foundation/base/digest.h"
#include "foundation/base/signature.h"

namespace quorate::backup::objectstore {
namespace {

// Finds the region of the bucket if an answer contains it: in a header, in an element, or (MinIO)
// in the message.
std::string RegionOf(const StoreResponse& response, const XmlElement& xml) {
  const std::string code = xml.Text("Code").value_or("");
  const bool elsewhere = response.status == 301 || response.status == 307 ||
                         code == "AuthorizationHeaderMalformed" || code == "PermanentRedirect";
  if (!elsewhere && response.status != 400) return {};
  const auto header = response.headers.find("x-amz-bucket-region");
  if (header != response.headers.end()) return header->second;
  if (!elsewhere) return {};
  std::string element = xml.Text("Region").value_or("");
  if (!element.empty()) return element;
  const std::string message = xml.Text("Message").value_or("");
  const std::string expecting = "expecting '";
  const std::size_t begin = message.find(expecting);
  if (begin == std::string::npos) return {};
  const std::size_t name = begin + expecting.size();
  return message.substr(name, message.find('\'', name) - name);
}

// The host as libcurl sends it: without the scheme's own port.
std::string HostOf(std::string_view origin) {
  const bool tls = origin.starts_with("https://");
  std::string_view host = origin.substr(origin.find("://") + 3);
  const std::string_view usual = tls ? ":443" : ":80";
  if (host.ends_with(usual)) host.remove_suffix(usual.size());
  return std::string(host);
}

CredentialCache<AwsKeys>::Fetch SourceOf(const S3Options& options) {
  if (options.identity) return options.identity;
  const AwsKeys keys{options.access_key_id, options.secret_access_key, options.session_token};
  return [keys]() -> Result<Expiring<AwsKeys>> { return Expiring<AwsKeys>{keys}; };
}

class S3Dialect final : public Dialect {
 public:
  S3Dialect(const S3Options& options, BucketAddress bucket, const io::Clock& clock)
      : bucket_(std::move(bucket)),
        host_(HostOf(bucket_.origin)),
        region_(options.region),
        anonymous_(options.anonymous),
        renewable_(static_cast<bool>(options.identity)),
        md5_(options.md5),
        clock_(clock),
        keys_(SourceOf(options), clock) {}

  Result<Outgoing> Prepare(const StoreRequest& request) override {
    std::string path = bucket_.path + request.path;
    if (path.empty()) path = "/";
    const std::string query = CanonicalQuery(request.query);
    HttpHeaders headers = request.headers;
    const std::string digest = Sha256::Of(request.body);
    headers["content-type"] = "application/octet-stream";
    headers["host"] = host_;
    headers["x-amz-content-sha256"] = ToHex(std::string_view(digest));
    if (md5_ && !request.body.empty()) headers["content-md5"] = ContentMd5(request.body);
    // In a POST, this header would stand for the checksum of the whole object.
    const bool stored = std::string_view(request.method) == "PUT";
    if (!md5_ && stored) headers["x-amz-checksum-sha256"] = EncodeBase64(digest);
    if (!anonymous_) {
      const AwsKeys keys = TRY(keys_.Current());
      headers = SignForAws({.method = request.method,
                            .path = path,
                            .query = query,
                            .headers = std::move(headers),
                            .body_hash = ToHex(std::string_view(digest))},
                           keys, region_, "s3", clock_.WallNow());
    }
    return Outgoing{bucket_.origin + path + (query.empty() ? "" : "?" + query), std::move(headers)};
  }

  StoreFailure Classify(const StoreRequest& request, const StoreResponse& response) const override {
    const XmlElement xml = XmlElement::Parse(response.body);
    const std::string region = RegionOf(response, xml);
    if (!region.empty() && region != region_) {
      return {.error = {Code::kInvalidArgument, request.address + ": the bucket is in region " +
                                                    region + ", and the request was signed for " +
                                                    region_ + "; set --s3-region=" + region +
                                                    " (spec.s3.region of an EtcdBackupStore)"}};
    }
    return MakeFailure(request, response.status, xml.Text("Code").value_or(""),
                       xml.Text("Message").value_or(""));
  }

  bool ForgetCredentials() override {
    keys_.Forget();
    return renewable_;
  }

 private:
  const BucketAddress bucket_;
  const std::string host_;
  const std::string region_;
  const bool anonymous_;
  const bool renewable_;
  const bool md5_;
  const io::Clock& clock_;
  CredentialCache<AwsKeys> keys_;
};

}  // namespace

Result<std::unique_ptr<Dialect>> MakeS3Dialect(const S3Options& options, const io::Clock& clock) {
  BucketAddress bucket = TRY(AddressOfBucket(options));
  return std::unique_ptr<Dialect>(std::make_unique<S3Dialect>(options, std::move(bucket), clock));
}

}  // namespace quorate::backup::objectstore
