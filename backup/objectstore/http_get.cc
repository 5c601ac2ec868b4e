#include "backup/objectstore/http_get.h"

#include <cstddef>
#include <memory>
#include <utility>

#include "backup/objectstore/curl_library.h"

namespace quorate::backup::objectstore {
namespace {

constexpr long kSeconds = 10;
constexpr std::size_t kBytesMax = 16UL << 20U;

std::size_t AppendToBody(char* data, std::size_t unit, std::size_t count, void* context) {
  auto& body = *static_cast<std::string*>(context);
  if (body.size() + unit * count > kBytesMax) return 0;
  body.append(data, unit * count);
  return unit * count;
}

void SetText(const CurlLibrary& curl, CURL* handle, CURLoption option, const std::string& pem) {
  if (pem.empty()) return;
  curl_blob blob{const_cast<char*>(pem.data()), pem.size(), CURL_BLOB_COPY};
  curl.easy_setopt(handle, option, &blob);
}

}  // namespace

Result<HttpPage> HttpGetPage(const std::string& url, const HttpTls& tls) {
  const CurlLibrary& curl = *TRY(CurlLibrary::Load());
  const std::unique_ptr<CURL, decltype(curl.easy_cleanup)> owner(curl.easy_init(),
                                                                 curl.easy_cleanup);
  CURL* const handle = owner.get();
  if (handle == nullptr) return Error{Code::kInternal, "libcurl cannot be initialized"};
  HttpPage page;
  curl.easy_setopt(handle, CURLOPT_URL, url.c_str());
  curl.easy_setopt(handle, CURLOPT_PROTOCOLS_STR, "http,https");
  curl.easy_setopt(handle, CURLOPT_NOPROXY, "*");
  curl.easy_setopt(handle, CURLOPT_NOSIGNAL, 1L);
  curl.easy_setopt(handle, CURLOPT_TIMEOUT, kSeconds);
  curl.easy_setopt(handle, CURLOPT_WRITEFUNCTION, AppendToBody);
  curl.easy_setopt(handle, CURLOPT_WRITEDATA, &page.body);
  SetText(curl, handle, CURLOPT_CAINFO_BLOB, tls.ca);
  SetText(curl, handle, CURLOPT_SSLCERT_BLOB, tls.certificate);
  SetText(curl, handle, CURLOPT_SSLKEY_BLOB, tls.key);
  if (tls.skip_verify) {
    curl.easy_setopt(handle, CURLOPT_SSL_VERIFYPEER, 0L);
    curl.easy_setopt(handle, CURLOPT_SSL_VERIFYHOST, 0L);
  }
  const CURLcode code = curl.easy_perform(handle);
  if (code != CURLE_OK) return Error{Code::kUnavailable, url + ": " + curl.easy_strerror(code)};
  curl.easy_getinfo(handle, CURLINFO_RESPONSE_CODE, &page.status);
  return page;
}

Result<std::string> HttpGet(const std::string& url, const HttpTls& tls) {
  HttpPage page = TRY(HttpGetPage(url, tls));
  if (page.status == 200) return std::move(page.body);
  return Error{Code::kUnavailable, url + ": HTTP status " + std::to_string(page.status)};
}

}  // namespace quorate::backup::objectstore
