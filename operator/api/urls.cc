#include "api/urls.h"

#include "api/encryption.h"
#include "api/names.h"

namespace quorate::api {
namespace {

std::string Url(const EtcdCluster& cluster, std::string_view host, int port) {
  return (SpeaksTls(cluster) ? "https://" : "http://") + std::string(host) + ":" +
         std::to_string(port);
}

}  // namespace

std::string PeerUrl(const EtcdCluster& cluster, std::string_view member) {
  return Url(cluster, MemberHost(cluster, member), kPeerPort);
}
std::string ClientUrl(const EtcdCluster& cluster, std::string_view member) {
  return Url(cluster, MemberHost(cluster, member), kClientPort);
}
std::string ServiceUrl(const EtcdCluster& cluster) {
  return Url(cluster, ServiceHost(cluster), kClientPort);
}
std::string ClientUrlAt(const EtcdCluster& cluster, std::string_view host) {
  const bool v6 = host.find(':') != std::string_view::npos;
  return Url(cluster, v6 ? "[" + std::string(host) + "]" : std::string(host), kClientPort);
}

}  // namespace quorate::api
