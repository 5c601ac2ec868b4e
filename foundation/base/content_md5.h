// ContentMd5: the value of HTTP's Content-MD5 header: an MD5 hash in base64.
//
// Some object stores require it (S3 buckets with Object Lock). MD5 protects against accidental
// damage, not against attackers. The result is empty where OpenSSL refuses MD5 (FIPS).
//
// Thread: any.
// Source: RFC 1864.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

std::string ContentMd5(std::string_view body);

}  // namespace quorate
