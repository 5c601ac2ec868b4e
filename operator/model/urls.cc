#include "operator/model/urls.h"

#include "operator/api/names.h"
#include "operator/model/encryption.h"

namespace quorate::op::model {
namespace {

std::string Url(const api::EtcdCluster& cluster, std::string_view host, int port) {
  return (UsesTls(cluster) ? "https://" : "http://") + std::string(host) + ":" +
         std::to_string(port);
}

}  // namespace

std::string PeerUrl(const api::EtcdCluster& cluster, std::string_view member) {
  return Url(cluster, api::MemberHost(cluster, member), api::kPeerPort);
}
std::string ClientUrl(const api::EtcdCluster& cluster, std::string_view member) {
  return Url(cluster, api::MemberHost(cluster, member), api::kClientPort);
}
std::string ServiceUrl(const api::EtcdCluster& cluster) {
  return Url(cluster, api::ServiceHost(cluster), api::kClientPort);
}
std::string ClientUrlAt(const api::EtcdCluster& cluster, std::string_view host) {
  const bool v6 = host.find(':') != std::string_view::npos;
  return Url(cluster, v6 ? "[" + std::string(host) + "]" : std::string(host), api::kClientPort);
}

}  // namespace quorate::op::model
