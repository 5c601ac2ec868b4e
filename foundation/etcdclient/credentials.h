// Credentials: TLS for a gRPC channel, with the server verified by foundation/tls.
//
// gRPC would verify by OpenSSL's rules and its own host matching, which differ from etcdctl's. So
// its verification is off, and it passes the server's chain to ours before it sends any request.
//
// Thread: any.
#pragma once

#include <memory>

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"
#include "foundation/etcdclient/endpoint.h"

namespace grpc {
class ChannelCredentials;
}  // namespace grpc

namespace quorate::etcdclient {

// Errors: kInvalidArgument for a text that cannot be used.
Result<std::shared_ptr<grpc::ChannelCredentials>> MakeCredentials(const Endpoint& endpoint,
                                                                  const TlsOptions& options);

}  // namespace quorate::etcdclient
