#include "backup/objectstore/azure_dialect.h"

#include <utility>

#include "backup/objectstore/instant.h"
#include "backup/objectstore/s3_text.h"
#include "backup/objectstore/xml_element.h"
#include "foundation/base/base64.h"
#include "foundation/base/content_md5.h"
#include "foundation/base/signature.h"

namespace quorate::backup::objectstore {
namespace {

constexpr const char* kProtocolVersion = "2021-12-02";

class AzureDialect final : public Dialect {
 public:
  AzureDialect(const AzureOptions& options, std::string key, const io::Clock& clock)
      : account_(options.account),
        url_(options.endpoint + "/" + UriEncode(options.container, false)),
        path_(url_.substr(std::min(url_.find('/', url_.find("://") + 3), url_.size()))),
        key_(std::move(key)),
        sas_(options.sas_token),
        renewable_(static_cast<bool>(options.identity)),
        clock_(clock),
        token_(options.identity, clock) {}

  Result<Outgoing> Prepare(const StoreRequest& request) override {
    HttpHeaders headers = request.headers;
    headers["content-type"] = "application/octet-stream";
    headers["x-ms-version"] = kProtocolVersion;
    headers["x-ms-date"] = FormatHttpDate(clock_.WallNow());
    const std::string md5 = request.body.empty() ? "" : ContentMd5(request.body);
    if (!md5.empty()) headers["content-md5"] = md5;
    std::string query = CanonicalQuery(request.query);
    if (!sas_.empty()) query += (query.empty() ? "" : "&") + sas_;
    if (renewable_) {
      headers["authorization"] = "Bearer " + TRY(token_.Current());
    } else if (!key_.empty()) {
      const std::string text = AzureTextToSign(request, account_, path_ + request.path, headers);
      headers["authorization"] =
          "SharedKey " + account_ + ":" + EncodeBase64(HmacSha256(key_, text));
    }
    return Outgoing{url_ + request.path + (query.empty() ? "" : "?" + query), std::move(headers)};
  }

  StoreFailure Classify(const StoreRequest& request, const StoreResponse& response) const override {
    const XmlElement xml = XmlElement::Parse(response.body);
    std::string code = xml.Text("Code").value_or("");
    const auto header = response.headers.find("x-ms-error-code");  // a HEAD response has no body
    if (code.empty() && header != response.headers.end()) code = header->second;
    std::string message = xml.Text("Message").value_or("");
    // Lines with the request's id and time follow the message.
    message = message.substr(0, message.find('\n'));
    return MakeFailure(request, response.status, code, message);
  }

  bool ForgetCredentials() override {
    token_.Forget();
    return renewable_;
  }

 private:
  const std::string account_;
  const std::string url_;   // of the container
  const std::string path_;  // of the same URL
  const std::string key_;   // raw bytes
  const std::string sas_;
  const bool renewable_;
  const io::Clock& clock_;
  CredentialCache<std::string> token_;
};

}  // namespace

Result<std::unique_ptr<Dialect>> MakeAzureDialect(const AzureOptions& options,
                                                  const io::Clock& clock) {
  auto key = DecodeBase64(options.key);
  if (!key) {
    return Error{Code::kInvalidArgument, "the key of Azure account " + options.account +
                                             " is not valid base64; copy it again"};
  }
  return std::unique_ptr<Dialect>(std::make_unique<AzureDialect>(options, std::move(*key), clock));
}

std::string AzureTextToSign(const StoreRequest& request, const std::string& account,
                            const std::string& path, const HttpHeaders& headers) {
  const auto value = [&](const char* name) {
    const auto found = headers.find(name);
    return found == headers.end() ? std::string() : found->second;
  };
  const std::string length = request.body.empty() ? "" : std::to_string(request.body.size());
  // Two lines for the body's encoding and language, and five for the date and conditions, which
  // these requests do not have.
  std::string text = std::string(request.method) + "\n\n\n" + length + "\n" + value("content-md5") +
                     "\n" + value("content-type") + "\n\n\n\n\n\n" + value("range") + "\n";
  for (const auto& [name, content] : headers) {
    if (name.starts_with("x-ms-")) text.append(name).append(":").append(content).append("\n");
  }
  text += "/" + account + path;
  for (const auto& [name, content] : request.query) {
    text.append("\n").append(name).append(":").append(content);
  }
  return text;
}

}  // namespace quorate::backup::objectstore
