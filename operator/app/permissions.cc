#include "operator/app/permissions.h"

#include <array>

namespace quorate::op::app {
namespace {

struct Permission {
  const char* verb;
  const char* group;
  const char* resource;
  const char* purpose;
};

constexpr const char* kToPrune = "to remove those that a protected Helm release has dropped";
constexpr auto kOptionalPermissions = std::to_array<Permission>({
    {"list", "", "nodes", "to replace the pods of a failed node, and to spread and move members"},
    {"list", "", "namespaces", "for an EtcdFleet with a namespaceSelector"},
    {"list", "quorate.dev", "etcdrestores", "for in-place restores"},
    {"list", "quorate.dev", "etcdtasks", "to run them"},
    {"list", "quorate.dev", "etcdusers", "to manage users"},
    {"list", "quorate.dev", "etcdroles", "to manage roles"},
    {"list", "quorate.dev", "etcdfleets", "to apply their defaults"},
    {"create", "", "secrets", "for TLS and passwords"},
    {"create", "networking.k8s.io", "networkpolicies", "for spec.networkPolicy"},
    {"delete", "", "secrets", "to clean up after a cluster whose volumes are deleted"},
    {"list", "", "resourcequotas", "to check a quota before it restarts a member"},
    {"get", "", "serviceaccounts", "to keep their pull Secrets beside its own"},
    {"delete", "quorate.dev", "etcdusers", kToPrune},
    {"delete", "quorate.dev", "etcdroles", kToPrune},
    {"delete", "quorate.dev", "etcdbackupschedules", kToPrune},
});

}  // namespace

std::vector<std::string> FindMissingPermissions(kube::Client& client, const std::string& ns) {
  constexpr kube::Resource kReviews{"authorization.k8s.io", "v1", "selfsubjectaccessreviews",
                                    "SelfSubjectAccessReview", /*namespaced=*/false};
  std::vector<std::string> missing;
  for (const Permission& one : kOptionalPermissions) {
    kube::Json review = {{"apiVersion", kReviews.ApiVersion()}, {"kind", kReviews.kind}};
    const bool is_namespaced = one.resource != kube::resources::kNodes.plural &&
                               one.resource != kube::resources::kNamespaces.plural;
    review["spec"]["resourceAttributes"] = {{"verb", one.verb},
                                            {"group", one.group},
                                            {"resource", one.resource},
                                            {"namespace", is_namespaced ? ns : ""}};
    const auto answer = client.Create(kReviews, review);
    if (!answer.ok()) break;
    if (!kube::Flag(*answer, "/status/allowed"))
      missing.push_back(std::string(one.verb) + " " + one.resource + ", " + one.purpose);
  }
  return missing;
}

}  // namespace quorate::op::app
