// S3Store: stores objects in an S3 bucket, or in a store with the same protocol (MinIO, Ceph).
//
// Requests are signed with Signature Version 4, which includes the SHA-256 of the body. Each body
// is also sent with its MD5, which buckets with Object Lock demand; where OpenSSL refuses MD5
// (FIPS), with S3's own SHA-256 checksums. A large object is sent in parts. A request that fails
// for a temporary reason is repeated a few times. A bucket in another region is not such a reason.
//
// Source: Amazon S3 API reference (protocol; PutObject for checksums and encryption,
//   CompleteMultipartUpload for repeating it).
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "backup/objectstore/aws_signature.h"
#include "backup/objectstore/credential_cache.h"
#include "backup/objectstore/object_store.h"
#include "foundation/io/clock.h"

namespace quorate::backup::objectstore {

// S3Addressing: where the bucket's name stands in a URL.
enum class S3Addressing : std::uint8_t {
  kAuto,     // AWS's own endpoints: in the host, if the name allows it; others: in the path
  kPath,     // https://host/bucket/key
  kVirtual,  // https://bucket.host/key
};

struct S3Options {
  std::string bucket;
  std::string prefix;    // put before every key; slashes at its ends are ignored
  std::string endpoint;  // "https://host[:port]"; empty: AWS's own for the region
  std::string region = "us-east-1";
  S3Addressing addressing = S3Addressing::kAuto;
  bool fips = false;        // the endpoints with validated cryptography, if `endpoint` is empty
  bool dual_stack = false;  // the endpoints with IPv6, if `endpoint` is empty
  bool anonymous = false;   // requests are not signed; otherwise both keys or identity are needed
  std::string access_key_id;
  std::string secret_access_key;
  std::string session_token;  // for temporary credentials; else empty
  // Gives temporary credentials, which are renewed in time. Not empty: used instead of the keys.
  CredentialCache<AwsKeys>::Fetch identity;
  // How the store encrypts objects: "AES256", "aws:kms" or "aws:kms:dsse"; empty: as the bucket
  // says.
  std::string encryption;
  std::string kms_key_id;  // empty: AWS's own key; only with "aws:kms" and "aws:kms:dsse"
  std::string ca;          // PEM text of the trusted CAs; empty: the system's
  // At least 5 MiB; an object has at most 10000 parts.
  std::uint64_t part_bytes = 16ULL * 1024 * 1024;
  int attempts = 5;  // for each request
  // As in HttpOptions.
  int pause_ms = 200;
  std::chrono::seconds retry_window{120};
  int stall_seconds = 30;
  std::uint64_t bytes_per_second_min = 16384;
  bool md5 = true;                   // false, or where OpenSSL has no MD5: SHA-256 checksums
  const io::Clock* clock = nullptr;  // borrowed; null: the machine's
};

// Makes the store without any I/O. Blanks and line ends around the texts are removed. Errors:
// kInvalidArgument for an option that cannot be used; the error's text never contains a credential.
Result<std::unique_ptr<ObjectStore>> MakeS3Store(S3Options options);

}  // namespace quorate::backup::objectstore
