// SignForAws: signs a request with AWS Signature Version 4.
//
// libcurl 7.88 can sign requests too, but sorts the headers by their whole lines. AWS sorts by
// name, and rejects the signature if one name is a prefix of another, as with the KMS encryption
// headers.
//
// Thread: any; a pure function.
// Source: AWS IAM User Guide, "Create a signed AWS API request".
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "backup/objectstore/store_http.h"

namespace quorate::backup::objectstore {

// AwsKeys: all empty: requests are not signed.
struct AwsKeys {
  std::string access_key_id;
  std::string secret_access_key;
  std::string session_token;  // for temporary credentials; else empty
};

struct AwsRequest {
  std::string_view method;
  std::string_view path;   // encoded as it is sent
  std::string_view query;  // in canonical form (s3_text.h)
  // All are signed. "host" must be among them, as it is sent.
  HttpHeaders headers;
  std::string body_hash;  // SHA-256 in hex
};

// Returns the headers with "x-amz-date", "x-amz-security-token" (if there is one) and
// "authorization" added.
HttpHeaders SignForAws(AwsRequest request, const AwsKeys& keys, const std::string& region,
                       const std::string& service, std::chrono::system_clock::time_point now);

}  // namespace quorate::backup::objectstore
