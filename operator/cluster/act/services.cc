#include "operator/api/cluster_defaults.h"
#include "operator/api/names.h"
#include "operator/cluster/act/steps.h"
#include "operator/kube/resource.h"

namespace quorate::op::act {
namespace {

using kube::Json;
namespace resources = kube::resources;

Json Port(const char* name, int port) {
  return {{"name", name}, {"port", port}, {"targetPort", port}, {"protocol", "TCP"}};
}

// The Service publishes members before they are ready, because they need each other to become
// ready.
Json PeerService(const Context& context) {
  Json service =
      context.MakeOwned(resources::kServices, api::PeerServiceName(context.desired.name()));
  service["spec"] = {{"clusterIP", "None"},
                     {"ipFamilyPolicy", api::IpFamilyPolicyOf(context.desired.cluster)},
                     {"publishNotReadyAddresses", true},
                     {"selector",
                      {{std::string(api::kLabelClusterUid), context.desired.identity()},
                       {std::string(api::kLabelComponent), "member"}}},
                     {"ports",
                      {Port("peer", api::kPeerPort), Port("client", api::kClientPort),
                       Port("metrics", api::kMetricsPort)}}};
  return service;
}

// The Service reaches voters that are ready, never learners.
Json ClientService(const Context& context) {
  const api::ClientServiceSpec& spec = context.desired.spec().services.client;
  Json service =
      context.MakeOwned(resources::kServices, api::ClientServiceName(context.desired.name()));
  for (const auto& [key, value] : spec.labels) service["metadata"]["labels"][key] = value;
  Json annotations = spec.annotations;
  if (const std::string asked = api::AskedKeys(spec); !asked.empty()) {
    annotations[std::string(api::kAnnotationAsked)] = asked;
  }
  if (!annotations.empty()) service["metadata"]["annotations"] = std::move(annotations);
  service["spec"] = {{"type", std::string(api::Word(spec.type))},
                     {"ipFamilyPolicy", api::IpFamilyPolicyOf(context.desired.cluster)},
                     {"selector",
                      {{std::string(api::kLabelClusterUid), context.desired.identity()},
                       {std::string(api::kLabelComponent), "member"},
                       {std::string(api::kLabelRole), "voter"}}},
                     {"ports", {Port("client", api::kClientPort)}}};
  return service;
}

Status Ensure(const Context& context, Json service) {
  const auto present = context.kube.Get(resources::kServices, kube::RefOf(service));
  if (!present.ok() && !kube::IsNotFound(present.error())) return present.error();
  if (present.ok() && kube::Label(*present, api::kLabelClusterUid) != context.desired.identity()) {
    return OutOfDate("Service " + kube::Name(service) +
                     " exists and does not belong to this cluster");
  }
  // Addresses that clients may use already stay, whichever members answer now.
  const std::string policy = present.ok() ? kube::Text(*present, "/spec/ipFamilyPolicy") : "";
  if (!policy.empty() && policy != "SingleStack") service["spec"]["ipFamilyPolicy"] = policy;
  const auto applied = context.kube.Apply(resources::kServices, service, {});
  if (!applied.ok()) return applied.error();
  return {};
}

}  // namespace

Status Do(const Context& context, const plan::EnsureServices&) {
  TRY(Ensure(context, PeerService(context)));
  return Ensure(context, ClientService(context));
}

}  // namespace quorate::op::act
