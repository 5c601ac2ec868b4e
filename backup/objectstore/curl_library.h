// CurlLibrary: libcurl, loaded when the program first speaks to a store.
//
// It brings thirty other libraries, LDAP and Kerberos among them. A program that is linked with it
// loads them all at its start, which would double the time that `etcdctl get` needs for it.
//
// The functions have curl's own types, and their names without the first word: easy_init is
// curl_easy_init.
//
// Threads: any.
#pragma once

#include <curl/curl.h>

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

  // The library stays loaded, so the pointer stays valid. Errors: kInternal, when it is not
  // installed.
  static Result<const CurlLibrary*> Load();
};

}  // namespace quorate::backup::objectstore
