// Urls: the URLs of members and of the client Service.
//
// Thread: pure.
#pragma once

#include <string>
#include <string_view>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

// The scheme is the one that every member currently accepts (encryption.h).
std::string PeerUrl(const api::EtcdCluster& cluster, std::string_view member);
std::string ClientUrl(const api::EtcdCluster& cluster, std::string_view member);
std::string ServiceUrl(const api::EtcdCluster& cluster);
// For a host that is known by its address: "https://10.0.0.1:2379".
std::string ClientUrlAt(const api::EtcdCluster& cluster, std::string_view host);

}  // namespace quorate::op::model
