#include "backup/objectstore/curl_library.h"

#include <dlfcn.h>

#include <string>

namespace quorate::backup::objectstore {
namespace {

// The name that Debian's and Fedora's packages have had since curl 7.16 (2006).
constexpr const char* kName = "libcurl.so.4";

Error NotLoaded() {
  const char* why = dlerror();
  return {Code::kInternal, std::string("object stores need libcurl (Debian: libcurl4): ") +
                               (why == nullptr ? "it cannot be loaded" : why)};
}

template <typename Function>
bool Find(void* library, const char* name, Function& function) {
  function = reinterpret_cast<Function>(dlsym(library, name));
  return function != nullptr;
}

Result<CurlLibrary> LoadOnce() {
  void* const library = dlopen(kName, RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) return NotLoaded();
  CurlLibrary curl;
  decltype(&curl_global_init) global_init = nullptr;
  const bool complete = Find(library, "curl_global_init", global_init) &&
                        Find(library, "curl_easy_init", curl.easy_init) &&
                        Find(library, "curl_easy_cleanup", curl.easy_cleanup) &&
                        Find(library, "curl_easy_reset", curl.easy_reset) &&
                        Find(library, "curl_easy_setopt", curl.easy_setopt) &&
                        Find(library, "curl_easy_perform", curl.easy_perform) &&
                        Find(library, "curl_easy_getinfo", curl.easy_getinfo) &&
                        Find(library, "curl_easy_strerror", curl.easy_strerror) &&
                        Find(library, "curl_multi_init", curl.multi_init) &&
                        Find(library, "curl_multi_cleanup", curl.multi_cleanup) &&
                        Find(library, "curl_multi_poll", curl.multi_poll) &&
                        Find(library, "curl_slist_append", curl.slist_append) &&
                        Find(library, "curl_slist_free_all", curl.slist_free_all) &&
                        Find(library, "curl_getdate", curl.getdate);
  if (!complete) return NotLoaded();
  if (global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) {
    return Error{Code::kInternal, "libcurl cannot be initialized"};
  }
  return curl;
}

}  // namespace

// The static programs replace this function, because they contain libcurl.
[[gnu::weak]] Result<const CurlLibrary*> CurlLibrary::Load() {
  static const Result<CurlLibrary> library = LoadOnce();
  if (!library.ok()) return library.error();
  return &*library;
}

}  // namespace quorate::backup::objectstore
