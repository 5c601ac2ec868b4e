// UrlRegistry: a registry behind a discovery URL, as etcd 2 had it: the keys of its v2 API as JSON.
//
//   GET URL/_config/size             {"node":{"value":"3"}}
//   GET URL                          {"node":{"nodes":[{"key":"/TOKEN/ID","value":"name=url"}]}}
//   PUT URL/ID?prevExist=false       value=name%3Durl
//
// Source: etcd server/etcdserver/api/v2discovery and internal/clientv2 (behaviour, texts).
#pragma once

#include <memory>
#include <string>

#include "foundation/base/result.h"
#include "foundation/net/event_loop.h"
#include "server/discovery/registry.h"
#include "server/discovery/waiting.h"

namespace quorate::server::discovery {

// proxy: an HTTP proxy that makes the requests; "": none. `loop` and `pause` must outlive the
// registry. Errors: InvalidArgument for a URL that cannot be used.
Result<std::unique_ptr<Registry>> OpenUrlRegistry(const std::string& url, const std::string& proxy,
                                                  net::EventLoop& loop, const Pause& pause);

}  // namespace quorate::server::discovery
