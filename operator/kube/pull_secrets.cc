#include "operator/kube/pull_secrets.h"

#include <algorithm>

#include "operator/kube/api_error.h"
#include "operator/kube/find_object.h"

namespace quorate::op::kube {
namespace {

const Json& ListAt(const Json& object, const char* pointer) {
  static const Json kEmpty = Json::array();
  const Json* list = Find(object, pointer);
  return list != nullptr && list->is_array() ? *list : kEmpty;
}

std::vector<std::string> SecretNamesAt(const Json& object, const char* pointer) {
  std::vector<std::string> names;
  for (const Json& reference : ListAt(object, pointer)) names.push_back(Text(reference, "/name"));
  std::erase(names, "");
  return names;
}

bool PullsFrom(const Json& container, const std::string& repository) {
  const std::string image = Text(container, "/image");
  return image == repository || image.starts_with(repository + ":") ||
         image.starts_with(repository + "@");
}

// Kubernetes adds these only to a pod that names none.
Result<std::vector<std::string>> SecretsOfServiceAccount(Reader& reader, const Json& pod) {
  std::string name = Text(pod, "/spec/serviceAccountName");
  if (name.empty()) name = "default";
  const auto account = reader.Get(resources::kServiceAccounts, {Namespace(pod), name});
  if (account.ok()) return SecretNamesAt(*account, "/imagePullSecrets");
  if (!IsNotFound(account.error()) && ReasonOf(account.error()) != Reason::kForbidden)
    return account.error();
  return std::vector<std::string>();
}

const Json* FindUnpulledContainer(const Json& pod) {
  for (const char* list : {"/status/initContainerStatuses", "/status/containerStatuses"}) {
    for (const Json& status : ListAt(pod, list)) {
      const std::string reason = Text(status, "/state/waiting/reason");
      if (reason == "ErrImagePull" || reason == "ImagePullBackOff") return &status;
    }
  }
  return nullptr;
}

}  // namespace

Status AddPullSecrets(Reader& reader, const PullSecrets& secrets, Json& pod) {
  const auto needs = [&](const Json& container) {
    return PullsFrom(container, secrets.repository);
  };
  if (std::ranges::none_of(ListAt(pod, "/spec/containers"), needs) &&
      std::ranges::none_of(ListAt(pod, "/spec/initContainers"), needs)) {
    return {};
  }
  const auto add = [&](const std::string& name) {
    if (std::ranges::count(SecretNamesAt(pod, "/spec/imagePullSecrets"), name) == 0)
      pod["spec"]["imagePullSecrets"].push_back({{"name", name}});
  };
  for (const std::string& name : secrets.names) {
    if (!TRY(FindObject(reader, resources::kSecrets, {Namespace(pod), name}))) continue;
    if (ListAt(pod, "/spec/imagePullSecrets").empty()) {
      const auto inherited = TRY(SecretsOfServiceAccount(reader, pod));
      std::ranges::for_each(inherited, add);
    }
    add(name);
  }
  return {};
}

std::optional<PullFailure> FindPullFailure(Reader& reader, const PullSecrets& secrets,
                                           const Json& pod) {
  const Json* container = FindUnpulledContainer(pod);
  if (container == nullptr) return std::nullopt;
  const std::vector<std::string> named = SecretNamesAt(pod, "/spec/imagePullSecrets");
  std::vector<std::string> wanted = named;
  if (PullsFrom(*container, secrets.repository))
    wanted.insert(wanted.end(), secrets.names.begin(), secrets.names.end());
  PullFailure failure;
  for (const std::string& name : wanted) {
    // Other errors are ignored: an invalid name in one pod must not stop the reconciliation.
    const auto secret = reader.Get(resources::kSecrets, {Namespace(pod), name});
    if (secret.ok() && std::ranges::count(named, name) == 0) failure.late_secret = name;
    if (!secret.ok() && IsNotFound(secret.error()) && failure.advice.empty()) {
      failure.advice =
          "; the pull Secret " + name + " does not exist in namespace " + Namespace(pod);
    }
  }
  return failure;
}

}  // namespace quorate::op::kube
