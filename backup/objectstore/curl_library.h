// CurlLibrary: loads libcurl on the first request to a store.
//
// libcurl depends on thirty other libraries, including LDAP and Kerberos. Linking it would load
// them all at startup, and double the run time of `etcdctl get`.
//
// The functions have curl's own types and names, without the prefix: easy_init is curl_easy_init.
//
// Threads: any.
#pragma once

#include <curl/curl.h>

#include <optional>
#include <string>

#include "foundation/base/result.h"

namespace quorate::backup::objectstore {

struct CurlLibrary {
  decltype(&curl_easy_init) easy_init = nullptr;
  decltype(&curl_easy_cleanup) easy_cleanup = nullptr;
  decltype(&curl_easy_reset) easy_reset = nullptr;
  decltype(&curl_easy_setopt) easy_setopt = nullptr;
  decltype(&curl_easy_perform) easy_perform = nullptr;
  decltype(&curl_easy_getinfo) easy_getinfo = nullptr;
  decltype(&curl_easy_strerror) easy_strerror = nullptr;
  decltype(&curl_multi_init) multi_init = nullptr;
  decltype(&curl_multi_cleanup) multi_cleanup = nullptr;
  decltype(&curl_multi_poll) multi_poll = nullptr;
  decltype(&curl_slist_append) slist_append = nullptr;
  decltype(&curl_slist_free_all) slist_free_all = nullptr;
  decltype(&curl_getdate) getdate = nullptr;
  std::optional<std::string> ca_file;  // the system's CAs, if the library does not know their place

  // The library stays loaded, so the pointer stays valid. Errors: kInternal, when it is not
  // installed.
  static Result<const CurlLibrary*> Load();
};

}  // namespace quorate::backup::objectstore
