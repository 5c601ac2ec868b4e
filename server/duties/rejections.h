// LogRejections: logs refused TLS handshakes as etcd does, but never floods the log.
//
// A client with a bad certificate often retries many times a second, so at most ten lines a minute
// are written. The first line after a pause reports the number of suppressed lines in `left-out`. A
// client that only connects and closes, such as a TCP health check, is logged at debug level.
//
// Thread: any.
// Source: etcd server/embed/config_logging.go (the texts).
#pragma once

#include <functional>
#include <string>

#include "foundation/base/result.h"

namespace quorate::server::duties {

// For net::ListenOptions::on_rejected. endpoint: "client" or "peer".
std::function<void(const std::string& remote, const std::string& server_name, const Error& error)>
LogRejections(const std::string& endpoint);

}  // namespace quorate::server::duties
