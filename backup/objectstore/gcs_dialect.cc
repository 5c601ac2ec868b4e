#include "backup/objectstore/gcs_dialect.h"

#include <utility>

#include "backup/objectstore/json_fields.h"
#include "backup/objectstore/s3_text.h"
#include "foundation/base/strings.h"

namespace quorate::backup::objectstore {
namespace {

class GcsDialect final : public Dialect {
 public:
  GcsDialect(const GcsOptions& options, const io::Clock& clock)
      : endpoint_(options.endpoint),
        renewable_(static_cast<bool>(options.identity)),
        token_(options.identity, clock) {}

  Result<Outgoing> Prepare(const StoreRequest& request) override {
    HttpHeaders headers = request.headers;
    headers["content-type"] = "application/octet-stream";
    const std::string query = CanonicalQuery(request.query);
    const std::string url = request.path.starts_with('/') ? endpoint_ + request.path : request.path;
    // The URL of a resumable upload authorizes the write by itself. The store chooses that URL, and
    // it may point to another host, which must not get the token.
    const bool ours = url.starts_with(endpoint_ + "/");
    if (renewable_ && ours) headers["authorization"] = "Bearer " + TRY(token_.Current());
    return Outgoing{url + (query.empty() ? "" : "?" + query), std::move(headers)};
  }

  StoreFailure Classify(const StoreRequest& request, const StoreResponse& response) const override {
    const auto answer = JsonFields::Parse(response.body);
    if (!answer.ok()) {  // for example the plain-text response to an upload
      const bool words = response.body.find('<') == std::string::npos;
      return MakeFailure(request, response.status, "",
                         words ? std::string(strings::Trim(response.body)) : "");
    }
    return MakeFailure(request, response.status, answer->Text("error.errors.0.reason"),
                       answer->Text("error.message"));
  }

  bool ForgetCredentials() override {
    token_.Forget();
    return renewable_;
  }

 private:
  const std::string endpoint_;
  const bool renewable_;
  CredentialCache<std::string> token_;
};

}  // namespace

std::unique_ptr<Dialect> MakeGcsDialect(const GcsOptions& options, const io::Clock& clock) {
  return std::make_unique<GcsDialect>(options, clock);
}

}  // namespace quorate::backup::objectstore
