// KeyRegistry: a registry in the keys of any etcd or Quorate cluster.
//
//   /_etcd/registry/TOKEN/_config/size     the number of members, in decimal
//   /_etcd/registry/TOKEN/members/ID       name=url,name=url
//
// Requests go to the endpoint that answered last, and to the next one when it fails.
//
// Source: etcd server/etcdserver/api/v3discovery (keys and values).
#pragma once

#include <memory>

#include "foundation/base/result.h"
#include "foundation/net/event_loop.h"
#include "server/discovery/options.h"
#include "server/discovery/registry.h"
#include "server/discovery/waiting.h"

namespace quorate::server::discovery {

// Reads the TLS files, and connects to nothing yet. `loop` and `pause` must outlive the registry.
// Errors: InvalidArgument for an endpoint that cannot be parsed, and those of net::TlsClient.
Result<std::unique_ptr<Registry>> OpenKeyRegistry(const Options& options, net::EventLoop& loop,
                                                  const Pause& pause);

}  // namespace quorate::server::discovery
