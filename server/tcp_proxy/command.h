// RunGateway: the command `quorate-server gateway start`, a TCP proxy with the flags of etcd's.
//
// Thread: main, with SIGTERM and SIGINT blocked.
// Source: etcd server/etcdmain/gateway.go (behaviour).
#pragma once

#include <string>
#include <vector>

namespace quorate::server::tcp_proxy {

// Takes the words after "gateway". Runs until a signal arrives, and returns the exit code.
int RunGateway(const std::vector<std::string>& words);

}  // namespace quorate::server::tcp_proxy
