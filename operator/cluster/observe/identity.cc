#include "operator/cluster/observe/identity.h"

#include "operator/api/names.h"
#include "operator/kube/api_error.h"
#include "operator/kube/find_object.h"
#include "operator/kube/resource.h"

namespace quorate::op::observe {

void NoteOwner(const plan::Desired& desired, plan::ObjectKind kind, const kube::Json& object,
               plan::IdentityFacts& facts) {
  if (kube::ControllerUid(object) == desired.uid() || kube::IsDeleting(object)) return;
  facts.unowned.push_back({kind, kube::Name(object)});
}

Status FindIdentityFacts(const plan::Desired& desired, kube::Reader& reader,
                         plan::Observed& observed) {
  plan::IdentityFacts& facts = observed.identity;
  facts.state = api::IdentityStateOf(desired.cluster);
  facts.has_objects = !observed.slots.empty() || !observed.stray_pods.empty() ||
                      !observed.stray_volumes.empty() || observed.peer_service;
  if (facts.state == api::IdentityState::kUnrecorded && !observed.service_problem.empty()) {
    // The Service may look foreign only because the record of the identity was dropped.
    const auto service = TRY(kube::FindObject(
        reader, kube::resources::kServices, {desired.ns(), api::PeerServiceName(desired.name())}));
    if (service && kube::ControllerUid(*service) == desired.uid()) facts.has_objects = true;
  }
  const bool has_own_ca = desired.spec().tls.mode == api::TlsMode::kSelfSigned;
  if (facts.state != api::IdentityState::kRecreated || !has_own_ca) return {};
  const auto secret = reader.Get(kube::resources::kSecrets,
                                 {desired.ns(), api::AuthoritySecretName(desired.name())});
  if (!secret.ok() && !kube::IsNotFound(secret.error())) return secret.error();
  facts.lacks_authority = !secret.ok();
  return {};
}

bool MayStillGetItsSecrets(const plan::Observed& observed) {
  const plan::IdentityFacts& facts = observed.identity;
  const bool unattached = facts.state == api::IdentityState::kUnrecorded && !facts.has_objects;
  return facts.lacks_authority || (unattached && !observed.annotated_cluster_id.empty());
}

}  // namespace quorate::op::observe
