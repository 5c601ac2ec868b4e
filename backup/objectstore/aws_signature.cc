#include "backup/objectstore/aws_signature.h"

#include <utility>

#include "backup/objectstore/instant.h"
#include "backup/objectstore/s3_text.h"
#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "foundation/base/signature.h"
#include "foundation/base/strings.h"

namespace quorate::backup::objectstore {
namespace {

constexpr const char* kAlgorithm = "AWS4-HMAC-SHA256";

}  // namespace

HttpHeaders SignForAws(AwsRequest request, const AwsKeys& keys, const std::string& region,
                       const std::string& service, std::chrono::system_clock::time_point now) {
  const std::string time = FormatCompactInstant(now);  // 20261224T023000Z
  const std::string day = time.substr(0, 8);
  request.headers["x-amz-date"] = time;
  if (!keys.session_token.empty()) request.headers["x-amz-security-token"] = keys.session_token;
  std::string lines;
  std::string names;
  for (const auto& [name, value] : request.headers) {
    lines += name + ":" + std::string(strings::Trim(value)) + "\n";
    names += (names.empty() ? "" : ";") + name;
  }
  const std::string canonical = std::string(request.method) + "\n" + std::string(request.path) +
                                "\n" + std::string(request.query) + "\n" + lines + "\n" + names +
                                "\n" + request.body_hash;
  const std::string scope = day + "/" + region + "/" + service + "/aws4_request";
  const std::string text = std::string(kAlgorithm) + "\n" + time + "\n" + scope + "\n" +
                           ToHex(std::string_view(Sha256::Of(canonical)));
  std::string key = "AWS4" + keys.secret_access_key;
  for (const std::string_view part :
       {std::string_view(day), std::string_view(region), std::string_view(service),
        std::string_view("aws4_request")}) {
    key = HmacSha256(key, part);
  }
  request.headers["authorization"] =
      std::string(kAlgorithm) + " Credential=" + keys.access_key_id + "/" + scope +
      ", SignedHeaders=" + names + ", Signature=" + ToHex(std::string_view(HmacSha256(key, text)));
  return std::move(request.headers);
}

}  // namespace quorate::backup::objectstore
