// CurlLibrary::Load for a static program, which contains libcurl.
#include "backup/objectstore/curl_library.h"
#include "foundation/io/real_disk.h"
#include "foundation/tls/cert_pool.h"

namespace quorate::backup::objectstore {

Result<const CurlLibrary*> CurlLibrary::Load() {
  static const bool is_initialized = curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK;
  if (!is_initialized) return Error{Code::kInternal, "libcurl cannot be initialized"};
  io::RealDisk disk;
  static const CurlLibrary library{.easy_init = curl_easy_init,
                                   .easy_cleanup = curl_easy_cleanup,
                                   .easy_reset = curl_easy_reset,
                                   .easy_setopt = curl_easy_setopt,
                                   .easy_perform = curl_easy_perform,
                                   .easy_getinfo = curl_easy_getinfo,
                                   .easy_strerror = curl_easy_strerror,
                                   .multi_init = curl_multi_init,
                                   .multi_cleanup = curl_multi_cleanup,
                                   .multi_poll = curl_multi_poll,
                                   .slist_append = curl_slist_append,
                                   .slist_free_all = curl_slist_free_all,
                                   .getdate = curl_getdate,
                                   .ca_file = tls::FindSystemCaBundle(disk)};
  return &library;
}

}  // namespace quorate::backup::objectstore
