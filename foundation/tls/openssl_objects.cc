#include "foundation/tls/openssl_objects.h"

#include <openssl/bn.h>
#include <openssl/err.h>

#include <algorithm>
#include <array>
#include <cstring>
#include <ctime>

#include "foundation/base/bytes.h"

namespace quorate::tls {
namespace {

// RFC 5280 writes "never expires" as the year 9999, but the clock's nanoseconds end in 2262. Times
// are limited to the years 1970 to 2200, so that the difference of any two fits as well.
constexpr std::time_t kYear2200 = 7'258'118'400;

std::chrono::system_clock::time_point TimeOf(const ASN1_TIME* time) {
  std::tm parts{};
  ASN1_TIME_to_tm(time, &parts);
  return std::chrono::system_clock::from_time_t(
      std::clamp<std::time_t>(timegm(&parts), 0, kYear2200));
}

}  // namespace

std::string OpenSslError() {
  const unsigned long code = ERR_get_error();
  ERR_clear_error();
  if (code == 0) return "unexpected end";
  const char* reason = ERR_reason_error_string(code);
  if (ERR_SYSTEM_ERROR(code)) reason = std::strerror(ERR_GET_REASON(code));
  return reason == nullptr ? "error " + std::to_string(code) : reason;
}

std::string CommonNameOf(const X509* certificate) {
  const X509_NAME* subject = X509_get_subject_name(certificate);
  int last = -1;
  int next = X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  while (next >= 0) {
    last = next;
    next = X509_NAME_get_index_by_NID(subject, NID_commonName, last);
  }
  if (last < 0) return "";
  unsigned char* text = nullptr;
  const int size =
      ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, last)));
  if (size < 0) return "";
  std::string name(reinterpret_cast<const char*>(text), static_cast<std::size_t>(size));
  OPENSSL_free(text);
  return name;
}

std::string BytesOf(const ASN1_INTEGER* number) {
  const std::unique_ptr<BIGNUM, FreeWith<BN_free>> value(ASN1_INTEGER_to_BN(number, nullptr));
  if (value == nullptr) return "";
  std::string bytes(static_cast<std::size_t>(BN_num_bytes(value.get())), '\0');
  BN_bn2bin(value.get(), reinterpret_cast<unsigned char*>(bytes.data()));
  return bytes;
}

std::string FingerprintOf(const X509* certificate) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  if (X509_digest(certificate, EVP_sha256(), digest.data(), &size) != 1) return "";
  return ToHex({reinterpret_cast<const char*>(digest.data()), size});
}

CertificateDates DatesOf(const X509* certificate) {
  return {TimeOf(X509_get0_notBefore(certificate)), TimeOf(X509_get0_notAfter(certificate)),
          CommonNameOf(certificate)};
}

std::string FormatRfc3339(std::chrono::system_clock::time_point time) {
  const std::time_t seconds = std::chrono::system_clock::to_time_t(time);
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 32> text{};
  std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%SZ", &parts);
  return text.data();
}

CertificateHandle Share(X509* certificate) {
  X509_up_ref(certificate);
  return CertificateHandle(certificate);
}

}  // namespace quorate::tls
