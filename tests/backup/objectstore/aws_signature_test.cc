// Signature Version 4 against AWS's published example and botocore.
#include "backup/objectstore/aws_signature.h"

#include <gtest/gtest.h>

#include "backup/objectstore/instant.h"
#include "backup/objectstore/s3_text.h"
#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"

namespace quorate::backup::objectstore {
namespace {

const AwsKeys kPublished{"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", ""};

std::string SignatureOf(AwsRequest request, std::string_view body, const AwsKeys& keys,
                        const std::string& region) {
  request.body_hash = ToHex(std::string_view(Sha256::Of(body)));
  request.headers["x-amz-content-sha256"] = request.body_hash;
  const Instant day = ParseInstant("2013-05-24T00:00:00Z").value();
  const std::string line = SignForAws(request, keys, region, "s3", day)["authorization"];
  return line.substr(line.rfind('=') + 1);
}

TEST(AwsSignatureTest, MatchesThePublishedExample) {
  EXPECT_EQ(
      SignatureOf({.method = "GET",
                   .path = "/test.txt",
                   .headers = {{"host", "examplebucket.s3.amazonaws.com"}, {"range", "bytes=0-9"}}},
                  "", kPublished, "us-east-1"),
      "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
}

// One header name is a prefix of another, and ":" sorts after "-".
TEST(AwsSignatureTest, SortsHeadersByNameAndSignsTheToken) {
  AwsKeys keys = kPublished;
  keys.session_token = "token";
  EXPECT_EQ(SignatureOf({.method = "PUT",
                         .path = "/a%20b",
                         .query = "partNumber=1&uploadId=x%2Fy",
                         .headers = {{"host", "b.s3.eu-west-1.amazonaws.com"},
                                     {"x-amz-server-side-encryption", "aws:kms"},
                                     {"x-amz-server-side-encryption-aws-kms-key-id", "k1"}}},
                        "body", keys, "eu-west-1"),
            "ee67d35022d8e93054cf2f1c7367f9be1e6c807de0ecbd871acf7aee68b63865");
}

TEST(InstantTest, ParsesAndFormatsCloudTimestamps) {
  const Instant time = ParseInstant("2026-02-28T23:59:07.123Z").value();
  EXPECT_EQ(FormatInstant(time), "2026-02-28T23:59:07Z");
  EXPECT_EQ(FormatCompactInstant(time), "20260228T235907Z");
  EXPECT_EQ(FormatHttpDate(time), "Sat, 28 Feb 2026 23:59:07 GMT");
  for (const char* bad : {"", "2026-02-28", "2026-02-30T00:00:00Z", "2026-02-28T23:59:07",
                          "2026-02-28 23:59:07Z", "2026-x2-28T23:59:07Z"}) {
    EXPECT_FALSE(ParseInstant(bad)) << bad;
  }
  EXPECT_GT(ParseInstant("9999-12-31T23:59:59Z").value(), time);
  EXPECT_LT(ParseInstant("1400-01-01T00:00:00Z").value(), time);
}

}  // namespace
}  // namespace quorate::backup::objectstore
