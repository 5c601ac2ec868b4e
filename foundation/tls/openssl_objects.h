// OpenSslObjects: owning pointers to OpenSSL's objects, and functions that read from them.
//
// Only .cc files include this.
//
// Thread: any.
#pragma once

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/x509.h>

#include <chrono>
#include <memory>
#include <string>

#include "foundation/tls/certificate.h"

namespace quorate::tls {

template <auto Free>
struct FreeWith {
  template <typename T>
  void operator()(T* object) const {
    Free(object);
  }
};
using BioHandle = std::unique_ptr<BIO, FreeWith<BIO_free_all>>;
using KeyHandle = std::unique_ptr<EVP_PKEY, FreeWith<EVP_PKEY_free>>;
using CertificateHandle = std::unique_ptr<X509, FreeWith<X509_free>>;
using RevocationListHandle = std::unique_ptr<X509_CRL, FreeWith<X509_CRL_free>>;

// The oldest error in OpenSSL's error queue, as text. Empties the queue.
std::string OpenSslError();

// The common name of the certificate's subject. As in Go, the last one counts if there are several;
// "" without one.
std::string CommonNameOf(const X509* certificate);
// SHA-256 in hex.
std::string FingerprintOf(const X509* certificate);
CertificateDates DatesOf(const X509* certificate);
// "2026-01-01T00:00:00Z".
std::string FormatRfc3339(std::chrono::system_clock::time_point time);
// Another owner of the same certificate.
CertificateHandle Share(X509* certificate);
// The bytes of the number, big-endian and without its sign.
std::string BytesOf(const ASN1_INTEGER* number);

}  // namespace quorate::tls
